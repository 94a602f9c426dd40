# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells which URLs lead to an application, from the routes of all tiers. Pure."""

from __future__ import annotations

import dataclasses
import fnmatch
import typing as t
import urllib.parse

from .._base.files import Json

# Stands for * in the platform's own requests.
ANY_LABEL = "www"


class Target(t.NamedTuple):
    """Describes a request. ``path`` is the public one with its query, and the edge takes ``prefix`` off."""

    host: str
    path: str
    prefix: str = ""

    @property
    def inner_path(self) -> str:
        rest = self.path[len(self.prefix) :]
        return rest if rest.startswith("/") else f"/{rest}"


def route_for(host: str, path: str, routes: t.Sequence[Json]) -> Json:
    """Returns the route that nginx chooses. One without a host takes the names that have no routes of their own."""
    names = {route["host"] for route in routes if fnmatch.fnmatchcase(host, route["host"])}
    site, found = host if host in names else max(names, key=len, default=""), []
    for route in routes:
        prefix = route["path"].rstrip("/")
        is_below = path == route["path"] if route["exact"] else f"{path}/".startswith(f"{prefix}/")
        if is_below and route["host"] == site:
            found.append(route)
    return max(found, key=lambda route: len(route["path"]), default={})


def prefix_of(route: Json) -> str:
    return str(route["path"].rstrip("/")) if route["strip"] else ""


@dataclasses.dataclass(frozen=True)
class Site:
    """Holds the ``routes`` of all tiers. The application's have `own`, and those of ``domain`` have no host."""

    domain: str
    routes: t.Sequence[Json]

    def has_name(self, host: str) -> bool:
        return host == self.domain or any(fnmatch.fnmatchcase(host, route["host"]) for route in self.routes)

    def route_of(self, url: str) -> Json:
        parts = urllib.parse.urlsplit(url)
        return route_for(parts.hostname or "", parts.path or "/", self.routes)

    def target_of(self, url: str) -> Target:
        """Returns the request for a URL of the application, with its text encoded as a browser does it."""
        parts = urllib.parse.urlsplit(url)
        path = (parts.path or "/") + (f"?{parts.query}" if parts.query else "")
        quoted = urllib.parse.quote(path, safe="!#$%&'()*+,/:;=?@[]^|~", errors="replace")
        return Target(parts.hostname or "", quoted, prefix_of(self.route_of(url)))

    def roots(self) -> list[str]:
        """Returns the URLs of the application's own routes."""
        own = [route for route in self.routes if route["own"]]
        urls = [f"https://{route['host'].replace('*', ANY_LABEL) or self.domain}{route['path']}" for route in own]
        return [url for url in dict.fromkeys(urls) if self.route_of(url).get("own")]
