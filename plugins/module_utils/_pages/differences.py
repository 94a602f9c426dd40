# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a new release is worse, from visits to the same pages of both releases. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from .browser import ERROR, HTML, JSON, LIMITED, NOWHERE, PAGE, REFUSED, Visit, path_in
from .intent import Intent, are_common
from .markup import SCRIPT, STYLE

SHOWN = 5


class Asked(t.NamedTuple):
    """Describes a page to visit. The application gets ``path``, and pages like it have had so many ``visits``."""

    url: str
    path: str
    visits: int = 0
    # It is the path of a route itself.
    is_root: bool = False


class Difference(t.NamedTuple):
    """Says what is worse. A team may do on purpose what is no ``fault``."""

    text: str
    is_fault: bool = False


def is_usable(visit: Visit) -> bool:
    """Tells whether the page exists, so that a later release can be held to it."""
    return visit.end == PAGE or (visit.end == REFUSED and visit.needs_login)


def difference(old: Visit, new: Visit, is_root: bool = False) -> Difference | None:
    """Returns what the new release does worse on one page."""
    if not is_usable(old) or new.end == LIMITED:
        return None
    is_same_place = path_in(old.url) == path_in(new.url)
    if new.end in (ERROR, NOWHERE):
        # An old redirect may lead to a page that was removed.
        return Difference(new.text, is_fault=not (new.end == NOWHERE and new.status and is_same_place))
    if len(new.lost) > len(old.lost):
        return Difference(f"it names {next(each for each in new.lost if each not in old.lost)}", is_fault=True)
    if not is_usable(new):
        return Difference(new.text)
    if new.needs_login and not old.needs_login:
        return Difference(new.text if new.end == REFUSED else "it leads to a login")
    return lost_content(old, new, is_root) if is_same_place and old.end == new.end == PAGE and new.status else None


def lost_content(old: Visit, new: Visit, is_root: bool) -> Difference | None:
    """Returns what a page lacks although its status is good."""
    if old.media in (HTML, JSON) and new.is_empty and not old.is_empty:
        return Difference("the answer is empty")
    # A site's first page often begins as a greeting in JSON.
    if (old.media == HTML and new.media != HTML) or (old.media == JSON and new.media == HTML and not is_root):
        return Difference(f"the answer is {new.media or 'of no type'}, and was {old.media}")
    for kind, name in ((STYLE, "styles"), (SCRIPT, "scripts")):
        if kind in old.own_kinds and kind not in new.kinds:
            return Difference(f"it has no {name} any more")
    return None


@dataclasses.dataclass(frozen=True)
class Verdict:
    """Weighs the ``differences`` on the ``compared`` pages. The site has had so many ``visits`` in all."""

    compared: int
    differences: t.Mapping[Asked, Difference]
    visits: int
    intent: Intent

    @property
    def undeclared(self) -> list[Asked]:
        """Returns the pages that are worse and that the team has not named, faults first."""
        found = self.differences
        pages = [page for page in found if found[page].is_fault or not self.intent.covers(page.path)]
        return sorted(pages, key=lambda page: (not found[page].is_fault, not page.is_root, -page.visits))

    @property
    def has_faults(self) -> bool:
        return any(each.is_fault for each in self.differences.values())

    @property
    def is_worse(self) -> bool:
        pages = self.undeclared
        is_common = are_common([page.visits for page in pages], self.visits, self.compared)
        return self.has_faults or is_common or any(page.is_root for page in pages)

    @property
    def lines(self) -> list[str]:
        return [f"GET {page.path}: {self.differences[page].text}" for page in self.undeclared]

    @property
    def advice(self) -> str:
        return "" if self.has_faults else self.intent.advice([page.path for page in self.undeclared], self.compared)

    @property
    def failure(self) -> str:
        """Says why the new release is worse, if it is. The first line goes into notifications, so it has no path."""
        first = f"answers {len(self.undeclared)} of {self.compared} pages worse than the old release."
        return "\n".join(filter(None, [first, *self.lines[:SHOWN], self.advice])) if self.is_worse else ""

    @property
    def remark(self) -> str:
        """Says what people should know of a release that has passed."""
        if not self.compared:
            return "No page was compared: the old release answers neither its routes' own paths nor a visited page."
        rare = "; ".join(self.lines[:SHOWN])
        return f"Pages with few visits have changed, which does not stop a release. {rare}." if rare else ""

    @property
    def evidence(self) -> str:
        """Says what a pass is based on."""
        pages = "1 page" if self.compared == 1 else f"{self.compared} pages"
        asked = f"Both releases were asked for {pages}." if self.compared else ""
        return " ".join(filter(None, [asked, self.remark]))
