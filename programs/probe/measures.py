# SPDX-License-Identifier: GPL-3.0-or-later
"""What the requests of a probe say about a rollout. Pure: samples, events and a budget in, figures and sentences out."""

from __future__ import annotations

import bisect
import collections
import dataclasses
import itertools
import json
import math
import time
import typing as t

Event = dict[str, t.Any]
Spans = list[tuple[float, float]]
TITLES = {
    "api_read": "API, reads",
    "api_write": "API, writes",
    "websocket": "WebSocket",
    "s3": "S3, put and get",
    "mongodb": "MongoDB, majority writes",
    "redis": "Redis, set and get",
    "neo4j": "Neo4j, writes until they can be read",
}
SILENCE = 1.0  # seconds without a success from which a gap counts
AGAIN = 5.0  # seconds after which a member that was not heard of is in work once more
LASTING = 2.0  # seconds of failures at the end with which an outage that goes on begins
ENOUGH = 20  # requests without which a percentile says nothing
OPENING = 2.0  # seconds after the first success in which the probe opens its connections, and is slow by itself; as in `client`
SLOWER = 3.0  # times the p99 from before the first change from which people are told
NOTICED = 0.5  # seconds that it must be more by, too
RECOVERY = 15.0  # seconds after a turn for which its outage may go on, while clients reconnect
EARLIER = 3  # failures before the first change from which a path counts as failing already
TOO_LONG = 5.0  # seconds for an answer from which people are told, where the budget allows no longer gap


class Sample(t.NamedTuple):
    """A request: when it was due, seconds until its answer, the class of its failure, and the number of its path."""

    due: float
    seconds: float
    error: str = ""
    page: int = 0

    @property
    def answered(self) -> float:
        return self.due + self.seconds


@dataclasses.dataclass(frozen=True)
class Gap:
    """A time in which who asked got no answer."""

    begin: float
    end: float
    seconds: float  # without those in which the probe itself stood still


@dataclasses.dataclass(frozen=True)
class Terms:
    """What the plan says about a kind of request.

    `outages` are the turns of its tiers that were announced as outages, `turns` all turns of its tiers (None if they are not known). `limits` is the part of
    the budget that holds for announced outages too.
    """

    outages: Spans = dataclasses.field(default_factory=list)
    turns: Spans | None = None
    limits: dict[str, float] = dataclasses.field(default_factory=dict)


def terms_of(turns: t.Sequence[Event], through: t.Collection[str], limits: dict[str, float]) -> Terms:
    def times(key: str) -> Spans:
        return [(turn["begin"], turn["end"]) for turn in turns if any(tier in through for tier in turn[key])]

    return Terms(times("unavailable"), times("tiers") if turns else None, limits)


def read(lines: t.Iterable[str]) -> tuple[dict[str, list[Sample]], list[Event]]:
    """Samples by kind in the order in which they were due, and events. A last line that somebody who was killed left unfinished is left out."""
    samples: dict[str, list[Sample]] = {}
    events: list[Event] = []
    for line in lines:
        try:
            row = json.loads(line)
        except ValueError:
            continue
        if isinstance(row, dict):
            events.append(row)
        else:
            samples.setdefault(row[0], []).append(Sample(*row[1:]))
    return {kind: sorted(found) for kind, found in samples.items()}, events


def percentile(values: t.Sequence[float], share: float) -> float | None:
    """The smallest value that `share` of all do not exceed; None where there are too few."""
    return sorted(values)[max(math.ceil(len(values) * share) - 1, 0)] if len(values) >= ENOUGH else None


def duration(seconds: float | None) -> str:
    """For people: 12 ms, 1.4 s, 12 min 5 s."""
    if seconds is None:
        return "–"
    if seconds < 0.9995:
        return f"{seconds * 1000:.0f} ms"
    if seconds < 100:
        return f"{seconds:.1f} s"
    return f"{int(seconds // 60)} min {int(seconds % 60)} s"


def measured(samples: t.Sequence[Sample]) -> list[Sample]:
    """From the first success on: what never worked was not broken by a rollout.

    An early request may wait, say for a new account, while later ones fail. Nothing has worked until it is answered.
    """
    working = min((sample.answered for sample in samples if not sample.error), default=math.inf)
    start = 0
    for number, sample in enumerate(samples):
        if sample.error and sample.answered < working:
            start = number + 1
    return list(itertools.dropwhile(lambda sample: sample.error, samples[start:]))


def gaps(samples: t.Sequence[Sample], rate: float, paused: Spans) -> list[Gap]:
    """Two failures or more in a row, or more than a second in which who asked waited and nobody was answered. One lost request is no gap.

    `samples` begin with a success and are in the order in which they were due. `rate` is in requests a second.
    """
    if not samples:
        return []
    spans: Spans = []
    end = max(sample.answered for sample in samples)
    failed: list[Sample] = []
    for sample in [*samples, Sample(end, 0.0)]:
        if sample.error:
            failed.append(sample)
            continue
        if len(failed) > 1:
            spans.append((failed[0].due, sample.due))
        failed = []
    successes = sorted(sample.answered for sample in samples if not sample.error)
    silence = max(SILENCE, 1.5 / rate)
    due = [sample.due for sample in samples] + [end]
    for last, new in zip(successes, [*successes[1:], end], strict=False):
        begin = due[min(bisect.bisect_right(due, last), len(due) - 1)]
        # After the last request nobody asked who could have been answered meanwhile: alone, it was slow and no more.
        alone = begin == samples[-1].due and not samples[-1].error
        if not alone and new - begin > silence + _overlap(begin, new, paused):
            spans.append((begin, new))
    merged: Spans = []
    for span in sorted(spans):
        if merged and span[0] <= merged[-1][1]:
            merged[-1] = (merged[-1][0], max(merged[-1][1], span[1]))
        else:
            merged.append(span)
    return [Gap(begin, end, round(end - begin - _overlap(begin, end, paused), 3)) for begin, end in merged]


def _overlap(begin: float, end: float, spans: Spans) -> float:
    return sum(max(min(end, last) - max(begin, first), 0.0) for first, last in spans)


def steps(events: t.Iterable[Event]) -> list[Event]:
    """Who was in work when: {tier, member, begin, end, events}. A member that comes again after another one of its tier has a second step."""
    found: list[Event] = []
    last: dict[tuple[str, str], Event] = {}
    turn: dict[str, str] = {}
    for event in sorted((event for event in events if event.get("tier") and event.get("member")), key=lambda event: float(event["time"])):
        tier, member = event["tier"], event["member"]
        step = last.get((tier, member))
        if step is None or (event["event"] != "end" and turn[tier] != member and event["time"] - step["end"] > AGAIN):
            step = last[(tier, member)] = {"tier": tier, "member": member, "begin": event["time"], "events": []}
            found.append(step)
        step["end"], turn[tier] = event["time"], member
        name = event.get("step") or event["event"]
        if name not in step["events"]:
            step["events"].append(name)
    return found


def with_recovery(spans: Spans, samples: t.Sequence[Sample]) -> Spans:
    """Each span until the first success after it."""
    found = []
    for begin, end in spans:
        served = next((sample.due for sample in samples if sample.due >= end and not sample.error), math.inf)
        found.append((begin, min(served, end + RECOVERY)))
    return found


def is_within(sample: Sample, spans: Spans) -> bool:
    return any(sample.due <= end and sample.answered >= begin for begin, end in spans)


def going_on(before: t.Sequence[Sample], after: t.Sequence[Sample]) -> list[Sample]:
    """The failures of a path that continue those from before the first change: of the same class, not more frequent, and before it has recovered."""
    classes = collections.Counter(sample.error for sample in before if sample.error)
    failed = sum(classes.values())
    if not failed or failed < min(EARLIER, len(before)):
        return []
    share = failed / len(before)
    found, asked, successes = [], 0, 0
    for sample in after:
        asked += 1
        successes = 0 if sample.error else successes + 1
        if successes >= ENOUGH and (1 - share) ** successes < 1e-6:
            break
        if sample.error in classes:
            found.append(sample)
    # Three standard errors of the difference between the two shares.
    chance = 3 * math.sqrt(share * (1 - share) * (1 / len(before) + 1 / max(asked, 1)))
    return found if len(found) <= asked * (share + chance) else found[: int(asked * share)]


def earlier_failures(samples: t.Sequence[Sample], changed: float | None) -> set[Sample]:
    """Failures that a rollout has not caused: those before its first change, and those that continue them."""
    if changed is None:
        return set()
    good = measured(samples)
    # The first requests may fail while the probe logs in.
    asked = good if good and good[0].due < changed else samples
    found = {sample for sample in asked[: len(asked) - len(good)] if sample.error}
    for page in {sample.page for sample in asked}:
        before = [sample for sample in asked if sample.page == page and sample.due < changed]
        after = [sample for sample in asked if sample.page == page and sample.due >= changed]
        found.update(sample for sample in before if sample.error)
        found.update(going_on(before, after))
    return found


def counted(samples: t.Iterable[Sample]) -> str:
    errors = collections.Counter(sample.error for sample in samples)
    return ", ".join(f"{count} x {name}" for name, count in errors.most_common())


def overspent(failed: t.Sequence[Sample], gap: float, sent: int, budget: dict[str, float]) -> list[str]:
    sentences = []
    if "failed" in budget and len(failed) > budget["failed"]:
        sentences.append(f"{len(failed)} of {sent} requests failed ({counted(failed)}), {budget['failed']:.0f} were allowed.")
    if "gap" in budget and gap > budget["gap"]:
        sentences.append(f"nobody was served for {gap:.1f} s, {budget['gap']:g} s were allowed.")
    return sentences


def share_of(spent: float, allowed: float) -> float:
    return min(spent / allowed, 9.99) if allowed else 9.99 * (spent > 0)


def longest_gap(found: t.Iterable[Gap], besides: Spans) -> float:
    return max((round(max(gap.seconds - _overlap(gap.begin, gap.end, besides), 0.0), 3) for gap in found), default=0.0)


def judge(
    kind: str, samples: t.Sequence[Sample], rate: float, budget: dict[str, float], changed: float | None, paused: Spans, terms: Terms | None = None
) -> dict[str, t.Any]:
    """The figures of a kind of request. `changed` is the time of the first change; `budget` may have `failed`, `unrelated` and `gap` (seconds)."""
    title, terms = TITLES.get(kind, kind), terms or Terms()
    good = measured(samples)
    earlier = earlier_failures(samples, changed)
    own = measured([sample for sample in good if sample not in earlier])
    failed = [sample for sample in good if sample.error and sample not in earlier]
    outages = with_recovery(terms.outages, good)
    announced = [sample for sample in failed if is_within(sample, outages)]
    unannounced = [sample for sample in failed if not is_within(sample, outages)]
    found = gaps(own, rate, paused)
    unchanged: Spans = [] if changed is None else [(-math.inf, changed)]
    longest = longest_gap(found, unchanged)
    spent = {"failed": len(unannounced), "gap": longest_gap(found, unchanged + outages)}
    sentences = overspent(unannounced, spent["gap"], len(good), budget) or overspent(failed, longest, len(good), terms.limits)
    if "failed" not in budget and terms.turns is not None:
        # A budget for failovers is none for the time in which other tiers change.
        turns = with_recovery(terms.turns, good)
        unrelated = [sample for sample in unannounced if not is_within(sample, turns)]
        if len(unrelated) > budget.get("unrelated", 0):
            sentences.append(f"{len(unrelated)} of {len(good)} requests failed ({counted(unrelated)}) while none of its tiers was being updated.")
    failing = list(itertools.takewhile(lambda sample: sample.error, reversed(own)))
    # That is no price of a rollout, whatever may fail meanwhile.
    if not sentences and failing and failing[0].answered - failing[-1].due > LASTING:
        sentences.append("nobody was served any more when the probe ended.")
    answered = [sample for sample in good if not sample.error]
    before = [sample.seconds for sample in answered if changed is not None and answered[0].due + OPENING <= sample.due < changed]
    during = [sample.seconds for sample in answered if changed is None or sample.due >= changed]
    p99, p99_before = percentile(during, 0.99), percentile(before, 0.99)
    noticed = []
    if earlier:
        still = " It still fails." if any(sample in earlier for sample in samples[-ENOUGH:]) else ""
        noticed.append(f"{title}: failed before the first change already. {len(earlier)} failures ({counted(earlier)}) are not counted.{still}")
    if announced:
        noticed.append(f"{title}: {len(announced)} requests failed ({counted(announced)}) in the outage that the plan announced.")
    # A few who wait for long are in no percentile, nor in a gap where others are answered. That the probe itself stood still matters to long waits only.
    waits = [
        sample.seconds - (_overlap(sample.due, sample.answered, paused) if sample.seconds > SILENCE else 0.0)
        for sample in answered
        if changed is None or sample.answered >= changed
    ]
    slowest, limit = max(waits, default=0.0), max(TOO_LONG, budget.get("gap", 0.0))
    if slowest > limit:
        late = sum(wait > limit for wait in waits)
        noticed.append(f"{title}: {late} of {len(waits)} requests took longer than {limit:g} s, the slowest {duration(slowest)}.")
    slower = p99 is not None and p99_before is not None and p99 > max(p99_before * SLOWER, p99_before + NOTICED)
    if slower:
        noticed.append(f"{title}: slower, p99 was {duration(p99_before)} before the first change and {duration(p99)} from then on.")
    return {
        "kind": kind,
        "title": title,
        "requests": len(good),
        "failed": len(failed),
        "announced": len(announced),
        "earlier": len(earlier),
        "classes": dict(collections.Counter(sample.error for sample in failed).most_common()),
        "longest_gap": longest,
        "unannounced_gap": spent["gap"],
        "gaps": [dataclasses.asdict(gap) for gap in found],
        "p50": percentile(during, 0.5),
        "p99": p99,
        "p99_before": p99_before,
        "slowest": round(slowest, 4),
        "slower": slower,
        "budget": budget,
        # The share of the budget that is gone, the larger of the two; 9.99 stands for all that exceeds a budget of nothing.
        "used": max((share_of(spent[name], budget[name]) for name in spent if name in budget), default=0.0),
        "exceeded": [f"{title}: {sentence}" for sentence in sentences],
        "noticed": noticed,
        "blind": bool(budget) and (not good or (changed is not None and good[0].due > changed)),
        "unmeasured": "" if good else (samples[-1].error if samples else "no request was answered"),
    }


def summary(
    samples: dict[str, list[Sample]],
    seen: list[Event],
    events: list[Event],
    budgets: dict[str, dict[str, float]],
    rates: dict[str, float],
    plan: Event | None = None,
) -> dict[str, t.Any]:
    """All kinds together, and the verdict. `seen` are the probe's own events, `events` those of the hosts' journals.

    `plan` may have the `turns` that were taken, by kind the tiers that it goes `through` and its `limits`, and the applications that are `new`.
    """
    plan = {"turns": [], "through": {}, "limits": {}, "new": [], **(plan or {})}
    paused = [(event["time"] - event["seconds"], event["time"]) for event in seen if event["event"] == "paused"]
    times = [event["time"] for event in seen] + [moment for found in samples.values() if found for moment in (found[0].due, found[-1].answered)]
    first, last = min(times, default=0.0), max(times, default=0.0)
    work = steps(event for event in events if first <= float(event["time"]) <= last)  # journals remember earlier rollouts, too
    changed = min((step["begin"] for step in plan["turns"] or work), default=None)
    kinds = []
    for kind, rate in rates.items():
        if rate > 0:
            terms = terms_of(plan["turns"], plan["through"].get(kind, ()), plan["limits"].get(kind, {}))
            kinds.append(judge(kind, samples.get(kind, []), rate, budgets.get(kind, {}), changed, paused, terms))
    late = [event for event in seen if event["event"] == "new route"]
    reached = {event["application"] for event in late if not event["error"]}
    results = {event["route"]: f"fails with {event['error']}" if event["error"] else "answers" for event in late}
    asked = [f"The new route {route} {result} after the rollout." for route, result in results.items()]
    unasked = [f"{name}: not probed, as it did not run before this rollout." for name in plan["new"] if name not in reached]
    exceeded = [sentence for kind in kinds for sentence in kind["exceeded"]]
    # A probe that was asked to end says so last. One that was killed says nothing, and one that ended by itself why.
    ends = {event["event"] for event in seen}
    if seen and ("ended" in ends or "stopped" not in ends):
        exceeded.append(f"The probe ended before the rollout: what came after {time.strftime('%H:%M:%S', time.gmtime(last))} UTC was seen by nobody.")
    return {
        "ok": not exceeded,
        "begin": first,
        "end": last,
        "exceeded": exceeded,
        # What is no failure, and yet met users.
        "noticed": [sentence for kind in kinds for sentence in kind["noticed"]] + asked + unasked,
        # Kinds with a budget that were not measured when the first member was in work, or never.
        "blind": [kind["title"] for kind in kinds if kind["blind"]] + [one["route"] for one in late if one["error"]],
        "kinds": kinds,
        "steps": work,
        "leaders": [event for event in seen if event["event"] == "leader"],
        "repeated": sum(event["event"] == "repeated" for event in seen),
        "paused": round(sum(end - begin for begin, end in paused), 1),
    }
