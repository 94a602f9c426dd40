# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The moments to which several stores can return together. Pure.

The command, the engine and the backup host all choose by it. Private to this collection.
"""

from __future__ import annotations

import math
import typing as t

from .points import Point
from .times import iso

# Seconds by which an exact moment may be older than the nearest snapshots, and still be chosen.
PREFERRED = 3600

# By store, the names of its databases, buckets or volumes. None stands for all.
Data = t.Mapping[str, t.Sequence[str]]


class Cut(t.TypedDict, total=False):
    """A snapshot that was made at one moment with other stores. All its snapshots have the same `name`."""

    name: str
    end: float
    # The stores that were not cut during the pause of the applications.
    loose: list[str]
    # By store with a log: a second that its backup has to reach, and its own position.
    moments: dict[str, float]
    positions: dict[str, list[int]]
    # The only parts that are of that moment, if not all are.
    parts: list[str]


class Store(t.TypedDict, total=False):
    """What `platform-backup points` says of a store. Format version 5 has no `cuts`, `names` and `restored`."""

    replays: bool
    # The first and the last second that each snapshot can restore.
    spans: t.Sequence[t.Sequence[float]]
    cuts: list[Cut]
    # The buckets or volumes of its last backup.
    names: list[str] | None
    # The time of a restore that has no backup after it, or 0.
    restored: float
    copies: list[dict[str, t.Any]]
    verified: float | None
    problems: list[str]


Stores = t.Mapping[str, Store]


class Unreachable(Exception):
    """No backup has that time."""


def within_second(to: float, times: t.Iterable[float]) -> float:
    """Returns the time of the backup that a whole second names, or else ``to``.

    Listings round the time of a snapshot up, and other messages cut its fraction off. The listed one comes first.
    """
    near = [time for time in times if abs(time - to) < 1]
    return max(near) if near and to == math.floor(to) and min(near) > to else to


def backed_up(stores: Stores, data: Data) -> dict[str, list[str]]:
    """Returns the data that have backups."""
    found = {}
    for tier in sorted(data.keys() & stores.keys()):
        held = stores[tier].get("names")
        if names := [name for name in data[tier] if held is None or name in held]:
            found[tier] = names
    return found


def joined(spans: t.Iterable[t.Sequence[float]]) -> list[list[float]]:
    """Returns the spans in their order, joined where they overlap."""
    found: list[list[float]] = []
    for begin, end in sorted(map(tuple, spans)):
        if found and begin <= found[-1][1]:
            found[-1][1] = max(found[-1][1], end)
        else:
            found.append([begin, end])
    return found


def reach_of(store: Store, now: float) -> list[list[float]]:
    """The log of a live store reaches ``now``, since a restore saves it first. That is 0 if the store is lost."""
    spans = joined(store["spans"])
    if spans and not store.get("restored"):
        spans[-1][1] = max(spans[-1][1], now)
    return spans


def common_spans(stores: Stores, tiers: t.Iterable[str], now: float = 0) -> list[list[float]]:
    """Returns the periods that the logs of all these stores cover."""
    found = [[-math.inf, math.inf]]
    for tier in tiers:
        pairs = [(one, other) for one in found for other in reach_of(stores[tier], now)]
        found = [[max(one[0], other[0]), min(one[1], other[1])] for one, other in pairs]
        found = [span for span in found if span[0] <= span[1]]
    return found


def split(stores: Stores, data: Data) -> tuple[list[str], list[str]]:
    """Returns the stores with a log, and those with only snapshots."""
    logs = [tier for tier in data if stores[tier]["replays"]]
    return logs, [tier for tier in data if tier not in logs]


def point_at(time: float, data: Data, moments: dict[str, float], loose: t.Iterable[str]) -> Point:
    """A single store has no other to disagree with."""
    point = Point(name=iso(math.ceil(time)), time=time, moments=moments, positions={})
    point["data"] = {tier: list(names) for tier, names in data.items()}
    point["loose"] = sorted(set(loose) & data.keys()) if len(data) > 1 else []
    return point


def shared(stores: Stores, data: Data, now: float = 0) -> list[Point]:
    """Returns the moments at which all these stores were backed up together, the newest first."""
    logs, others = split(stores, data)
    reach = {tier: reach_of(stores[tier], now) for tier in logs}
    by_name: dict[str, dict[str, Cut]] = {}
    for tier in others:
        for cut in stores[tier].get("cuts", ()):
            if "parts" not in cut or (data[tier] and set(data[tier]) <= set(cut["parts"])):
                by_name.setdefault(cut["name"], {})[tier] = cut
    found = []
    for cuts in [each for each in by_name.values() if len(each) == len(others)]:
        first, time = cuts[others[0]], max(cut["end"] for cut in cuts.values())
        moments = {tier: cut["end"] for tier, cut in cuts.items()}
        moments.update({tier: first["moments"].get(tier, time) for tier in logs})
        loose = [tier for cut in cuts.values() for tier in cut["loose"]]
        point = point_at(time, data, moments, [*loose, *(tier for tier in logs if tier not in first["positions"])])
        point["positions"] = {tier: first["positions"][tier] for tier in logs if tier in first["positions"]}
        if all(any(begin <= moments[tier] <= end for begin, end in reach[tier]) for tier in logs):
            found.append(point)
    return sorted(found, key=lambda point: -point["time"])


def nearest(stores: Stores, data: Data, to: float, now: float = 0) -> Point | None:
    """Returns the last time up to ``to`` at which the stores are closest, although they were backed up apart."""
    logs, others = split(stores, data)
    spans = common_spans(stores, logs, now)
    if not others:
        times = [math.floor(min(end, to)) for begin, end in spans if begin <= math.floor(min(end, to))]
        return point_at(max(times), data, dict.fromkeys(logs, max(times)), ()) if times else None
    ends = {tier: sorted({end for _begin, end in stores[tier]["spans"] if end <= to}) for tier in others}
    if not all(ends.values()):
        return None
    # The store with the oldest last snapshot decides, since it has nothing that is closer to the others.
    oldest = min(others, key=lambda tier: ends[tier][-1])
    for time in reversed(ends[oldest]):
        if any(begin <= time <= end for begin, end in spans):
            moments = {tier: min((abs(end - time), end) for end in ends[tier])[1] for tier in others}
            return point_at(max(moments.values()), data, {**moments, **dict.fromkeys(logs, time)}, others)
    return None


def limit_of(stores: Stores, data: Data, to: float, now: float) -> float:
    """Returns ``to``, or a little more if a snapshot was made, or the logs begin, within that second."""
    logs, others = split(stores, data)
    if others:
        return within_second(to, [end for tier in others for _begin, end in stores[tier]["spans"]])
    spans = common_spans(stores, logs, now) if logs else []
    is_covered = any(begin <= to <= end for begin, end in spans)
    return to + 1 if not is_covered and any(math.floor(begin) == to for begin, _end in spans) else to


def choose(stores: Stores, data: Data, to: float | None, now: float = 0) -> Point:
    """Returns the last moment up to ``to``, or the newest that is backed up. Raises Unreachable."""
    limit, now = (math.inf, 0) if to is None else (limit_of(stores, data, to, now), now)
    best = nearest(stores, data, limit, now)
    together = [point for point in shared(stores, data, now) if point["time"] <= limit] if len(data) > 1 else []
    recent = [point for point in together if not best or best["time"] - point["time"] <= PREFERRED]
    if found := next((point for point in recent if not point["loose"]), None) or next(iter(recent), best):
        return found
    asked = "" if to is None else f" at or before {iso(to)}"
    problems = [f"{tier}: {problem}" for tier in data for problem in stores[tier].get("problems", ())]
    raise Unreachable(" ".join([f"{', '.join(data)} have no backups of one time{asked}.", *problems]))


def period(seconds: float) -> str:
    if seconds < 120:
        return f"{seconds:.0f} s"
    return f"{seconds / 60:.0f} minutes" if seconds < 7200 else f"{seconds / 3600:.0f} hours"


def reasons(stores: Stores, point: Point, to: float | None) -> list[str]:
    """Returns why the point is earlier than the time that was asked for, and in what it is not exact."""
    logs, others = split(stores, point["data"])
    lines, second = [], math.ceil(point["time"])
    if to is not None and to - second >= 1:
        cause = f"the backups of {', '.join(logs)} do not reach further"
        if others:
            cause = f"{', '.join(others)} can return only to a snapshot, and this is the last one that fits"
        lines.append(f"That is {period(to - second)} before {iso(to)}, because {cause}.")
    if point["loose"]:
        spread = max(point["moments"].values()) - min(point["moments"].values())
        apart = f"{', '.join(point['loose'])} had no backup at the same time as the others"
        lines.append(f"It is not exact: {apart}. They may disagree by {period(max(spread, 2))} of writes.")
    return lines
