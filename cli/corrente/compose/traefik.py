# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the routes that a service has in Traefik's labels. Pure."""

from __future__ import annotations

import ast
import collections
import itertools
import re
import typing as t

from corrente.compose.model import Route, Service, Stack, WayIn, is_true, mapping

LABEL = re.compile(r"traefik\.http\.(routers|services|middlewares)\.([^.]+)\.(.+)")
# The kinds of middleware that are no login. The edge does the work of the first, and not that of the others.
OF_THE_EDGE = re.compile(r"headers|compress|redirectscheme|ratelimit|inflightreq|retry|buffering|contenttype")
OTHERS = re.compile(r"stripprefix\w*|addprefix|replacepath\w*|redirectregex|errors|circuitbreaker")
MATCHERS = {"Host": "host", "PathPrefix": "path", "Path": "path"}
MOST_ROUTES = 100
Options = dict[str, str]


def section(kind: str, services: t.Iterable[Service]) -> dict[str, Options]:
    """Returns the options of the routers, services or middlewares, by their names."""
    found: dict[str, Options] = {}
    for service in services:
        for name, value in mapping(service.rest.get("labels")).items():
            if (label := LABEL.fullmatch(name.lower())) and label[1] == kind:
                found.setdefault(label[2], {})[label[3]] = value or ""
    return found


def names_in(text: str) -> list[str]:
    return [name.removesuffix("@docker") for name in re.findall(r"[^,\s]+", text.lower())]


def routes_of(node: t.Any) -> list[Route]:
    """Returns the alternatives of a rule. Raises LookupError or AttributeError for a part that no route can have."""
    if not isinstance(node, ast.BoolOp):
        exact = {"exact": True} if node.func.id == "Path" else {}
        return [{MATCHERS[node.func.id]: str(argument.value), **exact} for argument in node.args]
    parts = [routes_of(value) for value in node.values]
    if isinstance(node.op, ast.Or):
        return list(itertools.chain(*parts))
    return [dict(collections.ChainMap(*each)) for each in itertools.islice(itertools.product(*parts), MOST_ROUTES)]


def routes_in(rule: str, service: Service) -> list[Route]:
    """With other quotes and operators, a rule is an expression of Python. It is only parsed."""
    try:
        tree = ast.parse(rule.strip().replace("`", '"').replace("&&", " and ").replace("||", " or "), mode="eval")
        return [{"host": "localhost", "path": "/", **route} for route in routes_of(tree.body)]
    except (SyntaxError, LookupError, AttributeError, RecursionError):
        service.note(WayIn(f"Traefik's rule {rule} cannot be translated. Write it in `routes`."))
        return []


def apply_middlewares(router: Options, routes: list[Route], service: Service, stack: Stack) -> list[str]:
    """Changes the routes as the router's middlewares do. Returns those that can be a login."""
    defined, names, logins = section("middlewares", stack.services), names_in(router.get("middlewares", "")), []
    for name in names:
        options = defined.get(name, {})
        kind = next(iter(options), "").partition(".")[0]
        prefixes = [each.rstrip("/") for each in re.findall(r"[^,\s]+", options.get("stripprefix.prefixes", ""))]
        if kind == "chain":
            names += [each for each in names_in(options.get("chain.middlewares", "")) if each not in names]
        elif stripped := [route for route in routes if route["path"].rstrip("/") in prefixes]:
            for route in stripped:
                route["strip"] = True
        elif OTHERS.fullmatch(kind):
            service.note(f"Traefik's middleware {name} is left out. A route can have `redirect` or `strip`.")
        elif not OF_THE_EDGE.fullmatch(kind):
            logins.append(name)
    return logins


def has_tls(router: Options) -> bool:
    return any(key.startswith("tls") for key in router) or bool(
        re.search("https|secure", router.get("entrypoints", ""))
    )


def read(service: Service, stack: Stack) -> None:
    """Adds to the service's `sites` and `logins_before`."""
    labels = mapping(service.rest.get("labels"))
    if not is_true(labels.get("traefik.enable", "true")):
        return
    if any(name.startswith(("traefik.tcp.", "traefik.udp.", "traefik.frontend.")) for name in labels):
        service.note(WayIn("Only the HTTP routers of Traefik 2 and 3 are translated. Add `routes` or `tcp_ports`."))
    ports = {name: each.get("loadbalancer.server.port") for name, each in section("services", [service]).items()}
    routers = list(section("routers", [service]).values())
    secured = {router.get("rule") for router in routers if has_tls(router)}
    # The edge redirects plain HTTP itself, so that twin of a router has no effect.
    for router in (each for each in routers if has_tls(each) or each.get("rule") not in secured):
        routes = routes_in(router["rule"], service) if "rule" in router else []
        port = ports.get("".join(names_in(router.get("service", "")))) or next(iter(ports.values()), None)
        if logins := apply_middlewares(router, routes, service, stack):
            service.logins_before.update({route["host"]: ", ".join(logins) for route in routes})
        service.sites += [{**route, "port": int(port or 0)} for route in routes]
