# SPDX-License-Identifier: GPL-3.0-or-later
"""Visits one page of an application whose routes are not known, as in a drill."""

from __future__ import annotations

from .browser import PAGE_TYPES, Ask, Browser, Visit
from .site import Site


def visit(ask: Ask, host: str, path: str) -> Visit:
    """Follows the page's redirects, as if the application had every path of its host name."""
    route = {"host": host, "path": "/", "exact": False, "strip": False, "own": True}
    return Browser(Site(host, [route]), ask).load(f"https://{host}{path}", PAGE_TYPES)[0]
