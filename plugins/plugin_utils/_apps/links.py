# SPDX-License-Identifier: GPL-3.0-or-later
"""The names and ports under which an application finds those that it uses. Pure.

Each name leads to the caller's own proxy. Two applications with the same port need two addresses there, so the second
one gets a further network of the caller's Compose project.
"""

from __future__ import annotations

import itertools
import re
import typing as t

from . import services
from .spec import App, AppProblem

# Ports in the proxy beside a member that no descriptor lists.
PROXY_PORTS = (8405, 8406, 8443)
DEFAULT = "default"
# The services of a member's Compose project. The engine gives these names to the member's own containers.
OWN_NAME = re.compile(r"app\d*|proxy")


class Link(t.TypedDict):
    """``http_port`` passes single requests on, and is 0 if there is none. ``ports`` pass whole connections on."""

    names: list[str]
    http_port: int
    ports: list[int]
    network: str


def ports_of(link: Link) -> set[int]:
    return {link["http_port"], *link["ports"]} - {0}


def links_of(app: App, providers: services.Providers) -> dict[str, Link]:
    """By the application that is used."""
    proxies = {name: providers[name]["offers"]["proxy"] for name in sorted(services.proxied(app, providers))}
    taken = {DEFAULT: {*PROXY_PORTS, *(proxy["listen"] for proxy in proxies.values())}}
    if app["kubernetes"]:
        taken[DEFAULT].add(app["port"])
    found = {}
    for name, proxy in proxies.items():
        if not proxy["http"]:
            continue
        offered = proxy["http"]
        # A pod has one address, and ${name.url} reaches that port without a collision.
        http_port = 0 if app["kubernetes"] or offered["port"] in offered["ports"] else offered["port"]
        link = Link(names=list(offered["names"]), http_port=http_port, ports=list(offered["ports"]), network=DEFAULT)
        numbers = itertools.count(2)
        while taken.setdefault(link["network"], set()) & ports_of(link):
            link["network"] = f"links{next(numbers)}"
        taken[link["network"]] |= ports_of(link)
        if ports_of(link):
            found[name] = link
    return found


def address_in(network: str) -> str:
    """The name of the proxy's address in one of the member's networks."""
    return f"{network}.invalid"


def further_networks(links: t.Iterable[Link]) -> list[str]:
    return sorted({link["network"] for link in links} - {DEFAULT})


def proxy_aliases(links: t.Iterable[Link]) -> dict[str, list[str]]:
    """By network."""
    found: dict[str, list[str]] = {}
    for link in links:
        aliases = found.setdefault(link["network"], [address_in(link["network"])])
        aliases += [name for name in link["names"] if not OWN_NAME.fullmatch(name)]
    return found


def overriding(links: t.Iterable[Link]) -> list[str]:
    """Compose's `external_links`, which the engine asks before the names of containers."""
    found = []
    for link in links:
        found += [f"{address_in(link['network'])}:{name}" for name in link["names"] if OWN_NAME.fullmatch(name)]
    return found


def problems(app: App, providers: services.Providers) -> t.Iterator[AppProblem]:
    owners = {services.alias_of(providers[name]["offers"]): name for name in services.proxied(app, providers)}
    for used, link in links_of(app, providers).items():
        for name in link["names"]:
            if owners.setdefault(name, used) != used:
                problem, accepted = f"has the host name {name}, as has {owners[name]}", "other aliases for one of them"
                yield AppProblem(app["name"], f"uses.{used}", None, problem, accepted, "APP_USES")
        if app["kubernetes"] and (link["network"] != DEFAULT or min(link["ports"]) < 1024):
            accepted = "ports above 1023 that neither the application nor another of its services has"
            yield AppProblem(app["name"], f"uses.{used}", None, "has a port that fits no pod", accepted, "APP_PORT")
