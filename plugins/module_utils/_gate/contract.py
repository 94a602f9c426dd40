# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What all gates have in common: questions, verdicts, policies, and the loop that waits. Pure but for the clock it is given.

A gate of a system is two functions. ``fetch()`` looks at the system and returns a snapshot; whatever cannot be seen is in the snapshot as not seen,
it never raises for that. ``evaluate(snapshot, question, earlier)`` is pure and returns an :class:`Evaluation`. Everything else is here.

Private to this collection.
"""

from __future__ import annotations

import collections
import dataclasses
import math
import random
import typing as t

PASS = "pass"
WAIT = "wait"
FAIL = "fail"
UNKNOWN = "unknown"
# What several findings come to. A fact that will not fix itself weighs more than something unseen, and that more than something under way.
SEVERITY = (PASS, WAIT, UNKNOWN, FAIL)

PREFLIGHT = "preflight"
BEFORE = "before"
AFTER = "after"
FINAL = "final"
PHASES = (PREFLIGHT, BEFORE, AFTER, FINAL)

STRICT = "strict"
NO_WORSE = "no_worse"
FORCED = "forced"
POLICIES = (STRICT, NO_WORSE, FORCED)

HEALTHY_DEADLINE = "GATE_HEALTHY_DEADLINE"
PROGRESS_DEADLINE = "GATE_PROGRESS_DEADLINE"
HARD_DEADLINE = "GATE_HARD_DEADLINE"
# Findings about the gate's own deadlines, beside those about the system.
DEADLINES = (HEALTHY_DEADLINE, PROGRESS_DEADLINE, HARD_DEADLINE)
# Findings of container.py which say that a container's process does not stay up.
PROCESS_FAILURES = ("CONTAINER_CRASHES", "CONTAINER_OOM", "CONTAINER_NOT_STARTED", "CONTAINER_STOPPED")
HISTORY = 30
# Seconds for which a member must be healthy however many requests it has answered. It is Nomad's default of min_healthy_time.
EARLY_HEALTHY_TIME = 10.0

Snapshot = t.TypeVar("Snapshot")


@dataclasses.dataclass(frozen=True)
class Reason:
    """One finding that keeps a gate from passing.

    ``code`` is stable and in capitals, ``subject`` the member it is about (empty: the cluster), ``text`` is for a person. ``verdict`` is what the
    finding means by itself. ``forceable`` says whether a person may overrule it: what is unknown never is, nor what would lose data. ``cluster`` is
    the name of the cluster where a gate is about several.
    """

    code: str
    verdict: str
    text: str
    subject: str = ""
    forceable: bool = False
    cluster: str = ""

    def __str__(self) -> str:
        return f"{self.key()}: {self.text}"

    def key(self) -> str:
        """What makes two findings the same one at different times."""
        return " ".join(filter(None, [self.code, self.cluster, self.subject]))


@dataclasses.dataclass(frozen=True)
class Evaluation:
    """What one snapshot says.

    ``observed`` holds the facts behind the verdict, without secrets. ``margin`` is the number of further members that may be lost, None where the
    system has no such number. ``progress`` grows while a recovery advances, None where nothing can be measured. ``clusters`` has by name what there is
    to say of each where a gate is about several, see :func:`joined`. ``watch`` is the time in seconds for which the gate must have run before it passes.
    ``enough`` says that the gate has its evidence: EARLY_HEALTHY_TIME then replaces any longer time.
    """

    reasons: tuple[Reason, ...] = ()
    observed: t.Mapping[str, t.Any] = dataclasses.field(default_factory=dict)
    margin: int | None = None
    progress: float | None = None
    tolerated: tuple[Reason, ...] = ()
    clusters: t.Mapping[str, Evaluation] = dataclasses.field(default_factory=dict)
    watch: float = 0.0
    enough: bool = False

    @property
    def verdict(self) -> str:
        """The worst of the reasons; pass where there is none."""
        return max((reason.verdict for reason in self.reasons), key=SEVERITY.index, default=PASS)


def joined(clusters: t.Mapping[str, Evaluation]) -> Evaluation:
    """One evaluation of several clusters with the same members, which one gate checks at the same time. The facts stay with each cluster."""
    named = {
        name: dataclasses.replace(seen, reasons=tuple(dataclasses.replace(reason, cluster=name) for reason in seen.reasons)) for name, seen in clusters.items()
    }
    advances = [seen.progress for seen in named.values() if seen.progress is not None]
    return Evaluation(
        tuple(reason for seen in named.values() for reason in seen.reasons),
        margin=min((seen.margin for seen in named.values() if seen.margin is not None), default=None),
        progress=sum(advances) if advances else None,
        clusters=named,
    )


def member_facts(version: str = "", role: str = "", lag: float | None = None, unit: str = "", **more: t.Any) -> dict[str, t.Any]:
    """A member as all gates have it in ``observed["members"]``, by its name in the inventory; what is None or empty is left out.

    ``role`` is what it is in its cluster, in small letters. ``lag`` becomes a text with its unit, such as ``12 bytes``: how far its data are behind
    the newest that were seen. A member that the others follow has none.
    """
    facts = {"version": version, "role": role, "lag": "" if lag is None else f"{max(0.0, lag):.0f} {unit}", **more}
    return {key: value for key, value in facts.items() if value not in (None, "")}


@dataclasses.dataclass(frozen=True)
class Question:
    """What a gate is asked.

    ``target`` is the member that is to go or that came back, ``expect_version`` what must run there after, ``not_before`` the time (seconds since
    the epoch) before which it may not have been started. ``baseline`` holds the keys of findings that were there before, for policy no_worse.
    """

    phase: str
    target: str = ""
    expect_version: str = ""
    not_before: float | None = None
    policy: str = STRICT
    baseline: frozenset[str] = frozenset()
    forced_because: str = ""


@dataclasses.dataclass(frozen=True)
class Timing:
    """How long a gate waits; all in seconds but the counts. They mean what Nomad's update block means by them.

    The verdict must be pass ``successes`` times in a row and for ``min_healthy_time``, and the gate must have run for ``min_watch_time``.
    A verdict fail must be seen ``failures`` times in a row.
    A member has ``healthy_deadline`` to become healthy; while its recovery advances it has ``progress_deadline`` from the last advance on instead.
    ``hard_deadline`` ends the wait whatever happens. ``interval`` is the time between polls of a system that is healthy, ``eager_interval`` between
    looks at one that is not yet. Source: https://developer.hashicorp.com/nomad/docs/job-specification/update
    """

    successes: int = 3
    failures: int = 2
    interval: float = 2.0
    eager_interval: float = 0.2
    min_healthy_time: float = 30.0
    min_watch_time: float = 0.0
    healthy_deadline: float = 300.0
    progress_deadline: float = 600.0
    hard_deadline: float = 3600.0

    def problems(self) -> list[str]:
        """What is wrong with the values, each as a sentence with the option's name, its value and what is accepted."""
        found = []
        if self.successes < 1:
            found.append(f"successes is {self.successes}; accepted is 1 or more.")
        if self.failures < 1:
            found.append(f"failures is {self.failures}; accepted is 1 or more.")
        for name in ("interval", "eager_interval"):
            if not 0.05 <= getattr(self, name) <= 60:
                found.append(f"{name} is {getattr(self, name)} seconds; accepted is 0.05 to 60.")
        if self.min_healthy_time < 0:
            found.append(f"min_healthy_time is {self.min_healthy_time} seconds; accepted is 0 or more.")
        if not self.min_healthy_time < self.healthy_deadline <= self.progress_deadline <= self.hard_deadline:
            found.append(
                f"min_healthy_time, healthy_deadline, progress_deadline and hard_deadline are {self.min_healthy_time:g}, {self.healthy_deadline:g}, "
                f"{self.progress_deadline:g} and {self.hard_deadline:g} seconds; accepted are values that rise in this order."
            )
        return found


@dataclasses.dataclass(frozen=True)
class Outcome:
    """What a gate answers: the last evaluation, the verdict it comes to (a deadline turns wait into fail), seconds and looks it took.

    ``history`` has each change of what was found, with the seconds since the gate began; of a long one the last ``HISTORY``.
    """

    verdict: str
    evaluation: Evaluation
    elapsed: float
    polls: int
    history: tuple[tuple[float, tuple[Reason, ...]], ...] = ()
    deadline: Reason | None = None

    @property
    def reasons(self) -> tuple[Reason, ...]:
        return self.evaluation.reasons + ((self.deadline,) if self.deadline else ())


def apply_policy(evaluation: Evaluation, question: Question) -> Evaluation:
    """Moves to ``tolerated`` what the policy overrules. What is unknown stays: no policy turns it into pass."""

    def overruled(reason: Reason) -> bool:
        if reason.verdict == UNKNOWN:
            return False
        if question.policy == NO_WORSE:
            # It is no worse to lose a member of a cluster that has lost its majority, and yet not allowed.
            return reason.key() in question.baseline and (reason.forceable or question.phase != BEFORE)
        return question.policy == FORCED and reason.forceable

    tolerated = tuple(reason for reason in evaluation.reasons if overruled(reason))
    kept = tuple(reason for reason in evaluation.reasons if not overruled(reason))
    clusters = {name: apply_policy(seen, question) for name, seen in evaluation.clusters.items()}
    return dataclasses.replace(evaluation, reasons=kept, tolerated=tolerated, clusters=clusters)


class Earlier(t.Generic[Snapshot]):
    """The snapshots before the present one that an evaluation may compare with: the first of this gate, and the last before the present."""

    def __init__(self, first: Snapshot | None = None, last: Snapshot | None = None) -> None:
        self.first = first
        self.last = last


def wait_for(
    fetch: t.Callable[[], Snapshot],
    evaluate: t.Callable[[Snapshot, Question, Earlier[Snapshot]], Evaluation],
    question: Question,
    timing: Timing,
    clock: t.Callable[[], float],
    sleep: t.Callable[[float], None],
) -> Outcome:
    """Looks until the verdict stands or a deadline has passed.

    A pass must last, a fail must be confirmed, what waits may wait until its deadline and is then a fail, what is unknown stays unknown at its
    deadline: then a person is asked, nothing is rolled back. Of several clusters each has its own deadline: one that recovers gives no time to another.
    """
    begin = clock()
    earlier: Earlier[Snapshot] = Earlier()
    polls = failures = successes = 0
    healthy_since = 0.0
    hard = (begin + timing.hard_deadline, HARD_DEADLINE)
    deadlines: dict[str, tuple[float, str]] = collections.defaultdict(lambda: min((begin + timing.healthy_deadline, HEALTHY_DEADLINE), hard))
    best: dict[str, float] = {}
    history: collections.deque[tuple[float, tuple[Reason, ...]]] = collections.deque(maxlen=HISTORY)
    while True:
        asked = clock()
        snapshot = fetch()
        now = clock()
        polls += 1
        seen = apply_policy(evaluate(snapshot, question, earlier), question)
        earlier = Earlier(snapshot if earlier.first is None else earlier.first, snapshot)
        verdict = seen.verdict
        # The same finding has another text at each look, as what is behind comes closer.
        if not history or [reason.key() for reason in history[-1][1]] != [reason.key() for reason in seen.reasons]:
            history.append((now - begin, seen.reasons))

        clusters = seen.clusters or {"": seen}
        for name, cluster in clusters.items():
            if cluster.progress is not None and cluster.progress > best.get(name, -math.inf):
                if name in best:
                    deadlines[name] = min((now + timing.progress_deadline, PROGRESS_DEADLINE), hard)
                best[name] = cluster.progress

        failures = failures + 1 if verdict == FAIL else 0
        if verdict == PASS:
            if successes == 0:
                healthy_since = now
            successes += 1
        else:
            successes = 0

        unproven = max(timing.min_healthy_time - (now - healthy_since), max(timing.min_watch_time, seen.watch) - (now - begin))
        if seen.enough:
            unproven = min(unproven, EARLY_HEALTHY_TIME - (now - healthy_since))
        if verdict == PASS and successes >= timing.successes and unproven <= 0:
            return Outcome(PASS, seen, now - begin, polls, tuple(history))
        if failures >= timing.failures:
            return Outcome(FAIL, seen, now - begin, polls, tuple(history))
        # A member that is healthy by now is not cut short while it proves that it stays so, except by the hard deadline.
        unhealthy = {name: cluster.verdict for name, cluster in clusters.items() if cluster.verdict != PASS}
        deadline, code = min((deadlines[name] for name in unhealthy), default=hard)
        if now >= deadline:
            late = {found for name, found in unhealthy.items() if now >= deadlines[name][0]}
            ended = UNKNOWN if late == {UNKNOWN} else FAIL
            return Outcome(ended, seen, now - begin, polls, tuple(history), Reason(code, ended, deadline_text(code, timing)))

        # A little chance, so that gates that began together do not ask together.
        eager = min(timing.interval, timing.eager_interval)
        # On a busy host, the polls must leave the processor to the member that is starting.
        eager = max(eager, min(now - asked, Timing.interval))
        pause = (timing.interval if verdict == PASS else eager) * random.uniform(0.9, 1.0)
        if verdict == PASS and successes >= timing.successes:
            pause = min(pause, unproven)
        sleep(max(0.01, min(pause, deadline - now)))


def deadline_text(code: str, timing: Timing) -> str:
    if code == HARD_DEADLINE:
        return f"Not healthy within hard_deadline, {timing.hard_deadline:g} s."
    if code == PROGRESS_DEADLINE:
        return f"No progress within progress_deadline, {timing.progress_deadline:g} s."
    return f"Not healthy within healthy_deadline, {timing.healthy_deadline:g} s, and no progress was seen."


def causes(reasons: t.Sequence[Reason]) -> list[Reason]:
    """Leaves out what was still awaited of a container whose process has failed, since that only follows from it."""
    down = {(each.cluster, each.subject) for each in reasons if each.code in PROCESS_FAILURES}
    return [each for each in reasons if each.verdict != WAIT or (each.cluster, each.subject) not in down]


def summary(system: str, question: Question, outcome: Outcome) -> str:
    """The outcome for a person: verdict first, then what was found, then what can be lost."""
    about = f" of {question.target}" if question.target else ""
    lines = [f"{system} gate {question.phase}{about}: {outcome.verdict.upper()} after {outcome.elapsed:.1f} s and {outcome.polls} polls."]
    lines += [f"  {reason.verdict:7} {reason}" for reason in causes(outcome.reasons)]
    lines += [f"  overruled by policy {question.policy}: {reason}" for reason in outcome.evaluation.tolerated]
    margin = outcome.evaluation.margin
    if margin is not None:
        lines.append(f"  {'can lose ' + str(margin) + ' more' if margin >= 0 else 'has ' + str(-margin) + ' members too few'}")
    return "\n".join(lines)


def mixed_versions(code: str, versions: t.Mapping[str, str]) -> list[Reason]:
    told = sorted({version for version in versions.values() if version})
    if len(told) < 2:
        return []
    text = "; ".join(f"{version!r} on {', '.join(name for name in sorted(versions) if versions[name] == version)}" for version in told)
    return [Reason(code, FAIL, f"the members run different versions: {text}", forceable=True)]
