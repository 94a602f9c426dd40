# SPDX-License-Identifier: GPL-3.0-or-later
"""Uptime by day, kept for longer than Prometheus keeps its samples. Pure. Days and months are those of UTC.

An application's account has `until` (the time of its last counted probe), and `days`. A day has `up` and `down` in seconds, and its `outages` as pairs of
start and length. A probe stands for the interval that follows it. Time without a probe is neither up nor down.
"""

from __future__ import annotations

import calendar
import copy
import typing as t

from ...plugins.module_utils._base.files import Json
from ...plugins.module_utils._base.times import day_of

DAY = 86400


def counted(account: Json, probes: t.Iterable[tuple[float, bool]], interval: float) -> Json:
    """Adds the probes that are newer than the account. Those before the first success do not count: the application was not deployed yet."""
    days, until = copy.deepcopy(account.get("days", {})), account.get("until", 0.0)
    for moment, passed in sorted(probes):
        if moment <= until:
            continue
        # After a reload, Prometheus may probe early.
        seconds = interval if moment - until > 0.9 * interval else round(moment - until, 3)
        until = moment
        if not (days or passed):
            continue
        day = days.setdefault(day_of(moment), {"up": 0, "down": 0, "outages": []})
        day["up" if passed else "down"] += seconds
        if not passed:
            last = day["outages"][-1] if day["outages"] else None
            if last and moment - sum(last) < interval / 2:
                last[1] += seconds
            else:
                day["outages"].append([moment, seconds])
    return {"until": until, "days": days}


def summary(account: Json, begin: float, end: float, objective: float) -> Json | None:
    """Of the days from `begin` up to `end`, both at midnight. `objective` is in percent. The budget is that of the whole period."""
    days = [day for name, day in sorted(account["days"].items()) if day_of(begin) <= name < day_of(end)]
    up, down = (sum(day[part] for day in days) for part in ("up", "down"))
    if not up + down:
        return None
    budget = (end - begin) * (100 - objective) / 100
    return {
        "objective": objective,
        "uptime": 100 * up / (up + down),
        "met": 100 * up / (up + down) >= objective,
        "measured_seconds": up + down,
        "down_seconds": down,
        "budget_seconds": round(budget, 3),
        "budget_left": 1 - down / budget,
        "outages": [{"start": start, "seconds": seconds} for day in days for start, seconds in day["outages"]],
    }


def last_days(now: float, count: int) -> tuple[float, float]:
    """Today is the last of them."""
    end = (now // DAY + 1) * DAY
    return end - count * DAY, end


def month_span(month: str) -> tuple[float, float]:
    year, number = map(int, month.split("-"))
    begin = calendar.timegm((year, number, 1, 0, 0, 0))
    return begin, begin + calendar.monthrange(year, number)[1] * DAY
