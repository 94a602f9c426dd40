# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the edge's hosts which pages of an application visitors use, and joins their answers. Pure."""

from __future__ import annotations

import base64
import json
import typing as t

from ...module_utils._base.files import Json
from .._apps.spec import App
from .._catalog.catalog import Catalog
from .._catalog.routing import site_of


def site_for(app: App, catalog: Catalog, domain: str) -> Json:
    """Returns the routes as a copy has them, which is only for the key `port`. Empty if its test asks no pages."""
    site = site_of(catalog, app["name"], domain)
    ported = {("" if each["host"] == domain else each["host"], each["path"]) for each in app["routes"] if each["port"]}
    routes = [{**each, "own": each["own"] and (each["host"], each["path"]) not in ported} for each in site["routes"]]
    has_pages = any(each["own"] for each in routes) and app["protocol"] == "http" and app["test_release"]["pages"]
    return {**site, "routes": routes} if has_pages else {}


def command_for(app: App, catalog: Catalog, domain: str) -> str:
    """Empty if the application's test asks no such pages. The other side is programs/ops/visited.py."""
    if not (site := site_for(app, catalog, domain)):
        return ""
    request = json.dumps({"routes": site["routes"], "settings": app["test_release"]})
    return f"/usr/local/lib/platform/platform-run visited {base64.b64encode(request.encode()).decode()}"


def joined(pages: t.Iterable[Json], count: int) -> list[Json]:
    """Returns the most visited of the pages of all hosts. A host that awaits its upgrade gives no `url`."""
    found: dict[str, Json] = {}
    for page in pages:
        first = {"url": page.get("url", f"https://{page['host']}{page['path']}"), "visits": 0}
        found.setdefault(page["pattern"], first)["visits"] += page["visits"]
    return sorted(found.values(), key=lambda each: -each["visits"])[:count]


def to_ask(app: App, catalog: Catalog, domain: str, pages: t.Iterable[Json]) -> Json:
    """Returns what programs/copies/visited.py needs. Empty if the test asks no pages."""
    site, settings = site_for(app, catalog, domain), app["test_release"]
    given = {"exclude": settings["exclude"], "changed": app["changed_pages"]}
    return {"site": site, "pages": joined(pages, settings["pages"]), **given} if site else {}
