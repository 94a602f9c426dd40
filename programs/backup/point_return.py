# SPDX-License-Identifier: GPL-3.0-or-later
"""Returns the data of stopped applications to a recovery point. What it replaces becomes another point."""

from __future__ import annotations

import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.points import Point
from ..backup_base.containers import Scratch
from ..backup_base.settings import Failure, Json, Settings
from . import points, restore
from .attempts import Attempt
from .checks import check_target
from .jobs import back_up, said, system_of
from .point_making import Part, demand_backup, take
from .replacement import is_atomic, replace
from .restore import Found, Restored


def set_aside(settings: Settings, asked: Point) -> Point:
    """Unlike the point of a rollout, it is in a repository when this returns."""
    point: Point = {**asked, "moments": {}, "problems": [], "began": time.time()}
    for tier, names in point["data"].items():
        parts: list[Part] = []
        take(settings, tier, names, parts.append)
        if parts[0].names != names:
            raise Failure("NO_SAFETY", f"Not all of {', '.join(names)} in {tier} are backed up any more.")
        point["moments"][tier] = parts[0].moment
    point["time"] = time.time()
    # People name whole seconds, so the logs have to reach the next one.
    time.sleep(1)
    for tier in point["data"]:
        if (system := system_of(settings, tier)).REPLAYS:
            system.present(settings.tiers[tier], settings.ca_file)
            demand_backup(back_up(settings, tier))
        restore.find(settings, tier, point["moments"][tier])
    return point


def undo_of(aside: Point, earlier: t.Iterable[Point], resumes: bool) -> str:
    """Returns the point of the first attempt, which has the writes, for a controller that does not name it."""
    last = next(each for each in earlier if set(each["apps"]) & set(aside["apps"]))
    return last["undo"] if resumes and last.get("returned_to") == aside["returned_to"] else aside["name"]


def prepare(
    settings: Settings,
    point: Point,
    aside: Point,
    scratch: Scratch,
) -> tuple[Point, dict[str, Found], dict[str, Restored]]:
    """Back up the newer writes, and load the point into temporary servers. Raises what a store's client does."""
    found, restored = {}, {}
    aside = set_aside(settings, {**aside, "data": point["data"], "returned_to": point["name"]})
    points.check(settings, point)
    for tier, names in point["data"].items():
        found[tier] = restore.find(settings, tier, point["moments"][tier])
        restored[tier] = restore.bring_back(settings, tier, found[tier], point["moments"][tier], scratch)
        if damage := restore.damage_of(restored[tier], ",".join(names)):
            raise Failure("WRONG", f"{tier}: {'; '.join(damage)}.")
    return aside, found, restored


def selections(settings: Settings, tier: str, names: list[str]) -> list[str]:
    """The value of `only` for each call of the store's driver."""
    return names if getattr(system_of(settings, tier), "ONE_AT_A_TIME", False) else [",".join(names)]


def try_return(settings: Settings, point: Point, aside: Point, logins: t.Mapping[str, Json]) -> Json:
    """As `return_to` up to its first change, while the applications serve. The answer may have a `problem`."""
    with locked(settings.directory / "restore.lock"), restore.room(settings), restore.scratch_in(settings) as scratch:
        try:
            _aside, _found, restored = prepare(settings, point, aside, scratch)
            for tier, names in point["data"].items():
                for only in selections(settings, tier, names):
                    check_target(settings, tier, restored[tier], logins[tier], only, exact=True)
        except Exception as exc:  # each client has its own errors
            return {"problem": said(exc)}
    return {}


def return_to(settings: Settings, point: Point, aside: Point, resumes: bool, logins: t.Mapping[str, Json]) -> Json:
    """The answer has the point to `undo` it by, or why the data are `unchanged`. Raises Failure after a change."""
    with locked(settings.directory / "restore.lock"), restore.room(settings), restore.scratch_in(settings) as scratch:
        try:
            aside, found, restored = prepare(settings, point, aside, scratch)
        except Exception as exc:  # each client has its own errors, and the applications can start again after any
            return {"unchanged": said(exc)}
        known = points.load(settings)
        aside["undo"] = aside.get("undo") or undo_of(aside, known, resumes)
        # The first attempt may have ended before it set anything aside.
        if not any(each["name"] == aside["undo"] for each in known):
            aside["name"] = aside["undo"]
        points.add(settings, aside)
        attempt = Attempt(settings, f"the data of {', '.join(point['apps'])}", named=True)
        attempt.choose(found)
        context = {"recovery": False, "began": time.time(), "exact": True}
        for tier, names in point["data"].items():
            if not is_atomic(settings, tier):
                attempt.begin_replacing(tier)
            for only in selections(settings, tier, names):
                replace(settings, tier, restored[tier], logins[tier], only, context)
        attempt.complete(list(found))
    undo = next(each for each in points.load(settings) if each["name"] == aside["undo"])
    return {"undo": undo, "days": points.kept_days(settings)}
