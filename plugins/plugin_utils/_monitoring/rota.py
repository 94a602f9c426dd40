# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is on call when, as time intervals of Alertmanager. Pure.

The schedule is worked out here, so that no program of ours has to run for a page to reach the right person.

Private to this collection.
"""

from __future__ import annotations

import collections
import dataclasses
import datetime
import itertools
import typing as t
import zoneinfo

Moment = datetime.datetime
Span = tuple[Moment, Moment]
DAY = datetime.timedelta(days=1)
# The schedule covers this year and the next two.
YEARS = 3


@dataclasses.dataclass(frozen=True)
class Override:
    person: str
    begin: Moment
    end: Moment


@dataclasses.dataclass(frozen=True)
class Rota:
    """`start` is the beginning of a shift of the first person, in the rota's time zone. A later override replaces an earlier one."""

    people: t.Sequence[str]
    start: Moment
    shift_days: int
    overrides: t.Sequence[Override] = ()

    def handover(self, shift: int) -> Moment:
        """At the same local time, also after a change to or from summer time."""
        return (self.start + shift * self.shift_days * DAY).astimezone(datetime.UTC)

    def shift_at(self, moment: Moment) -> int:
        guess = (moment - self.handover(0)) // (self.shift_days * DAY)
        return next(shift for shift in (guess + 1, guess, guess - 1) if self.handover(shift) <= moment)

    def order_at(self, moment: Moment) -> list[str]:
        """The person on call, and then those to whom a page escalates. Somebody who is replaced comes last."""
        first = self.shift_at(moment) % len(self.people)
        order = [*self.people[first:], *self.people[:first]]
        standing_in = [override.person for override in self.overrides if override.begin <= moment < override.end]
        return list(dict.fromkeys([standing_in[-1], *order[1:], order[0]])) if standing_in else order

    def spans(self, begin: Moment, end: Moment) -> t.Iterator[tuple[Span, list[str]]]:
        handovers = map(self.handover, range(self.shift_at(begin), self.shift_at(end) + 1))
        edges = [edge.astimezone(datetime.UTC) for override in self.overrides for edge in (override.begin, override.end)]
        moments = sorted({begin, end, *(moment for moment in (*handovers, *edges) if begin < moment < end)})
        for span in itertools.pairwise(moments):
            yield span, self.order_at(span[0])


def moment_of(value: object, zone: str) -> Moment:
    """A date, or a date with a time, to the minute. Without an offset it is local to `zone`. Raises ValueError."""
    found = datetime.datetime.fromisoformat(str(value)).replace(second=0, microsecond=0)
    if not 2000 <= found.year <= 2999:
        raise ValueError(f"the year {found.year} is out of range")
    return found.astimezone(zoneinfo.ZoneInfo(zone)) if found.tzinfo else found.replace(tzinfo=zoneinfo.ZoneInfo(zone))


def time_intervals(spans: t.Iterable[Span]) -> list[dict[str, t.Any]]:
    """Spans in UTC. The days of a month that have the same times share an entry."""
    days = collections.defaultdict(list)
    for begin, end in spans:
        while begin < end:
            midnight = begin.replace(hour=0, minute=0) + DAY
            days[begin.year, begin.month, f"{begin:%H:%M}", f"{end:%H:%M}" if end < midnight else "24:00"].append(str(begin.day))
            begin = midnight
    return [
        {"years": [str(year)], "months": [str(month)], "days_of_month": numbers, "times": [{"start_time": first, "end_time": last}]}
        for (year, month, first, last), numbers in days.items()
    ]


def schedule(rota: Rota, levels: int, year: int) -> dict[tuple[int, str], list[dict[str, t.Any]]]:
    """The time intervals by level (0 is on call) and person. When the schedule has run out, everybody is on call."""
    spans = collections.defaultdict(list)
    for span, order in rota.spans(Moment(year, 1, 1, tzinfo=datetime.UTC), Moment(year + YEARS, 1, 1, tzinfo=datetime.UTC)):
        for level in range(levels):
            spans[level, order[level % len(order)]].append(span)
    found = {key: time_intervals(some) for key, some in spans.items()}
    for person in rota.people:
        found.setdefault((0, person), []).append({"years": [f"{year + YEARS}:9999"]})
    return dict(sorted(found.items()))
