# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates a service's ports and health check, and gives routes to those that were published. Pure."""

from __future__ import annotations

import re
import typing as t

from corrente.compose.container import words_of
from corrente.compose.model import Service, Stack, Target, is_true, listed, mapping
from corrente.yaml_tree import Template

LOCAL = r"(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])"
HEALTH_URL = re.compile(rf"(?:http://|(?:curl|wget)(?: \S+)*? ){LOCAL}(?::(\d+))?(/[\w./?=%-]*)?(?=$|[\s'\";|])")
# SSH, mail, DNS, TLS, and the debuggers of Java and Node.
NOT_HTTP = (22, 25, 53, 443, 465, 587, 1025, 8443, 5005, 9229, 9230)
# Published for the developer. They have no login, or lead to the data.
PRIVATE = re.compile(
    r"adminer|pgadmin4|phpmyadmin|mongo-express|redis.+|mail(hog|pit|dev)"
    r"|elasticsearch|kibana|logstash|prometheus"
)
TRAEFIK_RULE = re.compile(r"Host\(`([\w.-]+)`\)(?:\s*&&\s*PathPrefix\(`([\w./-]+)`\))?")


class Port(t.NamedTuple):
    """``target`` is the container's, such as 80, 53/udp or 9000-9010."""

    target: str
    public: bool


def port_of(given: t.Any) -> Port:
    if isinstance(given, dict):
        address, target = given.get("host_ip", ""), f"{given['target']}/{given.get('protocol', 'tcp')}"
    else:
        address, target = ":".join(given.split(":")[:-2]), given.rpartition(":")[2]
    return Port(target.removesuffix("/tcp"), address.strip("[]") in ("", "0.0.0.0", "::"))


def called_ports(service: Service, stack: Stack) -> t.Iterator[str]:
    for other in stack.apps:
        for host, port in re.findall(r"http://([\w.-]+)(?::(\d+))?", " ".join(other.environment.values())):
            if host in service.host_names:
                yield port or "80"
        for value in other.environment.values():
            host, _colon, port = value.partition(":")
            if host in service.host_names:
                yield port


def traefik(service: Service) -> tuple[list[str], list[dict[str, str]]]:
    """The ports and routes in its labels. A router's middleware may be a login, so then there is no route."""
    labels = service.rest["labels"] = mapping(service.rest.get("labels"))
    ports = [labels.pop(name) for name in list(labels) if name.endswith(".loadbalancer.server.port")]
    routes: list[dict[str, str]] = []
    if any(name.endswith(".middlewares") for name in labels) or not is_true(labels.get("traefik.enable", "true")):
        return ports, routes
    for name in list(labels):
        if name.startswith("traefik.http.routers.") and (rule := TRAEFIK_RULE.fullmatch(labels[name] or "")):
            del labels[name]
            route = {"host": rule[1], "path": rule[2] or "/"}
            routes += [] if route in routes else [route]
    return ports, routes


def health_test(service: Service) -> list[str]:
    test = service.take("healthcheck", "test")
    if is_true(service.take("healthcheck", "disable")) or not test or test[0] == "NONE":
        return []
    if isinstance(test, str):
        return ["sh", "-c", test]
    return ["sh", "-c", " ".join(test[1:])] if test[0] == "CMD-SHELL" else list(test[1:])


def ports(service: Service, stack: Stack, _target: Target) -> None:
    """A published service gets empty routes, which `choose_routes` fills."""
    entry, test = service.entry, health_test(service)
    published = [port_of(given) for given in listed(service.take("ports"))]
    stated = [port.target for port in [*published, *map(port_of, listed(service.take("expose")))]]
    labelled, routes = traefik(service)
    url = HEALTH_URL.search(" ".join(test))
    checked = [url[1] or "80"] if url else []
    candidates = [
        *labelled,
        *called_ports(service, stack),
        *(each for each in checked if each in stated),
        *stated,
        *checked,
    ]
    port = next((each for each in candidates if each.isdecimal() and int(each) not in NOT_HTTP), "")
    for other in stated:
        if other != port:
            service.note(f"The port {other} is left out. An application has one HTTP port; see the key tcp_ports.")
    if not port:
        service.note("No HTTP port is known, so it runs as a worker. If it takes requests, add port and routes.")
        if test:
            entry["health_command"] = words_of(test, "health_command", service, stack)
        return
    entry["port"] = int(port)
    if PRIVATE.fullmatch(service.product):
        service.note("It has no route, because everyone could use it. Add one with `login: true`.")
    elif routes or Port(port, True) in published:
        entry["routes"] = routes
    else:
        service.note("Its port was not open to everyone, so it has no route. Add routes if visitors need it.")
    if url and checked == [port] and not stack.is_secret("", url[2] or ""):
        entry["health"] = url[2] or "/"
    elif test:
        service.note("The health check is left out. Set health to a path that answers 2xx on its port.")


def choose_routes(stack: Stack, target: Target) -> None:
    """The first published service on which no other depends gets the platform's domain."""
    published = [service for service in stack.apps if service.entry.get("routes") == []]
    needed = {name for service in published for name in service.depends_on}
    owner = "" if any(service.app == target.at_root for service in stack.apps) else target.at_root
    for service in sorted(published, key=lambda each: (each.app != target.at_root, each.name in needed)):
        if owner:
            label = service.app.replace("_", "-")
            service.entry["routes"] = [{"host": Template(label + ".{{ platform_domain }}")}]
            service.note(
                f"{owner} has the route /, so this is public at {label}.<domain>. Add it to DNS, or edit routes."
            )
        else:
            service.entry["routes"], owner = ["/"], service.app
