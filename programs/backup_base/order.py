# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of snapshots, which does not depend on a clock, and which of their dates are wrong. Pure."""

from __future__ import annotations

import bisect
import dataclasses
import datetime
import math
import re
import typing as t

from ...plugins.module_utils._base import shared_backups
from ...plugins.module_utils._base.moments import within_second
from ...plugins.module_utils._base.times import iso
from .settings import Failure, Json

TOLERANCE = shared_backups.TOLERANCE
# The tag of a snapshot that was made at one moment with those of other stores.
MOMENT = "moment"


@dataclasses.dataclass(frozen=True)
class Snapshot:
    """Any second from `begin` to `end` (seconds since the epoch) can be restored from it.

    All copies of a backup have the same `number`, and a later backup has a higher one. Format version 3 has none.
    """

    id: str
    time: float
    begin: float
    end: float
    host: str = ""
    size: int = 0
    number: int = 0
    tags: tuple[tuple[str, str], ...] = ()

    @classmethod
    def of(cls, found: Json) -> Snapshot:
        made = datetime.datetime.fromisoformat(re.sub(r"(\.\d{6})\d+", r"\1", found["time"])).timestamp()
        tags = dict(tag.partition("=")[::2] for tag in found.get("tags") or [])
        size = (found.get("summary") or {}).get("total_bytes_processed", 0)
        begin, end = float(tags.get("from", made)), float(tags.get("to", made))
        number = int(tags.get("number", 0))
        return cls(found["id"], made, begin, end, found.get("hostname", ""), size, number, tuple(tags.items()))

    @property
    def first(self) -> float:
        """The earliest moment that it can restore."""
        return min(self.begin, self.end)

    @property
    def position(self) -> tuple[float, float]:
        return self.number or self.end, self.time


def next_number(highest: float, now: float) -> int:
    """It is never below the time, so it also grows on a host that was reverted and has forgotten the last one."""
    return int(max(highest + 1, now))


def is_due(made: float, now: float, hours: float) -> bool:
    """Whether something has reached that age. So has one that is dated in the future, whose age is unknown."""
    return not -TOLERANCE <= now - made <= hours * 3600


def in_step(snapshots: t.Sequence[Snapshot]) -> set[Snapshot]:
    """The longest series of these snapshots whose dates do not go back."""
    dates: list[float] = []
    tails: list[int] = []
    before: list[int] = []
    for index, one in enumerate(snapshots):
        length = bisect.bisect_right(dates, one.end)
        before.append(tails[length - 1] if length else -1)
        dates[length : length + 1], tails[length : length + 1] = [one.end], [index]
    found, last = set(), tails[-1] if tails else -1
    while last >= 0:
        found.add(snapshots[last])
        last = before[last]
    return found


def misdated(snapshots: t.Iterable[Snapshot], now: float) -> set[Snapshot]:
    """The snapshots whose dates contradict their order."""
    ordered = sorted(snapshots, key=lambda one: one.position)
    # A clock that was ahead for long has made the longer series, so the present decides first.
    clock_is_behind = not ordered or ordered[-1].end > now + TOLERANCE
    series = in_step([one for one in ordered if clock_is_behind or one.end <= now + TOLERANCE])
    wrong = set()
    for direction, candidates in ((1, ordered), (-1, ordered[::-1])):
        neighbour = None
        for one in candidates:
            if one in series:
                neighbour = one
            elif neighbour and direction * (neighbour.end - one.end) > TOLERANCE:
                wrong.add(one)
    return wrong


def choose(snapshots: t.Iterable[Snapshot], moment: float | None, replays: bool, now: float) -> Snapshot:
    """The snapshot that was made last. For a moment, the one with the least log to replay, or the last one before it.

    A whole second also names a backup of that second. Of equal ones it is the first. Raises Failure.
    """
    found = list(snapshots)
    if not found:
        raise Failure("NO_SNAPSHOT", "The repository holds no snapshot yet.")
    if moment is None:
        return max(found, key=lambda one: one.position)
    wrong = misdated(found, now)
    # A misdated snapshot can still be chosen by the very second that it shows.
    found = [one for one in found if one not in wrong or abs(one.end - moment) < 1]
    if replays:
        # A set that is only a dump begins after its end, since no replay can stop within that second.
        fitting = [one for one in found if one.first <= moment <= one.end]
        fitting = fitting or [one for one in found if math.floor(one.first) == moment]
    else:
        limit = within_second(moment, [one.end for one in found])
        fitting = [one for one in found if one.end <= limit]
    if not fitting:
        newest = sorted(found, key=lambda one: one.position)[-5:]
        spans = ", ".join(f"{iso(one.begin)} to {iso(one.end)}" for one in newest)
        raise Failure("OUT_OF_REACH", f"No snapshot reaches {iso(moment)}. The newest ones: {spans}.")
    if replays:
        return min(fitting, key=lambda one: (one.end, -one.number, -one.time))
    return max(fitting, key=lambda one: (one.end, one.position))
