# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the edge's hosts which pages of an application visitors use, and joins their answers. Pure."""

from __future__ import annotations

import base64
import json
import typing as t

from ...module_utils._base.files import Json
from .._apps import routes
from .._apps.spec import App
from .._catalog.catalog import Catalog


def command_for(app: App, catalog: Catalog, domain: str) -> str:
    """Empty if the application's test asks no such pages. The other side is programs/ops/visited.py."""
    own = {(route["host"], route["path"]) for route in routes.served(routes.to_own_port(app["routes"]))}
    if not (own and app["protocol"] == "http" and app["test_release"]["pages"]):
        return ""
    listed = []
    for name, entry in catalog.items():
        for route in entry["routes"]:
            is_own = name == app["name"] and (route["host"], route["path"]) in own
            host = "" if route["host"] == domain else route["host"]
            listed.append({**{key: route[key] for key in ("path", "exact", "strip")}, "host": host, "own": is_own})
    request = json.dumps({"routes": listed, "settings": app["test_release"]})
    return f"/usr/local/lib/platform/platform-run visited {base64.b64encode(request.encode()).decode()}"


def joined(pages: t.Iterable[Json], count: int) -> list[Json]:
    """The requests of a test, from the pages of all hosts."""
    found: dict[str, Json] = {}
    for page in pages:
        found.setdefault(page["pattern"], {**page, "visits": 0})["visits"] += page["visits"]
    chosen = sorted(found.values(), key=lambda each: -each["visits"])[:count]
    return [{"host": page["host"], "path": page["path"], "below": 400} for page in chosen]
