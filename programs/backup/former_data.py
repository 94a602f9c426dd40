# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the last backup of a store's former data, after a deployment was told to start that store empty.

The deployment writes the time into a file. The later snapshots have it as a tag, so it outlasts the backup host.
"""

from __future__ import annotations

import typing as t

from ...plugins.module_utils._base.files import text_of
from ..backup_base.order import Snapshot
from ..backup_base.settings import Settings

TAG = "emptied"


def tags_for(settings: Settings, tier: str) -> dict[str, str]:
    moment = text_of(str(settings.set_of(tier).with_suffix(f".{TAG}"))).strip()
    return {TAG: moment} if moment.isdecimal() else {}


def last_ones(snapshots: t.Collection[Snapshot]) -> set[Snapshot]:
    """Returns the last snapshot before each such start, and the first one that tells of that start."""
    found, ordered = set(), sorted(snapshots, key=lambda one: one.position)
    telling = {dict(one.tags).get(TAG, ""): one for one in reversed(ordered)}
    for moment, first in telling.items():
        if moment.isdecimal() and (earlier := [one for one in ordered if one.end <= int(moment) + 1]):
            found |= {earlier[-1], first}
    return found
