# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the restore of an application leads, and what people are told before it. Pure.

Private to this collection.
"""

from __future__ import annotations

import math
import typing as t

from ...module_utils._base import moments
from ...module_utils._base.moments import Stores, Unreachable
from ...module_utils._base.points import Point
from ...module_utils._base.times import iso
from .holds import is_named
from .sharing import Group, in_words, without

SHOWN = 5


class Choice(t.NamedTuple):
    point: Point
    lines: list[str]


def group_of(sharing: t.Mapping[str, Group], app: str) -> Group:
    """Raises Unreachable."""
    if app not in sharing:
        accepted = f"Accepted is an application with data on the platform: {', '.join(sharing) or 'there is none'}."
        raise Unreachable(f"restore_app (--app) is {app!r}. {accepted}")
    return sharing[app]


def announcement(group: Group, point: Point) -> list[str]:
    apps = ", ".join(group["apps"])
    return [f"This returns the data of {apps} to {iso(math.ceil(point['time']))}: {in_words(point['data'])}."]


def by_time(group: Group, stores: Stores, to: float | None, now: float) -> Choice:
    """Raises Unreachable."""
    data = moments.backed_up(stores, group["data"])
    if not data:
        raise Unreachable(f"The data of {', '.join(group['apps'])} have no backups: {in_words(group['data'])}.")
    if any("cuts" not in stores[tier] for tier in data):
        raise Unreachable("The backup host has an earlier version. Deploy first, or restore each store by its name.")
    point = moments.choose(stores, data, to, now)
    lines = [*announcement(group, point), *moments.reasons(stores, point, to)]
    if left := without(group["data"], data):
        lines.append(f"Not restored, because they have no backups: {in_words(left)}.")
    return Choice(point, lines)


def by_name(group: Group, points: t.Sequence[Point], name: str) -> Choice:
    """For the undo of a restore, or the recovery point of a rollout. Raises Unreachable."""
    usable = []
    for point in points:
        # Data that these applications have given up may belong to another one by now.
        data = without(group["data"], without(group["data"], point["data"]))
        if data and not point["problems"]:
            usable.append(t.cast(Point, {**point, "data": data}))
    for point in usable:
        if point["name"] == name:
            lines = announcement(group, point)
            if left := without(group["data"], point["data"]):
                lines.append(f"Not restored, because the point lacks them: {in_words(left)}.")
            return Choice(point, lines)
    newest = ", ".join(point["name"] for point in usable[:SHOWN]) or "none"
    accepted = f"Accepted is an undo or a recovery point of these data. The newest: {newest}."
    raise Unreachable(f"restore_point (--point) is {name!r}. {accepted}")


def time_of(stores: Stores, tier: str, to: float | None, now: float) -> str:
    """Returns the time to which a store returns by itself, or nothing if it has no backup of that time."""
    try:
        return moments.choose(stores, {tier: ()}, to, now)["name"]
    except Unreachable:
        return ""


def disagreement(
    group: Group,
    stores: Stores,
    tiers: t.Collection[str],
    only: str,
    to: float | None,
    now: float,
) -> str:
    """Returns how a restore of these stores would leave the group's stores at different times, or nothing."""
    data = moments.backed_up(stores, group["data"])
    # Redis has patterns of keys, which may be in any database.
    named = [tier for tier in data if not only or any(is_named(name, only) or name.isdigit() for name in data[tier])]
    times = {tier: time_of(stores, tier, to, now) for tier in named if tier in tiers}
    if len(data) < 2 or not times or not all(times.values()):
        return ""
    is_same_second = len(set(times.values())) == 1 and all(stores[tier]["replays"] for tier in times)
    if is_same_second and times.keys() == data.keys():
        return ""
    parts = [f"{tier} returns to {times[tier]}" if tier in times else f"{tier} stays as it is" for tier in data]
    return f"The stores of {', '.join(group['apps'])} may disagree afterwards: {', '.join(parts)}."
