# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a restore for which visitors wait: it sets the live data aside, and exchanges them for the staged."""

from __future__ import annotations

import concurrent.futures
import contextlib
import copy
import math
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.points import Point
from ...plugins.module_utils._base.times import iso
from ..backup_base import ledger
from ..backup_base.settings import Failure, Json, Settings
from . import epochs, points, recovering, together
from .jobs import said, system_of
from .restore import Found, damage_of, timed
from .staging import Request, Staged, no_safety, staged

UNCHANGED = ("NOT_THERE", "NO_ROOM", "NO_SAFETY")  # failures by which a system says that nothing of it was replaced


def is_atomic(settings: Settings, tier: str) -> bool:
    return bool(getattr(system_of(settings, tier), "BACKS_UP_DURING_RESTORE", False))


def set_aside(settings: Settings, data: t.Mapping[str, t.Sequence[str]]) -> Point:
    """Returns the exact end of the live data, once a repository has it. Raises Failure."""
    work = together.Together(settings, data, together.RESTORE)
    point = work.take()
    for tier, names in data.items():
        if not work.states[tier]["kept"]:
            raise no_safety(tier, work.states[tier]["problem"])
        if point["problems"] and tier not in point["data"]:
            raise no_safety(tier, "; ".join(point["problems"]))
        if point["data"].get(tier) != list(names):
            raise no_safety(tier, f"not all of {', '.join(names)} are backed up any more")
        # After a clock was ahead, a log's positions have dates that no backup reaches. Its end has to do.
        if tier in point["positions"] and work.states[tier]["end"] < point["moments"][tier]:
            point["moments"][tier], point["positions"][tier] = work.states[tier]["end"], []
    return point


def exchange_store(settings: Settings, ready: Staged, tier: str) -> None:
    report = ready.restored[tier].report
    with contextlib.ExitStack() as stack:
        if not is_atomic(settings, tier):
            # No backup of what is half replaced.
            stack.enter_context(locked(settings.set_of(tier).with_suffix(".lock")))
        with timed(report["phases"], "bring"):
            for exchange in ready.exchanges[tier]:
                report.setdefault("notes", []).extend(exchange() or ())
    report["replaced"] = time.time()


def exchange_all(settings: Settings, asked: Request, ready: Staged, aside: Point) -> None:
    """Exchanges all stores at the same time. Raises the first Failure, once all have ended.

    ``aside`` is the safety copy of this run, and empty without one.
    """
    attempt, tiers = ready.attempt, list(ready.exchanges)
    for tier, config in ready.configs.items():
        config["saved_until"] = aside["moments"][tier] if aside else time.time()
    with contextlib.ExitStack() as stack:
        stack.enter_context(locked(settings.directory / together.LOCK))
        for tier in tiers:
            if not is_atomic(settings, tier):
                attempt.begin_replacing(tier)
            if not (asked.only or ready.data[tier]):
                stack.enter_context(ledger.Journal(settings).suspended(tier, ready.restored[tier].report["moment"]))
        # Before, in case this is killed, and after, since a backup may have been made in between.
        epochs.begin(settings, tiers)
        stack.callback(epochs.begin, settings, tiers)
        with concurrent.futures.ThreadPoolExecutor(len(tiers) or 1) as pool:
            ended = {tier: pool.submit(exchange_store, settings, ready, tier) for tier in tiers}
    failures = {tier: problem for tier, future in ended.items() if (problem := future.exception())}
    for tier in tiers:
        if asked.recovers and tier not in failures:
            recovering.note_recovered(settings, tier)
            # It is backed up again while others still wait, so its newest backup is good.
            attempt.complete([tier])
    # A store that has refused stays marked if another one has changed, since they now disagree.
    if len(failures) == len(tiers) and all(getattr(each, "code", "") in UNCHANGED for each in failures.values()):
        attempt.withdraw(tiers)
    for problem in failures.values():
        is_plain = isinstance(problem, Failure) or not isinstance(problem, Exception)
        raise problem if is_plain else Failure("FAILED", said(t.cast(Exception, problem)).partition(": ")[2])
    attempt.complete([*tiers, *ready.skipped])


def second_of(settings: Settings, tier: str, end: float) -> int:
    """The second by which a backup with that end is chosen."""
    return math.floor(end) if getattr(system_of(settings, tier), "REPLAYS", True) else math.ceil(end)


def how_to_repeat(settings: Settings, asked: Request, found: t.Mapping[str, Found]) -> str:
    """The times by which the backups that were the newest can be chosen again."""
    times = []
    for tier, one in found.items() if asked.safety and not asked.is_named else ():
        times.append(f"restore_to={iso(second_of(settings, tier, one.copies[0][1].end))} for {tier}")
    advice = f"To repeat this restore, use {', '.join(times)}."
    return f"A safety copy of the live data may now be the newest backup. {advice}" if times else ""


def keep_undo(settings: Settings, name: str, aside: Point, begun: t.Collection[str]) -> Point:
    """Returns the point that undoes a restore. For a store that an earlier run has ``begun``, that run's part stays."""
    undo: Point = {**copy.deepcopy(aside), "name": name, "apps": [], "returned_to": ""}
    first = next((each for each in points.load(settings) if each["name"] == name), Point(data={}))
    for tier in first["data"].keys() & begun:
        undo["data"][tier], undo["moments"][tier] = first["data"][tier], first["moments"][tier]
        undo["positions"][tier] = first["positions"].get(tier, [])
    points.add(settings, undo)
    return undo


def put_into_place(settings: Settings, asked: Request, ready: Staged) -> Json:
    """Returns the report of each store."""
    attempt, aside, undo = ready.attempt, Point(), Point()
    advice = how_to_repeat(settings, asked, ready.found)
    attempt.choose(ready.found)
    try:
        if asked.safety and ready.data:
            name = attempt.name or time.strftime("%Y%m%dT%H%M%SZ-hand", time.gmtime())
            aside = set_aside(settings, ready.data)
            undo = keep_undo(settings, name, aside, attempt.undo)
    except Failure as exc:
        attempt.withdraw(ready.found)
        raise exc.with_advice(advice) from None
    attempt.remember(ready.found)
    try:
        exchange_all(settings, asked, ready, aside)
    except Failure as exc:
        if attempt.chosen:
            raise
        attempt.remember({})
        raise exc.with_advice(advice) from None
    reports: Json = {tier: {"notes": [why]} for tier, why in ready.skipped.items()}
    for tier, one in ready.restored.items():
        merged = getattr(system_of(settings, tier), "MERGES", False) and not asked.point
        one.report.update(wrong=damage_of(one, ""), merged=merged, parts=ready.data[tier], undo=undo.get("name"))
        # The second that selects the safety copy, for a restore to a time.
        one.report["undo_to"] = math.ceil(undo["moments"][tier]) if undo else None
        reports[tier] = one.report
    return reports


def into_place(settings: Settings, asked: Request, logins: t.Mapping[str, Json], name: str = "") -> Json:
    """Stages and exchanges the data in one go."""
    with staged(settings, asked, logins, name) as ready:
        return put_into_place(settings, asked, ready)
