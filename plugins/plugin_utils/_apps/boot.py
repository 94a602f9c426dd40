# SPDX-License-Identifier: GPL-3.0-or-later
"""What an application waits for after a boot, as arguments of config/boot.sh in its release. Pure.

Each check takes the way that the application's own connections take, so it also covers the proxy.
"""

from __future__ import annotations

import typing as t

from . import links, services
from .exposure import READY
from .spec import App

SECONDS = 300
SCRIPT = "/.platform/boot.sh"
# In the short form, with which the engine creates the directory. So its age is the time since the boot.
MOUNTS = [f"./config/boot.sh:{SCRIPT}:ro", "/run/platform-boot:/.platform/boot:ro"]
# Servers on these ports accept connections before they take sessions, as during the recovery from a power cut.
PROTOCOLS = {3306: "mysql", 5432: "pgwire check check", 6379: "redis"}

Entry = t.Mapping[str, t.Any]


def reaches(start: str, goal: str, providers: services.Providers) -> bool:
    """Whether one application calls another, directly or through others."""
    found, waiting = {start}, [start]
    while waiting:
        new = [name for name in providers[waiting.pop()]["uses"] if name in providers and name not in found]
        found.update(new)
        waiting += new
    return goal in found


def rank_of(entry: Entry) -> tuple[bool, int]:
    return not entry["offers"]["proxy"]["http"]["stateful"], entry["order"]


def starts_before(used: str, name: str, providers: services.Providers) -> bool:
    """Of applications that call each other, a stateful one starts first, and then one with a lower order."""
    return not reaches(used, name, providers) or rank_of(providers[used]) < rank_of(providers[name])


def of_service(offer: Entry, fields: services.Fields) -> list[str]:
    protocol = services.fill(offer["boot_check"], fields)
    if not offer["proxy"]:
        return [f"{','.join(fields['addresses'].values())} {fields['port']} tcp"]
    return [f"{services.alias_of(offer)} {way['listen']} {protocol}" for way in services.ways_through(offer, fields)]


def of_application(offer: Entry, link: links.Link | None, is_awaited: bool) -> list[str]:
    """Without ``is_awaited`` only the caller's own proxy has to answer."""
    place = f"{services.alias_of(offer)} {offer['proxy']['listen']}"
    if not is_awaited:
        return [f"{place} tcp"]
    found = [f"{place} http {READY}"]
    for port in link["ports"] if link else ():
        if link and port in PROTOCOLS:
            found.append(f"{links.address_in(link['network'])} {port} {PROTOCOLS[port]}")
    return found


def checks_of(app: App, providers: services.Providers, uses: t.Mapping[str, services.Fields]) -> list[str]:
    """``uses`` has the fields of each service."""
    found, linked = [], links.links_of(app, providers)
    for name in sorted(uses):
        offer = providers[name]["offers"]
        if offer["proxy"] and offer["proxy"]["http"]:
            own = of_application(offer, linked.get(name), starts_before(name, app["name"], providers))
        else:
            own = of_service(offer, uses[name])
        found += [f"{name} {check}" for check in own]
    return found
