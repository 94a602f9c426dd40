# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a team may have changed pages on purpose: they are rare, or its key changed_pages has them. Pure."""

from __future__ import annotations

import collections
import dataclasses
import json
import re
import typing as t

from .counts import generalized

# Pages that have had this share of the good answers together are common.
COMMON_SHARE = 0.03
# From this many pages on, most of a site's pages are common, and one pattern stands for those of a folder.
SEVERAL = 3
MOST_PATTERNS = 6


def is_most(changed: int, compared: int) -> bool:
    return changed >= SEVERAL and 2 * changed > compared


def are_common(changed: t.Sequence[int], visits: int, compared: int) -> bool:
    """Tells whether some of the ``compared`` pages matter. Each has its number of the site's ``visits``."""
    return sum(changed) >= max(1, COMMON_SHARE * visits) or is_most(len(changed), compared)


@dataclasses.dataclass(frozen=True)
class Intent:
    """Holds the patterns of changed_pages. One that the old release was deployed with is ``spent``."""

    declared: t.Sequence[str] = ()
    spent: t.Sequence[str] = ()

    @property
    def patterns(self) -> list[str]:
        return [pattern for pattern in self.declared if pattern not in self.spent]

    def covers(self, path: str) -> bool:
        names = path.partition("?")[0], generalized(path)
        expressions = [".*".join(map(re.escape, pattern.split("*"))) for pattern in self.patterns]
        return any(re.fullmatch(expression, name) for expression in expressions for name in names)

    def advice(self, paths: t.Iterable[str], compared: int) -> str:
        """Returns the line with which a release may change these ``paths``, of so many ``compared`` ones."""
        names = sorted(set(map(generalized, paths)))
        folders = collections.Counter(map(folder_of, names))
        wanted = {f"{folder_of(name)}*" if folders[folder_of(name)] >= SEVERAL else name for name in names}
        if len(wanted) > MOST_PATTERNS or is_most(len(names), compared):
            wanted = {"/*"}
        line = json.dumps([*self.patterns, *map(self.unspent, sorted(wanted))])
        return f"If that is on purpose, put this line into the application's entry: changed_pages: {line}"

    def unspent(self, pattern: str) -> str:
        return self.unspent(f"{pattern}*") if pattern in self.spent else pattern


def folder_of(path: str) -> str:
    return "/".join(path.split("/")[:2])
