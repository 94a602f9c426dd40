# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the answers that visitors get from two releases, page by page. Pure.

The edge repeats a failed GET on the other release, so both have been asked for a page that fails in one. If the old
release gets no requests any more, the new one is compared with its earlier answers.
"""

from __future__ import annotations

import dataclasses
import math
import typing as t

from .counts import ALL, LOGIN, PROBE, STATIC, Count, Pages, is_read, path_of, since, total
from .intent import Intent, are_common

# Errors on pages that always fail in the new release and never in the old one, from which the new one is worse.
CLEAR_ERRORS = 3
# The same for the errors on any one page that the old release does not explain, and their least share of its answers.
EXCESS_ERRORS, EXCESS_SHARE = 5, 0.02
FEWEST_REFUSALS = 5
# The chances that equal releases differ so much: below the first one it is certain, and below the second suspicious.
CERTAIN, SUSPICIOUS = 1e-6, 0.01
SHOWN = 5


def ways(count: int, chosen: int) -> float:
    """Returns the logarithm of the binomial coefficient."""
    return math.lgamma(count + 1) - math.lgamma(chosen + 1) - math.lgamma(count - chosen + 1)


def chance(new: Count, old: Count) -> float:
    """Returns how likely the new release gets at least so many of all refusals by chance: Fisher's exact test."""
    answers, refusals = new.answers + old.answers, new.refusals + old.refusals
    every = ways(answers, new.answers)
    more = range(new.refusals, min(new.answers, refusals) + 1)
    return sum(math.exp(ways(refusals, each) + ways(answers - refusals, new.answers - each) - every) for each in more)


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
        by_chance = 2 * math.sqrt(self.new.answers * expected * (1 - expected))
        return self.new.errors - self.new.answers * expected - by_chance

    @property
    def is_much_worse(self) -> bool:
        return self.excess >= max(EXCESS_ERRORS, EXCESS_SHARE * self.new.answers)

    @property
    def fails_only_in_new(self) -> bool:
        return self.new.share == 1 and self.old.answers > 0 and not (self.old.errors or self.before.errors)

    @property
    def fails_only_in_old(self) -> bool:
        return self.old.errors > 0 and self.new.answers > 0 and not self.new.errors

    @property
    def usual(self) -> Count:
        return total([self.old, self.before])

    @property
    def invites_guesses(self) -> bool:
        """Tells whether somebody who tries passwords or identifiers causes a sudden run of refusals here."""
        return "*" in self.name or bool(LOGIN.search(self.name))

    @property
    def has_lost_answers(self) -> bool:
        """Tells whether its share of good answers has at least halved, with more refusals than chance explains."""
        has_halved = 2 * self.new.good * self.usual.answers <= self.usual.good * self.new.answers
        return bool(self.new.refusals and self.usual.good and has_halved) and chance(self.new, self.usual) < SUSPICIOUS

    @property
    def is_refused_by_both(self) -> bool:
        """Tells whether the old release now refuses most of the same visitors too."""
        return self.old.refusals >= max(FEWEST_REFUSALS, self.old.good) and chance(self.new, self.old) > 0.25

    @property
    def is_refused(self) -> bool:
        """Tells whether that is certain. If the visitors have changed, the old release refuses them too."""
        if self.new.refusals < FEWEST_REFUSALS or not self.has_lost_answers or chance(self.new, self.usual) >= CERTAIN:
            return False
        return not (self.old.refusals or self.invites_guesses) or chance(self.new, self.old) < SUSPICIOUS


@dataclasses.dataclass(frozen=True)
class Comparison:
    """``pages`` are those that the new release has answered. ``usual`` has all answers of the old one."""

    pages: t.Sequence[Page]
    usual: Pages
    intent: Intent

    @property
    def visited(self) -> list[Page]:
        return [page for page in self.pages if not page.name.startswith(PROBE)]

    @property
    def shown(self) -> list[Page]:
        """Returns the visited pages, without those that had good answers and have only been refused so far."""

        def is_open(page: Page) -> bool:
            is_kept = is_page(page.name) and not self.intent.covers(path_of(page.name))
            return is_kept and bool(page.usual.good and page.new.refusals) and not page.new.good

        return [page for page in self.visited if not is_open(page)]

    @property
    def visits(self) -> int:
        return sum(page.new.answers for page in self.visited)

    @property
    def erring(self) -> list[Page]:
        return sorted((page for page in self.pages if page.excess >= 1), key=lambda page: -page.excess)

    @property
    def has_more_errors(self) -> bool:
        clear = sum(page.new.errors for page in self.pages if page.fails_only_in_new)
        # On a site with many pages and random errors, the old release has as many such pages as the new one.
        contrary = sum(page.fails_only_in_old for page in self.pages)
        return clear >= CLEAR_ERRORS + 2 * contrary or any(page.is_much_worse for page in self.pages)

    def refused(self, is_bad: t.Callable[[Page], bool]) -> list[Page]:
        """Returns the pages that are bad, if they are common. Writes are fewer than reads, so each kind is weighed."""
        found: list[Page] = []
        for reads in (True, False):
            usual = {name: count.good for name, count in self.usual.items() if is_page(name) and is_read(name) == reads}
            pages = [page for page in self.pages if usual.get(page.name) and not self.intent.covers(path_of(page.name))]
            bad = {page.name: page for page in pages if is_bad(page)}
            # Many pages with a few visits each show a fault only together.
            clean = [page for page in pages if page.before.good and not page.before.refusals]
            lost = {page.name: page for page in clean if page.new.refusals and not page.new.good}
            if len(lost) > 1 and is_bad(as_one(clean)):
                bad.update(lost)
            if "GET:/" in bad or are_common([usual[name] for name in bad], sum(usual.values()), self.known(reads)):
                found += bad.values()
        return sorted(found, key=lambda page: -page.new.refusals)

    def known(self, reads: bool) -> int:
        """Counts the pages of one kind that the old release has answered well."""
        return sum(bool(count.good) for name, count in self.usual.items() if is_page(name) and is_read(name) == reads)

    @property
    def suspects(self) -> list[Page]:
        """Returns the pages that may turn out to be worse with more requests."""
        return self.erring + self.refused(lambda page: page.has_lost_answers and not page.is_refused_by_both)

    @property
    def failure(self) -> str:
        """Says why the new release is worse, if it is. The first line goes into notifications, so it has no path."""
        if self.has_more_errors:
            errors = sum(page.new.errors for page in self.erring)
            lines = [f"answered {errors} requests with a server error, on pages that do better in the old release."]
            for page in self.erring[:SHOWN]:
                old = page.old if page.old.answers else page.before
                lines.append(row(page, f"{page.new.errors} of {page.new.answers} failed", old.errors, old.answers))
            return "\n".join(lines)
        pages = self.refused(lambda page: page.is_refused)
        if not pages:
            return ""
        refusals = sum(page.new.refusals for page in pages)
        lines = [f"answered {refusals} requests with 4xx or a redirect that leads away, where the old release did not."]
        for page in pages[:SHOWN]:
            counted = f"{page.new.refusals} of {page.new.answers} refused"
            lines.append(row(page, counted, page.usual.refusals, page.usual.answers))
        compared = self.known(True) + self.known(False)
        return "\n".join([*lines, self.intent.advice([path_of(page.name) for page in pages], compared)])

    @property
    def evidence(self) -> str:
        """What a pass is based on."""
        answers, errors = sum(page.new.answers for page in self.pages), sum(page.new.errors for page in self.pages)
        suspicious = sum(page.new.errors for page in self.erring)
        if any(page.name == ALL for page in self.pages):
            said = [f"The new release answered {answers} requests, the probe's included."]
            said.append("Only totals could be compared.")
        elif self.visits:
            where = "1 page" if len(self.visited) == 1 else f"{len(self.visited)} pages"
            of_probe = f"{answers - self.visits} of the probe"
            said = [f"The new release answered {self.visits} requests of visitors on {where}, and {of_probe}."]
        else:
            said = [f"No visitor reached the new release, only {answers} requests of the probe."]
            said.append("Writes and pages behind a login were not compared.")
        if suspicious:
            too_few = "which is too few for a rollback"
            said.append(f"{suspicious} failed on pages that do better in the old release, {too_few}.")
        if errors > suspicious:
            said.append(f"{errors - suspicious} failed on pages that fail in the old release too.")
        return " ".join(said if errors or not answers else [*said, "None failed."])

    def seconds_to_watch(self, seconds: float) -> float:
        """Returns for how long to compare: ``seconds`` if there are visitors, and twice that after a suspicion."""
        return 2 * seconds if self.suspects else seconds if self.visits else 0.0


def is_page(name: str) -> bool:
    """Tells whether visitors ask it, and a new release has to have it under the same name."""
    return name != ALL and not name.startswith(PROBE) and not STATIC.fullmatch(name)


def as_one(pages: t.Sequence[Page]) -> Page:
    new, old = total(page.new for page in pages), total(page.old for page in pages)
    return Page("", new, old, total(page.before for page in pages))


def row(page: Page, counted: str, old_failures: int, old_answers: int) -> str:
    return f"{page.name.replace(':', ' ', 1)}: {counted}; in the old release {old_failures} of {old_answers}"


def compare(new_first: Pages, new: Pages, old_first: Pages, old: Pages, intent: Intent | None = None) -> Comparison:
    """Makes the comparison from the counts of both releases at the beginning and now."""
    found = []
    for name, count in new.items():
        before = old_first.get(name, Count())
        page = Page(name, since(count, new_first.get(name, Count())), since(old.get(name, before), before), before)
        if page.new.answers:
            found.append(page)
    return Comparison(found, {**old_first, **old}, intent or Intent())


def compare_with_history(new: Pages, old: Pages, intent: Intent) -> Comparison:
    """Compares all answers to visitors with those of a release that has gone. A replay's first tries may fail."""
    return compare({}, {name: count for name, count in new.items() if not name.startswith(PROBE)}, old, old, intent)
