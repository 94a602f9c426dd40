# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores data, without any I/O. data_work.py has what follows their exchange."""

from __future__ import annotations

import copy
import dataclasses
import json
import shlex
import typing as t

from ....module_utils._base.moments import Unreachable
from ....module_utils._desired.model import REPLACING, RESTORE, Operation
from ..._backup import app_restore, holds
from ..._backup.options import Options
from ..._backup.sharing import Group
from ..._base.playbook_options import time_problems
from ..calls.answers import ProgramAnswer
from ..calls.kinds import BackupCommand, Say
from ..calls.requests import Calls, ask
from ..desired import operations
from ..model import Json
from ..turns import points
from .data_work import DataWork, Stores, repeated_if_lost

NO_BACKUP_HOST = "Nothing was changed. The inventory has no group backup, so there is nothing to restore from."


def option_problems(stores: Stores) -> list[str]:
    options, found = stores.options, []
    if options.app and (options.tier or options.only or options.online):
        found.append("restore_app does not go with restore_tier, restore_only or restore_online.")
    if options.to and options.point:
        found.append("restore_to does not go with restore_point.")
    found += time_problems(options.to)
    return found + ([] if options.app else stores.plan(options.tiers, options.only)["problems"])


def refusal(stores: Stores, platform: str) -> str:
    """Returns why the restore must not even take the lock."""
    options, problems = stores.options, option_problems(stores)
    if not problems and options.confirm == platform and (options.to or options.point):
        return ""
    return (
        f"Nothing was changed. {' '.join(problems)} Say what to restore by -e restore_tier=... or -e restore_app=..., "
        "to which second by -e restore_to=2026-12-17T14:30:00Z (UTC) or newest, and that its data may be replaced by "
        f"-e restore_confirm={platform}. playbooks/restore_beside.yml restores beside the platform and changes nothing."
    )


def selection_of(options: Options) -> list[str]:
    """Returns the words after `corrente` that say which data are restored."""
    if options.app:
        return ["restore", "--app", options.app]
    return ["restore", *options.tiers, *(["--only", options.only] if options.only else [])]


def command_of(options: Options) -> list[str]:
    """Returns the words after `corrente` for this restore."""
    if options.recovers:
        return ["recover"]
    flags = {"--no-safety-copy": not options.safety_copy, "--accept-damage": options.accept_damage}
    flags["--online"] = options.online
    target = ["--point", options.point] if options.point else ["--to", options.to]
    return [*selection_of(options), *target, *(flag for flag in flags if flags[flag])]


@dataclasses.dataclass(kw_only=True)
class Restore(DataWork):
    """Restores stores, or an application with its ``sharing``. ``home`` has the backup program's records.

    The run's `result` has `rc` and `stdout` as a command has them, the `report` that the playbook has to show, and
    whether the restore `goes_on` without a connection.
    """

    home: str
    sharing: t.Mapping[str, Group] = dataclasses.field(default_factory=dict)
    # The options as the backup program gets them. Those of an application become its stores and a point.
    asked: Options = dataclasses.field(init=False)

    def replace(self) -> Calls[None]:
        options, result = self.stores.options, self.run.record.result
        result.update(rc=1, stdout="", report="", goes_on=False)
        if not self.backup_host:
            self.engine.problem(NO_BACKUP_HOST)
            return
        command, now = command_of(options), self.run.rollout["started"]
        earlier = operations.almost_done(self.run.desired, lambda each: each.command == command, now)
        if earlier and not options.recovers and not self.in_check_mode:
            result["rc"] = 0
            yield from self.take_up(earlier)
            return
        self.asked = options
        if options.app and (problem := (yield from self.choose())):
            self.engine.problem(f"Nothing was changed. {problem}")
            return
        held = self.users()
        new = self.operation(RESTORE, command, self.asked.tiers, held, options.only)
        # A recovery starts the applications itself, and those that share an application's data are all held.
        new.restarts = [] if options.recovers or options.app else new.restarts
        if problem := (yield from self.check(held, new)):
            self.engine.problem(problem)
        elif not self.in_check_mode:
            is_repeated = any(each.phase == REPLACING for each in self.overlapping(new))
            if begun := (yield from self.begin(new)):
                yield from self.put_into_place(begun.first)
                yield from self.note_ending(is_repeated)

    def choose(self) -> Calls[str]:
        """Finds the moment of an application's stores, and says it. Returns why there is none."""
        options = self.stores.options
        listing = points.command("list") if options.point else "platform-backup points"
        answer = yield from ask(BackupCommand(listing, host=self.backup_host, reads=True))
        if (known := answer.document) is None:
            return self.not_begun() if answer.lost else answer.cause
        try:
            group = app_restore.group_of(self.sharing, options.app)
            if options.point:
                choice = app_restore.by_name(group, known["points"], options.point)
            else:
                choice = app_restore.by_time(group, known, options.moment, self.run.rollout["started"])
        except Unreachable as cause:
            return str(cause)
        if problems := self.stores.plan(list(choice.point["data"]), "")["problems"]:
            return " ".join(problems)
        yield Say(lines=choice.lines, plain=True)
        tier = ",".join(choice.point["data"])
        self.asked = dataclasses.replace(options, app="", tier=tier, to="", point=json.dumps(choice.point))
        return ""

    def users(self) -> list[str]:
        """Returns what has to be held."""
        options = self.stores.options
        if options.app:
            return self.sharing[options.app]["apps"]
        if options.recovers or options.online or not self.applications:
            return []
        return self.stores.users(options.tiers, options.only)

    def not_begun(self) -> str:
        return f"{self.backup_host} cannot be reached, so that no restore was begun. Run this again once it answers."

    def check(self, held: t.Sequence[str], new: Operation) -> Calls[str]:
        """Puts the restored data beside the live ones while the applications serve. Returns why that has failed."""
        options = self.asked
        # A drill that cannot be ended is waited for.
        if ProgramAnswer((yield self.end_drills())).lost:
            return self.not_begun()
        # The restore of a single store checks it too, which is early enough if nothing has to stop.
        if not options.check or options.recovers or not (held or len(options.tiers) > 1):
            return ""
        taken_over = copy.deepcopy(new)
        operations.begin(self.reconciler.draft(), taken_over)
        words = ["platform-backup", "check", *options.tiers, *options.arguments]
        command = shlex.join(["env", f"PLATFORM_BACKUP_ATTEMPT={taken_over.first}", *words])
        answer, problem = yield from self.prepare(command, options.tiers)
        if answer.lost:
            return self.not_begun()
        if answer.failed:
            problem += "\nIf the backup host is out of date, run backup_host.yml. -e restore_check=false skips this."
        return f"Nothing was stopped or restored. {problem}" if problem else ""

    def put_into_place(self, attempt: str) -> Calls[None]:
        """Exchanges the data. All runs of one ``attempt`` restore the same backup, and have the undo of the first."""
        options, result = self.asked, self.run.record.result
        words = ["platform-backup", "restore", *options.tiers, "--into-place", *options.arguments]
        if options.recovers:
            words.append("--recovery")
        output = f"PLATFORM_BACKUP_OUTPUT={'json' if options.json else 'text'}"
        undo = f"PLATFORM_BACKUP_COMMAND={self.reconciler.command(selection_of(self.stores.options))}"
        command = shlex.join(["env", output, undo, f"PLATFORM_BACKUP_ATTEMPT={attempt}", *words])
        answer = ProgramAnswer((yield self.with_logins(command, options.tiers)))
        if answer.lost:
            result["goes_on"] = True
            repair = self.reconciler.command(["playbook", "repair", "-e", f"repair_lock={self.name}"])
            self.engine.problem(
                f"The connection to {self.backup_host} was lost during the restore, which may go on there: `flock "
                f"{self.home}/restore.lock true` on that host waits for it. "
                "The platform stays locked for four hours. Once "
                f"the restore has ended, release the lock by `{repair}`, or playbooks/repair.yml "
                f"-e repair_lock={self.name}. Then run `{self.reconciler.command(command_of(self.stores.options))}`."
            )
            return
        result.update(rc=int(answer.failed), stdout=answer.output.rstrip("\r\n"))
        if answer.failed:
            self.engine.problem(answer.cause)
        elif options.json and not options.recovers:
            result["report"] = result["stdout"]

    def note_ending(self, is_repeated: bool) -> Calls[None]:
        """Lets the applications start whose data are whole. After an earlier attempt, a failure leaves none so."""
        options, result = self.asked, self.run.record.result
        is_restored = result["rc"] == 0
        if result["goes_on"] or (is_repeated and not is_restored):
            return
        # The first has each store that may be half replaced, and the second null for each that is still empty.
        restoring = yield from self.read_record(f"{self.home}/restoring.json")
        recovery = yield from self.read_record(f"{self.home}/recovery.json")
        if (restoring is None or recovery is None) and not is_restored:
            return
        draft, own = self.replacing()
        broken = [store for store in restoring or {} if store in own.stores]
        if broken and not options.recovers:
            held = operations.keep_holding(draft, own, self.stores.users(broken, ""))
            held.stores, held.restarts = broken, []
        # A recovery or another restore has to bring these back, and has its own hold.
        waiting = self.stores.users(holds.not_whole(restoring or {}, recovery or {}), "")
        own.apps, own.pages = ([name for name in names if name not in waiting] for names in (own.apps, own.pages))
        own.replaced = is_restored
        if is_restored and not options.recovers and not options.json:
            own.report += [*result["stdout"].splitlines(), *self.stores.plan(options.tiers, options.only)["notes"]]
        for name in own.apps if is_restored else ():
            own.sets.pop(name, None)
        operations.go_on(draft, own, self.run.catalog, has_changed=is_restored)
        yield from self.reconciler.write(draft)

    def read_record(self, path: str) -> Calls[Json | None]:
        """Returns a JSON file of the backup host. Empty if there is no such file, and None if it cannot be read."""
        file = shlex.quote(path)
        command = f"if [ -e {file} ]; then cat {file}; else echo '{{}}'; fi"
        answer = yield from repeated_if_lost(BackupCommand(command, host=self.backup_host, reads=True))
        return ProgramAnswer(answer.values).document
