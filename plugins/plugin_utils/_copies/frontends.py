# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the frontends that join an application's preview, and gives them their host names. Pure."""

from __future__ import annotations

import dataclasses
import itertools
import re
import typing as t

from .._apps import routes
from .._apps.spec import App
from .._base.problem import Problem

Apps = t.Mapping[str, App]
# The keys that these functions read, beside those that shape a tier.
KEYS = ("copies", "secrets", "env", "build", "volumes")
# Between a preview's name and that of a further host. The wildcard's certificate covers only one label.
SEPARATOR = "--"
LONGEST_LABEL = 63


class Way(t.NamedTuple):
    """Holds a route, and the application to which it leads."""

    app: str
    path: str
    exact: bool
    strip: bool


@dataclasses.dataclass
class Site:
    """Holds a host name of a preview. It stands for the ``originals`` of production, which have the same routes."""

    host: str
    originals: list[str]
    ways: list[Way]

    @property
    def app(self) -> str:
        """Returns the application that has the shortest path, and so the pages."""
        return self.ways[-1].app


def has_pages(app: App) -> bool:
    return bool(app["kind"] == "web" and app["protocol"] == "http")


def served(app: App) -> list[routes.Route]:
    return routes.served(routes.to_own_port(app["routes"]))


def hosts_of(app: App, domain: str) -> list[str]:
    return list(dict.fromkeys(route["host"] or domain for route in served(app)))


def can_be_frontend(app: App, apps: Apps) -> bool:
    """Tells whether it has routes and no data, so that nothing of it has to be copied or masked."""
    calls_only = all(name in apps and has_pages(apps[name]) and not apps[name]["stateful"] for name in app["uses"])
    has_data = app["stateful"] or app["volumes"] or app["external"]
    return bool(has_pages(app) and served(app) and calls_only and not has_data)


def has_address_of(app: App, other: App, domain: str) -> bool:
    """Tells whether its variables or its build's arguments have a URL of the other application."""
    texts = [*app["env"].values(), *(app["build"]["args"].values() if app["build"] else ())]
    named = re.findall(r"//([\w.-]+)", " ".join(texts).replace("${platform.domain}", domain).lower())
    return not set(named).isdisjoint(hosts_of(other, domain))


def names_of(name: str, apps: Apps, domain: str) -> list[str]:
    """Returns the frontends of an application. Raises Problem."""
    own = apps[name]
    possible = [other for other in apps if other != name and can_be_frontend(apps[other], apps)]
    if (stated := own["copies"]["frontends"]) is not None:
        for wrong in (other for other in stated if other not in possible):
            accepted = f"an application with routes and without data: {', '.join(possible) or 'there is none'}"
            raise Problem(f"platform_apps.{name}.copies.frontends", wrong, "cannot be a frontend", accepted)
        return list(dict.fromkeys(stated))

    def belongs(other: App) -> bool:
        shares_host = not set(hosts_of(own, domain)).isdisjoint(hosts_of(other, domain))
        is_named = has_address_of(own, other, domain) or has_address_of(other, own, domain)
        return shares_host or is_named or name in other["uses"]

    return [other for other in possible if belongs(apps[other])]


def sites_of(apps: t.Sequence[App], domain: str, host: str) -> list[Site]:
    """Returns the host names of the preview at ``host``. The first of ``apps`` gets that one."""
    tables: dict[str, list[Way]] = {}
    for app in apps:
        for route in served(app):
            way = Way(app["name"], route["path"], route["exact"], route["strip"])
            tables.setdefault(route["host"] or domain, []).append(way)
    # An application without routes is reached only through its frontend in production.
    found = [] if served(apps[0]) else [Site(host, [], [Way(apps[0]["name"], "/", False, False)])]
    name, _dot, preview_domain = host.partition(".")
    for original, table in tables.items():
        ways = sorted(table, key=lambda way: (len(way.path), way.exact), reverse=True)
        if same := [site for site in found if site.ways == ways]:
            same[0].originals.append(original)
            continue
        label = f"{name}{SEPARATOR}{ways[-1].app.replace('_', '-')}"[: LONGEST_LABEL - 2].rstrip("-")
        numbered = (f"{label}{number if number > 1 else ''}.{preview_domain}" for number in itertools.count(1))
        free = next(each for each in numbered if each not in [site.host for site in found])
        found.append(Site(free if found else host, [original], ways))
    return found


def host_of(name: str, sites: t.Sequence[Site]) -> str:
    """Returns the first host name at which a preview has an application."""
    return next(site.host for site in sites if any(way.app == name for way in site.ways))
