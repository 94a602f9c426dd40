# SPDX-License-Identifier: GPL-3.0-or-later
"""Releases one member, and decides what happens if that fails. Pure.

`member_steps` has the order of the steps. `Taker` gives them out one at a time, takes each result, and decides what
follows. engine.py goes through all turns of a rollout.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._gate.contract import AFTER, BEFORE
from ....module_utils._release.model import RELOAD, SLOTS
from ..._apps.tier import ROLE
from ..calls.answers import Answer
from ..model import BACK, FORWARD, MEMBER, OLDER, REVERT, Entry, HostStep, Json, Outcome, Result, Staged, Turn
from ..planning.members import host_of
from ..run.state import FAILED, LOST, UNCLEAR
from ..steps import steps
from ..steps.steps import Step
from . import outcome
from .outcome import Decision, Failure

# What a canary is compared with: the members that are still to come, or the old release beside it.
PEERS, LOCAL = "peers", "local"
# The steps of an application on hosts for which the engine makes the calls.
CALLED = (steps.Gate, steps.Drain, steps.Undrain, steps.Migrate, steps.Configure)

Kind = t.TypeVar("Kind", bound=Step)
P = t.ParamSpec("P")
Returned = t.TypeVar("Returned")
# Yields steps, and is sent their results. Those of Ansible's tasks come from a file.
Steps = t.Generator[HostStep, Json, Returned]


class After(t.TypedDict):
    phase: str
    since: str
    reloads: bool


def step(kind: t.Callable[P, Kind], entry: Entry, shown: str = "", *none: P.args, **fields: P.kwargs) -> Kind:
    """Returns a step for a tier. ``fields`` are those of its ``kind``."""
    fields.update(tier=entry["name"], role=entry["role"], prefix=entry["prefix"], step=shown)
    return kind(*none, **fields)


def hook(kind: t.Callable[P, Step], entry: Entry, shown: str = "", *none: P.args, **fields: P.kwargs) -> list[Step]:
    """Returns the step, or nothing if the tier does not have its hook."""
    return as_hook(step(kind, entry, shown, *none, **fields), entry)


def as_hook(made: Step, entry: Entry) -> list[Step]:
    return [dataclasses.replace(made, hook=file_of(type(made), entry))] if made.name in entry["hooks"] else []


def file_of(kind: type[Step], entry: Entry) -> str:
    """Returns the task file that takes a step. Empty if the engine makes the calls."""
    is_called = kind.name in entry["calls"] or (entry["role"] == ROLE and issubclass(kind, CALLED))
    return "" if is_called else kind.name


def switch(entry: Entry, way: str, shown: str = "") -> Step:
    """Returns the step that starts a release. A tier that runs on no host has hooks for this and for `retire`."""
    state, file = "reverted" if way == REVERT else "active", "switch" if entry["remote"] else ""
    return step(steps.Switch, entry, shown, hook=file, state=state, recorded=way != FORWARD)


def retire(entry: Entry) -> Step:
    return step(steps.Retire, entry, "drain", hook="retire" if entry["remote"] else "")


def member_steps(
    entry: Entry,
    staged: Staged,
    way: str,
    together: bool = False,
    canary: str = "",
    compares: bool = False,
) -> list[Step]:
    """Returns a member's steps. ``canary`` is PEERS, LOCAL or empty. Those that restart ``together`` do not drain.

    A member that ``compares`` is the first to get a release, which is held to the pages of the old one.
    """
    reloads = staged["state"] == RELOAD
    after = After(phase=AFTER, since="switch" if entry["gate"]["not_before"] else "", reloads=reloads)
    lock, start = steps.Lock(), switch(entry, way, "switch")
    is_checked = not reloads or entry["update"]["check_reload"]
    gate = hook(steps.Gate, entry, "gate after", awaits="health", **after) if is_checked else []
    drain, undrain = hook(steps.Drain, entry, "drain", **after), hook(steps.Undrain, entry, "undrain")
    first_answer = hook(steps.Gate, entry, "first answer", awaits="answer", **after, once=True)
    sample: list[Step] = [step(steps.Pages, entry, state="sampled")] if compares else []
    replay = [*first_answer, step(steps.Pages, entry, "replay", state="replayed")] if compares else []
    # Without the old release beside it, visitors' answers are compared with those that they got before.
    history: list[Step] = [step(steps.Pages, entry, "canary", state="watched")] if compares else []
    watch = []
    if way == FORWARD and canary == PEERS:
        measured = step(steps.MeasuredCanary, entry, "canary", hook=file_of(steps.Gate, entry), **after)
        watch = hook(steps.Canary, entry, "canary", **after) or [measured]
    elif way == FORWARD and canary == LOCAL:
        # It is the gate too, since visitors reach the new release as soon as it is ready.
        gate, history = hook(steps.LocalCanary, entry, "canary", **after), []

    # After its own failure. What was drained before that serves again at once.
    if way == REVERT:
        return [lock, start, *undrain, *gate]

    # Nothing stops, but the gate notes what has to work with the new configuration too.
    if reloads:
        differs = way == FORWARD and staged.get("release") != staged.get("current")
        before = hook(steps.Gate, entry, "gate before", phase=BEFORE, reloads=True) if differs else []
        return [lock, *before, start, *gate, *watch]

    # Stop first: the cluster must be able to spare the member.
    if not staged.get("starts_first"):
        silence = step(steps.Silence, entry, state="made")
        spare = [silence, *hook(steps.Gate, entry, "gate before", phase=BEFORE), *drain]
        rest = [*replay, *undrain, *gate, *watch, *history] if compares else [*gate, *watch, *undrain]
        return [lock, *sample, *([] if together else spare), start, *rest]

    starting = [start, *replay]
    # A killed run has left a release that serves in the slot which is needed now.
    slot = staged.get("slot_to_drain") if way != BACK else ""
    # No visitor reaches the new release before the replay has ended, unless a killed run has started it.
    if compares and not (slot or staged.get("unfinished")):
        slot = SLOTS[staged.get("slot") == SLOTS[0]]
    if slot and entry["role"] == ROLE:
        emptied = hook(steps.Drain, entry, slot=slot)
        starting = [*emptied, *starting, *hook(steps.Undrain, entry, slot=slot, old_only=True)]

    # A rollback: the bad release leaves the traffic as soon as the old one answers, and stops once that is ready.
    if way in (OLDER, BACK) and drain:
        return [lock, *starting, *first_answer, *drain, *gate, retire(entry), *undrain]

    # Start first. The canary is watched while the old release can still take over.
    smoke_test = hook(steps.SmokeTest, entry, "gate after", awaits="health", **after) if way == FORWARD else []
    if way == FORWARD and "smoke_test" in entry["hooks"]:
        smoke_test = [step(steps.SmokeTest, entry, "gate after", hook="smoke_test" if entry["remote"] else "")]
    watching = [*drain, *watch, *history]
    # Both releases get the same visitors, so a change of the visitors is not taken for one of the release.
    if compares and canary == PEERS and steps.Canary.name in entry["hooks"]:
        watching = [*hook(steps.Canary, entry, "canary", **after, beside=True), *drain]
    return [lock, *sample, *starting, *gate, *smoke_test, *watching, retire(entry), *undrain]


class Taker:
    """Takes one host through a turn."""

    def __init__(self, turn: Turn, host: str) -> None:
        self.turn, self.host = turn, host
        self.earlier: dict[str, Result] = {}

    def do(self, step: Step) -> Steps[Result]:
        result = Answer((yield HostStep(self.turn, self.host, step, dict(self.earlier)))).result
        self.earlier[step.name] = result
        return result

    def take(self) -> Steps[None]:
        """Yields the steps in their order, up to the first one that fails."""
        planned = list(self.turn.steps)
        if not planned or not isinstance(planned[0], steps.Begin):
            planned.insert(0, steps.Begin())
        for step in planned:
            result = yield from self.do(step)
            if result.get("failed"):
                yield from self.recover(step, result)
                return
        yield from self.end(outcome.after_success(self.turn, self.host, self.earlier))
        yield from self.clean_up()

    def recover(self, failed: Step, result: Result) -> Steps[None]:
        """Decides what a failure means, leaves nothing drained, and reverts the member if its release is bad."""
        switched = self.earlier.get(steps.Switch.name, {})
        is_live = steps.Retire.name in self.earlier and not isinstance(failed, steps.Retire)
        # A recovery point also checks the lock.
        lock_lost = isinstance(failed, (steps.Lock, steps.RecoveryPoint)) and not result.get("lacks_point")
        failure = Failure(result, switched, bool(result.get("lost")), lock_lost, is_live=is_live)
        if peers := outcome.suspects(self.turn, self.host, failure):
            checked = yield from self.do(steps.CheckPeers(peers=peers))
            failure = failure._replace(silent=checked.get("silent", ()))
        decision = after_failure(self.turn, self.host, failure)
        yield from self.end(decision)

        # Before the rollback, which removes the failed containers and their logs. It goes on without diagnostics.
        self.earlier[outcome.CAUSE] = failure.answers[0]
        for step in decision.diagnose:
            yield from self.do(step)

        is_undrained = True
        for step in decision.undrain:
            result = yield from self.do(step)
            if result.get("failed"):
                is_undrained = False
                yield from self.report(f"{step.tier} on {self.host} may still be drained", result)

        # If the old release may be drained, the new one stays: it may be all that serves there.
        if decision.revert and is_undrained and self.turn.revert:
            # Its requests end before it is stopped. It is removed even if this fails.
            for step in self.turn.withdraw if switched.get("slot") or not self.turn.replaces else ():
                yield from self.do(dataclasses.replace(step, slot=switched.get("slot", "")))
            self.turn = self.turn.revert
            self.earlier.pop(steps.Switch.name, None)
            yield from self.take()
        else:
            yield from self.clean_up()

    def end(self, decision: Decision) -> Steps[None]:
        yield from self.do(steps.End(outcome=decision.outcome, problems=list(decision.problems)))

    def clean_up(self) -> Steps[None]:
        """Yields the steps that follow however the turn has ended."""
        for step in self.turn.always:
            result = yield from self.do(step)
            if result.get("failed"):
                yield from self.report(f"{self.turn.who}, {step.name}", result)

    def report(self, what: str, result: Result) -> Steps[None]:
        yield from self.do(steps.Report(problems=[f"{what}: {Failure(result).cause}"]))


def after_failure(turn: Turn, host: str, failure: Failure) -> Decision:
    """Decides how a failed turn ends. Only a failure that speaks against the release leads to a rollback."""
    if turn.kind != MEMBER:
        return outcome.other_turn_failed(turn, host, failure)
    who, member, reverts = f"{turn.tier} on {host}", turn.members[host], turn.way == REVERT

    # A failed gate before the switch does not count against the new release, unless it names a member that has it.
    blamed = any(host_of(each) in turn.seen and each.get("code") not in turn.unrelated for each in failure.reasons)
    untouched = not (failure.switched or reverts or blamed)
    if failure.unreachable or failure.silent:
        ended: Outcome = LOST
    # Once the old release has stopped, only the undrain can fail. A member that is being reverted has failed before.
    elif untouched or failure.is_live or (failure.inconclusive and not reverts):
        ended = UNCLEAR
    else:
        ended = FAILED

    problems = [f"{who}: {failure.cause}", *outcome.missed(failure)]
    # A server that has started on the data has changed them. An older one may not open them.
    stays = ended == FAILED and member.stays and failure.switched.get("release") == member.release
    if stays and not turn.goes_back:
        problems.append(f"{who} keeps its release: {member.stays}")
    if untouched and ended == UNCLEAR and not turn.goes_back:
        problems.append(f"{who} was not changed, and nothing is rolled back for it. Run again once it can go.")

    # Of two releases beside each other, the old one has to serve before the new one goes.
    # Without the lock, what is drained belongs to another rollout.
    undrains = (ended != FAILED or turn.replaces) and not failure.lock_lost
    diagnose = [] if ended == LOST else outcome.diagnoses(turn)
    revert = ended == FAILED and not turn.goes_back and not stays
    return Decision(ended, problems, diagnose, turn.undrain if undrains else [], revert)
