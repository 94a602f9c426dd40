# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds which services name which, and lets them reach each other as they did in Compose's network."""

from __future__ import annotations

import functools
import re

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import calls, service_keys
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.mentions import HOST_VARIABLE, mentions
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from corrente.compose import builds, recipes, stores
from corrente.compose.model import Call, Service, Stack, Target, mapping

# Directives of nginx and Caddy before an address that speaks no HTTP.
NOT_HTTP = re.compile(r"\b(?:(?:fastcgi|uwsgi|scgi|grpc)_pass|php_fastcgi)\s+(?:\w+://)?")
# A database, its user and its password often have the name of their application.
NO_HOST = re.compile(
    r"(?i)IMAGE|(DB|DATABASE|USER|NAME|PASS\w*|PWD|VHOST|BUCKET|PREFIX|SCHEMA|KEY|ID|TYPE|ROLE|MODE|TITLE)$"
)
WORD = re.compile(r"[A-Za-z0-9][\w.-]*")
LONGEST_LINE = 600
# The statement, and the key by which Rails has further databases.
CREATES_DATABASES = re.compile(r"\bCREATE DATABASE\b|^\s*migrations_paths:", re.MULTILINE)


def collect(text: str, place: str, service: Service, stack: Stack) -> None:
    """``place`` is a variable, a key or a path."""
    text = NOT_HTTP.sub("tcp://", re.sub(r"(?m)^[ \t]*#.*", "", text))
    upstreams = dict(re.findall(r"\bupstream\s+([\w.-]+)\s*(\{[^}]*)", text))
    for name, servers in upstreams.items():
        if f"tcp://{name};" in text:
            text = text.replace(servers, re.sub(r"\bserver\s+", "tcp://", servers))
    for host, port, scheme in mentions(text, place):
        other = stack.named(host)
        if (
            not other
            or other is service
            or scheme in ("s3", "file")
            or (host in upstreams and not re.search(rf"{re.escape(host)}:{port}\b", text))
        ):
            continue
        stated = service.environment.get(HOST_VARIABLE.sub("PORT", place), "")
        call = Call(other, port or (int(stated) if stated.isdecimal() else 0), scheme, place)
        service.calls.append(call)
        other.called.append((service, call))


@functools.cache
def telling_lines(text: str, hosts: frozenset[str]) -> str:
    """Returns the lines of source code that name a host or create a database."""
    lines = CREATES_DATABASES.findall(text)
    # A longer line is generated.
    for line in (line for line in text.split("\n") if len(line) < LONGEST_LINE):
        lines += [line] if hosts.intersection(WORD.findall(line)) else []
    return "\n".join(lines)


def collect_all(service: Service, stack: Stack, target: Target) -> None:
    for name, value in service.environment.items():
        collect(value, name, service, stack)
    hosts = frozenset([*stack.hosts, "localhost", "127.0.0.1"])
    for name, text in builds.own_sources(service, target.root):
        # `COPY . .` also takes the settings of the proxy before it.
        if not re.search("(?i)nginx|caddy", name) or re.search("(?i)nginx|caddy", service.dockerfile):
            service.code[name] = telling_lines(text, hosts)
            collect(service.code[name], "", service, stack)
    for other in needed_by(service, stack):
        other.is_needed = True


def named_by(service: Service, stack: Stack) -> list[Service]:
    found = [call.other for call in service.calls]
    # The name of a variable need not tell that it has a host.
    for name, value in service.environment.items():
        other = None if NO_HOST.search(name) else stack.named(value)
        found += [other] if other and other.app and service.name not in other.depends_on else []
    return found


def needed_by(service: Service, stack: Stack) -> list[Service]:
    found = [*named_by(service, stack), *map(stack.named, service.depends_on)]
    return [other for other in dict.fromkeys(found) if other and other is not service]


def has_ports(service: Service) -> bool:
    return bool(service.app and service.entry.keys() & {"port", "ports"})


def share_network(one: Service, other: Service) -> bool:
    first, second = (set(mapping(each.rest.get("networks")) or ["default"]) for each in (one, other))
    return bool(first & second)


def connect(service: Service, stack: Stack, _target: Target) -> None:
    named = named_by(service, stack)
    for other in needed_by(service, stack):
        # If its code does not name a public service, browsers call that, and it only waits.
        is_called = other in named or not (service.dockerfile and other.entry.get("routes"))
        if is_called and has_ports(other) and share_network(service, other):
            stores.use(service, other)
        elif other.app:
            service.after += [other] if other.name in service.depends_on else []
            if not other.entry.keys() & {"once", "command"} and not has_ports(other):
                advice = f"If it connects, add `ports` to {other.app}, and {other.app} to `uses` here."
                service.note(f"It depends on {other.name}, whose port is not known, so it cannot reach it. {advice}")
        elif not other.kind and any(call.other is other and call.place for call in service.calls):
            service.note(f"It names the service {other.name}, which is left out.")
    for call in service.calls:
        if call.other.kind and call.place and call.place not in service.rewritten:
            cause = f"{call.place} of {service.name} has its address in a form that cannot be rewritten"
            call.other.hinder(f"{cause} to {stores.reference(call.other, 'url')}")


def connect_unnamed(stack: Stack) -> None:
    """A server that nobody names, and that visitors did not reach, is one that an image has as its default."""
    used = {name for each in stack.apps for name in each.used}
    for server in (each for each in stack.apps if each.app not in used and has_ports(each)):
        is_private = recipes.recipe_of(server) or not (server.published or server.sites)
        for user in (each for each in stack.apps if is_private and each is not server and share_network(each, server)):
            # The code of a build would name another part of its application.
            if not (recipes.recipe_of(user) or user.name in server.depends_on or (user.dockerfile and server.is_own)):
                server.remark("No service names it, so it is in `uses` of each that may have its name built in.")
                stores.use(user, server)


def aliases(service: Service, _stack: Stack, _target: Target) -> None:
    for name in sorted(service.host_names - {service.app}) if has_ports(service) else ():
        try:
            service.entry["aliases"] = [*service.entry.get("aliases", ()), service_keys.ALIAS(name)]
        except Problem:
            service.note(f"The host name {name} is left out.")


def set_orders(stack: Stack) -> None:
    """Only where `uses` does not give the order that `depends_on` gave, as if two applications use each other."""
    graph, stated = {}, []
    for service in stack.apps:
        first = [name for name, other in service.used.items() if service.name not in other.depends_on]
        graph[service.app] = {"order": 0, "uses": [*first, *(other.app for other in service.after)]}
        if service.after or any(service.app in service.used[name].used for name in first):
            stated.append(service)
    orders = calls.orders_of(graph)
    for service in stated:
        if orders[service.app]:
            service.entry["order"] = orders[service.app]
