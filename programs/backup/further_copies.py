# SPDX-License-Identifier: GPL-3.0-or-later
"""What the repositories other than this host's own have of a store, for `corrente backups`."""

from __future__ import annotations

import re

from ..backup_base.settings import Json, Settings
from .restore import Copies


def further_copies(settings: Settings, tier: str, copies: Copies, replays: bool) -> list[Json]:
    """A repository that is empty, or does not answer, has no spans. A login in its URL is left out."""
    found = []
    for path in settings.repositories[1:]:
        place = path.rstrip("/")
        snapshots = [snapshot for repository, snapshot in copies if repository.where == f"{place}/{tier}"]
        spans = [(each.begin if replays else each.end, each.end) for each in snapshots]
        found.append({"repository": re.sub(r"://[^/]*@", "://", place), "spans": spans})
    return found
