# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes the record of what should run, and checks the hosts. intent.py and operations.py change it."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._desired import reconcile
from ....module_utils._desired.model import CLOSING, OPENING, SAVING, STARTING, Desired, Host, Member
from ..._base.playbook_options import names_in
from ..calls.answers import StateAnswer
from ..calls.kinds import ExchangeState, LockNotes, Say, StateOptions
from ..calls.requests import Calls, Together, ask
from ..model import RECORD, Json, Part, Subject
from ..run import kept_files
from ..run.state import DONE, LOST, Run
from ..steps import calls
from ..steps.context import Settings, corrente, settings_of
from ..turns.parallel import Turns
from . import intent, operations

# A recovery holds applications on purpose until its end.
HOLDING = (reconcile.FINISH, reconcile.RESUME, reconcile.OPEN)
LACKS_RELEASE = "is stopped, because its host lacks the release that should run"


@dataclasses.dataclass
class Reconciler:
    """Brings the record and the hosts in line. ``hosts`` are all that the run can ask."""

    run: Run
    hosts: t.Sequence[str]
    context: t.Callable[[str], calls.Context]
    warnings: list[str]

    @property
    def settings(self) -> Settings:
        return settings_of(self.context(self.hosts[0]))

    @property
    def is_limited(self) -> bool:
        """Tells whether --limit leaves out a host, or the run goes on without one that could not be staged."""
        hosts = {host for entry in self.run.catalog.values() for host in entry["hosts"]}
        return bool((hosts - set(self.hosts) | self.run.silent()) - set(self.run.off))

    def command(self, words: t.Sequence[str]) -> str:
        """Returns a command of `corrente` for this inventory."""
        return corrente(self.settings, words)

    # The hosts

    def tell(self, host: str, dry: bool = False, **options: t.Unpack[StateOptions]) -> Calls[StateAnswer]:
        """Gives one host the record, and returns what it has."""
        apps = [name for name, entry in self.run.catalog.items() if intent.is_recorded(entry)]
        root, desired = settings_of(self.context(host))["platform_root"], self.run.desired.as_dict()
        call = ExchangeState(root=root, desired=desired, apps=apps, options=options, host=host, dry=dry or self.run.dry)
        answer = yield from ask(call)
        # The driver connects again.
        if answer.lost and host not in self.run.record.silent:
            answer = yield from ask(call)
        return answer

    def observe(self, dry: bool = False, **options: t.Unpack[StateOptions]) -> Calls[dict[str, StateAnswer]]:
        """Gives each host the record, and notes what it has. A host without an answer counts as unknown."""
        record, answers = self.run.record, {}

        def tell_one(host: str) -> Calls[None]:
            answers[host] = yield from self.tell(host, dry, **options)

        yield Together([tell_one(host) for host in self.hosts])
        observed = {host: answers[host].observed for host in self.hosts}
        record.observed = {host: Host.of(seen) for host, seen in observed.items() if seen is not None}
        return answers

    def load(self, stored: Json, dry: bool = False) -> Calls[None]:
        """Loads the lock hosts' ``stored`` record, or a host's newer one if the lock hosts have changed since."""
        record = self.run.record
        record.desired, record.is_loaded = Desired.of(stored), True
        answers = yield from self.observe(dry, histories=True)
        copies = [Desired.of(answer.desired) for answer in answers.values() if answer.desired is not None]
        if copies:
            record.desired = max(copies, key=lambda each: each.generation)
            answers = yield from self.observe(dry, histories=True)
        record.written = record.desired.copy()
        for name, entry in self.run.catalog.items():
            known = {host: answers[host].histories.get(name, {}) for host in record.observed}
            histories = {host: known[host] for host in entry["hosts"] if known.get(host)}
            if histories and intent.is_recorded(entry):
                intent.learn(record.desired, name, record.observed, histories)

    # Writing

    def draft(self) -> Desired:
        """Returns a copy of the record with the next generation."""
        found = self.run.desired.copy()
        found.generation = intent.next_generation(found, self.run.rollout["started"])
        return found

    def write(self, draft: Desired, **notes: t.Unpack[LockNotes]) -> Calls[bool]:
        """Stores a draft through the lock's majority. If that fails, nothing more is begun. Returns whether it is."""
        record = self.run.record
        if dataclasses.replace(draft, generation=record.written.generation) == record.written:
            record.desired = record.written.copy()
            if notes:
                yield calls.lock(self.run, "renewed", **notes)
            return True
        for name, app in draft.apps.items():
            if app != record.written.apps.get(name):
                app.changed = draft.generation
        notes["desired"] = draft.as_dict()
        call = calls.lock(self.run, "renewed", **notes)
        answer = yield from ask(call)
        if answer.lost:
            answer = yield from ask(call)
        if answer.held or self.run.dry:
            record.desired, record.written = draft, draft.copy()
            return True
        cause = f"{call.host} cannot be reached. Run this again when it answers." if answer.lost else answer.message
        record.problems.append(f"The record of what should run was not written: {cause}")
        record.outcomes[RECORD, call.host] = LOST
        return False

    # A rollout

    def announce(self, attempts: t.Collection[str], **notes: t.Unpack[LockNotes]) -> Calls[None]:
        """Records what the run is about to start. The applications among ``attempts`` may migrate their data."""
        draft = self.draft()
        intent.announce(draft, self.run)
        for name in draft.apps.keys() & attempts:
            draft.apps[name].attempt = draft.apps[name].attempt or self.run.rollout["run"]
        if not self.run.back_to and not self.run.apart:
            operations.resume(draft, names_in(self.settings.get("resume_apps")), self.run.catalog)
        if not (yield from self.write(draft, **notes)):
            self.run.record.announced = {}

    def note_rebuilt(self) -> Calls[t.Sequence[Turns]]:
        draft, outcomes = self.draft(), self.run.outcomes
        for tier, stale in draft.stale.items():
            stale[:] = [host for host in stale if outcomes.get((Subject(tier, Part.REBUILT), host)) != DONE]
        if draft.stale != self.run.desired.stale:
            draft.stale = {tier: stale for tier, stale in draft.stale.items() if stale}
            yield from self.write(draft)
        return []

    def commit(self) -> Calls[bool]:
        """Records the sets that have passed. Returns whether the record has them."""
        if not self.run.record.announced:
            return True
        draft = self.draft()
        intent.commit(draft, self.run, self.context(self.hosts[0]).origin)
        return (yield from self.write(draft))

    def open_site(self, only_own: bool = False, resumed: t.Iterable[str] = ()) -> Calls[None]:
        """Ends the holds of the operations whose data are whole, and any hold of the ``resumed``."""
        draft, name = self.draft(), self.run.rollout["run"]
        ending = [each for each in draft.operations if each.phase in (CLOSING, SAVING, STARTING)]
        ending = [each for each in ending if each.run == name or not only_own]
        # Before the record forgets it: a killed run must not take the undo with it.
        if lines := [line for each in ending for line in each.report]:
            yield Say(lines=lines, plain=True)
        for each in ending:
            each.phase, each.report = OPENING, []
        names = sorted(set(resumed) - set(draft.held))
        if (ending or names) and (yield from self.write(draft)):
            yield from self.observe(resumed=names)

    # The end

    def conclude(self) -> Calls[None]:
        """Checks the hosts that answer, and makes the run fail if anything is left to do there."""
        record = self.run.record
        if record.checked is None or self.run.dry or RECORD in {subject for subject, _host in record.outcomes}:
            return
        answers = yield from self.observe()
        # Another run has taken over.
        if any(answer.desired is not None for answer in answers.values()):
            return
        draft = self.draft()
        for name in draft.apps.keys() & record.checked:
            if record.observed.keys() & self.run.catalog[name]["hosts"]:
                intent.drop_unused(draft.apps[name], name, record.observed)
        operations.drop_ended(draft, record.observed)
        if record.deploys_all and self.run.succeeded() and not self.is_limited:
            intent.place(draft, self.run, record.observed)
        if dataclasses.replace(draft, generation=record.written.generation) != record.written:
            if not (yield from self.write(draft)):
                return
            answers = yield from self.observe()
        for host, answer in answers.items():
            self.report_files(host, answer)
            if answer.is_error:
                record.problems.append(f"What runs on {host} could not be checked: {answer.message}")
            elif answer.lost:
                self.warnings.append(f"{host} cannot be reached, so what runs there was not checked.")
        placed = {name: entry["hosts"] for name, entry in self.run.catalog.items()}
        self.report(reconcile.with_inventory(record.desired, record.observed, placed))

    def report_files(self, host: str, answer: StateAnswer) -> None:
        """Names the files that applications wrote outside their volumes. The notification gets the first line."""
        for app, records in answer.kept_files.items():
            hosts = self.run.catalog[app]["hosts"] if app in self.run.catalog else ()
            text = kept_files.report(app, host, records, len(hosts) * (host in hosts), self.command(["deploy"]))
            self.warnings.append(text)
            self.run.record.notes.append(text.partition("\n")[0])

    def report(self, actions: t.Sequence[reconcile.Action]) -> None:
        """Makes a problem, a warning or the work of a later run of each action that is left.

        These only warn: a stopped member that the run is not about, which may have been stopped on purpose, one that
        only a deployment of all tiers removes, and a singleton that only a deployment moves.
        """
        record, left = self.run.record, []
        for action in actions:
            is_idle = action.kind == reconcile.START and not action.is_fenced
            if action.kind in HOLDING and self.settings.get("__recovery_holds"):
                continue
            if self.is_limited and action.kind == reconcile.UNIFY and not action.host:
                self.warnings.append(f"{action.name} has two releases until its other hosts are deployed too.")
            elif action.kind == reconcile.MOVE:
                # Its host may only be outside --limit.
                self.warnings += [] if self.is_limited else reconcile.in_words([action], self.command)
            elif action.kind == reconcile.REMOVE or (is_idle and action.name not in (record.checked or ())):
                self.warnings += reconcile.sentences([action])
            else:
                left.append(action)
        if not left:
            return
        record.advice = [list(words) for words in reconcile.advice(left)]
        left = [dataclasses.replace(each, cause=LACKS_RELEASE) if self.lacks_release(each) else each for each in left]
        if not self.run.succeeded() or not all(map(self.is_for_later, left)):
            record.problems += reconcile.in_words(left, self.command)
            return
        record.left = reconcile.in_words(left, self.command)
        # `corrente rollback` says it at its own end, once it has edited the inventory.
        is_said_later = not self.context(self.hosts[0]).flag("rollback_reminder", True)
        if not (is_said_later and all(each.name in (record.checked or ()) for each in left)):
            self.warnings.append(f"The run has done its work. Left to do: {' '.join(record.left)}")

    def lacks_release(self, action: reconcile.Action) -> bool:
        """Tells whether a member is stopped because its host has never had the release that should run."""
        app, seen = self.run.desired.apps.get(action.name), self.run.record.observed.get(action.host)
        if action.kind != reconcile.START or not (app and app.current and seen):
            return False
        member = seen.members.get(action.name, Member())
        return not member.running and app.current.releases.get(action.host) not in member.stored

    def is_for_later(self, action: reconcile.Action) -> bool:
        """Tells whether an action was never this run's work. Each application that the run is about has to serve."""
        record = self.run.record
        if action.name not in (record.checked or ()):
            return action.kind in (reconcile.START, reconcile.UNIFY, reconcile.REBUILD)
        members = [seen.members.get(action.name, Member()) for seen in record.observed.values()]
        is_return = bool(self.run.back_to or record.done)
        return is_return and self.lacks_release(action) and any(member.is_up for member in members)
