# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the server errors of two releases that share the requests of one host, page by page. Pure.

A page is ``METHOD:path``, as the proxy counts it (roles/app/templates/release/config/proxy/inbound.cfg.j2). The edge repeats a failed GET on the other
release, so both have been asked for a page that fails in one.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import math
import re
import typing as t

# In place of the method, for the platform's own requests.
PROBE = "probe:"
# The only page of a proxy that has nothing but totals.
ALL = "all pages"
# Errors on pages that always fail in the new release and never in the old one, from which the new one is worse.
CLEAR_ERRORS = 3
# The same for the errors on any one page that the old release does not explain, and their least share of its answers.
EXCESS_ERRORS, EXCESS_SHARE = 5, 0.02
SHOWN = 5
# A row of `show table`: https://docs.haproxy.org/3.0/management.html#9.3-show%20table
ROW = re.compile(r"^\S+ key=(\S+) .*\bgpc0=(\d+) .*\bgpc1=(\d+)", re.MULTILINE)


class Count(t.NamedTuple):
    answers: int = 0
    errors: int = 0

    @property
    def share(self) -> float:
        return self.errors / self.answers if self.answers else 0.0


Pages = t.Mapping[str, Count]


@dataclasses.dataclass(frozen=True)
class Page:
    """The answers of both releases since the comparison began, and those of the old one ``before`` it."""

    name: str
    new: Count
    old: Count
    before: Count

    @property
    def excess(self) -> float:
        """Errors of the new release that the old one does not explain."""
        share = max(self.old.share, self.before.share)
        # Three tries of a request that fails everywhere may reach the new release twice.
        expected = 2 * share / (1 + share)
        chance = 2 * math.sqrt(self.new.answers * expected * (1 - expected))
        return self.new.errors - self.new.answers * expected - chance

    @property
    def is_much_worse(self) -> bool:
        return self.excess >= max(EXCESS_ERRORS, EXCESS_SHARE * self.new.answers)

    @property
    def fails_only_in_new(self) -> bool:
        return self.new.share == 1 and self.old.answers > 0 and not (self.old.errors or self.before.errors)

    @property
    def fails_only_in_old(self) -> bool:
        return self.old.errors > 0 and self.new.answers > 0 and not self.new.errors


@dataclasses.dataclass(frozen=True)
class Comparison:
    """``pages`` are those that the new release has answered."""

    pages: t.Sequence[Page]

    @property
    def visited(self) -> list[Page]:
        return [page for page in self.pages if not page.name.startswith(PROBE)]

    @property
    def visits(self) -> int:
        return sum(page.new.answers for page in self.visited)

    @property
    def suspects(self) -> list[Page]:
        return sorted((page for page in self.pages if page.excess >= 1), key=lambda page: -page.excess)

    @property
    def is_worse(self) -> bool:
        clear = sum(page.new.errors for page in self.pages if page.fails_only_in_new)
        # On a site with many pages and random errors, the old release has as many such pages as the new one.
        contrary = sum(page.fails_only_in_old for page in self.pages)
        return clear >= CLEAR_ERRORS + 2 * contrary or any(page.is_much_worse for page in self.pages)

    @property
    def failure(self) -> str:
        """The first line goes into notifications, so it has no path."""
        errors = sum(page.new.errors for page in self.suspects)
        lines = [f"answered {errors} requests with a server error, on pages that do better in the old release."]
        for page in self.suspects[:SHOWN]:
            counts = f"{page.new.errors} of {page.new.answers} failed; in the old release {page.old.errors} of {page.old.answers}"
            lines.append(f"{page.name.replace(':', ' ', 1)}: {counts}")
        return "\n".join(lines)

    @property
    def evidence(self) -> str:
        """What a pass is based on."""
        answers, errors = sum(page.new.answers for page in self.pages), sum(page.new.errors for page in self.pages)
        suspicious = sum(page.new.errors for page in self.suspects)
        if any(page.name == ALL for page in self.pages):
            said = [f"The new release answered {answers} requests, the probe's included. Only totals could be compared."]
        elif self.visits:
            where = "1 page" if len(self.visited) == 1 else f"{len(self.visited)} pages"
            said = [f"The new release answered {self.visits} requests of visitors on {where}, and {answers - self.visits} of the probe."]
        else:
            said = [f"No visitor reached the new release, only {answers} requests of the probe. Pages that the key probe does not list are untested."]
        if suspicious:
            said.append(f"{suspicious} failed on pages that do better in the old release, which is too few for a rollback.")
        if errors > suspicious:
            said.append(f"{errors - suspicious} failed on pages that fail in the old release too.")
        return " ".join(said if errors or not answers else [*said, "None failed."])


def parse(table: str) -> Pages | None:
    """The answer to ``show table``. None if the proxy has no such table."""
    if not table.startswith("# table:"):
        return None
    return {name: Count(int(answers), int(errors)) for name, answers, errors in ROW.findall(table)}


def since(now: Count, then: Count) -> Count:
    """A count that has shrunk was started again."""
    if now.answers < then.answers or now.errors < then.errors:
        return now
    return Count(now.answers - then.answers, now.errors - then.errors)


def compare(new_first: Pages, new: Pages, old_first: Pages, old: Pages) -> Comparison:
    """From the counts of both releases at the beginning and now."""
    found = []
    for name, count in new.items():
        before = old_first.get(name, Count())
        page = Page(name, since(count, new_first.get(name, Count())), since(old.get(name, Count()), before), before)
        if page.new.answers:
            found.append(page)
    return Comparison(found)
