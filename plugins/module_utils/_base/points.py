# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recovery point, as the controller and the backup host exchange it. Private to this collection."""

from __future__ import annotations

import typing as t

KEPT_DAYS = 14


class Point(t.TypedDict, total=False):
    # The run that has made it, and the applications that share the data.
    name: str
    apps: list[str]
    # By application: its last known good release set, and the release that was to come.
    sets: dict[str, str]
    coming: dict[str, str]
    # The first run that has tried to release on these data. Format version 5 lacks it.
    first: str
    # By store: the names of the databases, buckets or volumes, and the moment to restore by the store's clock.
    data: dict[str, list[str]]
    moments: dict[str, float]
    # By store with a log, its own position at that moment. Format version 5 lacks these four.
    positions: dict[str, list[int]]
    # The stores that were not cut during the pause of the applications, any known causes, and the pause's seconds.
    loose: list[str]
    notes: list[str]
    pause: float
    began: float
    time: float
    # Why it cannot be used.
    problems: list[str]
    # If a rollback has made it: the point that was restored, and the point of that rollback's first attempt.
    # The undo of a restore has an empty `returned_to`, and no `apps`.
    returned_to: str
    undo: str
