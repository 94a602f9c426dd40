# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the pages of an application in a drill with those of production."""

from __future__ import annotations

import pathlib
import typing as t

from ...plugins.module_utils._pages import asking, single
from ...plugins.module_utils._pages.browser import LIMITED, PAGE
from ..backup_base.settings import Failure, Json, Settings
from . import pages, recipe


def working_in_production(settings: Settings, app: str, paths: list[str]) -> list[str]:
    """Returns those of the paths that a host has found to work. One of an older version does not say."""
    try:
        return list(recipe.ask_hosts(settings, app, "pages", paths=paths).get("working", ()))
    except Failure:
        return []


def problem_of(settings: Settings, app: str, release: pathlib.Path, requests: t.Iterable[Json]) -> str:
    """Names the pages that work in production and not at the socket ``release``. Empty if there are none."""
    ask = asking.at(asking.socket_at(str(release)), None, pages.TIMEOUT)
    visits = {request["path"]: single.visit(ask, request["host"], request["path"]) for request in requests}
    # The drill itself may run into the application's rate limit.
    failed = [path for path, visit in visits.items() if visit.end not in (PAGE, LIMITED)]
    working = working_in_production(settings, app, failed) if failed else []
    return "; ".join(f"GET {path}: {visits[path].text}, but it works in production" for path in working)
