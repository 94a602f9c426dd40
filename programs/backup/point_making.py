# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the recovery point of a rollout. The rollout does not wait until the repositories have its snapshots."""

from __future__ import annotations

import time
import typing as t

from ...plugins.module_utils._base.points import Point
from ..backup_base.settings import Settings
from . import background, points
from .jobs import backed_up, source_of
from .together import ROLLOUT, Together


def make(settings: Settings, asked: Point, seconds: float) -> Point:
    """Data without backups are left out."""
    point: Point = {**asked, "data": {}, "moments": {}, "problems": [], "began": time.time()}
    tiers = [tier for tier in backed_up(settings) if tier in asked["data"] and source_of(settings, tier) == tier]
    work = Together(settings, {tier: asked["data"][tier] for tier in tiers}, ROLLOUT, asked.get("apps", ()))
    taken = background.answer_of(work.take, seconds)
    if isinstance(taken, str):
        cause = "rollout_recovery_point_seconds have passed" if taken == background.LATE else taken
        point["problems"] = [f"{', '.join(tiers)}: {cause}"]
        point["time"] = time.time()
    else:
        point.update(t.cast(Point, taken))
    # Also a failed one: the point of a later attempt has a part of the migration.
    points.add(settings, point)
    return point
