# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how a turn ends, from flags, verdicts, codes and subjects. Messages are only passed on to people."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._gate.contract import FAIL, UNKNOWN
from .. import model
from ..model import Json, Outcome, Result, Turn
from ..run import state
from ..run.state import DONE, FAILED, LOST, UNCLEAR
from ..steps import steps
from ..steps.steps import Step

# Among the earlier results of a turn: that of the step which has failed.
CAUSE = "the cause"


class Failure(t.NamedTuple):
    """Describes a failed step by its ``result``. ``switched`` is that of the member's switch, if it came that far.

    ``silent`` are other hosts of the tier that cannot be reached.
    """

    result: Json
    switched: Result = {}
    unreachable: bool = False
    lock_lost: bool = False
    silent: t.Sequence[str] = ()
    # The old release has been stopped already.
    is_live: bool = False

    @property
    def answers(self) -> list[Result]:
        """Returns the failed answers. A task in a loop has one for each item."""
        result = t.cast(Result, self.result)
        return [each for each in result.get("results") or () if each.get("failed")] or [result]

    @property
    def cause(self) -> str:
        return "; ".join(str(each.get("msg") or "no reason is known") for each in self.answers)

    @property
    def reasons(self) -> list[Json]:
        """Returns the findings of a gate."""
        found = [reason for answer in self.answers for reason in answer.get("reasons") or ()]
        return [reason for reason in found if isinstance(reason, t.Mapping)]

    @property
    def inconclusive(self) -> bool:
        return all(each.get("verdict", FAIL) == UNKNOWN for each in self.answers)


@dataclasses.dataclass(frozen=True)
class Decision:
    """Holds the turn's ``outcome``, if it has one, and what follows: ``diagnose``, ``undrain``, then the revert."""

    outcome: Outcome | t.Literal[""] = ""
    problems: t.Sequence[str] = ()
    diagnose: t.Sequence[Step] = ()
    undrain: t.Sequence[Step] = ()
    revert: bool = False


def after_success(turn: Turn, host: str, earlier: t.Mapping[str, Result]) -> Decision:
    if turn.kind in (model.CHORE, model.DRY_RUN):
        return Decision(problems=[turn.says] if turn.says else [])
    if turn.kind in (model.CLUSTER, model.MIGRATION):
        return Decision(DONE if turn.proves else "")
    if turn.kind == model.MAINTENANCE:
        waits = earlier.get(steps.Work.name, {}).get("waits")
        return Decision(DONE, [waits] if waits else [])
    if turn.goes_back:
        release = earlier[steps.Switch.name].get("release")
        return Decision(state.BACK, [f"{turn.tier} on {host} was rolled back to release {release}."])
    return Decision(DONE)


def suspects(turn: Turn, host: str, failure: Failure) -> list[str]:
    """Returns the hosts to check after a failure. A gate that fails for a dead peer does not blame the release."""
    # A release that did not start has a fault of its own.
    is_start = turn.kind in (model.START, model.RESTART)
    clear = failure.unreachable or turn.goes_back or failure.switched.get("failed") or is_start
    return [] if clear else [peer for peer in turn.peers if peer != host]


def other_turn_failed(turn: Turn, host: str, failure: Failure) -> Decision:
    """Decides what a failure means, for all turns but a member's. release.py decides for those."""
    kind, tier = turn.kind, turn.tier
    outcome: Outcome
    if kind == model.START:
        # Without the lock nothing was tried. What a killed run left may never get healthy: then the release before it comes back.
        outcome, member = UNCLEAR if failure.lock_lost else LOST if failure.unreachable else FAILED, turn.members[host]
        revert = outcome == FAILED and member.current not in ("", member.release)
        return Decision(outcome, [f"{tier} on {host}: {failure.cause}"], diagnoses(turn) if outcome == FAILED else [], revert=revert)
    if kind == model.MAINTENANCE:
        # There is no older kernel or engine to return to. Without the lock, what is drained belongs to another rollout.
        outcome = LOST if failure.unreachable else FAILED
        return Decision(outcome, [f"{host}: {failure.cause}"], diagnoses(turn) if outcome == FAILED else [], [] if failure.lock_lost else turn.undrain)
    if kind in (model.CLUSTER, model.MIGRATION):
        # A release that passed its final gate is not rolled back for its migration. It is not recorded as good either, so the next run migrates again.
        kept = [f"{tier} keeps its release, which is good. The next run goes on with the data."] if kind == model.MIGRATION else []
        outcome = LOST if failure.silent or failure.unreachable else UNCLEAR if failure.inconclusive or failure.lock_lost or kept else FAILED
        return Decision(outcome, [f"{turn.subject}: {failure.cause}", *missed(failure), *kept])
    if kind == model.RESTART:
        outcome = LOST if failure.lock_lost or failure.unreachable else UNCLEAR
        is_start = failure.switched and outcome == UNCLEAR
        what = "was not started" if failure.switched else "was not updated for the restored data"
        return Decision(outcome, [f"{tier} on {host} {what}: {failure.cause}"], diagnoses(turn) if is_start else [])
    # An unclear migration counts as a failed one. Without the lock it has not begun.
    outcome = LOST if failure.lock_lost else UNCLEAR
    return Decision(outcome, [f"{tier} on {host}{', dry run' if kind == model.DRY_RUN else ''}: {failure.cause}"])


def missed(failure: Failure) -> list[str]:
    return [f"{host} cannot be reached, so nothing is rolled back." for host in failure.silent]


def diagnoses(turn: Turn) -> list[Step]:
    return [steps.Diagnose(tier=tier) for tier in turn.tiers]


def timed(turn: Turn, begin: float, end: float) -> list[Json]:
    """Returns what the probe's report needs of a turn: its time, its tiers, and those with an announced outage."""
    if turn.kind == model.DRY_RUN:
        return []
    return [{"begin": begin, "end": end, "tiers": turn.tiers, "unavailable": list(turn.unavailable)}]
