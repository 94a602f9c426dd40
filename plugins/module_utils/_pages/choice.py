# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the pages of an application that visitors ask most, one for each pattern. Pure.

It runs on the host that has counted them, so that a path which may have a token goes nowhere else.
"""

from __future__ import annotations

import collections
import fnmatch
import posixpath
import re
import typing as t
import urllib.parse

from .._base.files import Json
from .counts import STATIC
from .site import Target, prefix_of, route_for

# Whatever follows one of these may be a token, even a short number or a word.
BEFORE_TOKEN = re.compile(
    r"token|secret|passw|reset|recover|verif|confirm|activat|invit|subscri|magic|shar(e|ing)|session|login|sign|hook"
    r"|\b(o?auth|keys?|codes?|otp|pin|join|[a-z])\b"
)
CHANGES = re.compile(r"\b(log.?out|sign.?out|delete|remove|cancel|unsubscribe|cron)\b")
LONGEST_WORD, LONGEST_PATH = 15, 300
# More different names in one place stand for rows. The most visited ones may be pages of their own.
MANY_NAMES, OWN_NAMES = 20, 3


class Page(t.NamedTuple):
    """``path`` is the public one, and ``prefix`` the part that the edge takes off."""

    host: str
    path: str
    query: str
    prefix: str


def is_word(text: str) -> bool:
    has_vowels = not re.search("[b-df-hj-np-tv-xz]{6}", text.lower())
    return text.isalpha() and len(text) <= LONGEST_WORD and text[1:] == text[1:].lower() and has_vowels


def is_plain(text: str) -> bool:
    """Whether it has only words and short numbers."""
    parts = re.findall(r"[^-_.,+: ]+", re.sub("^@", "", text))
    has_few_digits = sum(map(str.isdigit, text)) <= 8
    return has_few_digits and all(is_word(part) or re.fullmatch(r"v?[0-9]+", part) for part in parts)


def is_harmless(path: str) -> bool:
    segments = urllib.parse.unquote(path).strip("/").split("/")
    before_last = " ".join(segments[:-1]).lower().replace("_", " ")
    return all(map(is_plain, segments)) and not BEFORE_TOKEN.search(before_last) and not CHANGES.search(path.lower())


def harmless_query(logged: str) -> str:
    """The edge logs only the parameters of edge_logged_parameters."""
    return urllib.parse.urlencode([(name, value) for name, value in urllib.parse.parse_qsl(logged) if is_plain(value)])


def matches(path: str, patterns: t.Iterable[str]) -> bool:
    return any(fnmatch.fnmatchcase(path, pattern) for pattern in patterns)


def page_at(host: str, path: str, routes: t.Sequence[Json], settings: Json) -> Page | None:
    """Returns the page if it is the application's own, and safe to ask. ``settings`` are its `test_release`."""
    route = route_for(host, path, routes)
    if not (route.get("own") and re.fullmatch(f"/[!-~]{{0,{LONGEST_PATH}}}", path)):
        return None
    label = host[: len(host) - len(route["host"]) + 1] if route["host"].startswith("*") else ""
    is_page = is_harmless(path) and is_plain(label) and not STATIC.fullmatch(path)
    if matches(path, settings["exclude"]) or not (is_page or matches(path, settings["include"])):
        return None
    return Page(host, path, "", prefix_of(route)) if re.fullmatch(r"[a-z0-9.-]+", host) else None


def page_of(entry: Json, routes: t.Sequence[Json], settings: Json) -> Page | None:
    """Returns the page of a request in the edge's log, if the application has answered it."""
    if entry["method"] != "GET" or entry["status"] not in (200, 304) or not entry["upstream_status"]:
        return None
    page = page_at(entry["host"], entry["path"], routes, settings)
    return page and page._replace(query=harmless_query(entry.get("query", "")))


def any_name(segment: str) -> str:
    return f"*{posixpath.splitext(segment)[1]}"


def generalized(segment: str) -> str:
    """A number, an id or a title names a row."""
    is_row = not re.fullmatch(r"v\d", segment) and (re.search(r"\d", segment) or segment.count("-") >= 3)
    return any_name(segment) if is_row else segment


def patterns_of(visits: t.Mapping[Page, int]) -> dict[Page, str]:
    segments = {page: [generalized(each) for each in urllib.parse.unquote(page.path).split("/")] for page in visits}
    for depth in range(max(map(len, segments.values()), default=0)):
        deep = {page: parts for page, parts in segments.items() if len(parts) > depth}
        names: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
        for page, parts in deep.items():
            names["/".join(parts[:depth])][parts[depth]] += visits[page]
        own = {place: dict(seen.most_common(OWN_NAMES)) for place, seen in names.items() if len(seen) > MANY_NAMES}
        for parts in deep.values():
            if parts[depth] not in own.get("/".join(parts[:depth]), [parts[depth]]):
                parts[depth] = any_name(parts[depth])
    return {page: f"{'/'.join(parts)}?{re.sub('=[^&]*', '', page.query)}" for page, parts in segments.items()}


def most_visited(visits: collections.Counter[Page], count: int, fewest: int = 1) -> list[Json]:
    """Returns ``count`` pages with at least the ``fewest`` visits, each with the path that the application gets."""
    patterns = patterns_of(visits)
    found: dict[str, Json] = {}
    for page, number in visits.most_common():
        target = Target(page.host, page.path + (f"?{page.query}" if page.query else ""), page.prefix)
        if patterns[page] not in found and number >= fewest:
            place = {"host": page.host, "path": target.inner_path, "url": f"https://{page.host}{target.path}"}
            found[patterns[page]] = {"pattern": patterns[page], **place, "visits": 0}
        if patterns[page] in found:
            found[patterns[page]]["visits"] += number
    return sorted(found.values(), key=lambda each: -each["visits"])[:count]
