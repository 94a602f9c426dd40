# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers one question about the running rollout, from the catalog and the hosts' facts."""

from __future__ import annotations

DOCUMENTATION = "{name: _rollout, short_description: Private, description: It may change.}"

import typing as t

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import CURRENT
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import failed_commands
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import with_hostvars
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import on_host
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.inventory.inputs import Inputs
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Plan, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import maintenance
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.place import Tasks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import calls, measured_canary
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps.steps import Step
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import by_ansible, outcome, release, turns


class Questions(Inputs):
    """Each method `ask_<question>` is one question. Keyword arguments of the lookup are passed on."""

    def with_standby(self, hosts: t.Container[str]) -> str:
        """A pattern of these hosts and another one: a play that loses all its hosts ends the run with the lock held."""
        standby = [host for host in self.managed if host not in hosts][:1]
        return ",".join(host for host in self.managed if host in hosts or host in standby) or "nobody"

    def ask_members(self) -> dict[str, list[str]]:
        return {tier: entry["hosts"] for tier, entry in self.tiers.items()}

    def ask_mine(self) -> list[Values]:
        """The run's tiers on this host."""
        mine = [entry for entry in self.run.hosted(self.host) if entry["name"] in self.tiers]
        return [release.step(Step, entry).as_dict() for entry in mine]

    def ask_with_standby(self, hosts: t.Sequence[str]) -> str:
        return self.with_standby(hosts) if hosts else "nobody"

    def ask_work(self) -> list[Values]:
        """What the engine has handed to Ansible, as playbooks/internal/tasks/work.yml reads it."""
        tasks = [work for work in self.run.record.place.handed if isinstance(work, Tasks)]
        found: list[Values] = [{"name": each.name, "hosts": each.hosts, **each.options} for each in tasks]
        handed = [turn for work in self.run.record.place.handed if isinstance(work, list) for turn in work]
        taken = list(map(by_ansible.as_json, handed))
        return found or [{"name": "turns", "hosts": self.managed, "turns": taken}]

    def ask_steps(self, resumes: bool) -> list[Values]:
        """What this host has to do in the turn, or in the rest of it, if nothing fails."""
        if not resumes and (self.host not in self.turn.hosts or not turns.is_due(self.run, self.turn)):
            return []
        results = by_ansible.results_of(self.host) if resumes else []
        return by_ansible.items_of(self.turn, self.host, results)

    def ask_question(self) -> Values:
        return calls.question(self.at, self)

    def ask_release(self) -> Values:
        return calls.release_of(self.at, self.run)

    def ask_old_slot(self) -> str:
        return calls.old_slot(self.at, self.run)

    def ask_is_measured(self) -> bool:
        return measured_canary.is_measured(self.at.step.tier, self)

    def ask_succeeded(self) -> bool:
        return self.run.succeeded()

    def ask_cause(self) -> str:
        """In a rescue, why the task has failed."""
        return outcome.Failure(failed_commands.in_rescue(self.raw)).cause

    def ask_remote(self) -> dict[str, list[str]]:
        """The run's tiers that run on no host, by the host that stands for them."""
        remote = [entry for entry in self.tiers.values() if entry["remote"]]
        return {host: [entry["name"] for entry in remote if host in entry["hosts"]] for each in remote for host in each["hosts"]}

    def ask_host_plan(self) -> Plan:
        return maintenance.host_plan(self.run)

    def ask_old_certificates(self) -> list[str]:
        """This host's tiers that keep their certificate, as another change waits there."""
        return [tier for tier, reported in self.reported.items() if (reported.get(self.host) or {}).get("certificate_waits")]

    def ask_behind(self) -> list[str]:
        """This host's tiers that are not at their staged release."""
        return [tier for tier, entry in on_host(self.tiers, self.host).items() if self.variables[f"{entry['prefix']}_release"]["state"] != CURRENT]

    def ask_gates(self, observers: t.Mapping[str, t.Sequence[str]]) -> dict[str, Values]:
        """What each tier's gate answered. `observers` has the tiers by the host that asked."""
        found = {}
        for host, tiers in observers.items():
            found.update({tier: self.gate(tier, host) or {} for tier in tiers})
        return found


class LookupModule(LookupBase):
    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        given = with_hostvars(variables, self._loader) if variables and "groups" in variables else variables or {}
        ask = getattr(Questions(given, self._templar), f"ask_{terms[0]}", None) if len(terms) == 1 else None
        if ask is None:
            raise AnsibleLookupError(f"rollout: the question is {terms!r}; accepted is one question, such as succeeded.")
        return [ask(**kwargs)]
