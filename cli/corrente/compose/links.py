# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds which services name which, and lets them reach each other as they did in Compose's network."""

from __future__ import annotations

import re

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import calls, service_keys
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import MAX_APPLICATIONS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.mentions import HOST_VARIABLE, mentions
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from corrente.compose import builds, stores
from corrente.compose.model import Call, Service, Stack, Target, mapping

# Directives of nginx and Caddy before an address that speaks no HTTP.
NOT_HTTP = re.compile(r"\b(?:(?:fastcgi|uwsgi|scgi|grpc)_pass|php_fastcgi)\s+(?:\w+://)?")
# A database, its user and its password often have the name of their application.
NO_HOST = re.compile(r"(?i)(DB|DATABASE|USER|NAME|PASS\w*|PWD|VHOST|BUCKET|PREFIX|SCHEMA|KEY|ID|TYPE|ROLE|MODE|TITLE)$")
WORD = re.compile(r"[A-Za-z0-9][\w.-]*")
# A line of source code with more characters before or after a host name is generated.
AROUND_HOST = 300
# With more services that nobody names, `uses` would open nearly everything to everything.
MOST_UNUSED = 5
MOST_NAMED = 8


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


def lines_with_hosts(text: str, stack: Stack) -> str:
    lines = []
    for line in text.split("\n"):
        for word in WORD.finditer(line) if len(line) < 3 * AROUND_HOST else ():
            is_host = word[0] in stack.hosts or word[0] in ("localhost", "127.0.0.1")
            if is_host and max(word.start(), len(line) - word.end()) <= AROUND_HOST:
                lines.append(line)
                break
    return "\n".join(lines)


def collect_all(service: Service, stack: Stack, target: Target) -> None:
    for name, value in service.environment.items():
        collect(value, name, service, stack)
    if len(stack.services) > 1 and (context := builds.context_of(service, target.root)):
        if context not in stack.source_lines:
            texts = {file: lines_with_hosts(text, stack) for file, text in builds.sources(context)}
            stack.source_lines[context] = {file: text for file, text in texts.items() if text}
        for text in stack.source_lines[context].values():
            collect(text, "", service, stack)
    for other in needed_by(service, stack):
        other.is_needed = True


def needed_by(service: Service, stack: Stack) -> list[Service]:
    found = [*(call.other for call in service.calls), *map(stack.named, service.depends_on)]
    # The name of a variable need not tell that it has a host.
    for name, value in service.environment.items():
        other = None if NO_HOST.search(name) else stack.named(value)
        found += [other] if other and other.app and service.name not in other.depends_on else []
    return [other for other in dict.fromkeys(found) if other and other is not service]


def has_ports(service: Service) -> bool:
    return bool(service.app and service.entry.keys() & {"port", "ports"})


def share_network(one: Service, other: Service) -> bool:
    first, second = (set(mapping(each.rest.get("networks")) or ["default"]) for each in (one, other))
    return bool(first & second)


def connect(service: Service, stack: Stack, _target: Target) -> None:
    for other in needed_by(service, stack):
        if has_ports(other) and share_network(service, other):
            stores.use(service, other)
        elif other.app:
            service.after += [other] if other.name in service.depends_on else []
            if not other.entry.get("once") and not has_ports(other):
                advice = f"If it connects, add `ports` to {other.app}, and {other.app} to `uses` here."
                service.note(f"It depends on {other.name}, whose port is not known, so it cannot reach it. {advice}")
        elif not other.kind and any(call.other is other and call.place for call in service.calls):
            service.note(f"It names the service {other.name}, which is left out.")
    for call in service.calls:
        if call.other.kind and call.place and call.place not in service.rewritten:
            hint = f"Use {stores.reference(call.other, 'url')} in env or a file."
            service.note(f"{call.place} names the service {call.other.name}, and is not rewritten. {hint}")
            call.other.hinder(f"{call.place} of {service.name} has its address in a form that cannot be rewritten")


def connect_unnamed(servers: list[Service], stack: Stack) -> None:
    """A server that nobody names is one that an image has as its default."""
    for server in servers:
        users = [each for each in stack.apps if each not in servers and share_network(each, server)]
        if users and has_ports(server) and not any(server.app in each.used for each in stack.apps):
            server.remark(f"No service names it, so it is in `uses` of {', '.join(each.app for each in users)}.")
            for user in users:
                stores.use(user, server)


def connect_siblings(stack: Stack) -> None:
    """Services with one build have the same code, which may have a server's name as its default."""
    families: dict[str, list[Service]] = {}
    for service in stack.apps:
        if "build" in service.entry:
            families.setdefault(str(service.entry["build"]), []).append(service)
    for family in families.values():
        servers = {other: user for user in family for other in user.used.values() if other not in family}
        for server, user in servers.items():
            for service in family:
                if (server.kind or server.app) in service.used or not share_network(service, server):
                    continue
                if server.kind:
                    advice = f"If it connects too, copy uses.{server.kind} and the variables for it."
                    service.note(f"It has the code of {user.app}, but cannot reach {server.name}. {advice}")
                elif not server.is_own:
                    stores.use(service, server)


def connect_unused(servers: list[Service], stack: Stack) -> None:
    """In Compose each service reached every other, also by a name that only its image has. ``servers`` call nobody."""
    if len(stack.apps) > MAX_APPLICATIONS:
        return
    callers = [each for each in stack.apps if each not in servers]
    used = {name for each in stack.apps for name in each.used}
    listening = list(filter(has_ports, stack.apps))
    unused = [each for each in listening if each.app not in used and not each.published and "routes" not in each.entry]
    for service in listening:
        others = [each for each in callers if each is not service and share_network(each, service)]
        lacking = [each for each in others if service.app not in each.used]
        names = ", ".join(each.app for each in lacking[:MOST_NAMED]) + (" and more" if lacking[MOST_NAMED:] else "")
        if not lacking or "/" in service.entry.get("routes", ()):
            continue
        # One that depends on the others is their caller, and a circle would change the order of their start.
        is_caller = any(each.name in service.depends_on for each in lacking)
        if service in unused and len(unused) <= MOST_UNUSED and not is_caller:
            service.remark(f"No service names it, so it is in `uses` of {names}.")
            for user in lacking:
                stores.use(user, service)
        else:
            # The code of a build was searched for the name.
            say = service.remark if all("build" in each.entry for each in lacking) else service.note
            say(f"It cannot be reached by its name from {names}. Add it to `uses` of each that calls it.")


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
