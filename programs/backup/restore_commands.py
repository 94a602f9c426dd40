# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that check and restore. A check may leave its work waiting, and the restore then only exchanges."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import typing as t

from ...plugins.module_utils._base import moments
from ...plugins.module_utils._base.points import Point
from ..backup_base.settings import Failure, Json, Settings
from . import background, checks, listing, point_return, points, recovering, replacement, together
from .jobs import backed_up, said, source_of
from .staging import Request, Say
from .waiting import Waiting

Logins = t.Mapping[str, Json]
# Seconds for which the run of a restore waits for the backup of the restored data.
FOLLOW_UP = 120


def point_named(settings: Settings, text: str, tiers: t.Sequence[str]) -> Point:
    """``text`` is a point in JSON, or the name that a restore of these stores has printed. Raises Failure."""
    if text.startswith("{"):
        return t.cast(Point, json.loads(text))
    known = [each for each in points.load(settings) if all(each["data"].get(tier) == [] for tier in tiers)]
    for point in known:
        if point["name"] == text:
            return point
    accepted = f"Accepted is the undo of a restore of {', '.join(tiers)}"
    names = ", ".join(each["name"] for each in known[:5]) or "there is none"
    raise Failure("UNKNOWN", f"Nothing was changed. restore_point (--point) is {text!r}. {accepted}: {names}.")


def common_point(settings: Settings, tiers: t.Sequence[str], moment: float | None) -> Point:
    """Returns the last moment up to then that all these stores share. Raises Failure."""
    stores = {tier: listing.store_of(settings, tier) for tier in tiers if not recovering.predates(settings, tier)}
    try:
        return moments.choose(stores, dict.fromkeys(stores, ()), moment)
    except moments.Unreachable as exc:
        raise Failure("OUT_OF_REACH", f"Nothing was changed. {exc}") from None


def key_of(asked: Request, name: str) -> Json:
    return {**dataclasses.asdict(asked), "name": name}


def prepare(settings: Settings, asked: Request, logins: Logins, name: str) -> Json:
    """Starts the check in the background, and answers as Waiting.follow does."""

    @contextlib.contextmanager
    def waiting(say: Say) -> t.Iterator[t.Callable[[Json], Json]]:
        with checks.checked(settings, asked, logins, name, say) as ready:

            def exchange(order: Json) -> Json:
                if asked.point and "aside" in order:
                    return point_return.put_into_place(settings, asked.point, ready, order["aside"], order["resumes"])
                return replacement.put_into_place(settings, asked, ready)

            yield exchange

    return Waiting(settings).start(key_of(asked, name), waiting)


def check(settings: Settings, asked: Request, logins: Logins) -> None:
    """Leaves nothing waiting. Raises the Failure with which the restore would refuse."""
    Waiting(settings).cancel()
    with checks.checked(settings, asked, logins):
        pass


def restore(settings: Settings, asked: Request, logins: Logins, name: str) -> Json:
    answer = Waiting(settings).finish(key_of(asked, name), {})
    return replacement.into_place(settings, asked, logins, name) if answer is None else answer


def try_return(settings: Settings, point: Point, logins: Logins, waits: bool) -> Json:
    """The check of a rollback with data. The answer may have a `problem`."""
    try:
        if waits:
            return prepare(settings, point_return.request_of(point), logins, "")
        check(settings, point_return.request_of(point), logins)
    except Exception as exc:  # each client has its own errors
        return {"problem": said(exc)}
    return {}


def return_to(settings: Settings, point: Point, aside: Point, resumes: bool, logins: Logins) -> Json:
    request = key_of(point_return.request_of(point), "")
    answer = Waiting(settings).finish(request, {"aside": aside, "resumes": resumes})
    return point_return.return_to(settings, point, aside, resumes, logins) if answer is None else answer


def follow_up(settings: Settings, restored: t.Sequence[str], has_safety_copy: bool) -> Json:
    """Backs up the restored stores, at one moment with those of the common schedule. The answer has `lines`.

    Without a safety copy, the replaced data stay on their hosts until the backup after this one.
    """
    configs = {tier: {**settings.tiers[tier], "keeps_replaced": not has_safety_copy} for tier in restored}
    settings = dataclasses.replace(settings, tiers={**settings.tiers, **configs})
    due = {*restored, *settings.together}
    tiers = [tier for tier in backed_up(settings) if tier in due and source_of(settings, tier) == tier]
    states = background.answer_of(lambda answer: answer(together.back_up_all(settings, tiers)), FOLLOW_UP)
    risk = "Until `corrente backups` no longer says so, a recovery would return to the data from before the restore."
    if states == background.LATE:
        return {"lines": [f"The backup of the restored data goes on. {risk}"]}
    if isinstance(states, str):
        problems = [states]
    else:
        causes = {tier: states[tier]["problem"] or states[tier].get("deferred") for tier in restored if tier in states}
        problems = [f"{tier}: {cause.rstrip('.')}" for tier, cause in causes.items() if cause]
    if problems:
        return {"lines": [f"Warning: not every repository has the restored data. {'; '.join(problems)}. {risk}"]}
    return {"lines": ["The restored data are backed up."]}
