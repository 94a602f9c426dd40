# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the product's sequences as playbooks/internal/run.yml does, for the simulations.

What the engine hands to Ansible becomes calls too, so a fault can strike there: `tasks` for each host of a `Tasks`, and
`hook` for a step with a task file.
"""

import dataclasses
import json
import types
from unittest import mock

from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import holds, stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.options import Options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import sequences
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.requests import Call, Together
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.engine import Engine
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.place import Tasks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.empty_stores import EmptyStores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import results
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import turns

PASSWORD = "the-password"
# The calls that a driver answers from the inventory and the controller's files.
ON_CONTROLLER = ("load_authority", "save_authority", "inspect", "findings", "push", "escrow", "report")
ON_CONTROLLER += ("converged", "recipes", "migrate_project", "check_recovery")
# The task files that ignore a failure, and those that record it and go on. After any other, a host leaves the play.
IGNORING, RESCUING = ("facts", "packages_rest"), ("remove_apps", "services")


@dataclasses.dataclass
class Stores:
    """What the work on data reads of an inventory. Each application in ``sharing`` has the group of its data."""

    catalog: dict
    options: Options
    sharing: dict
    off: list

    @property
    def backups(self):
        return stores.backups(self.catalog, lambda _name: True, lambda _host, _name: None)

    def plan(self, tiers, only):
        return stores.restore_plan(self.catalog, self.backups, tiers, only, self.off)

    def volumes(self, _name):
        return []

    def logins(self, tiers):
        return dict.fromkeys(tiers, PASSWORD)

    def database_login(self, app, service):
        return {"service": service, "tier": service, "database": app, "password": PASSWORD}

    def users(self, tiers, only):
        return holds.users(self.catalog, tiers, only, {})


class Playbook(Engine):
    """The engine, with Ansible's part of a run."""

    def play(self, sequence, data=None):
        """Runs a sequence of _driver/sequences.py to its end. One that works on ``data`` needs those Stores."""
        self.gone = set()
        while self.gone != set(self.everybody):
            yield from self.proceed(self.phases_of(sequence, data))
            if not self.run.record.place.handed:
                return
            # Each task reads the record from its file.
            self.run.record = Record.from_dict(json.loads(json.dumps(self.run.record.as_dict())))
            for work in self.run.record.place.handed:
                if isinstance(work, Tasks):
                    yield Together([self.run_tasks(work, host) for host in work.hosts if host not in self.gone])
                elif all(turns.is_due(self.run, turn) for turn in work):
                    yield from self.take_together(work)

    @property
    def has_succeeded(self):
        """Ansible also ends with an error if a host has left the play."""
        return self.run.succeeded() and not self.gone

    def phases_of(self, sequence, data):
        deployed = types.SimpleNamespace(sharing=lambda: data.sharing)
        inputs = types.SimpleNamespace(raw=None, templar=None, groups=self.groups, deployed=deployed)
        site = types.SimpleNamespace(context=lambda: inputs, checks=self.run.dry)
        site.value = lambda name, host="": self.settings.get(name)
        # These phases ask for the stores later. Without ``data``, no store has backups.
        guard = EmptyStores(self, lambda: (data or types.SimpleNamespace(backups={}), self.groups["backup"][0]))
        with mock.patch.multiple(sequences, Stores=lambda *_given: data, EmptyStores=lambda *_given: guard):
            return sequences.phases_of(sequence, site, self)

    def run_tasks(self, tasks, host):
        answer = yield Call("tasks", {"name": tasks.name, **tasks.options}, host=host)
        if not answer.get("failed") or tasks.name in IGNORING:
            return
        if tasks.name in RESCUING and not answer.get("lost"):
            self.problem(f"{tasks.name} on {host}: {answer['msg']}")
        else:
            self.gone.add(host)

    def perform(self, at):
        if not at.step.hook:
            return (yield from super().perform(at))
        result = yield Call("hook", {"name": at.step.hook, "tier": at.step.tier}, host=at.host)
        self.run.record.apply(at.host, results.events(at, result, self.run.record, 0))
        return result
