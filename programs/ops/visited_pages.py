# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the pages of an application that visitors ask most, one for each pattern. Pure.

It runs on the edge's host, so that a path which may have a token goes nowhere else.
"""

from __future__ import annotations

import collections
import fnmatch
import posixpath
import re
import typing as t
import urllib.parse

from ...plugins.module_utils._base.files import Json

# A new release gives such files other names.
STATIC = re.compile(r".*\.(css|m?js|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|ttf|mp[34]|webm)", re.IGNORECASE)
# Whatever follows one of these may be a token, even a short number or a word.
BEFORE_TOKEN = re.compile(
    r"token|secret|passw|reset|recover|verif|confirm|activat|invit|subscri|magic|shar(e|ing)|session|login|sign|hook"
    r"|\b(o?auth|keys?|codes?|otp|pin|join|[a-z])\b"
)
CHANGES = re.compile(r"\b(log.?out|sign.?out|delete|remove)\b")
LONGEST_WORD, LONGEST_PATH = 15, 300
# More different names in one place stand for rows. The most visited ones may be pages of their own.
MANY_NAMES, OWN_NAMES = 20, 3
OWN_AGENTS = ("novacorrente-", "Blackbox")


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
    parts = re.findall(r"[^-_.,+: ]+", text.removeprefix("@"))
    has_few_digits = sum(map(str.isdigit, text)) <= 8
    return has_few_digits and all(is_word(part) or re.fullmatch(r"v?[0-9]+", part) for part in parts)


def is_harmless(path: str) -> bool:
    segments = urllib.parse.unquote(path).strip("/").split("/")
    before_last = " ".join(segments[:-1]).lower().replace("_", " ")
    return all(map(is_plain, segments)) and not BEFORE_TOKEN.search(before_last) and not CHANGES.search(path.lower())


def harmless_query(logged: str) -> str:
    """The edge logs only the parameters of edge_logged_parameters."""
    return urllib.parse.urlencode([(name, value) for name, value in urllib.parse.parse_qsl(logged) if is_plain(value)])


def route_for(host: str, path: str, routes: t.Sequence[Json]) -> Json:
    """As nginx chooses it. A route without a host takes the names that have no routes of their own."""
    names = {route["host"] for route in routes if fnmatch.fnmatchcase(host, route["host"])}
    site, found = host if host in names else max(names, key=len, default=""), []
    for route in routes:
        prefix = route["path"].rstrip("/")
        is_below = path == route["path"] if route["exact"] else f"{path}/".startswith(f"{prefix}/")
        if is_below and route["host"] == site:
            found.append(route)
    return max(found, key=lambda route: len(route["path"]), default={})


def page_of(entry: Json, routes: t.Sequence[Json], settings: Json) -> Page | None:
    """``entry`` is a line of the edge's log, and ``settings`` the application's `test_release`."""
    path = entry["path"]
    if entry["method"] != "GET" or entry["status"] not in (200, 304) or entry["agent"].startswith(OWN_AGENTS):
        return None
    route = route_for(entry["host"], path, routes)
    if not (route.get("own") and entry["upstream_status"] and re.fullmatch(f"/[!-~]{{0,{LONGEST_PATH}}}", path)):
        return None

    def is_in(key: str) -> bool:
        return any(fnmatch.fnmatchcase(path, pattern) for pattern in settings[key])

    label = entry["host"].removesuffix(route["host"][1:]) if route["host"].startswith("*") else ""
    is_page = is_harmless(path) and is_plain(label) and not STATIC.fullmatch(path)
    if is_in("exclude") or not (is_in("include") or is_page):
        return None
    prefix = route["path"].rstrip("/") if route["strip"] else ""
    return Page(entry["host"], path, harmless_query(entry.get("query", "")), prefix)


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


def most_visited(visits: collections.Counter[Page], count: int) -> list[Json]:
    """Each with the path that the application gets."""
    patterns = patterns_of(visits)
    found: dict[str, Json] = {}
    for page, number in visits.most_common():
        path = (page.path.removeprefix(page.prefix) or "/") + (f"?{page.query}" if page.query else "")
        first = {"pattern": patterns[page], "host": page.host, "path": path, "visits": 0}
        found.setdefault(patterns[page], first)["visits"] += number
    return sorted(found.values(), key=lambda each: -each["visits"])[:count]
