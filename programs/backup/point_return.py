# SPDX-License-Identifier: GPL-3.0-or-later
"""The data's part of a rollback: a restore of a recovery point, whose undo also names the releases that wrote them."""

from __future__ import annotations

import typing as t

from ...plugins.module_utils._base.points import Point
from ..backup_base.settings import Json, Settings
from . import points
from .jobs import said
from .replacement import exchange_all, set_aside
from .staging import Request, Staged, staged


def request_of(point: Point) -> Request:
    return Request(list(point["data"]), point=point)


def undo_of(aside: Point, earlier: t.Iterable[Point], resumes: bool) -> str:
    """Returns the point of the first attempt, which has the writes, for a controller that does not name it."""
    last = next(each for each in earlier if set(each["apps"]) & set(aside["apps"]))
    return last["undo"] if resumes and last.get("returned_to") == aside["returned_to"] else aside["name"]


def put_into_place(settings: Settings, point: Point, ready: Staged, aside: Point, resumes: bool) -> Json:
    """The answer has the point to `undo` it by, or why the data are `unchanged`. Raises Failure after a change."""
    try:
        aside = {**aside, **set_aside(settings, ready.data), "returned_to": point["name"]}
    except Exception as exc:  # each client has its own errors, and the applications can start again after any
        return {"unchanged": said(exc)}
    known = points.load(settings)
    aside["undo"] = aside.get("undo") or undo_of(aside, known, resumes)
    # The first attempt may have ended before it set anything aside.
    if not any(each["name"] == aside["undo"] for each in known):
        aside["name"] = aside["undo"]
    points.add(settings, aside)
    ready.attempt.choose(ready.found)
    exchange_all(settings, request_of(point), ready, aside)
    undo = next(each for each in points.load(settings) if each["name"] == aside["undo"])
    return {"undo": undo, "days": points.kept_days(settings)}


def return_to(settings: Settings, point: Point, aside: Point, resumes: bool, logins: t.Mapping[str, Json]) -> Json:
    """Stages and exchanges the data in one go."""
    is_staged = False
    try:
        with staged(settings, request_of(point), logins) as ready:
            is_staged = True
            return put_into_place(settings, point, ready, aside, resumes)
    except Exception as exc:  # each client has its own errors, and the applications can start again after any
        if is_staged:
            raise
        return {"unchanged": said(exc)}
