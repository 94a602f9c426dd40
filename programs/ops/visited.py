# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the most visited pages of an application from the edge's log, for its release test."""

from __future__ import annotations

import collections
import contextlib
import json

from ...plugins.module_utils._base.files import Json
from .logs import Reader
from .members import members
from .visited_pages import Page, most_visited, page_of

LINES, PERIOD = 100000, "168h"


def visited(routes: list[Json], settings: Json) -> list[Json]:
    """``routes`` are those of all tiers. The application's have `own`."""
    visits: collections.Counter[Page] = collections.Counter()
    reader = Reader(0, "all", follow=False)
    for container in (each["id"] for each in members("edge") if each["service"] == "nginx"):
        for _moment, _service, text in reader.container(container, "nginx", f"--tail={LINES}", f"--since={PERIOD}"):
            # The log has errors and the firewall's lines too.
            with contextlib.suppress(ValueError, LookupError, TypeError):
                if page := page_of(json.loads(text), routes, settings):
                    visits[page] += 1
    return most_visited(visits, settings["pages"])
