# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces an application's database with a dump, without any I/O. data_work.py has what follows the exchange."""

from __future__ import annotations

import base64
import dataclasses
import functools
import json
import shlex
import typing as t

from ....module_utils._desired.model import IMPORT, REPLACING, SAVING, Operation
from ..._backup.stores import without_hosts
from ..._base.values import plain
from ..calls.answers import ProgramAnswer
from ..calls.kinds import BackupCommand, Say
from ..calls.requests import Calls, ask
from ..desired import operations
from .data_work import DataWork

PROGRAM = "/usr/local/lib/platform/platform-run"
UNCHANGED = "The data is as it was."
# It ends an import whose data are whole. The dump may have come from a pipe, so no printed command repeats it.
DEPLOY = ("deploy",)


@dataclasses.dataclass(kw_only=True)
class DataImport(DataWork):
    """Imports the ``file`` that is on ``host``, by default the first member. programs/ops/db.py has the steps there.

    ``source`` chooses a database in the dump.
    """

    app: str
    service: str
    host: str
    file: str
    source: str

    @functools.cached_property
    def login(self) -> t.Mapping[str, str]:
        """The sequence reads only its texts, and hands the rest to the host."""
        return dict(plain(self.stores.database_login(self.app, self.service)))

    def replace(self) -> Calls[None]:
        self.host = self.host or min(self.stores.catalog[self.login["tier"]]["hosts"])
        new = self.planned()
        if problem := self.refusal(new):
            self.engine.problem(f"Nothing was changed. {problem}")
            return
        yield from self.list_omissions()
        if self.in_check_mode:
            return
        answer = yield from self.step("db_stage", path=self.file, source=self.source)
        if (loaded := answer.document) is None:
            self.engine.problem(f"{self.cause_of(answer)}\nNothing was stopped. {UNCHANGED}")
        elif begun := (yield from self.begin(new)):
            is_whole = begun.phase == SAVING
            if not is_whole or (yield from self.save()):
                yield from self.exchange(loaded["staged"], is_whole)

    def planned(self) -> Operation:
        """Returns the operation. It holds all that can write to the database."""
        catalog, tier, database = self.stores.catalog, self.login["tier"], self.login["database"]
        users = self.stores.users([tier], "" if catalog[tier]["backup"]["parts"] == "none" else database)
        new = self.operation(IMPORT, list(DEPLOY), [tier], operations.joined(users, [self.app]), "")
        # Derived data follow from this database only if one of its applications fills them.
        new.derived = [name for name in new.derived if any(catalog[app]["part_of"] == name for app in new.apps)]
        new.database, new.restarts = database, []
        for earlier in self.half_replaced(new):
            new.command, new.saved = earlier.command, earlier.saved
        return new

    def half_replaced(self, new: Operation) -> list[Operation]:
        """Returns the earlier operations that ``new`` would take over, and whose data may not be whole."""
        return [each for each in self.overlapping(new) if each.phase == REPLACING]

    def refusal(self, new: Operation) -> str:
        """Returns why the import must not begin. It makes only its own database whole."""
        for earlier in self.half_replaced(new):
            if earlier.database != new.database:
                self.run.record.advice = [earlier.command]
                command = self.reconciler.command(earlier.command)
                return f"The {earlier.kind} of {', '.join(earlier.stores)} has not ended. End it first, by `{command}`."
        return " ".join(self.without_hosts(new)["problems"])

    def without_hosts(self, operation: Operation) -> dict[str, list[str]]:
        return without_hosts(self.stores.backups, operation.derived, self.run.off)

    # The steps on the host

    def step(self, verb: str, reads: bool = False, **request: object) -> Calls[ProgramAnswer]:
        program = self.engine.settings.get("__platform_run", PROGRAM)
        command = shlex.join([program, verb, base64.b64encode(json.dumps(request).encode()).decode()])
        return (yield from ask(BackupCommand(command, host=self.host, given=json.dumps(self.login), reads=reads)))

    def cause_of(self, answer: ProgramAnswer) -> str:
        return f"{self.host} cannot be reached." if answer.lost else answer.cause

    def list_omissions(self) -> Calls[None]:
        """Says what the import leaves out. The next step reports a dump that cannot be read."""
        answer = yield from self.step("db_inspect", reads=True, path=self.file)
        if not answer.failed and (text := json.loads(answer.output.splitlines()[-1])):
            yield Say(lines=text.splitlines(), plain=True)

    def cancel(self) -> Calls[None]:
        """Removes the loaded dump. If this fails, the next import does it."""
        yield from self.step("db_discard")

    def save(self) -> Calls[bool]:
        """Saves the live data, and records the undo. Returns whether the exchange may begin."""
        answer = yield from self.step("db_save", path=self.file)
        if (told := answer.document) is None:
            yield from self.give_up(self.cause_of(answer), SAVING)
            return False
        draft = self.reconciler.draft()
        own = t.cast(Operation, operations.own(draft, self.name, SAVING))
        own.phase, own.saved = REPLACING, [self.host, told["backup"]]
        own.command = ["db", "import", self.app, self.login["service"]]
        own.command += ["--host", self.host, "--host-file", told["backup"]]
        undo = self.reconciler.command(own.command)
        own.if_abandoned = [f"An import was not finished. To get back the data from before it, run: {undo}"]
        if not (is_written := (yield from self.reconciler.write(draft))):
            yield from self.cancel()
        return is_written

    def exchange(self, staged: object, is_whole: bool) -> Calls[None]:
        """Exchanges the data. Unless they are whole, the undo is the copy that the first attempt has saved."""
        draft, own = self.replacing()
        answer = yield from self.step("db_exchange", staged=staged, backup=own.saved[1])
        told, undo = answer.document, self.reconciler.command(own.command)
        if told is not None and "unchanged" not in told:
            done = f"The dump is imported. To undo that, run: {undo}"
            if own.saved == [self.host, self.file]:
                done = "The data from before the import is back."
            own.report += [done, *self.without_hosts(own)["notes"]]
            own.replaced, own.command = True, list(DEPLOY)
            operations.go_on(draft, own, self.run.catalog, has_changed=True)
            yield from self.reconciler.write(draft)
        elif told and is_whole:
            yield from self.give_up(told["unchanged"], REPLACING)
        else:
            cause = told["unchanged"] if told else self.cause_of(answer)
            advice = f"The applications stay stopped. Import again, or get back the data from before by `{undo}`."
            self.engine.problem(f"The exchange has failed: {cause}\n{advice}")

    def give_up(self, cause: str, phase: str) -> Calls[None]:
        """Lets the applications start on their untouched data."""
        self.engine.problem(f"{cause}\n{UNCHANGED}")
        draft = self.reconciler.draft()
        own = t.cast(Operation, operations.own(draft, self.name, phase))
        own.command = list(DEPLOY)
        operations.go_on(draft, own, self.run.catalog, has_changed=False)
        yield from self.reconciler.write(draft)
        yield from self.cancel()
