# SPDX-License-Identifier: GPL-3.0-or-later
"""Has what a restore, a rollback with data and an import share: the hold, and all that follows the exchange."""

from __future__ import annotations

import dataclasses
import json
import shlex
import typing as t

from ....module_utils._desired.model import CLOSING, IMPORT, REPLACING, ROLLBACK, STARTING, Desired, Operation
from ....module_utils._release.model import NEW
from ..._apps.records import data_names_of
from ..._backup import holds
from ..._backup.options import Options
from ..._backup.stores import Backups, RestorePlan
from ..._base import lock_hosts
from ..._base.values import plain
from ..._catalog.catalog import Catalog
from ..calls import kinds
from ..calls.answers import Answer, ProgramAnswer
from ..calls.requests import Calls, Together, ask, on
from ..desired import intent, operations
from ..desired.reconciler import Reconciler
from ..engine import Engine, Phase
from ..model import Json, Part, Subject, Turn
from ..planning import rollback
from ..run.state import DONE, Run
from ..steps import calls
from ..steps.calls import Call
from ..turns import parallel, restarts
from ..turns.parallel import Turns

# By host, why a step has failed there.
Causes = dict[str, str]


class Stores(t.Protocol):
    """Provides what these sequences read of the inventory. _backup/inventory.py has it."""

    @property
    def options(self) -> Options: ...

    @property
    def catalog(self) -> Catalog: ...

    @property
    def backups(self) -> Backups: ...

    def plan(self, tiers: t.Sequence[str], only: str) -> RestorePlan: ...

    def volumes(self, name: str) -> list[str]: ...

    def logins(self, tiers: t.Iterable[str]) -> Json: ...

    def users(self, tiers: t.Collection[str], only: str) -> list[str]: ...

    def database_login(self, app: str, service: str) -> Json: ...


@dataclasses.dataclass
class DataWork:
    """``backup_host`` is the one that does the work. It is empty without the group backup."""

    engine: Engine
    stores: Stores
    backup_host: str
    in_check_mode: bool = False
    is_prepared: bool = dataclasses.field(default=False, init=False)

    @property
    def run(self) -> Run:
        return self.engine.run

    @property
    def hosts(self) -> t.Sequence[str]:
        return self.engine.everybody

    @property
    def applications(self) -> list[str]:
        return list(data_names_of(self.stores.catalog))

    @property
    def reconciler(self) -> Reconciler:
        return self.engine.reconciler

    @property
    def name(self) -> str:
        return str(self.run.record.rollout["run"])

    # The sequence

    def phases(self) -> list[Phase]:
        """Lists the phases from the first check to the open site."""
        rebuilding = [self.engine.turns_of(self.rebuilds), self.reconciler.note_rebuilt]
        serving: list[Phase] = [lambda: self.start(for_visitors=True), self.engine.turns_of(restarts.refills)]
        return [self.replace, *rebuilding, *serving, self.open_early, lambda: self.start(for_visitors=False), self.open]

    def replace(self) -> Calls[None]:
        """Checks, holds the applications, and exchanges the data. If they are whole, the operation is `starting`."""
        raise NotImplementedError

    @property
    def starting(self) -> Operation | None:
        return operations.own(self.run.desired, self.name, STARTING)

    def rebuilds(self, run: Run) -> list[Turn]:
        return restarts.rebuilds(run, self.starting.derived) if self.starting else []

    def waiting(self, operation: Operation, for_visitors: bool) -> list[str]:
        """Returns the applications that it has to start: those that visitors need, or the others."""
        needed, names = restarts.for_visitors(self.run.catalog), (*operation.apps, *operation.restarts)
        return [name for name in self.run.catalog if name in names and (name in needed) == for_visitors]

    def start(self, for_visitors: bool) -> Calls[t.Sequence[Turns]]:
        """Returns the turns that start those applications, each after the ones that it uses."""
        operation, run = self.starting, self.run
        if not operation or not (names := self.waiting(operation, for_visitors)):
            return []
        yield from self.reconciler.observe()
        own: dict[str, list[Turn]] = {}
        held = run.held(operation.apps if not self.stores.options.recovers else ()) + run.desired.held
        for name in [name for name in names if name not in held]:
            entry = run.catalog[name]
            run.record.checked = [*(run.record.checked or ()), name]
            if entry["remote"]:
                own[name] = yield from self.start_in_cluster(name, operation)
                continue
            releases = restarts.releases_to_start(run, name)
            for host, release in releases.items():
                self.engine.platform.note(host, {f"{entry['prefix']}_release": {"state": NEW, "release": release}})
            hosts = [host for host in releases if restarts.has_to_start(run, operation, name, host)]
            own[name] = restarts.on_hosts(entry, operation, hosts)
        return restarts.in_order(run, own, operation.apps if self.engine.in_parallel else ())

    def start_in_cluster(self, name: str, operation: Operation) -> Calls[list[Turn]]:
        entry = self.run.catalog[name]
        host = holds.with_stand_in(self.stores.catalog, self.hosts)[name]["hosts"][0]
        if name in operation.sets:
            told = yield self.engine.reading(name, host)
            app = rollback.histories({name: {host: None if told.get("failed") else told}}, self.run.desired)[name]
            if not (one := app.as_of(operation.sets[name])):
                self.engine.problem(f"{name} was not started: {told.get('msg') or 'its release is not kept.'}")
                return []
            self.engine.platform.note(host, {f"{entry['prefix']}_release": {**told, "release": one.releases[host]}})
        return restarts.in_cluster(entry, operation, host)

    def open_early(self) -> Calls[None]:
        """Lets visitors in while workers and jobs have yet to start, if all that they need has started."""
        operation = self.starting
        if not operation or not operation.pages or self.stores.options.recovers or not self.run.succeeded():
            return
        if later := self.waiting(operation, for_visitors=False):
            yield Together([self.record_as_good(operation, host) for host in self.hosts])
            draft = self.reconciler.draft()
            opened = operations.let_visitors_in(draft.operations[self.run.desired.operations.index(operation)], later)
            if (yield from self.reconciler.write(draft)):
                yield from self.reconciler.observe(resumed=sorted(set(opened) - set(draft.held)))

    def open(self) -> Calls[None]:
        """Lets visitors in, even if a member has not started: the data are whole, and a deployment fixes the rest."""
        if operation := self.starting:
            if operation.replaced and not self.stores.options.recovers:
                done = {ROLLBACK: "rolled back", IMPORT: "imported"}.get(operation.kind, "restored")
                self.run.record.done = f"The data in {', '.join(operation.stores)} are {done}."
            yield Together([self.record_as_good(operation, host) for host in self.hosts])
            resumed = [] if self.stores.options.recovers else [*operation.apps, *operation.pages]
            yield from self.reconciler.open_site(only_own=True, resumed=resumed)
            if operation.replaced and not self.stores.options.recovers and operation.kind != IMPORT:
                yield from self.back_up_restored(operation.stores)

    def back_up_restored(self, stores: t.Sequence[str]) -> Calls[None]:
        """It follows the opening, so that it does not slow down the start of the applications."""
        options = [] if self.stores.options.safety_copy else ["--no-safety-copy"]
        command = shlex.join(["platform-backup", "after-restore", *stores, *options])
        answer = yield from ask(kinds.BackupCommand(command, host=self.backup_host))
        if answer.document:
            yield kinds.Say(lines=answer.document["lines"], plain=True)
        elif answer.failed:
            advice = f"Run `{self.reconciler.command(['backups', '--now'])}`."
            self.engine.warnings.append(f"The restored data have no backup yet: {answer.cause} {advice}")

    def record_as_good(self, operation: Operation, host: str) -> Calls[None]:
        """The members keep the releases of the sets that they have recorded."""
        self.run.record.rollout["back_sets"] = operation.sets
        for name in operation.sets if operation.kind == ROLLBACK else ():
            if self.run.outcomes.get((Subject(name, Part.RESTARTED), host)) == DONE:
                answer = Answer((yield on(host, calls.record_as_good(self.run, name, self.engine.root_of(host)))))
                if answer.is_error:
                    self.engine.warnings.append(f"{name} on {host} was not recorded as good: {answer.message}")

    # The record

    def operation(self, kind: str, command: list[str], stores: list[str], names: list[str], only: str) -> Operation:
        """Returns the operation that holds ``names``. Those are applications, and services with routes."""
        catalog, after = self.stores.catalog, self.stores.plan(stores, only)["after"]
        return Operation(
            kind,
            command,
            first=self.name,
            run=self.name,
            began=self.run.record.rollout["started"],
            stores=stores,
            derived=[name for name in after if name not in self.applications],
            apps=[name for name in names if name in self.applications],
            pages=[name for name in names if catalog[name]["routes"]],
            edges=[name for name, entry in catalog.items() if entry["kind"] == "edge"],
            restarts=[name for name in after if name in self.applications],
        )

    def overlapping(self, new: Operation) -> list[Operation]:
        earlier = [each for each in self.run.desired.operations if set(each.stores) & set(new.stores)]
        return [each for each in earlier if operations.overlaps(each, new.apps, new.stores)]

    def take_up(self, earlier: Operation) -> Calls[None]:
        """Goes on with an operation whose data are in place. One that was opening has nothing left to start."""
        draft = self.reconciler.draft()
        own = draft.operations[self.run.desired.operations.index(earlier)]
        own.run = self.name
        self.run.record.checked = list(own.apps)
        yield from self.reconciler.write(draft)
        yield kinds.Say(lines=[f"The data were in place already, so this run only ends that {own.kind}."])

    def begin(self, new: Operation) -> Calls[Operation | None]:
        """As `close`. If the data may not be replaced, it removes what the check has put beside them."""
        if not (begun := (yield from self.close(new))):
            yield from self.cancel()
        return begun

    def close(self, new: Operation) -> Calls[Operation | None]:
        """Records the operation, holds its applications, and fences them. Returns it if the data may be replaced now.

        Its `first` is an earlier run if that has left the data half replaced.
        """
        draft = self.reconciler.draft()
        operations.begin(draft, new)
        self.run.record.checked = []
        if not (yield from self.reconciler.write(draft)):
            return None
        failed = yield from self.hold(new.apps, new.pages)
        for host, cause in failed.items():
            self.engine.problem(f"No data were replaced, because applications on {host} could not be stopped: {cause}.")
        draft = self.reconciler.draft()
        own = draft.operations[-1]
        if failed and own.phase == CLOSING:
            operations.go_on(draft, own, self.run.catalog, has_changed=False)
        elif not failed:
            operations.fence(draft, own)
            for name in draft.apps.keys() & own.apps & self.run.catalog.keys():
                intent.include_absent(draft.apps[name], self.run, name)
        is_written = yield from self.reconciler.write(draft)
        return own if is_written and not failed else None

    def replacing(self) -> tuple[Desired, Operation]:
        """Returns a draft of the record, and this run's operation in it."""
        draft = self.reconciler.draft()
        return draft, t.cast(Operation, operations.own(draft, self.name, REPLACING))

    # The backup host

    def end_drills(self) -> Call:
        """One restore runs at a time, and nobody should have to wait for a drill or a release test."""
        return kinds.Command("systemctl stop 'platform-backup-drill*.service'", host=self.backup_host)

    def prepare(self, command: str, tiers: t.Iterable[str]) -> Calls[tuple[ProgramAnswer, str]]:
        """Runs a check that keeps its data ready, and shows its progress. Returns its last answer, and any problem."""
        answer = ProgramAnswer((yield self.with_logins(f"PLATFORM_BACKUP_WAITS=1 {command}", tiers)))
        self.is_prepared = True
        while told := answer.document:
            if told.get("lines"):
                yield kinds.Say(lines=told["lines"], plain=True)
            if not told.get("working"):
                return answer, told.get("problem", "")
            following = kinds.Command("platform-backup follow", host=self.backup_host)
            answer = ProgramAnswer((yield from repeated_if_lost(following)).values)
        return answer, answer.cause if answer.failed else ""

    def cancel(self) -> Calls[None]:
        """If this fails, the backup host gives up by itself after half an hour."""
        if self.is_prepared:
            yield kinds.Command("platform-backup cancel", host=self.backup_host)

    def with_logins(self, command: str, tiers: t.Iterable[str]) -> Call:
        """The backup host itself has only the logins that read."""
        return kinds.Command(command, host=self.backup_host, given=json.dumps(plain(self.stores.logins(tiers))))

    # The hold

    def hold(self, apps: t.Sequence[str], pages: t.Sequence[str]) -> Calls[Causes]:
        """Gives visitors the maintenance page, and stops the applications. All hosts end a step before the next."""
        failed: Causes = {}
        if apps or pages:
            closed = [(name, self.run.catalog[name]["backend"]) for name in pages if name in self.run.catalog]
            backends = [backend["name"] or name for name, backend in closed if backend]
            answers = yield from self.reconciler.observe(closes=True, backends=backends)
            failed = {host: answer.message for host, answer in answers.items() if answer.is_error}
        # Callers come before what they use, so that they can finish their work.
        for group in reversed(parallel.independent(entry for name, entry in self.run.catalog.items() if name in apps)):
            yield Together([self.stop(name, failed) for name in group])
        return {host: failed[host] for host in self.hosts if host in failed}

    def stop(self, name: str, failed: Causes) -> Calls[None]:
        catalog = holds.with_stand_in(self.stores.catalog, self.hosts)

        def stopping(host: str) -> list[Call]:
            if holds.in_clusters(catalog, host, [name]):
                return [kinds.ClusterRelease(state="stopped", tier=name)]
            return commands(holds.stopping(catalog, host, [name]))

        yield from self.on_all_hosts(stopping, failed)

    def on_all_hosts(self, calls_of: t.Callable[[str], list[Call]], failed: Causes) -> Calls[None]:
        """Leaves out the hosts that have ``failed``, and adds to them.

        A lost host does not stop the run if its healer can learn from the other lock hosts what to stop.
        """

        def on_one(host: str) -> Calls[None]:
            for call in calls_of(host):
                answer = yield from repeated_if_lost(on(host, call))
                if answer.lost and len(self.engine.lock_hosts) < lock_hosts.COUNT:
                    failed.setdefault(host, "it cannot be reached. Start it, or take it out of the inventory")
                elif answer.lost:
                    self.engine.warnings.append(f"{host} cannot be reached. Its applications stay as they are.")
                elif answer.failed:
                    # Over SSH, the errors of a command may be part of its output.
                    failed.setdefault(host, answer.output.strip() or answer.message.strip() or "no reason is known")

        yield Together([on_one(host) for host in self.hosts if host not in failed])


def commands(text: str) -> list[Call]:
    return [kinds.Command(text)] if text else []


def repeated_if_lost(call: Call) -> Calls[Answer]:
    """For a call that may be made twice. The driver connects again."""
    answer = Answer((yield call))
    return Answer((yield call)) if answer.lost else answer
