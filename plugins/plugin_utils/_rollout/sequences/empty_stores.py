# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the phases that keep a store from starting empty while a repository has its backups."""

from __future__ import annotations

import dataclasses
import shlex
import typing as t

from ..._apps.records import VOLUMES
from ..._backup.stores import restorable
from ..._base.playbook_options import names_in
from ..calls import kinds
from ..calls.answers import ProgramAnswer
from ..calls.requests import Calls, ask
from ..engine import Engine, Phase
from ..run.place import Tasks, Work
from ..steps.context import corrente, settings_of
from .data_work import Stores

# How the backup program says that it has never backed a store up.
NEVER = ("NO_REPOSITORY:", "UNKNOWN:")
HAS_TIMERS = "systemctl list-units --no-legend --state=active 'platform-backup*.timer' | grep -q ."


def evidence_of(store: str, answer: ProgramAnswer) -> str:
    """Says what `platform-backup status` tells of earlier data. Empty if it is certain that there are no backups."""
    if (state := (answer.document or {}).get(store)) is None:
        said = answer.output.strip() or answer.cause
        is_new = any(line.startswith(NEVER) for line in said.splitlines())
        return "" if is_new else f"{store} would start empty, and its backups cannot be listed. {said}"
    if state["reach"]:
        return f"{store} would start empty, but it has backups up to {state['reach'][1]}."
    # A repository that is only missing has no backups either.
    silent = [problem for problem in state["silent"] if not problem.startswith(NEVER)]
    return f"{store} would start empty, and its backups cannot be listed. {silent[0]}" if silent else ""


@dataclasses.dataclass
class EmptyStores:
    """``inventory`` returns the stores and the backup host that does the work. Most runs never call it."""

    engine: Engine
    inventory: t.Callable[[], tuple[Stores, str]]

    def phases(self) -> list[Phase]:
        return [self.provide_program, self.refuse]

    def holds(self, host: str, test: str, unanswered: bool) -> Calls[bool]:
        """Runs a test of the shell. ``unanswered`` is the safe result if the host does not tell."""
        answer = yield from ask(kinds.Command(f"if {test}; then echo holds; fi", host=host, reads=True))
        return unanswered if answer.failed else "holds" in answer.output.split()

    def unstarted(self) -> list[str]:
        """Returns the stores without a member that the user has not given up. Volumes count on empty hosts."""
        run, survey = self.engine.run, self.engine.platform.survey()
        if run.dry or run.apart or not self.engine.groups.get("backup") or not run.succeeded():
            return []
        asked = [name for name, entry in run.catalog.items() if set(entry["hosts"]) <= survey.members.keys()]
        names = [name for name in asked if run.catalog[name]["offers"] and not survey.has_member(name)]
        if not (names := [*names, *[VOLUMES] * survey.is_first]):
            return []
        stores, given_up = self.inventory()[0], set(names_in(self.engine.settings.get("leave_data")))
        names = [name for name in names if name in restorable(stores.backups)]
        return [name for name in names if not set(self.owners(name)) <= given_up]

    def owners(self, store: str) -> list[str]:
        """Returns what `leave_data` has to name."""
        return self.inventory()[0].users([store], "") or [store]

    def in_doubt(self) -> Calls[list[str]]:
        """Returns the stores that have no data on their hosts, and may have a repository."""
        found = []
        for name in self.unstarted():
            stores, backup_host = self.inventory()
            settings = settings_of(self.engine.platform.context(backup_host))
            repository = shlex.quote(f"{settings['backup_home']}/repositories/backup/{name}")
            is_local = yield from self.holds(backup_host, f"test -d {repository}", True)
            if not (is_local or settings.get("backup_extra_repositories")):
                continue
            # A platform that was only removed has kept its volumes, if it ever had any.
            has_data = is_local and name == VOLUMES
            for host in () if name == VOLUMES else stores.backups[name]["hosts"]:
                data = shlex.quote(f"{self.engine.root_of(host)}/{name}/data/")
                has_files = f"find {data} -type f -print -quit 2>/dev/null | grep -q ."
                has_data = has_data or (yield from self.holds(host, has_files, False))
            found += [] if has_data else [name]
        return found

    def provide_program(self) -> Calls[list[Work]]:
        """Sets up a new backup host early, without its timers, so that it can read the repositories."""
        if not (yield from self.in_doubt()):
            return []
        if (yield from self.holds(self.inventory()[1], HAS_TIMERS, True)):
            return []
        hosts = [host for host in self.engine.groups["backup"] if host in self.engine.everybody]
        return [Tasks("read_backups", hosts, "look for earlier backups")]

    def refuse(self) -> Calls[None]:
        found = {}
        for name in (yield from self.in_doubt()):
            call = kinds.BackupCommand(f"platform-backup status {name} 2>&1", host=self.inventory()[1], reads=True)
            if evidence := evidence_of(name, (yield from ask(call))):
                found[name] = evidence
        if not found:
            return
        settings, owners = self.engine.settings, sorted({owner for name in found for owner in self.owners(name)})
        owners = sorted({*owners, *names_in(settings.get("leave_data"))})
        recover = ["recover"]
        if not self.engine.platform.survey().is_first:
            confirmation = f"restore_confirm={settings['platform_name']}"
            recover = ["playbook", "disaster_recovery", "-e", f"restore_tier={','.join(found)}", "-e", confirmation]
        leave = corrente(settings, ["deploy", "--leave-data", ",".join(owners)])
        lines = [*found.values(), f"No store was started. To bring the data back, run `{corrente(settings, recover)}`."]
        lines.append(f"To start without them, run `{leave}`. The empty data then become the newest backup.")
        self.engine.problem("\n".join(lines))
        yield from self.engine.end_if_failed()
