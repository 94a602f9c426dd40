# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which of a service's ports speak HTTP and which are public, and translates its health check."""

from __future__ import annotations

import re
import typing as t

from corrente.compose import builds, links, recipes, routes
from corrente.compose.container import seconds_of, words_of
from corrente.compose.model import Port, Service, Stack, Target, WayIn, is_true, listed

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
# The seconds for a health command: Compose's default, and the platform's limit.
USUAL_TIMEOUT, LONGEST_TIMEOUT = 30, 120
# Signs of a health check that fails if the answer has an error's status.
NEEDS_SUCCESS = re.compile(
    r"\s-[a-zA-Z]*f|--fail|\b(wget|urlopen|grep|ok|200)\b|/dev/tcp/|status(Code|_code|\s*[=<>!(])"
)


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
    if target == "443/udp":  # Browsers do without HTTP/3.
        return []
    if not target or "/" in target or len(numbers_in(target)) > LONGEST_RANGE:
        advice = f"Accepted is TCP, {LONGEST_RANGE} ports in a range."
        service.note(WayIn(f"The port {target or '(empty)'} is left out. {advice}"))
        return []
    first, is_public = numbers_in(outer)[0], address.strip("[]") in ("", "0.0.0.0", "::")
    return [Port(number, first and first + at, is_public) for at, number in enumerate(numbers_in(target))]


def ports_of(key: str, service: Service) -> list[Port]:
    found = []
    for given in listed(service.take(key)):
        try:
            found += ports_in(given, service)
        except (AttributeError, LookupError, TypeError, ValueError):
            advice = "Accepted are forms such as 8080:80 and 127.0.0.1:8080:80, or a dictionary with `target`."
            raise service.refusal(key, f"has an item of {key} that is no port", advice, str(given)) from None
    return found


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
    entry, text = service.entry, " ".join([*check.words, check.path])
    if not links.has_ports(service):
        advice = "If it takes requests, add port, and routes or its name to `uses` of its callers."
        service.remark(f"No port is known, so it runs as a worker. {advice}")
        if check.words:
            entry["health_command"] = words_of(check.words, "health_command", service, stack)
            seconds = seconds_of(service, "healthcheck", "timeout") or USUAL_TIMEOUT
            entry["health_command_seconds"] = min(seconds, LONGEST_TIMEOUT)
            if seconds > LONGEST_TIMEOUT:
                service.note(f"Its health check had {seconds} s, and now has {LONGEST_TIMEOUT} s at most.")
    # curl takes a redirect for a success, and the first page often has one.
    elif check.port and check.path != "/" and NEEDS_SUCCESS.search(text) and not stack.is_secret("", text):
        entry["health"] = check.path
        if check.port != (entry.get("port") or entry["ports"][0]):
            entry["health_port"] = check.port
    elif check.words:
        service.remark("The health check is left out: its port must accept connections. The key health takes a path.")


def set_routes(service: Service, stack: Stack, target: Target) -> None:
    """A published service gets empty routes, which `choose_routes` fills."""
    port = service.entry["port"]
    published = [each for each in service.published if each.number == port]
    route = f'`routes: [{{host: "{routes.own_host(service)}"}}]`'
    if not published and not service.sites:
        service.remark("Its port was not published, so it has no route.")
    elif is_tool(service):
        advice = f"Add one with `login: true` if you need it. --skip {service.name} leaves the service out."
        service.note(WayIn(f"It has no route, because everyone could use it. {advice}"))
    elif service.sites:
        routes.route_sites(service, stack, target)
    elif not any(each.public for each in published):
        advice = f"For visitors, add `routes: [/]` or {route}."
        service.note(WayIn(f"Its port {port} was open only to the host, so it has no route. {advice}"))
    elif service.is_own:
        service.entry["routes"] = []
    else:
        service.note(WayIn(f"It stays private, because it may not be your own application. For visitors, add {route}."))


def open_ports(service: Service, stack: Stack, target: Target, closed: t.Container[int]) -> None:
    """The published ports beside the routed one."""
    for number, outer, is_public in service.published:
        is_taken = outer in (0, 80, 443, *target.edge_ports, *stack.opened) or number == service.entry.get("port")
        if is_public and service.is_own and number not in closed and not is_taken:
            stack.opened.add(outer)
            service.entry.setdefault("tcp_ports", {})[outer] = number
            service.note(f"The port {number} is open to everyone as {outer}, without TLS. See tcp_ports.")


def ports(service: Service, stack: Stack, target: Target) -> None:
    entry, check, routed = service.entry, check_of(service), [site["port"] for site in service.sites if site["port"]]
    stated = [each.number for each in [*service.published, *ports_of("expose", service)]]
    if entry.get("once"):
        service.remark("It runs once for each of its releases, before the applications that wait for it.")
        return
    recipe, calls = recipes.recipe_of(service), [call for caller, call in service.called if caller.app]
    # Source code may name a port that a setting overrides.
    called = [call.port for call in calls if call.place], [call.port for call in calls if not call.place]
    known = list(filter(None, [*routed, *called[0], *stated, *called[1]]))
    # A worker with a command of its own does not listen where its image says.
    is_server = calls or service.sites or (service.is_needed and not entry.keys() & {"command", "entrypoint"})
    is_fpm = "fpm" in service.base
    if recipe:
        known = [*(port for port in recipe.ports if port in known or not any(called[0])), *known, *recipe.ports]
    elif not known and is_server:
        known = [check.port] if check.port else [PHP_FPM] if is_fpm else declared_ports(service, target)
    other = {*NOT_HTTP, *(call.port for call in calls if call.scheme not in ("", "http", "ws")), *[PHP_FPM] * is_fpm}
    proven = [*routed, *(call.port for call in calls if call.scheme in ("http", "ws")), check.port]
    public = [each.number for each in service.published if each.public]
    unclear = {call.port for call in calls} - {*proven, *public, *USUAL_HTTP}
    candidates = [port for port in known or [check.port] if port and port not in other | unclear and not recipe]
    candidates.sort(
        key=lambda port: (port not in public, port not in stated, port not in USUAL_HTTP, port not in proven)
    )
    if main := next(iter([*routed, *candidates]), 0):
        entry["port"] = main
        set_routes(service, stack, target)
    elif service.sites:
        hosts = ", ".join(dict.fromkeys(site["host"] for site in service.sites))
        service.note(WayIn(f"It has no route for {hosts}, because no port of HTTP is known. Add `port` and `routes`."))
    # Whole connections suit any protocol.
    is_http = main in proven or main in USUAL_HTTP or not service.is_needed
    if further := [port for port in dict.fromkeys(known) if port != main or not is_http]:
        entry["ports"] = further
    open_ports(service, stack, target, {*DEBUGGERS, DEBUGPY, *DATABASES, *TLS, *[PHP_FPM] * is_fpm, check.port})
    set_health(service, stack, check)
