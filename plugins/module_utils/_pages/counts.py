# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the answers of a release by page. Pure.

A page is ``METHOD:path``, as the proxy counts it (roles/app/templates/release/config/proxy/inbound.cfg.j2).
"""

from __future__ import annotations

import re
import typing as t

# In place of the method, for the platform's own requests.
PROBE = "probe:"
# The only page of a proxy that has nothing but totals.
ALL = "all pages"
# The proxy has the same two expressions. The first finds numbers and long identifiers, the second a login's path.
IDENTIFIER = re.compile(r"/[^/]*[0-9][^/]{7,}|/[^/]{7,}[0-9][^/]*|/[0-9]+")
LOGIN = re.compile(r"^[^?]*[/._-](log.?in|sign.?in|entrar|o?auth2?|authorize|sso|sessions?/new)([/.?_-]|$)", re.I)
# A new release gives such files other names. Next.js, Nuxt and SvelteKit have the id of a build in further paths.
ENDINGS = "css|m?js|wasm|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|[ot]tf|mp[34]|webm"
STATIC = re.compile(rf".*\.({ENDINGS})|.*/_(next|nuxt|app)/.*", re.I)


class Count(t.NamedTuple):
    """Counts a page's answers. ``errors`` are 5xx. ``refusals`` are 4xx, and redirects to a login or to nowhere."""

    answers: int = 0
    errors: int = 0
    refusals: int = 0

    @property
    def share(self) -> float:
        """Returns the share of errors."""
        return self.errors / self.answers if self.answers else 0.0

    @property
    def good(self) -> int:
        return max(0, self.answers - self.errors - self.refusals)


Pages = t.Mapping[str, Count]


def total(counts: t.Iterable[Count]) -> Count:
    return Count(*map(sum, zip(*counts)))


def since(now: Count, then: Count) -> Count:
    """Returns the answers between two readings. A count that has shrunk was started again."""
    found = Count(*(later - earlier for later, earlier in zip(now, then)))
    return now if min(found) < 0 else found


def generalized(path: str) -> str:
    """Returns a path without its query, and with * for each identifier. A file with a hash keeps its ending."""
    path = path.partition("?")[0]
    name, ending = IDENTIFIER.sub("/*", path), re.search(r"\.[a-z0-9]{2,5}$", path)
    return name + ending[0] if ending and name.endswith("*") else name


def path_of(page: str) -> str:
    return page.partition(":")[2]


def is_read(page: str) -> bool:
    return page.startswith(("GET:", "HEAD:", "OPTIONS:"))
