# SPDX-License-Identifier: GPL-3.0-or-later
"""The scripts and style sheets that a page names, and which of them a browser would load now."""

from __future__ import annotations

import random
import urllib.parse

from ...plugins.module_utils._pages.markup import Markup

LONGEST_PAGE = 512 * 1024  # bytes that are searched
AT_ONCE = 6  # new files that one page load asks for; the edge limits the requests of a client
AGAIN = 4  # every so many page loads, one file is loaded again, as by a visitor with an empty cache


def named_in(page: str, url: str) -> list[str]:
    """Path and query of each file on the page's own host."""
    files = map(urllib.parse.urlsplit, Markup(page, url).files)
    own = [parts for parts in files if parts.netloc.lower() == urllib.parse.urlsplit(url).netloc.lower()]
    return list(dict.fromkeys(parts.path + (f"?{parts.query}" if parts.query else "") for parts in own))


class Cache:
    """The files of one page. One that the page's first version names and that never loads is a fault of the site, and not of the rollout."""

    def __init__(self) -> None:
        self.page, self.names = "", list[str]()
        self.first: set[str] | None = None
        self.loaded: set[str] = set()
        self.broken: set[str] = set()
        self.loads = 0

    def due(self, page: str, url: str) -> list[str]:
        if page != self.page:
            self.page, self.names = page, named_in(page, url)
        if self.first is None:
            self.first = set(self.names)
        self.loads += 1
        wanted = [name for name in self.names if name not in self.broken]
        new = [name for name in wanted if name not in self.loaded]
        if new or not wanted or self.loads % AGAIN:
            return new[:AT_ONCE]
        return [random.choice(wanted)]  # noqa: S311 - no secret

    def counts_as_failed(self, name: str, arrived: bool) -> bool:
        if arrived:
            self.loaded.add(name)
        elif name in (self.first or ()) and name not in self.loaded:
            self.broken.add(name)
        return not arrived and name not in self.broken
