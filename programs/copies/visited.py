# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds the releases in a copy to the pages that visitors use, with the comparison that a rollout makes."""

from __future__ import annotations

import pathlib
import typing as t

from ...plugins.module_utils._pages import asking, replay
from ...plugins.module_utils._pages.baseline import Baseline
from ...plugins.module_utils._pages.browser import Ask, Browser
from ...plugins.module_utils._pages.differences import Asked, is_usable
from ...plugins.module_utils._pages.intent import Intent
from ...plugins.module_utils._pages.site import Site
from ..backup_base.settings import Json
from . import pages

SAMPLES, SECONDS = 3, 180


class Found(t.TypedDict):
    """Has the answers by path. Only those that stop a release have a problem. The ``advice`` goes with them."""

    visited: dict[str, pages.Answer]
    advice: str


class Visited:
    """Asks for the pages in ``given``, which plugin_utils/_copies/visits.py has made. Without it there are none."""

    def __init__(self, given: Json) -> None:
        self.site = Site(**given["site"]) if given else Site("", [])
        chosen = replay.with_roots(self.site, given["pages"], given) if given else []
        # The report has one line for each path.
        self.pages = list({page.path: page for page in reversed(chosen)}.values())[::-1]
        self.baseline = Baseline(visits=sum(page.visits for page in chosen), intent=Intent(given.get("changed", ())))

    def of_first(self, socket: pathlib.Path) -> Found:
        """Asks the old release. The pages that it lacks are not asked again: the backup may lack their rows."""
        browser, found, usable = Browser(self.site, asker(socket)), {}, {}
        for page in replay.in_time(self.pages, SECONDS):
            visit = browser.visit(page.url)
            if is_usable(visit):
                usable[page] = visit
            found[page.path] = self.measured(socket, page, "" if is_usable(visit) else visit.text)
        self.baseline = Baseline(answers=usable, visits=self.baseline.visits, intent=self.baseline.intent)
        return Found(visited=found, advice="")

    def of_later(self, socket: pathlib.Path) -> Found:
        """Asks the new release, or the old one after the migration."""
        asked = replay.Replay(self.site, self.baseline, asker(socket))
        verdict = asked.next_round(SECONDS)
        worse = {page: verdict.differences[page].text for page in verdict.undeclared if verdict.is_worse}
        compared = [page for page in self.baseline.answers if page not in asked.unasked]
        found = {page.path: self.measured(socket, page, worse.get(page, "")) for page in compared}
        return Found(visited=found, advice=verdict.advice if worse else "")

    def measured(self, socket: pathlib.Path, page: Asked, problem: str) -> pages.Answer:
        """Returns a page's time and size. A server error in any of the tries is a problem too."""
        request = {"host": self.site.target_of(page.url).host, "path": page.path, "below": 500}
        answer = pages.typical(socket, request, 1 if problem else SAMPLES)
        return {**answer, "problem": problem or answer["problem"]}


def asker(socket: pathlib.Path) -> Ask:
    return asking.at(asking.socket_at(str(socket)), None, pages.TIMEOUT)
