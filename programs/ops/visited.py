# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the most visited pages of an application from the edge's log, for its release test."""

from __future__ import annotations

import collections

from ...plugins.module_utils._base.files import Json
from ...plugins.module_utils._pages import edge_log
from ...plugins.module_utils._pages.choice import most_visited, page_of

PERIOD = "168h"


def visited(routes: list[Json], settings: Json) -> list[Json]:
    """``routes`` are those of all tiers. The application's have `own`."""
    pages = (page_of(entry, routes, settings) for entry in edge_log.read(PERIOD))
    return most_visited(collections.Counter(filter(None, pages)), settings["pages"])
