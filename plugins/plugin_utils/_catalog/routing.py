# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the edge passes to whom: HAProxy's backends, and nginx's sites with their locations. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import spellings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry

Backend = dict[str, t.Any]
# Values that replace what the catalog says, by the name of a backend.
Overrides = t.Mapping[str, t.Mapping[str, t.Any]]


def site_of(catalog: t.Mapping[str, t.Mapping[str, t.Any]], tier: str, domain: str) -> dict[str, t.Any]:
    """Returns the fields of a `Site` (module_utils/_pages/site.py): all routes, and which of them reach a tier."""
    routes = []
    for name, entry in catalog.items():
        for route in entry["routes"]:
            is_own = name == tier and not (route["redirect"] or route["hidden"])
            host = "" if route["host"] == domain else route["host"]
            routes.append({**{key: route[key] for key in ("path", "exact", "strip")}, "host": host, "own": is_own})
    return {"domain": domain, "routes": routes}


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
        for at in remote["names"]:
            # The port is in the name, since HAProxy keeps a server's port over a reload.
            prefix = f"{at}-{remote['port']}-"
            servers.append({"name": prefix, "host": entry["hosts"][0], "address": f"{at}:{remote['port']}", "resolved": True})
    return {
        **entry["backend"],
        "name": name,
        "health": given["health"],
        "timeout_seconds": int(given["timeout_seconds"]),
        "servers": servers,
        "remote": bool(remote),
        "has_slots": bool(slots) and not remote,
    }


def as_http(backend: Backend, entry: Entry) -> Backend:
    """The backend of a tier's routes. A tier in mode tcp gets a second one for them, whose requests are ``raw``: neither checked nor buffered."""
    if backend["mode"] == "http":
        return {**backend, "of": backend["name"], "raw": backend["grpc"]}
    limit = entry["offers"]["public"]["max_body_mib"] if entry["offers"] and entry["offers"]["public"] else backend["max_body_mib"]
    return {**backend, "mode": "http", "name": f"{backend['name']}_public", "of": backend["name"], "raw": True, "max_body_mib": limit}


def lookalikes(route: t.Mapping[str, t.Any], others: t.Iterable[t.Mapping[str, t.Any]]) -> list[str]:
    """Patterns of the guarded paths that an application may also see in /ADMIN or /admin;x, which nginx passes by this unguarded route."""
    if route["guarded"] or route["hidden"] or route["redirect"]:
        return []
    paths = {each["path"].rstrip("/") for each in others if each["guarded"] and each["backend"] is route["backend"]}
    return [f"^{literal(path)}(/|;|$)" for path in sorted(paths) if len(path) > len(route["path"].rstrip("/"))]


def restricted_lookalikes(route: t.Mapping[str, t.Any], others: t.Iterable[t.Mapping[str, t.Any]]) -> list[str]:
    """The same for the paths below this route that admit other networks than it does."""
    if route["hidden"] or route["redirect"]:
        return []
    found = set()
    for other in others:
        path = other["path"].rstrip("/")
        is_longer = other["backend"] is route["backend"] and len(path) > len(route["path"].rstrip("/"))
        if is_longer and other["allow"] and other["allow"] != route["allow"]:
            found.add(f"^{literal(path)}/?(;|$)" if other["exact"] else f"^{literal(path)}(/|;|$)")
    return sorted(found)


def hidden_spellings(route: t.Mapping[str, t.Any], site: t.Iterable[t.Mapping[str, t.Any]]) -> list[str]:
    """Returns patterns of the requests by which this route would reach a path that its tier hides on the ``site``."""
    own = [each for each in site if each["tier"] == route["tier"]]
    served = {each["path"] for each in own if not each["hidden"]}
    hidden = [each for each in own if each["hidden"] and each["path"] not in served]
    if route["hidden"] or route["redirect"] or not hidden:
        return []
    longer = [each for each in hidden if len(each["path"].rstrip("/")) > len(route["path"].rstrip("/"))]
    return [spellings.PARENT, *sorted({spellings.pattern_of(each["path"], each["exact"]) for each in longer})]


def literal(path: str) -> str:
    """A route's path in a regular expression."""
    return path.replace(".", "[.]").replace("+", "[+]")


def redirect_of(target: str) -> str:
    """As nginx's `return` takes it."""
    if not target:
        return ""
    return f"{target}$is_args$args" if "/" in target else f"https://{target}$request_uri"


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
    routed = {name: as_http(backend, catalog[name]) for name, backend in backends.items() if catalog[name]["routes"] or backend["mode"] == "http"}
    routes = []
    for name, backend in routed.items():
        own = catalog[name]["routes"]
        backend["prefixes"] = {route["path"].rstrip("/"): literal(route["path"].rstrip("/")) for route in own if route["strip"]}
        routes += [{**route, "backend": backend, "tier": name, "redirect": redirect_of(route["redirect"])} for route in own]
    sites: dict[str, dict[str, t.Any]] = {"": {}}
    # A path that one tier hides can be a route of another.
    for route in sorted(routes, key=lambda route: route["hidden"]):
        locations = sites.setdefault("" if route["host"] == domain else route["host"], {})
        for match in matches_of(route):
            locations.setdefault(match, route)
    for host, locations in sites.items():
        site = [route for route in routes if (route["host"] or domain) == (host or domain)]
        for route in locations.values():
            route["hides"] = hidden_spellings(route, site)
            route["lookalikes"] = lookalikes(route, locations.values())
            route["lookalikes"] += restricted_lookalikes(route, locations.values())
    return {
        "backends": [*routed.values(), *(backend for backend in backends.values() if backend["mode"] == "tcp")],
        "sites": {host: dict(sorted(sites[host].items())) for host in sorted(sites)},
        "routes": {name: [name_of(route, domain) for route in catalog[name]["routes"] if not route["hidden"]] for name in backends},
        "maintenance": {name: "on" if routed[name]["maintenance"] else "off" for name in sorted(routed)},
        "guarded": sorted({route["tier"] for route in routes if route["guarded"]}),
        "allowed": [list(each) for each in sorted({tuple(route["allow"]) for route in routes if route["allow"]})],
    }
