# SPDX-License-Identifier: GPL-3.0-or-later
"""The tags by which a snapshot tells at which moment it was made with other stores. Pure.

They are in each repository, so the moments outlast the backup host.

    moment=1797500000.125           the same in all snapshots of the moment
    loose=redis+volumes             the stores that were not cut during the pause
    log.mongodb=SECOND:POSITION...  for each store with a log
"""

from __future__ import annotations

import contextlib
import typing as t

from ...plugins.module_utils._base.moments import Cut
from ...plugins.module_utils._base.points import Point
from ..backup_base.meeting import Meeting
from ..backup_base.order import MOMENT, Snapshot

LOG = "log."


def tags_of(meeting: Meeting, also_loose: t.Sequence[str]) -> dict[str, str]:
    tags = {MOMENT: f"{meeting.time:.3f}", "loose": "+".join(sorted({*meeting.loose, *also_loose}))}
    for tier, numbers in dict(meeting.logs).items():
        tags[f"{LOG}{tier}"] = ":".join(map(str, numbers))
    return tags


def cut_in(snapshot: Snapshot) -> Cut | None:
    tags = dict(snapshot.tags)
    with contextlib.suppress(KeyError, ValueError):
        cut = Cut(name=tags[MOMENT], end=snapshot.end, loose=tags["loose"].split("+"), moments={}, positions={})
        for name in filter(lambda each: each.startswith(LOG), tags):
            tier, (moment, *position) = name.removeprefix(LOG), tags[name].split(":")
            cut["moments"][tier], cut["positions"][tier] = float(moment), list(map(int, position))
        return cut
    return None


def cuts_of(tier: str, snapshots: t.Collection[Snapshot], points: t.Iterable[Point]) -> list[Cut]:
    """Returns those of the scheduled moments, and of the recovery points that rollouts have made as one moment."""
    found = {cut["name"]: cut for cut in map(cut_in, snapshots) if cut}
    ends = {snapshot.end for snapshot in snapshots}
    for point in points:
        if "loose" in point and "returned_to" not in point and point["moments"].get(tier) in ends:
            name, moments, positions = point["name"], point["moments"], point["positions"]
            found[name] = Cut(name=name, end=moments[tier], loose=point["loose"], moments=moments, positions=positions)
            found[name]["parts"] = point["data"][tier]
    return list(found.values())
