# SPDX-License-Identifier: GPL-3.0-or-later
"""Names each published port, host name and served folder that has not become a route. Pure."""

from __future__ import annotations

import re

from corrente.compose import builds, proxies, routes
from corrente.compose.model import Service, Stack, Target, WayIn

SERVED = re.compile(r"(?i)/(www|html|static\w*|media\w*|public|assets|uploads)(/|$)")


def note_ports(service: Service, stack: Stack) -> None:
    entry = service.entry
    reached = {entry.get("port"), *entry.get("tcp_ports", {}).values()}
    reached.update(site["port"] for site in service.sites)
    # The edge takes the place of a proxy whose sites are routes.
    is_edge = service.replaced_by == proxies.EDGE and any(each.sites for each in stack.apps)
    left = [each for each in service.published if each.number not in reached]
    left = [each for each in left if each.outer not in (80, 443) or not (is_edge or entry.get("routes"))]
    if not left or (service.is_off and not builds.PROXIES.fullmatch(service.product)):
        return
    if service.kind:
        advice = "Use `corrente db tunnel` from your machine." if service.kind != "s3" else "See uses.s3.public_host."
    elif service.app:
        advice = "If visitors need it, add it to tcp_ports, or as `port` with `routes`."
    else:
        advice = "The service is left out. Add routes for the sites and folders that it served."
    service.note(WayIn(f"Nothing leads to its port {', '.join(str(each.number) for each in left)}. {advice}"))


def note_folders(service: Service, stack: Stack) -> None:
    """A web server outside the file has served a host's directory, if the service's port was open only to the host."""
    is_behind = service.published and not any(port.public for port in service.published)
    servers = [each for each in stack.apps if builds.PROXIES.fullmatch(each.product)]
    for source, name in stack.volumes.items():
        volume = service.entry.get("volumes", {}).get(name)
        if not isinstance(volume, str) or any(name in each.entry.get("volumes", ()) for each in servers):
            continue
        if source.startswith("/var/www/") or (is_behind and source.startswith("/") and SERVED.search(volume)):
            other = f"add an nginx with a route and `volumes: {{{name}: {{path: ..., from: {service.app}}}}}`"
            advice = f"Let the application serve it, as WhiteNoise does for Django, or {other}."
            service.note(WayIn(f"Nothing serves {volume}, as a web server of the host may have done. {advice}"))


def note_hosts(stack: Stack, target: Target) -> None:
    hosts = [routes.public_host(route) for service in stack.apps for route in service.entry.get("routes", ())]
    shown = [host.replace(routes.DOMAIN, target.domain) for host in dict.fromkeys(hosts) if host != routes.DOMAIN]
    if shown:
        is_used = any(host.endswith((routes.DOMAIN, f".{target.domain}")) for host in hosts)
        unused = "" if is_used else f" No route has the project's domain, {target.domain}."
        stack.notes.append(
            f"Point these names at the edge in DNS, or change them in routes: {', '.join(shown)}.{unused}"
        )


def note_all(stack: Stack, target: Target) -> None:
    for service in stack.services:
        note_ports(service, stack)
        note_folders(service, stack)
    note_hosts(stack, target)
    for service in stack.apps:
        is_reached = service.is_needed or service.published or service.sites or service.entry.get("once")
        is_server = "port" in service.entry or (builds.exposed(service) and "command" not in service.entry)
        if service.is_own and is_server and not is_reached:
            advice = "If a proxy outside the file led to it, give it `port` and `routes`."
            service.note(WayIn(f"It has a port, and nothing in the file leads to it. {advice}"))
