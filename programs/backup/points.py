# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of recovery points, and the snapshots that they need. module_utils/_base/points.py has their form."""

from __future__ import annotations

import contextlib
import json
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.points import KEPT_DAYS, Point
from ..backup_base import peers
from ..backup_base.order import Snapshot, choose
from ..backup_base.settings import Failure, Settings, read, write
from .jobs import system_of
from .restore import everywhere
from .retention_rules import DAY, rules_of, thinned

FILE = "recovery-points.json"
# Longer than their snapshots are kept, so that a rollback can say that a point has expired.
LISTED_DAYS = 90


def load(settings: Settings) -> list[Point]:
    """The newest first, with those that other backup hosts have made."""
    file = settings.directory / FILE
    found = list((read(file) or {}).get("points", ()))
    for record in peers.versions(settings, file):
        if new := [point for point in record["points"] if point not in found]:
            found = sorted([*found, *new], key=lambda point: -point["time"])
    return found


def add(settings: Settings, point: Point) -> None:
    file = settings.directory / FILE
    with locked(file.with_suffix(".lock")):
        earlier = [each for each in load(settings) if point["time"] - each["time"] < LISTED_DAYS * DAY]
        write(file, json.dumps({"points": [point, *earlier]}))
    peers.publish(settings)


def kept_days(settings: Settings) -> int:
    """A shorter backup_keep may be a promise to delete."""
    return min(KEPT_DAYS, thinned(rules_of(settings.keep), {})["daily_days"])


def snapshot_for(snapshots: t.Sequence[Snapshot], moment: float, replays: bool) -> Snapshot | None:
    """Without a log, an earlier snapshot would lack writes."""
    with contextlib.suppress(Failure):
        chosen = choose(snapshots, moment, replays, time.time())
        return chosen if replays or chosen.end == moment else None
    return None


def pinned(settings: Settings, tier: str, snapshots: t.Sequence[Snapshot], crowded: bool = False) -> set[Snapshot]:
    """Those that retention has to leave. A `crowded` disk keeps only the writes that a rollback has set aside."""
    found = set()
    for point in load(settings):
        is_kept = time.time() - point["time"] < kept_days(settings) * DAY and (not crowded or "returned_to" in point)
        if is_kept and tier in point["moments"]:
            found.add(snapshot_for(snapshots, point["moments"][tier], system_of(settings, tier).REPLAYS))
    return {one for one in found if one}


def check(settings: Settings, point: Point) -> None:
    """Raises Failure unless the repositories have what the point needs."""
    for tier in point["data"]:
        copies, silent = everywhere(settings, tier)
        snapshots, moment = [one for _repository, one in copies], point["moments"][tier]
        replays = system_of(settings, tier).REPLAYS
        # A restore first backs up the rest of the log.
        is_recent = replays and all(one.end < moment for one in snapshots)
        if not is_recent and not snapshot_for(snapshots, moment, replays):
            cause = f"The recovery point {point['name']} has expired, or its backup of {tier} was not stored."
            advice = f"Points are kept for {kept_days(settings)} days. `corrente backups` lists other times."
            raise Failure("EXPIRED", " ".join([cause, advice, *map(str, silent)]))
