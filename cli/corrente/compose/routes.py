# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives routes to the services that were public. Pure."""

from __future__ import annotations

import json
import re
import typing as t

from corrente.compose import traefik
from corrente.compose.model import Service, Stack, Target, WayIn
from corrente.yaml_tree import Template

LOCAL = r"(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])"
LOCAL_URL = re.compile(rf"(?P<scheme>http|ws)://{LOCAL}(?::(?P<port>\d+))?(?P<path>/[\w./-]*)?")
# Names that lead to the developer's own machine.
LOCAL_NAME = r"(?:(?:[\w-]++\.){0,4}?(?:localhost|lvh\.me|localtest\.me|127\.0\.0\.1\.(?:nip|sslip)\.io)|127\.0\.0\.1)"
DOMAIN = "{{ platform_domain }}"


def public_host(route: t.Any) -> str:
    return str(route.get("host", DOMAIN)) if isinstance(route, dict) else DOMAIN


def own_host(service: Service) -> str:
    return Template(f"{service.app.replace('_', '-')}.{DOMAIN}")


def renamed(host: str, service: Service, stack: Stack, target: Target) -> str:
    """Makes localhost the project's domain, and api.localhost a name below it. A variable without a value does too."""
    if host.rpartition(".")[2] and not re.fullmatch(LOCAL_NAME, host):
        return Template(DOMAIN) if host == target.domain else host
    label = re.sub(r"\.?((docker\.)?(localhost|lvh\.me|localtest\.me|127\.0\.0\.1.*))?$", "", host)
    is_taken = target.at_root and all(each.app != target.at_root for each in stack.apps)
    new = f"{label}.{DOMAIN}" if label else own_host(service) if is_taken else DOMAIN
    return Template(stack.renamed_hosts.setdefault(host, new))


def read_sites(service: Service, stack: Stack, _target: Target) -> None:
    """Reads what the service says to Traefik or nginx-proxy."""
    traefik.read(service, stack)
    for host in re.findall(r"[\w-]+\.[\w.-]+|localhost", service.environment.get("VIRTUAL_HOST", "")):
        path, port = service.environment.get("VIRTUAL_PATH") or "/", service.environment.get("VIRTUAL_PORT")
        service.sites.append({"host": host, "path": path, "port": int(port or 0)})


def route_sites(service: Service, stack: Stack, target: Target) -> None:
    """Turns the sites into routes. A host on which any path may have a login gets none: another path could cover it."""
    for site in service.sites:
        route = {**site, "host": renamed(site["host"].lower(), service, stack, target)}
        if route["port"] in (0, service.entry["port"]):
            del route["port"]
        if login := service.logins_before.get(site["host"]):
            advice = f"Add `{json.dumps(route)}` to routes, with `login: true` if it is one."
            service.note(WayIn(f"A route is left out, because the middleware {login} can be a login. {advice}"))
        elif route not in service.entry.setdefault("routes", []):
            service.entry["routes"].append(route)


def choose_routes(stack: Stack, target: Target) -> None:
    """The platform's domain goes to the service at the host's port 80, or to the first that no other needs."""
    published = [service for service in stack.apps if service.entry.get("routes") == []]
    needed = {name for service in published for name in service.depends_on}
    needed |= {call.other.name for service in published for call in service.calls}
    first = stack.published_at(80)
    is_taken = target.at_root and all(service.app != target.at_root for service in stack.apps)
    is_taken = is_taken or any({"host": DOMAIN, "path": "/"} in each.entry.get("routes", ()) for each in stack.apps)
    published.sort(key=lambda each: (each.app != target.at_root, each is not first, each.name in needed))
    for place, service in enumerate(published):
        service.entry["routes"] = [{"host": own_host(service)}] if place or is_taken else ["/"]
