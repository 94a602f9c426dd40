# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the phases that keep a store from starting empty if the project, a host or a repository knows of its data."""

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
from ..run.survey import Survey
from ..steps.context import corrente, settings_of
from .data_work import Stores

# How the backup program says that it has never backed a store up.
NEVER = ("NO_REPOSITORY:", "UNKNOWN:")
HAS_TIMERS = "systemctl list-units --no-legend --state=active 'platform-backup*.timer' | grep -q ."
# programs/backup/former_data.py reads it.
MARK = "umask 077 && mkdir -p {sets} && cd {sets} && date +%s >{name}.new && sync {name}.new && mv {name}.new {name}"


@dataclasses.dataclass
class Missing:
    """A store that has no data on its hosts. ``owners`` are what `leave_data` has to name."""

    store: str
    owners: list[str]
    # Who knows of earlier data, as the end of a sentence. Empty if only a repository might.
    known: str = ""
    # For the volumes of a platform that has not lost them all: those that it has, as APPLICATION/VOLUME/HOST.
    parts: list[str] = dataclasses.field(default_factory=list)
    has_repository: bool = False
    # The time of its newest backup, and why a repository has not told.
    newest: str = ""
    unlisted: str = ""

    def hear(self, answer: ProgramAnswer) -> None:
        """Takes what `platform-backup status` says. A repository that is only missing has no backups."""
        if (state := (answer.document or {}).get(self.store)) is None:
            said = answer.output.strip() or answer.cause
            self.unlisted = "" if any(line.startswith(NEVER) for line in said.splitlines()) else said
        elif state["reach"]:
            self.newest = state["reach"][1]
        else:
            self.unlisted = next((problem for problem in state["silent"] if not problem.startswith(NEVER)), "")

    @property
    def evidence(self) -> str:
        """Says why it must not start. Empty if nobody knows of earlier data."""
        subject = f"{', '.join(self.parts) or self.store} would start empty"
        if self.newest:
            return f"{subject}, but it has backups up to {self.newest}."
        if self.unlisted:
            return f"{subject}, and its backups cannot be listed. {self.unlisted}"
        without = "No repository has its backups, so first see docs/runbooks/lost-hosts.md#without-a-bucket."
        return f"{subject}, but {self.known}. {without}" if self.known else ""


def recoveries(found: t.Sequence[Missing], is_whole_site: bool, platform: str) -> list[list[str]]:
    """Returns the commands that bring the data back, each as the words after `corrente`."""
    if is_whole_site:
        return [["recover"]]
    playbook = ["playbook", "disaster_recovery", "-e", f"restore_confirm={platform}", "-e"]
    whole = ",".join(each.store for each in found if not each.parts)
    commands = [[*playbook, f"restore_tier={whole}"]] if whole else []
    for each in filter(lambda each: each.parts, found):
        commands.append([*playbook, f"restore_tier={each.store}", "-e", f"restore_only={','.join(each.parts)}"])
    return commands


@dataclasses.dataclass
class EmptyStores:
    """``inventory`` returns the stores and the backup host that does the work, if any. Most runs never call it."""

    engine: Engine
    inventory: t.Callable[[], tuple[Stores, str]]

    def phases(self) -> list[Phase]:
        return [self.provide_program, self.refuse]

    def holds(self, host: str, test: str, unanswered: bool) -> Calls[bool]:
        """Runs a test of the shell. ``unanswered`` is the safe result if the host does not tell."""
        answer = yield from ask(kinds.Command(f"if {test}; then echo holds; fi", host=host, reads=True))
        return unanswered if answer.failed else "holds" in answer.output.split()

    def home(self, host: str) -> str:
        return settings_of(self.engine.platform.context(host))["backup_home"]

    def may_have_repository(self, store: str) -> Calls[bool]:
        stores, host = self.inventory()
        if not host or store not in stores.backups:
            return False
        if settings_of(self.engine.platform.context(host)).get("backup_extra_repositories"):
            return True
        repository = shlex.quote(f"{self.home(host)}/repositories/backup/{store}")
        return (yield from self.holds(host, f"test -d {repository}", True))

    def services(self, survey: Survey) -> Calls[list[Missing]]:
        """Returns the data services that have neither a member nor a file on any of their hosts."""
        found = []
        for name, entry in self.engine.tiers.items():
            is_asked = self.engine.only or set(entry["hosts"]) <= survey.members.keys()
            if not (is_asked and entry["offers"]) or survey.has_member(name):
                continue
            if name not in restorable(self.inventory()[0].backups):
                continue
            has_data = False
            for host in entry["hosts"]:
                data = shlex.quote(f"{self.engine.root_of(host)}/{name}/data/")
                has_files = f"find {data} -type f -print -quit 2>/dev/null | grep -q ."
                # A host that is off has not lost them.
                has_data = has_data or host in self.engine.run.off or (yield from self.holds(host, has_files, False))
            if not has_data:
                known = "this project has deployed it before" if name in survey.deployed_stores else ""
                found.append(Missing(name, self.inventory()[0].users([name], "") or [name], known))
        return found

    def volumes(self, survey: Survey) -> Calls[list[Missing]]:
        """Returns the volumes of an empty platform, or those of a host that has lost an application."""
        is_known = not survey.is_first or VOLUMES in survey.deployed_stores
        if not (is_known or (yield from self.may_have_repository(VOLUMES))):
            return []
        owners: list[str] = []
        parts: list[str] = []
        for name, entry in self.engine.tiers.items():
            app = self.engine.run.desired.apps.get(name)
            earlier = app.current.releases if app and app.current else ()
            for host in entry["hosts"] if entry["backup"]["data_name"] and not entry["remote"] else ():
                if name in survey.members.get(host, [name]) or not (survey.is_first or host in earlier):
                    continue
                for volume in self.inventory()[0].volumes(name):
                    folder = shlex.quote(f"{self.engine.root_of(host)}/{volume.replace('/', '/data/')}")
                    if not (yield from self.holds(host, f"test -d {folder}", False)):
                        owners, parts = [*owners, name], [*parts, f"{volume}/{host}"]
                    elif survey.is_first:
                        # The platform was only removed, and has kept its data.
                        return []
        if parts and survey.is_first:
            return [Missing(VOLUMES, owners, "this project has deployed them before" if is_known else "")]
        return [Missing(VOLUMES, owners, "its application has run on that host before", parts)] if parts else []

    def missing(self) -> Calls[list[Missing]]:
        run = self.engine.run
        if run.dry or run.apart or not run.succeeded():
            return []
        survey = self.engine.platform.survey()
        found = [*(yield from self.services(survey)), *(yield from self.volumes(survey))]
        for each in found:
            each.has_repository = yield from self.may_have_repository(each.store)
        return found

    def provide_program(self) -> Calls[list[Work]]:
        """Sets up a new backup host early, without its timers, so that it can read the repositories."""
        if not any(each.has_repository for each in (yield from self.missing())):
            return []
        if (yield from self.holds(self.inventory()[1], HAS_TIMERS, True)):
            return []
        return [Tasks("read_backups", self.backup_hosts(), "Looking for earlier backups")]

    def backup_hosts(self) -> list[str]:
        return [host for host in self.engine.groups.get("backup", ()) if host in self.engine.everybody]

    def refuse(self) -> Calls[None]:
        """Ends the run, unless `leave_data` names all that would start without their data."""
        found = yield from self.missing()
        for each in filter(lambda each: each.has_repository, found):
            command = f"platform-backup status {each.store} 2>&1"
            each.hear((yield from ask(kinds.BackupCommand(command, host=self.inventory()[1], reads=True))))
        if not (found := [each for each in found if each.evidence]):
            return
        given_up = set(names_in(self.engine.settings.get("leave_data")))
        if refused := [each for each in found if not given_up.issuperset(each.owners)]:
            self.engine.run.record.is_advised = True
            self.engine.problem(self.refusal(refused, given_up))
        else:
            yield from self.keep_backups([each for each in found if each.newest or each.unlisted])
        yield from self.engine.end_if_failed()

    def refusal(self, found: t.Sequence[Missing], given_up: set[str]) -> str:
        settings, is_first = self.engine.settings, self.engine.platform.survey().is_first
        commands = recoveries(found, is_first, settings["platform_name"])
        recover = ", and then ".join(f"`{corrente(settings, words)}`" for words in commands)
        owners = ",".join(sorted(given_up.union(*(each.owners for each in found))))
        lines = [*(each.evidence for each in found), f"No store was started. To bring the data back, run {recover}."]
        leave = corrente(settings, ["deploy", "--leave-data", owners])
        return "\n".join([*lines, f"To start without them, run `{leave}`."])

    def keep_backups(self, found: t.Sequence[Missing]) -> Calls[None]:
        """Tells the backup hosts that the stores begin again, so that their last backups outlast those that follow."""
        for each in found:
            for host in self.backup_hosts():
                command = MARK.format(sets=shlex.quote(f"{self.home(host)}/sets"), name=f"{each.store}.emptied")
                if (answer := (yield from ask(kinds.Command(command, host=host)))).failed:
                    self.engine.problem(f"No store was started. {host} cannot keep its backups: {answer.message}")
                    return
            only = ["--only", ",".join(each.parts)] if each.parts else []
            words = ["restore", each.store, *only, "--to", each.newest] if each.newest else ["backups"]
            kept = f"Its last backup is kept: `{corrente(self.engine.settings, words)}`."
            yield kinds.Say(lines=[f"{', '.join(each.parts) or each.store} starts empty. {kept}"], plain=True)
