# SPDX-License-Identifier: GPL-3.0-or-later
"""States a recovery and a rebuild.

A recovery has three sequences: `building` makes the empty platform, a restore fills it, and `starting_again` starts
the applications. Each is a play of playbooks/disaster_recovery.yml, since roles need other variables in each.
"""

from __future__ import annotations

import dataclasses
import json
import re
import shlex
import typing as t

from ..._backup import holds, stores
from ..calls import kinds
from ..calls.answers import Answer
from ..calls.requests import Calls, Together, ask
from ..engine import Phase
from ..run.place import Tasks, Work
from ..steps.calls import Call
from ..steps.context import settings_of
from . import teardown
from .data_work import Causes, DataWork, commands
from .deployment import deployment, opening
from .ending import Ending
from .validation import Validation

# By tier, the time since which its data are back, or None where they are missing. recovery.json has them.
Notes = t.Mapping[str, float | None]
# The exit status of a shell that does not find a program.
NOT_FOUND = 127


class Refusal(Exception):
    """Says why a recovery does not begin."""


@dataclasses.dataclass
class Recovery(DataWork):
    def building(self) -> list[Phase]:
        empty = deployment(self.engine, recovered=self.stores.options.tiers)
        return [*self.checking(), self.note_missing, *empty, self.give_repositories]

    def starting_again(self) -> list[Phase]:
        return [self.release_applications, *deployment(self.engine), self.end]

    def rebuilding(self) -> list[Phase]:
        """Sets the members of some tiers aside. A recovery of those tiers follows."""
        return [*self.checking(rebuilds=True), *opening(self.engine), self.set_aside, *Ending(self.engine).phases()]

    def checking(self, rebuilds: bool = False) -> list[Phase]:
        return [Validation(self.engine).begin, self.engine.check_options, lambda: self.check(rebuilds)]

    @property
    def backup_hosts(self) -> list[str]:
        return [host for host in self.engine.groups.get("backup", ()) if host not in self.run.off]

    def home(self, host: str) -> str:
        return settings_of(self.engine.platform.context(host))["backup_home"]

    def file(self, host: str, name: str = "recovery.json") -> str:
        return shlex.quote(f"{self.home(host)}/{name}")

    # Reading the hosts

    def run_on(self, hosts: t.Iterable[str], command: t.Callable[[str], str], reads: bool) -> Calls[dict[str, Answer]]:
        """Runs shell commands, which need no Python on the host."""
        answers = {}

        def on_host(host: str) -> Calls[None]:
            answers[host] = yield from ask(kinds.Command(command(host), host=host, reads=reads))

        yield Together([on_host(host) for host in hosts])
        return answers

    def change(self, hosts: t.Iterable[str], command: t.Callable[[str], str]) -> Calls[bool]:
        """Ends the run, and returns False, if a command fails."""
        answers = yield from self.run_on(hosts, command, reads=False)
        failed = [f"{host}: {answer.message}" for host, answer in answers.items() if answer.failed]
        if failed:
            self.engine.end(*failed)
        return not failed

    def having(self, name: str) -> Calls[dict[str, list[str]]]:
        """Returns by host the folders of platform_root that have this entry. A host that does not answer is missing."""

        def listing(host: str) -> str:
            return f"ls -d {shlex.quote(self.engine.root_of(host))}/*/{name} 2>/dev/null || true"

        answers = yield from self.run_on(self.hosts, listing, reads=True)
        return {host: re.findall(f"([^/]+)/{name}", said.output) for host, said in answers.items() if not said.failed}

    def members(self) -> Calls[dict[str, list[str]]]:
        """Returns by host the tiers that have a release there. One that is off has not lost those of the inventory."""
        assumed = {host: [entry["name"] for entry in self.run.hosted(host)] for host in self.run.off}
        return {**assumed, **(yield from self.having("current"))}

    def read_notes(self) -> Calls[Notes]:
        """Returns what an earlier attempt has restored. Ends the run if the backup host does not tell."""
        command = f"cat {self.file(self.backup_host)} 2>/dev/null || true"
        answer = yield from ask(kinds.BackupCommand(command, host=self.backup_host, reads=True))
        if answer.failed:
            self.engine.end(f"{self.backup_host}: {answer.message}")
        return answer.document or {}

    def waiting_for(self, notes: Notes) -> list[str]:
        return self.stores.users(holds.not_whole((), notes), self.stores.options.only)

    # Before anything stops

    def check(self, rebuilds: bool = False) -> Calls[None]:
        """Refuses what a deployment or the restore would refuse once the applications have stopped."""
        options = self.stores.options
        try:
            if not self.backup_host:
                raise Refusal("The inventory has no host in the group backup.")
            if problem := stores.needed_host(self.stores.backups, options.tiers, self.backup_host, self.run.off):
                raise Refusal(problem)
            if rebuilds and (problems := self.emptied()["problems"]):
                raise Refusal(" ".join(problems))
            yield from self.check_confirmation()
            running = yield from self.members()
            if absent := [host for host in self.hosts if host not in running]:
                raise Refusal(f"{', '.join(absent)} cannot be reached. A recovery needs all hosts.")
            if options.tiers and (problems := self.stores.plan(options.tiers, options.only)["problems"]):
                raise Refusal(" ".join(problems))
            if any(running.values()):
                yield from Validation(self.engine).inspect(online=False)
                yield from Validation(self.engine).evaluate()
            if self.run.succeeded():
                yield from self.check_lock()
            if self.run.succeeded() and not any(running.values()):
                yield from self.check_defaults()
            if self.run.succeeded() and options.check and not self.in_check_mode:
                before = {} if rebuilds else (yield from self.read_notes())
                due = stores.recovery_checks(self.stores.backups, running, before, options.tiers)
                yield from self.check_backups(due)
        except Refusal as cause:
            self.engine.end(f"Nothing was changed. {cause}")

    def check_confirmation(self) -> Calls[None]:
        hosts, name = self.backup_hosts, self.engine.settings["platform_name"]
        answers = yield from self.run_on(hosts, lambda host: f"test -d {self.file(host, 'repositories/backup')}", True)
        is_there = not all(answer.failed for answer in answers.values())
        has_others = settings_of(self.engine.platform.context(self.backup_host)).get("backup_extra_repositories")
        if self.stores.options.confirm != name or not (is_there or has_others):
            raise Refusal(
                f"This replaces the platform's data with a backup. Confirm it with -e restore_confirm={name}. "
                f"The backup is looked for in {self.home(self.backup_host)}/repositories on {', '.join(hosts)} "
                f"({'there it is' if is_there else 'there is none'}) and in backup_extra_repositories."
            )

    def check_defaults(self) -> Calls[None]:
        """Refuses an inventory that may rely on an earlier default. Empty hosts have no format that would tell."""
        if (answer := (yield from ask(kinds.CheckRecovery()))).failed:
            raise Refusal(answer.message)

    def check_lock(self) -> Calls[None]:
        """Only a host with a journal can have the lock."""
        keeper = self.engine.keeper
        journal = shlex.quote(f"{self.engine.root_of(keeper)}/journal")
        if not (yield from ask(kinds.Command(f"test -d {journal}", host=keeper, reads=True))).failed:
            lock = yield from ask(kinds.TakeLock(lock_hosts=self.engine.lock_roots(), host=keeper, dry=True))
            if lock.failed or lock.refused:
                self.engine.end(lock.message)

    def check_backups(self, tiers: t.Mapping[str, list[str]]) -> Calls[None]:
        """Restores the stores that still serve beside the platform.

        An empty backup host cannot answer yet, and the recovery may fix any other fault of its repositories.
        """
        options, host = self.stores.options, self.backup_host
        if (restored := tiers["serving"] + tiers["lost"]) and options.time_arguments:
            reach = shlex.join(["platform-backup", "reach", *restored, *options.time_arguments])
            said = (yield from ask(kinds.Command(f"{reach} 2>&1", host=host))).output.strip()
            if "OUT_OF_REACH" in said:
                advice = "Give one of those times, or newest. If the tier serves, backup.yml adds its latest writes."
                raise Refusal(f"restore_to is {options.to}. {said} {advice}")
        if tiers["serving"]:
            yield self.end_drills()
            check = shlex.join(["platform-backup", "check", *tiers["serving"], *options.arguments, "--recovery"])
            answer = yield from ask(kinds.BackupCommand(f"{check} 2>&1", host=host))
            if answer.failed and answer.values.get("rc") != NOT_FOUND:
                raise Refusal(
                    f"{answer.output.strip() or answer.cause} If the backup host's settings are out of date, run "
                    "backup_host.yml. -e restore_check=false skips this check."
                )

    # The recovery

    def note_missing(self) -> Calls[None]:
        """Records which tiers lack their data, and holds their applications. Such a tier gets no backup."""

        def stopping(host: str) -> str:
            # On a backup host that has survived, the timers would now back up an empty platform.
            home = shlex.quote(self.home(host))
            return f"systemctl stop 'platform-backup*.timer' 'platform-backup*.service' && install -d -m 0711 {home}"

        if not (yield from self.change(self.backup_hosts, stopping)):
            return
        running, before = (yield from self.members()), (yield from self.read_notes())
        # Without an answer, data that are back would count as lost.
        if absent := [host for host in self.hosts if host not in running]:
            self.engine.end(f"{', '.join(absent)} cannot be reached. A recovery needs all hosts.")
        if not self.run.succeeded():
            return
        tiers, now = self.stores.options.tiers, (yield from ask(kinds.Clock())).time
        notes = stores.record_of(stores.recovery(self.stores.backups, running, before, tiers, now), before, tiers, now)
        file = self.file(self.backup_host)
        command = f"umask 077 && cat >{file}.new && sync {file}.new && mv {file}.new {file}"
        written = yield from ask(kinds.Command(command, host=self.backup_host, given=json.dumps(notes)))
        if written.failed:
            self.engine.end(f"{self.backup_host}: {written.message}")
        elif failed := (yield from self.hold_by_marks(self.waiting_for(notes))):
            self.engine.end(*(f"Applications on {host} could not be stopped: {failed[host]}." for host in failed))

    def hold_by_marks(self, names: t.Sequence[str]) -> Calls[Causes]:
        """Holds applications without the record of what should run, which may be lost."""
        catalog, failed = self.stores.catalog, Causes()

        def closing(host: str) -> list[Call]:
            return commands(holds.closing(catalog, host, self.engine.root_of(host), names))

        yield from self.on_all_hosts(closing, failed)
        for name in holds.stop_order(catalog, names):
            yield from self.stop(name, failed)
        return failed

    def give_repositories(self) -> Calls[None]:
        """Gives them to their server. Whoever has brought one back did so as another user."""
        owner = "restic-rest-server:restic-rest-server"
        yield from self.change(self.backup_hosts, lambda host: f"chown -RH {owner} {self.file(host, 'repositories')}")

    def release_applications(self) -> Calls[list[Work]]:
        """Removes the marks of those whose data are back. The roles then read from the facts what has to start."""
        if self.run.facts[self.backup_host].get("restore_done", {}).get("rc") != 0:
            self.engine.end("The data were not restored, see above. What is not back gets no backup. Run this again.")
            return []
        waiting = self.waiting_for((yield from self.read_notes()))
        free = [name for name in self.applications if name not in waiting and self.run.succeeded()]
        yield from self.change(self.hosts, lambda _host: holds.unmarking(free))
        return [Tasks("facts", self.hosts, options={"as_root": True})]

    def end(self) -> Calls[None]:
        """Removes the record, unless other data are still missing. Says what was restored, and what is lost."""

        def removing(host: str) -> str:
            return f"if ! grep -qs null {self.file(host)}; then rm -f {self.file(host)}; fi"

        # A failure would invite a repetition, which replaces the data again. The backup host removes it after a day.
        yield from self.run_on(self.backup_hosts, removing, reads=False)
        yield kinds.Say(lines=self.run.facts[self.backup_host]["restore_done"]["stdout"].splitlines(), plain=True)

    # The rebuild

    def emptied(self) -> dict[str, list[str]]:
        return teardown.rebuild(self.stores.catalog, self.stores.backups, self.stores.options.tiers)

    def set_aside(self) -> Calls[list[Work]]:
        """Moves no data unless all their applications have stopped."""
        options = self.stores.options
        failed = yield from self.hold_by_marks(self.stores.users(options.tiers, ""))
        for host, cause in failed.items():
            self.engine.problem(
                f"No data were moved, because applications on {host} could not be stopped: {cause}. "
                "Run this again, or start the others with site.yml -e resume_apps=all."
            )
        present = yield from self.having("releases")
        tiers = {host: [name for name in self.emptied()["tiers"] if name in own] for host, own in present.items()}
        return [] if failed else [Tasks("set_aside", list(tiers), options={"tiers": tiers})]
