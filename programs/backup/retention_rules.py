# SPDX-License-Identifier: GPL-3.0-or-later
"""Which snapshots are removed. Pure.

The rules are restic's --keep-within and its relatives. restic would count the ages from any snapshot, also from the
first one after a jump of the clock, and cannot leave misdated ones out.
"""

from __future__ import annotations

import datetime
import itertools
import typing as t

from ..backup_base.order import MOMENT, TOLERANCE, Snapshot, misdated
from . import former_data

HOUR, DAY = 3600, 86400
KEEP = {
    "all_hours": 48,
    "hourly_days": 7,
    "daily_days": 30,
    "weekly_days": 90,
    "monthly_days": 365,
    "yearly_days": 1095,
}
PERIODS = {
    "hourly_days": "%Y %j %H",
    "daily_days": "%Y %j",
    "weekly_days": "%G %V",
    "monthly_days": "%Y %m",
    "yearly_days": "%Y",
}
# The part of all snapshots that one night removes at most, so that a mistake can be noticed in time.
MOST_REMOVED = 0.6
# Seconds of backups after a pause of that length, before the pause counts towards the age of older ones.
PAUSE = 2 * DAY
# The limits for a crowded disk, in the order in which they are tried. Daily and older snapshots always stay.
THINNER: tuple[dict[str, int], ...] = ({"all_hours": 2}, {"all_hours": 1, "hourly_days": 1})
Rules = t.Mapping[str, int]


def rules_of(given: Rules) -> Rules:
    """backup_keep with its defaults. A limit that the user has set may be a promise to delete: none extends it."""
    keep = dict(KEEP)
    if "weekly_days" in given:
        keep.update(monthly_days=0, yearly_days=0)
    if "monthly_days" in given:
        keep.update(yearly_days=0)
    return {name: given.get(name, default) for name, default in keep.items()}


def thinned(rules: Rules, limits: Rules) -> Rules:
    """Without daily snapshots, the hourly ones are all the history that there is."""
    found = {name: min(value, limits.get(name, value)) for name, value in rules.items()}
    found["daily_days"] = max(rules["daily_days"], rules["hourly_days"], -(-rules["all_hours"] // 24))
    return found


def present_of(times: t.Sequence[float], is_patient: bool) -> float:
    """The time from which the ages before a pause count, since it may be a jump of the clock. The newest is first.

    If it ``is_patient``, a pause counts only once the backups after it have lasted as long.
    """
    for index, (later, earlier) in enumerate(itertools.pairwise(times)):
        # A gap that the rules have left has another one before it.
        is_sudden = index + 2 < len(times) and earlier - times[index + 2] <= PAUSE
        if later - earlier > PAUSE and times[0] - later < (later - earlier if is_patient and is_sudden else PAUSE):
            return earlier
    return times[0]


def ages_of(snapshots: t.Sequence[Snapshot], is_patient: bool) -> dict[Snapshot, float]:
    present = present_of([one.time for one in snapshots], is_patient)
    return {one: (present if one.time <= present else snapshots[0].time) - one.time for one in snapshots}


def kept(snapshots: t.Sequence[Snapshot], rules: Rules) -> set[Snapshot]:
    """`snapshots` has the newest first."""
    recent, ages = ages_of(snapshots, is_patient=False), ages_of(snapshots, is_patient=True)
    found = {one for one in snapshots if recent[one] <= rules["all_hours"] * HOUR}
    longest = max(rules[name] for name in PERIODS) * DAY
    found |= {one for one in former_data.last_ones(snapshots) if ages[one] < longest}
    for name, period in PERIODS.items():
        last = ""
        for one in snapshots:
            if (recent if name == "hourly_days" else ages)[one] >= rules[name] * DAY:
                continue
            # The snapshots of one moment belong to one period, however long each has taken.
            date = one.end if MOMENT in dict(one.tags) else one.time
            label = datetime.datetime.fromtimestamp(date).strftime(period)
            # The oldest one stays too, so that the history is as long as it can be.
            if label != last or one is snapshots[-1]:
                found.add(one)
            last = label
    return found


def outdated(
    snapshots: t.Collection[Snapshot],
    rules: Rules,
    now: float,
    suspect: t.Collection[Snapshot] = (),
) -> list[Snapshot]:
    """The snapshots to remove, the newest first, which are the closest together.

    Those with a wrong date have no say in the rules. They stay until the backups after them cover the daily period.
    """
    wrong = {*suspect, *misdated(snapshots, now), *(one for one in snapshots if one.time > now + TOLERANCE)}
    dated = sorted((one for one in snapshots if one not in wrong), key=lambda one: one.time, reverse=True)
    if not dated:
        return []
    staying = {*kept(dated, rules), max(snapshots, key=lambda one: one.position)}
    old = [one for one in dated if one.time < dated[0].time - max(rules["daily_days"] * DAY, PAUSE)]
    found = [one for one in dated if one not in staying]
    # A clock that is behind makes all earlier snapshots look misdated, and they may be the only history.
    if old and len(dated) > len(wrong):
        found += [one for one in wrong if one.position < old[0].position]
    return found


def portion(removed: t.Sequence[Snapshot], total: int) -> t.Sequence[Snapshot]:
    return removed[: max(3, int(total * MOST_REMOVED))]
