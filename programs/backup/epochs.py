# SPDX-License-Identifier: GPL-3.0-or-later
"""When restores have replaced the data of each store. A backup from before that has data which are no longer live."""

from __future__ import annotations

import json
import time
import typing as t

from ..backup_base import peers
from ..backup_base.order import TOLERANCE, Snapshot
from ..backup_base.settings import Settings, read, write

FILE = "epochs.json"
# The tag of a restore's safety copy. It tells of the restore even if the backup host is lost.
REPLACED = "replaced"


def begin(settings: Settings, tiers: t.Iterable[str]) -> None:
    file = settings.directory / FILE
    write(file, json.dumps({**(read(file) or {}), **dict.fromkeys(tiers, time.time())}))
    peers.publish(settings)


def beginning(settings: Settings, tier: str) -> float:
    """Returns the time of the last restore by any backup host, or 0. One in the future is from a wrong clock."""
    file = settings.directory / FILE
    times = [record.get(tier, 0) for record in (read(file) or {}, *peers.versions(settings, file))]
    return float(max((each for each in times if each < time.time() + TOLERANCE), default=0))


def restore_after(snapshots: t.Iterable[Snapshot], began: float) -> float:
    """Returns the time of a restore that none of these snapshots follows, or 0. ``began`` is 0 if none is known."""
    newest = max(snapshots, key=lambda one: one.position, default=None)
    if newest is None:
        return 0
    if began:
        return began if newest.end <= began else 0
    return newest.end if REPLACED in dict(newest.tags) else 0
