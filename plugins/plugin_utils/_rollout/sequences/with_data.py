# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds where a rollback with data leads, and what people are told before and after it. Pure."""

from __future__ import annotations

import math
import typing as t

from ....module_utils._base.points import KEPT_DAYS, Point
from ....module_utils._base.times import iso
from ....module_utils._desired.model import App, Desired, ReleaseSet
from ..._backup.sharing import Group, in_words, without
from ..model import Staged
from ..planning import rollback
from ..planning.members import Reported

SHOWN = 5
DAY = 86400


class Refusal(Exception):
    """Tells why nothing is changed."""


class Choice(t.TypedDict):
    """Holds the chosen point, ``sets`` by application, and ``releases`` by host too. If ``done``, it has ended."""

    point: Point
    sets: dict[str, str]
    releases: dict[str, dict[str, str]]
    done: bool
    text: str


def set_at(point: Point, name: str, app: App) -> ReleaseSet | None:
    """Returns the set that an application had then. One that is younger than the point keeps its own."""
    if name not in point["sets"]:
        return rollback.good_as_of(app, point["name"]) or app.current
    if not (found := app.as_of(point["sets"][name])):
        raise Refusal(f"{name} no longer has the release {point['sets'][name]}. `corrente restore` restores only data.")
    return found


def sets_now(reported: Reported, desired: Desired) -> dict[str, str]:
    """Returns by application the set that has written the present data, whatever a host that was off believes."""
    return {name: app.set for name, app in rollback.histories(reported, desired).items() if app.set}


def listed(points: t.Iterable[Point]) -> str:
    return ", ".join([each["name"] for each in points if not each["problems"]][:SHOWN]) or "none"


def named(points: t.Sequence[Point], name: str) -> Point:
    for point in points:
        if name in (point["name"], point["name"].rpartition("-")[2]):
            return point
    raise Refusal(f"rollback_point (--point) is {name!r}. Accepted is a recovery point. The newest: {listed(points)}.")


def attempts(points: t.Sequence[Point]) -> list[Point]:
    """Returns the points of the attempts at the last release, the newest first."""
    last, found = points[0], []
    for each in points:
        # Format version 5 does not name the first attempt.
        is_repeated = (each["sets"], each["coming"]) == (last["sets"], last["coming"])
        is_same = each["name"] >= last["first"] if "first" in last else is_repeated
        if not is_same or "undo" in each or last["time"] - each["time"] >= KEPT_DAYS * DAY:
            break
        found.append(each)
    return found


def is_within_reach(point: Point, apps: t.Mapping[str, App]) -> bool:
    for name in point["sets"].keys() & apps.keys():
        one = apps[name].as_of(point["sets"][name])
        if not one or is_outdated(one, apps[name], done=False):
            return False
    return True


def latest(points: t.Sequence[Point], apps: t.Mapping[str, App]) -> Point:
    """Returns the point before the last release's first attempt, or the one that a later rollback has chosen."""
    if "returned_to" in points[0]:
        return named(points, points[0]["returned_to"])
    # An attempt that one application has given up may be older than several releases of another.
    within_reach = [each for each in attempts(points) if is_within_reach(each, apps)]
    return (within_reach or points[:1])[-1]


def without_hosts(reported: Reported, off: t.Collection[str]) -> Reported:
    """Returns the members on the hosts that are on. Raises Refusal if an application has none."""
    found = {}
    for app, members in reported.items():
        found[app] = {host: told for host, told in members.items() if host not in off}
        if off and not found[app]:
            raise Refusal(f"{app} runs only on {', '.join(off)}, which is off. Start it, and run this again.")
    return found


def is_outdated(one: ReleaseSet, app: App, done: bool) -> bool:
    """Tells whether a set is further back than a plain rollback leads. Only a named point may go there."""
    good = [each.name for each in app.sets if not each.withdrawn and each.name <= app.set]
    return one.name not in good[: 1 if done else 2]


def choose(
    app: str,
    group: Group,
    points: t.Sequence[Point],
    reported: Reported,
    desired: Desired,
    name: str,
) -> Choice:
    """Chooses the point ``name``, or else the latest of ``points``, which has the newest first. Raises Refusal."""
    if silent := [host for members in reported.values() for host, told in members.items() if not told]:
        raise Refusal(f"The releases on {silent[0]} cannot be read, so nothing is stopped. The cause is above.")
    points = [each for each in points if app in each["apps"]]
    if not points:
        raise Refusal(f"{app} has no recovery point. A rollout makes one, and it expires after {KEPT_DAYS} days.")
    apps = rollback.histories(reported, desired)
    point = named(points, name) if name else latest(points, apps)
    others, done = f"Choose one with --point: {listed(points)}.", not name and "returned_to" in points[0]
    sets = {each: one for each in reported if (one := set_at(point, each, apps[each]))}
    if not name and any(is_outdated(sets[each], apps[each], done) for each in sets):
        raise Refusal(f"The last release of {', '.join(group['apps'])} has no recovery point. {others}")
    # Data that these applications have given up may belong to another one by now.
    left = without(group["data"], point["data"])
    point = {**point, "data": without(group["data"], left)}
    if point["problems"] or not point["data"]:
        cause = "; ".join(point["problems"]).rstrip(".") or "it has none of today's data"
        raise Refusal(f"The recovery point {point['name']} cannot be used: {cause}. {others}")
    releases = {each: rollback.stored_on(one, rollback.answering(reported[each])) for each, one in sets.items()}
    # Another application may have been moved since. Half replaced data have to be completed in any case.
    if app in sets and not releases[app] and app not in desired.held:
        raise Refusal(f"{app} no longer has the release {sets[app].name}. `corrente restore` restores only data.")
    lines = announcement(point, reported, releases)
    if left:
        lines.append(f"Not rolled back, because the point lacks them: {in_words(left)}.")
    if later := [each for each in attempts(points) if not name and each["time"] > point["time"]]:
        lines.append(f"That is before the release's first attempt. For a later one, use --point: {listed(later)}.")
    if done:
        lines = [f"{app} is back at {point['name']} already. To undo that, add --point {points[0]['undo']}."]
    names = {each: one.name for each, one in sets.items()}
    return Choice(point=point, sets=names, releases=releases, done=done, text="\n".join(lines))


def announcement(point: Point, reported: Reported, releases: t.Mapping[str, t.Mapping[str, str]]) -> list[str]:
    lines = [f"This returns {', '.join(sorted(releases))} to the recovery point {point['name']}, with an outage."]
    for app, hosts in releases.items():
        changes = []
        for host, release in hosts.items():
            told = t.cast(Staged, reported[app][host] or {})
            if release != told["current"]:
                changes += rollback.image_changes(told, release) or ["gets its release of that time"]
        lines.append(f"  {app}: {changes[0] if changes else 'keeps its release' if hosts else 'does not start'}")
        if lacking := [host for host in reported[app] if host not in hosts]:
            lines.append(f"    {', '.join(lacking)}: stays stopped until the next deployment, as it lacks that release")
    period = f"from {iso(point['began'])} until now"
    return [*lines, f"Writes to {in_words(point['data'])} {period} are set aside. You can get them back."]


def way_back(app: str, point: Point, undo: Point, days: int, command: t.Callable[[list[str]], str]) -> list[str]:
    """Returns how to get back the writes in ``undo``. ``command`` makes a command of `corrente` from its words."""
    second = iso(math.ceil(undo["time"]))
    beside = ["-e", f"restore_tier={','.join(undo['data'])}", "-e", f"restore_to={second}"]
    return [
        f"Set aside, and kept for {days} days: the writes from {iso(point['began'])} to {second}.",
        "To get all of them back, with the release that wrote them:",
        f"  {command(['rollback', app, '--with-data', '--point', undo['name']])}",
        "To copy single rows or files from temporary servers:",
        f"  {command(['playbook', 'restore_beside', *beside])}",
    ]
