# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives routes to the services that were public, and rewrites the URLs that led to them on this machine. Pure."""

from __future__ import annotations

import re
import typing as t

from corrente.compose.model import Service, Stack, Target, is_true, mapping
from corrente.yaml_tree import Template

LOCAL = r"(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])"
LOCAL_URL = re.compile(rf"(?P<scheme>http|ws)://{LOCAL}(?::(?P<port>\d+))?(?P<path>/[\w./-]*)?")
DOMAIN = "{{ platform_domain }}"
RULE = re.compile(r"Host\(`([\w.-]+)`\)(?:\s*&&\s*PathPrefix\(`([\w./-]+)`\))?")
ROUTER, SERVICE = "traefik.http.routers.", "traefik.http.services."
SERVICE_PORT = ".loadbalancer.server.port"


class Labelled(t.NamedTuple):
    """What a service says to Traefik or nginx-proxy. ``middlewares`` may have a login."""

    ports: list[int]
    routes: list[dict[str, t.Any]]
    middlewares: list[str]


def labelled(service: Service) -> Labelled:
    labels = service.rest["labels"] = mapping(service.rest.get("labels"))
    names = [name for name in labels if name.startswith(SERVICE) and name.endswith(SERVICE_PORT)]
    ports = {name: int(labels.pop(name)) for name in names if labels[name]}
    found = Labelled(list(ports.values()), [], [text for name, text in labels.items() if name.endswith(".middlewares")])
    for name in list(labels) if is_true(labels.get("traefik.enable", "true")) else ():
        rules = [RULE.fullmatch(part.strip()) for part in (labels[name] or "").split("||")]
        if name.startswith(ROUTER) and all(rules):
            del labels[name]
            port = ports.get(f"{SERVICE}{labels.get(name.removesuffix('rule') + 'service')}{SERVICE_PORT}")
            for rule in filter(None, rules):
                route: dict[str, t.Any] = {"host": rule[1], "path": rule[2] or "/"}
                route.update({"port": port} if port and port != found.ports[0] else {})
                found.routes.extend([] if route in found.routes else [route])
    if hosts := re.findall(r"[\w-]+\.[\w.-]+", service.environment.get("VIRTUAL_HOST", "")):
        found.routes.extend({"host": host, "path": "/"} for host in hosts)
        found.ports.extend(map(int, service.environment.get("VIRTUAL_PORT", "").split()))
    return found


def choose_routes(stack: Stack, target: Target) -> None:
    """The platform's domain goes to the service at the host's port 80, or to the first that no other needs."""
    published = [service for service in stack.apps if service.entry.get("routes") == []]
    needed = {name for service in published for name in service.depends_on}
    needed |= {call.other.name for service in published for call in service.calls}
    first = stack.published_at(80)
    owner = "" if any(service.app == target.at_root for service in stack.apps) else target.at_root
    for service in sorted(
        published, key=lambda each: (each.app != target.at_root, each is not first, each.name in needed)
    ):
        if owner:
            label = service.app.replace("_", "-")
            service.entry["routes"] = [{"host": Template(f"{label}.{DOMAIN}")}]
            service.note(
                f"{owner} has the route /, so this is public at {label}.<domain>. Add it to DNS, or edit routes."
            )
        else:
            service.entry["routes"], owner = ["/"], service.app


def public_value(name: str, value: str, service: Service, stack: Stack) -> str:
    """A URL of another service's port on this machine is for browsers. Its own may be for the container itself."""
    url = LOCAL_URL.fullmatch(value)
    port = int(url["port"] or 80) if url else 0
    other = stack.published_at(port) if url else None
    if url and other and other.entry.get("routes") and port != service.entry.get("port"):
        route = other.entry["routes"][0]
        if (other.entry["port"], port) in [each[:2] for each in other.published]:
            service.note(f"{name} names this machine, and now has the public URL of {other.name}.")
            return Template(f"{url['scheme']}s://{DOMAIN if route == '/' else route['host']}{url['path'] or ''}")
    if re.search(rf"(://|@){LOCAL}|host\.docker\.internal", value):
        service.note(f"{name} names this machine. Browsers need a public URL, such as https://{DOMAIN}.")
    return value


def build_arguments(service: Service, stack: Stack, _target: Target) -> None:
    build = service.entry.get("build")
    arguments = build.get("args", {}) if isinstance(build, dict) else {}
    for name, value in arguments.items():
        arguments[name] = public_value(f"The build argument {name}", value, service, stack)
