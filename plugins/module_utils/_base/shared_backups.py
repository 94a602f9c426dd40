# SPDX-License-Identifier: GPL-3.0-or-later
"""What a backup host reports of a store when other hosts back it up too. Pure. Private to this collection."""

from __future__ import annotations

import typing as t

from .files import Json

# Seconds by which the clocks of two hosts may differ before a date counts as wrong.
TOLERANCE = 300.0
# These say how much a loss would cost, whichever host has made the backup.
NEWEST = ("success", "recovery_point")


def newest_backup(states: t.Sequence[Json], now: float) -> Json:
    """A date in the future is from a wrong clock, and would hide that nobody makes backups."""
    found = {}
    for key in NEWEST:
        if times := [state[key] for state in states if key in state and state[key] <= now + TOLERANCE]:
            found[key] = max(times)
    return found


def last_drill(drills: t.Sequence[Json]) -> Json:
    """Earlier releases recorded only the time of a success."""
    found: Json = {}
    for drill in sorted(drills, key=lambda each: each.get("drill_time") or each.get("drill_success") or 0):
        found.update(drill)
    if successes := [drill["drill_success"] for drill in drills if "drill_success" in drill]:
        found["drill_success"] = max(successes)
    return found
