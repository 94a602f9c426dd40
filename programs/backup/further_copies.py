# SPDX-License-Identifier: GPL-3.0-or-later
"""What the repositories other than this host's own have of a store, for `corrente backups`."""

from __future__ import annotations

import re

from ..backup_base.settings import Json, Settings
from .restore import Copies


def spans_of(copies: Copies, replays: bool) -> list[tuple[float, float]]:
    """A span is the first and the last second that a snapshot can restore."""
    return [(each.begin if replays else each.end, each.end) for _repository, each in copies]


def further_copies(settings: Settings, tier: str, copies: Copies, replays: bool) -> list[Json]:
    """A repository that is empty, or does not answer, has no spans. A login in its URL is left out."""
    found = []
    for path in settings.repositories[1:]:
        place = path.rstrip("/")
        held = [(repository, snapshot) for repository, snapshot in copies if repository.where == f"{place}/{tier}"]
        found.append({"repository": re.sub(r"://[^/]*@", "://", place), "spans": spans_of(held, replays)})
    return found
