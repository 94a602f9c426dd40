# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which of a service's ports speak HTTP and which are public, and translates its health check."""

from __future__ import annotations

import json
import re
import typing as t

from corrente.compose import builds, links, recipes, routes
from corrente.compose.container import words_of
from corrente.compose.model import Port, Service, Stack, Target, is_true, listed

USUAL_HTTP = (80, 8080, 8000, 3000, 5000)
DEBUGGERS, TLS = (2345, 5005, 9003, 9229, 9230), (443, 8443, 9443)
DATABASES = (1433, 2181, 3306, 4222, 5432, 5672, 6379, 6432, 7687, 9042, 9092, 11211, 26257, 27017)
MAIL, GRPC = (25, 110, 143, 465, 587, 993, 995, 1025, 2525, 4190), (4317, 6334, 7233, 50051)
# FTP, SSH, DNS, DHCP, LDAP, streams, MQTT, file sharing and Minecraft.
OTHERS = (21, 22, 2022, 2222, 53, 853, 67, 68, 389, 636, 554, 1935, 3478, 1883, 8883, 6881, 22000, 25565)
NOT_HTTP = {*DEBUGGERS, *TLS, *DATABASES, *MAIL, *GRPC, *OTHERS}
# n8n serves HTTP on debugpy's port, so it may have a route.
PHP_FPM, DEBUGPY = 9000, 5678
# Published for the developer. They have no login, or lead to the data.
PRIVATE = re.compile(
    r"adminer|pgadmin4|phpmyadmin|mongo-express|redis.+|mail(hog|pit|dev|catcher)|kibana|logstash|prometheus"
    r"|flower|couchdb|influxdb|qdrant|cockroach|oracle-(free|xe)"
)
TOOLS = re.compile(r"\b(flower|prisma studio|rq-dashboard|jupyter|storybook)\b")
LONGEST_RANGE = 32
# Signs of a health check that fails if the answer has an error's status.
NEEDS_SUCCESS = re.compile(r"\s-[a-zA-Z]*f|--fail|\b(wget|urlopen|grep|ok|200)\b|status(Code|_code|\s*[=<>!(])")


class Check(t.NamedTuple):
    """The command of a health check, and the port and path if it requests a URL."""

    words: list[str]
    port: int = 0
    path: str = ""


def is_tool(service: Service) -> bool:
    """The team's own image may run one too."""
    return bool(PRIVATE.fullmatch(service.product) or TOOLS.search(builds.program_of(service)))


def numbers_in(text: str) -> range:
    first, _hyphen, last = text.partition("-")
    return range(int(first or 0), int(last or first or 0) + 1)


def ports_in(given: t.Any, service: Service) -> list[Port]:
    if isinstance(given, dict):
        address, outer = given.get("host_ip", ""), given.get("published") or ""
        target = f"{given['target']}/{given.get('protocol', 'tcp')}"
    else:
        address, outer, target = ["", "", *given.rsplit(":", 2)][-3:]
    target = target.lower().removesuffix("/tcp")
    if not target or "/" in target or len(numbers_in(target)) > LONGEST_RANGE:
        service.note(f"The port {target or '(empty)'} is left out. Accepted is TCP, {LONGEST_RANGE} ports in a range.")
        return []
    first, is_public = numbers_in(outer)[0], address.strip("[]") in ("", "0.0.0.0", "::")
    return [Port(number, first and first + at, is_public) for at, number in enumerate(numbers_in(target))]


def ports_of(key: str, service: Service) -> list[Port]:
    found = []
    for given in listed(service.take(key)):
        try:
            found += ports_in(given, service)
        except (AttributeError, LookupError, ValueError):
            advice = "Accepted are forms such as 8080:80 and 127.0.0.1:8080:80, or a dictionary with `target`."
            raise service.refusal(key, f"has an item of {key} that is no port", advice, str(given)) from None
    return found


def read_published(service: Service) -> None:
    service.published = ports_of("ports", service)


def health_test(service: Service) -> list[str]:
    test = service.take("healthcheck", "test")
    if is_true(service.take("healthcheck", "disable")) or not test or test[0] == "NONE":
        return []
    if isinstance(test, str):
        return ["sh", "-c", test]
    return ["sh", "-c", " ".join(test[1:])] if test[0] == "CMD-SHELL" else list(test[1:])


def check_of(service: Service) -> Check:
    words = health_test(service)
    own = rf"(?:{routes.LOCAL}|{'|'.join(map(re.escape, service.host_names))})"
    text = re.sub(r"\$\{?(\w+)\}?", lambda match: service.environment.get(match[1], match[0]), " ".join(words))
    url = re.search(rf"(?:http://|(?:curl|wget)(?: \S+)*? ){own}(?::(\d+))?(/[\w./?=%-]*)?(?=$|[\s'\";|])", text)
    # An image without curl, such as Keycloak's, writes the request with bash.
    opened, request = re.search(rf"/dev/tcp/{own}/(\d+)", text), re.search(r"(?:GET|HEAD) (/[\w./-]*)", text)
    if opened and request:
        return Check(words, int(opened[1]), request[1])
    return Check(words, int(url[1] or 80), url[2] or "/") if url else Check(words)


def declared_ports(service: Service, target: Target) -> list[int]:
    """Those of its image."""
    if service.environment.get("PORT", "").isdecimal():
        return [int(service.environment["PORT"])]
    if found := builds.exposed(service):
        return found
    return list(target.exposed(service.base)) if target.exposed and service.base not in ("", "scratch") else []


def set_health(service: Service, stack: Stack, check: Check) -> None:
    entry = service.entry
    if not links.has_ports(service):
        advice = "If it takes requests, add port, and routes or its name to `uses` of its callers."
        service.remark(f"No port is known, so it runs as a worker. {advice}")
        if check.words:
            entry["health_command"] = words_of(check.words, "health_command", service, stack)
    # curl takes a redirect for a success, and the first page often has one.
    elif check.port and check.path != "/" and not stack.is_secret("", " ".join([*check.words, check.path])):
        entry["health"] = check.path
        if not NEEDS_SUCCESS.search(" ".join(check.words)):
            service.note(f"Its health check took any answer, and the platform needs 2xx from {check.path}. Check that.")
        if check.port != (entry.get("port") or entry["ports"][0]):
            entry["health_port"] = check.port
    elif check.words:
        service.remark("The health check is left out: its port must accept connections. The key health takes a path.")


def set_routes(service: Service, labels: routes.Labelled) -> None:
    """A published service gets empty routes, which `choose_routes` fills."""
    is_public = any(each.number == service.entry["port"] and each.public for each in service.published)
    if labels.middlewares and labels.routes:
        cause = f"It has no route, because its middleware {', '.join(labels.middlewares)} may be a login"
        service.note(f"{cause}. If not, add routes: {json.dumps(labels.routes)}. Otherwise add `login: true` too.")
    elif is_tool(service):
        service.note("It has no route, because everyone could use it. Add one with `login: true`.")
    elif labels.routes or (is_public and service.is_own):
        service.entry["routes"] = labels.routes
    elif is_public:
        route = f'routes: [{{host: "{service.app.replace("_", "-")}.{routes.DOMAIN}"}}]'
        service.note(f"It stays private, because it may not be your own application. For visitors, add `{route}`.")
    elif not service.published:
        service.remark("Its port was not published, so it has no route.")
    else:
        service.note("Its port was not open to everyone, so it has no route. Add routes if visitors need it.")


def open_ports(service: Service, stack: Stack, target: Target, closed: t.Container[int]) -> None:
    """The published ports beside the routed one."""
    private = []
    for number, outer, is_public in service.published:
        if number == service.entry.get("port"):
            continue
        is_taken = outer in (0, 80, 443, *target.edge_ports, *stack.opened)
        if not is_public or not service.is_own or number in closed or is_taken:
            private.append(str(number))
        else:
            stack.opened.add(outer)
            service.entry.setdefault("tcp_ports", {})[outer] = number
            service.note(f"The port {number} is open to everyone as {outer}, without TLS. See tcp_ports.")
    if private:
        say = service.remark if recipes.recipe_of(service) else service.note
        advice = "To publish one, add it to tcp_ports, or as the `port` of a route."
        say(f"Only the applications that use it reach these ports: {', '.join(private)}. {advice}")


def ports(service: Service, stack: Stack, target: Target) -> None:
    entry, check, labels = service.entry, check_of(service), routes.labelled(service)
    stated = [each.number for each in [*service.published, *ports_of("expose", service)]]
    if entry.get("once"):
        service.remark("It runs once for each of its releases, before the applications that wait for it.")
        return
    recipe, calls = recipes.recipe_of(service), stack.calls_to(service)
    has_callers = service.is_needed or bool(calls)
    # Source code may name a port that a setting overrides.
    called = [call.port for call in calls if call.place], [call.port for call in calls if not call.place]
    known = list(filter(None, [*labels.ports, *called[0], *stated, *called[1]]))
    # A worker with a command of its own does not listen where its image says.
    is_server = calls or labels.routes or (has_callers and not entry.keys() & {"command", "entrypoint"})
    is_fpm = "fpm" in service.base
    if recipe:
        known = [*(port for port in recipe.ports if port in known or not any(called[0])), *known, *recipe.ports]
    elif not known and is_server:
        known = [check.port] if check.port else [PHP_FPM] if is_fpm else declared_ports(service, target)
    other = {*NOT_HTTP, *(call.port for call in calls if call.scheme not in ("", "http", "ws")), *[PHP_FPM] * is_fpm}
    proven = [*labels.ports, *(call.port for call in calls if call.scheme in ("http", "ws")), check.port]
    public = [each.number for each in service.published if each.public]
    unclear = {call.port for call in calls} - {*proven, *public, *USUAL_HTTP}
    candidates = [port for port in known or [check.port] if port and port not in other | unclear and not recipe]
    candidates.sort(
        key=lambda port: (port not in public, port not in stated, port not in USUAL_HTTP, port not in proven)
    )
    if main := next(iter([*labels.ports, *candidates]), 0):
        entry["port"] = main
        set_routes(service, labels)
    # Whole connections suit any protocol.
    is_http = main in proven or main in USUAL_HTTP or not has_callers
    if further := [port for port in dict.fromkeys(known) if port != main or not is_http]:
        entry["ports"] = further
    open_ports(service, stack, target, {*DEBUGGERS, DEBUGPY, *DATABASES, *TLS, *[PHP_FPM] * is_fpm, check.port})
    set_health(service, stack, check)
