# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the edge passes to whom: HAProxy's backends, and nginx's sites with their locations. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry

Backend = dict[str, t.Any]
# Values that replace what the catalog says, by the name of a backend.
Overrides = t.Mapping[str, t.Mapping[str, t.Any]]


def backend_of(entry: Entry, address: t.Callable[[str], str], overrides: Overrides) -> Backend:
    name = entry["backend"]["name"] or entry["name"]
    given = {**entry["backend"], "slots": entry["update"]["slots"], **overrides.get(name, {})}
    members = given["members"] if "members" in given else {host: address(host) for host in entry["hosts"]}
    slots = {f"-{slot}": port for slot, port in given["slots"].items() if port}
    ports = slots or {"": entry["backend"]["port"]}
    servers = [{"name": f"{host}{slot}", "host": host, "address": f"{at}:{port}"} for host, at in members.items() for slot, port in ports.items()]
    if remote := entry["remote"]:
        # The pods' certificate is issued for the host that stands for them.
        servers = [{"name": f"{remote['name']}-{at}", "host": entry["hosts"][0], "address": f"{at}:{remote['port']}"} for at in remote["addresses"]]
    return {
        **entry["backend"],
        "name": name,
        "health": given["health"],
        "timeout_seconds": int(given["timeout_seconds"]),
        "servers": servers,
    }


def matches_of(route: t.Mapping[str, t.Any]) -> list[str]:
    """A route as nginx's locations. /docs matches /docs and /docs/x, and not /docsify. Of prefixes nginx takes the longest."""
    path = route["path"]
    if route["exact"]:
        return [f"= {path}"]
    return [path] if path.endswith("/") else [f"= {path}", f"{path}/"]


def name_of(route: t.Mapping[str, t.Any], domain: str) -> str:
    """The same text for routes that take the same requests."""
    return f"{route['host'] or domain}{route['path'].rstrip('/')}"


def routing(catalog: t.Mapping[str, Entry], domain: str, address: t.Callable[[str], str], overrides: Overrides) -> dict[str, t.Any]:
    """``sites`` has the locations by host name. The first site, without a name, is that of the platform's own names."""
    backends = {name: backend_of(entry, address, overrides) for name, entry in catalog.items() if entry["backend"]}
    routes = [{**route, "backend": backends[name]} for name, entry in catalog.items() if name in backends for route in entry["routes"]]
    sites: dict[str, dict[str, t.Any]] = {"": {}}
    # A path that one tier hides can be a route of another.
    for route in sorted(routes, key=lambda route: route["hidden"]):
        locations = sites.setdefault("" if route["host"] == domain else route["host"], {})
        for match in matches_of(route):
            locations.setdefault(match, route)
    return {
        "backends": list(backends.values()),
        "sites": {host: dict(sorted(sites[host].items())) for host in sorted(sites)},
        "routes": {name: [name_of(route, domain) for route in catalog[name]["routes"] if not route["hidden"]] for name in backends},
    }
