# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores how a drill starts each application. Every deployment waits for this, so it imports no store's client."""

from __future__ import annotations

import json
import time

from ..backup_base.settings import Json, Settings, read, write

FILE = "drill-applications.json"


def remembered(settings: Settings) -> Json:
    return read(settings.directory / FILE) or {}


def remember(settings: Settings, wanted: Json) -> None:
    """An application without an entry keeps the one it has: it is unchanged, or its registry is down."""
    before, entries = remembered(settings), {}
    for name, entry in wanted.items():
        if entry or name in before:
            entries[name] = {**entry, "written": time.time()} if entry else before[name]
    write(settings.directory / FILE, json.dumps(entries))
