# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore and a rollback with data share: calls to the backup host, and the hold of applications. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import json
import typing as t

from .._apps.records import data_names_of
from .._backup import holds
from .._backup.options import Options
from .._backup.stores import RestorePlan
from .._base.values import plain
from .._catalog.catalog import Catalog
from . import calls
from .answers import Answer
from .calls import Call
from .engine import Engine
from .flows import Flow, Together, on
from .model import Values
from .state import Run

# By host, why a step has failed there.
Causes = dict[str, str]


class Stores(t.Protocol):
    """What these flows read of the inventory. _backup/inventory.py has it."""

    @property
    def options(self) -> Options: ...

    @property
    def catalog(self) -> Catalog: ...

    def plan(self, tiers: t.Sequence[str], only: str) -> RestorePlan: ...

    def logins(self, tiers: t.Iterable[str]) -> Values: ...

    def users(self, tiers: t.Collection[str], only: str) -> list[str]: ...


@dataclasses.dataclass
class DataWork:
    """``backup_host`` is the one that does the work. It is empty without the group backup."""

    engine: Engine
    stores: Stores
    backup_host: str
    in_check_mode: bool = False

    @property
    def run(self) -> Run:
        return self.engine.run

    @property
    def hosts(self) -> t.Sequence[str]:
        return self.engine.everybody or self.engine.hosts

    @property
    def applications(self) -> list[str]:
        return list(data_names_of(self.stores.catalog))

    def restarted(self, names: t.Iterable[str]) -> list[str]:
        """The applications among them that the hook `restored` starts. A job has only its timer."""
        catalog = self.stores.catalog
        return [name for name in names if name in self.applications and "restored" in catalog[name]["hooks"]]

    # The backup host

    def end_drills(self) -> Call:
        """One restore runs at a time, and nobody should have to wait for a drill or a release test."""
        return Call(command="systemctl stop 'platform-backup-drill*.service'", host=self.backup_host)

    def with_logins(self, command: str, tiers: t.Iterable[str]) -> Call:
        """The backup host itself has only the logins that read."""
        return Call(command=command, host=self.backup_host, given=json.dumps(plain(self.stores.logins(tiers))))

    # The hold

    def hold(self, names: t.Sequence[str]) -> Flow[Causes]:
        """Gives their visitors the maintenance page, and stops them. All hosts end a step before the next begins."""
        catalog = holds.with_stand_in(self.stores.catalog, self.hosts)
        if failed := (yield from self.fence(names)):
            return failed

        def closing(host: str) -> list[Call]:
            return commands(holds.closing(catalog, host, self.engine.root_of(host), names))

        yield from self.on_all_hosts(closing, failed)
        for name in holds.stop_order(catalog, names):
            yield from self.stop(name, failed)
        return {host: failed[host] for host in self.hosts if host in failed}

    def fence(self, names: t.Sequence[str]) -> Flow[Causes]:
        """Keeps their members on a host that is off stopped when it returns."""
        missed = calls.missed(self.run, names)
        if not missed or self.in_check_mode:
            return {}
        call = calls.lock(self.run, "renewed", **missed)
        answer = Answer((yield call))
        return {call.host: answer.message} if answer.failed else {}

    def stop(self, name: str, failed: Causes) -> Flow[None]:
        catalog = holds.with_stand_in(self.stores.catalog, self.hosts)

        def stopping(host: str) -> list[Call]:
            if holds.in_clusters(catalog, host, [name]):
                return [Call("kubernetes_release", {"state": "stopped", "tier": name})]
            return commands(holds.stopping(catalog, host, [name]))

        yield from self.on_all_hosts(stopping, failed)

    def end_hold(self, names: t.Sequence[str]) -> Flow[None]:
        """Ends their maintenance page, and lets jobs run."""

        def opening(host: str) -> list[Call]:
            return commands(holds.opening(self.stores.catalog, host, self.engine.root_of(host), names))

        failed: Causes = {}
        yield from self.on_all_hosts(opening, failed)
        for host, cause in failed.items():
            advice = "Fix that, and run site.yml -e resume_apps=all."
            self.engine.problem(f"The hold of {', '.join(names)} on {host} was not ended: {cause}. {advice}")

    def on_all_hosts(self, calls_of: t.Callable[[str], list[Call]], failed: Causes) -> Flow[None]:
        """Leaves out the hosts that have ``failed``, and adds to them. A lost host does not stop the run."""

        def on_one(host: str) -> Flow[None]:
            for call in calls_of(host):
                answer = yield from repeated_if_lost(on(host, call))
                if answer.lost:
                    self.engine.warnings.append(f"{host} cannot be reached. Its applications stay as they are.")
                elif answer.failed:
                    # Over SSH, the errors of a command may be part of its output.
                    failed.setdefault(host, answer.output.strip() or answer.message.strip() or "no reason is known")

        yield Together([on_one(host) for host in self.hosts if host not in failed])


def commands(text: str) -> list[Call]:
    return [Call(command=text)] if text else []


def repeated_if_lost(call: Call) -> Flow[Answer]:
    """For a call that may be made twice. The driver connects again."""
    answer = Answer((yield call))
    return Answer((yield call)) if answer.lost else answer
