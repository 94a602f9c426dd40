# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the old release for the commonest safe pages, and then the new one."""

from __future__ import annotations

import collections
import time
import typing as t

from .._base.files import Json
from . import choice
from .baseline import Baseline
from .browser import Ask, Browser, Visit
from .counts import STATIC
from .differences import Asked, Difference, Verdict, difference, is_usable
from .site import Site

MOST_PAGES = 30
# A link that fewer visits have asked for may have an effect.
FEWEST_VISITS = 3
# Seconds for an answer of the old release, and of the new one, whose caches are cold.
OLD_TIMEOUT, NEW_TIMEOUT = 3.0, 15.0
# Seconds after which a round asks no further page.
ROUND_SECONDS = 15


def chosen(site: Site, visits: t.Mapping[str, int], settings: Json, earlier: Baseline) -> tuple[list[Asked], int]:
    """Returns the pages to ask, and the visits to all pages. ``visits`` are by host name and path.

    A proxy counts from its start, so the pages of the ``earlier`` release count too, at half their weight.
    """
    counted = collections.Counter({page.url[len("https://") :]: page.visits // 2 for page in earlier.answers})
    counted.update({key: number for key, number in visits.items() if not STATIC.fullmatch(key)})
    safe: collections.Counter[choice.Page] = collections.Counter()
    for key, number in counted.items():
        host, slash, path = key.partition("/")
        if page := choice.page_at(host, slash + path, site.routes, settings):
            safe[page] += number
    common = choice.most_visited(safe, MOST_PAGES, FEWEST_VISITS)
    return with_roots(site, common, settings), sum(counted.values())


def with_roots(site: Site, visited: t.Iterable[Json], settings: Json) -> list[Asked]:
    """Returns the paths of the routes, and then the ``visited`` pages, which `choice.most_visited` has made."""
    visits = {page["url"]: page["visits"] for page in visited}
    roots = [url for url in site.roots() if not choice.matches(site.target_of(url).path, settings["exclude"])]
    urls = [url for url in dict.fromkeys([*roots, *visits]) if site.route_of(url).get("own")]
    return [Asked(url, site.target_of(url).inner_path, visits.get(url, 0), url in roots) for url in urls]


def in_time(pages: t.Iterable[Asked], seconds: float = ROUND_SECONDS) -> t.Iterator[Asked]:
    """Yields pages until the time is up."""
    deadline = time.monotonic() + seconds
    for page in pages:
        yield page
        if time.monotonic() > deadline:
            return


def sample(site: Site, pages: t.Iterable[Asked], ask: Ask) -> dict[Asked, Visit]:
    """Returns the visits to those pages that a release has."""
    browser = Browser(site, ask)
    visits = {page: browser.visit(page.url) for page in in_time(pages)}
    return {page: visit for page, visit in visits.items() if is_usable(visit)}


class Replay:
    """Asks the ``new`` release for the pages of a baseline. ``old`` is given if that release still runs."""

    def __init__(self, site: Site, baseline: Baseline, new: Ask, old: Ask | None = None) -> None:
        self.site, self.baseline, self.new, self.old = site, baseline, new, old
        self.unasked = list(baseline.answers)
        self.differences: dict[Asked, Difference] = {}

    def next_round(self, seconds: float = ROUND_SECONDS) -> Verdict:
        """Asks the pages that have had no good answer yet. One good answer is enough, since caches begin cold."""
        browser = Browser(self.site, self.new)
        for page in in_time([*self.unasked, *self.differences], seconds):
            visit = browser.visit(page.url)
            found = difference(self.baseline.answers[page], visit, page.is_root)
            if page in self.unasked:
                self.unasked.remove(page)
                # Its data may have been deleted since the old release was asked.
                if found and self.old and not difference(Browser(self.site, self.old).visit(page.url), visit):
                    found = None
            self.differences.pop(page, None)
            if found:
                self.differences[page] = found
        compared = len(self.baseline.answers) - len(self.unasked)
        return Verdict(compared, dict(self.differences), self.baseline.visits, self.baseline.intent)
