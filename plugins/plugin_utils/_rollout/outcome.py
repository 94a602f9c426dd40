# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a turn ends, and what follows from a failure. Decisions read flags, verdicts, codes and subjects. Messages are only passed on to people.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import FAIL, UNKNOWN
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import model, state
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.members import host_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Step, Turn, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.state import DONE, FAILED, LOST, UNCLEAR


@dataclasses.dataclass(frozen=True)
class Failure:
    """``result`` is that of the task that failed, ``switched`` that of the member's switch, if it came that far. ``silent`` are other hosts of the tier
    that cannot be reached.
    """

    result: Values
    switched: Values = dataclasses.field(default_factory=dict)
    unreachable: bool = False
    lock_lost: bool = False
    silent: t.Sequence[str] = ()

    @property
    def answers(self) -> list[Values]:
        """A task in a loop has an answer for each item."""
        return [each for each in self.result.get("results") or () if each.get("failed")] or [self.result]

    @property
    def cause(self) -> str:
        return "; ".join(str(each.get("msg") or "no reason is known") for each in self.answers)

    @property
    def inconclusive(self) -> bool:
        return all(each.get("verdict", FAIL) == UNKNOWN for each in self.answers)


@dataclasses.dataclass(frozen=True)
class Decision:
    """The turn's ``outcome``, if it has one, and the next actions in their order: the steps ``diagnose`` and ``undrain``, then the turn's revert."""

    outcome: str = ""
    problems: t.Sequence[str] = ()
    diagnose: t.Sequence[Step] = ()
    undrain: t.Sequence[Step] = ()
    revert: bool = False


def is_unreachable(steps: t.Iterable[Step], facts: Values) -> bool:
    """Whether a task file of one of these steps lost the host. The play ignores that, so only registered results tell."""
    names = ["rollout_switched", "host_maintained", "host_reboot"]
    for step in steps:
        if step.do != "call":
            names += [f"{step.prefix}_{hook}" for hook in ("gate", "drain", "trial")]
    lost = any((facts.get(name) or {}).get("unreachable") for name in names)
    return lost or bool((facts.get("host_reboot") or {}).get("failed"))


def after_success(turn: Turn, host: str, facts: Values) -> Decision:
    if turn.kind in (model.CHORE, model.DRY_RUN):
        return Decision(problems=[turn.says] if turn.says else [])
    if turn.kind in (model.CLUSTER, model.MIGRATION):
        return Decision(DONE if turn.proves else "")
    if turn.kind == model.MAINTENANCE:
        return Decision(DONE, [facts["host_waits"]] if facts.get("host_waits") else [])
    if turn.goes_back:
        return Decision(state.BACK, [f"{turn.tier} on {host} was rolled back to release {facts['rollout_switched']['release']}."])
    return Decision(DONE)


def suspects(turn: Turn, host: str, failure: Failure) -> list[str]:
    """Hosts to check after a failure: a gate that fails because another member has died says nothing against the release."""
    # A release that did not start has a fault of its own.
    clear = failure.unreachable or turn.goes_back or failure.switched.get("failed") or turn.kind == model.START
    return [] if clear else [peer for peer in turn.peers if peer != host]


def after_failure(turn: Turn, host: str, failure: Failure) -> Decision:
    kind, tier = turn.kind, turn.tier
    if kind == model.MEMBER:
        return member_failed(turn, host, failure)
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
    return Decision(UNCLEAR, [f"{tier} on {host}{', dry run' if kind == model.DRY_RUN else ''}: {failure.cause}"])


def member_failed(turn: Turn, host: str, failure: Failure) -> Decision:
    who, member, reverts = f"{turn.tier} on {host}", turn.members[host], turn.way == model.REVERT
    # What keeps a member from going says nothing about a release that it does not have yet, unless it is a member that has the release.
    reasons = [reason for answer in failure.answers for reason in answer.get("reasons") or () if isinstance(reason, t.Mapping)]
    blamed = any(host_of(reason) in turn.seen and reason.get("code") not in turn.unrelated for reason in reasons)
    untouched = not (failure.switched or reverts or blamed)
    # A member that is being reverted has failed before, and that stays known.
    unsure = untouched or (failure.inconclusive and not reverts)
    outcome = LOST if failure.unreachable or failure.silent else UNCLEAR if unsure else FAILED
    # A server that has started on the data has changed them. An older one may not open them.
    stays = outcome == FAILED and member.stays and failure.switched.get("release") == member.release
    problems = [f"{who}: {failure.cause}", *missed(failure)]
    if stays and not turn.goes_back:
        problems.append(f"{who} keeps its release: {member.stays}")
    if untouched and outcome == UNCLEAR and not turn.goes_back:
        problems.append(f"{who} was not changed, and nothing is rolled back for it. Run again once it can go.")
    # Of two releases beside each other the old one has to serve before the new one goes. Without the lock, what is drained belongs to another rollout.
    undrains = (outcome != FAILED or turn.replaces) and not failure.lock_lost
    revert = outcome == FAILED and not turn.goes_back and not stays
    return Decision(outcome, problems, [] if outcome == LOST else diagnoses(turn), turn.undrain if undrains else [], revert)


def missed(failure: Failure) -> list[str]:
    return [f"{host} cannot be reached, so nothing is rolled back." for host in failure.silent]


def diagnoses(turn: Turn) -> list[Step]:
    return [Step("diagnose", tier) for tier in turn.tiers]


def timed(turn: Turn, begin: float, end: float) -> list[dict[str, t.Any]]:
    """What the probe's report needs of a turn: when it was, its tiers, and those whose outage the plan announced."""
    if turn.kind == model.DRY_RUN:
        return []
    return [{"begin": begin, "end": end, "tiers": turn.tiers, "unavailable": list(turn.unavailable)}]
