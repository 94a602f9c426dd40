# SPDX-License-Identifier: GPL-3.0-or-later
"""The routes of an application, and the requests by which it is checked. Pure."""

from __future__ import annotations

import ipaddress
import re
import typing as t
from typing import Annotated

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem


class Content(t.TypedDict, total=False):
    contains: str
    json: str


class Request(Content):
    """A status below ``below`` is a success."""

    host: str
    path: str
    below: int


PATH = v.matching(r"/|(/(?!\.\.?(/|$))[A-Za-z0-9._~@:+,=-]+)+/?", "a path such as /api/, of letters, digits and ._~@:+,=-")
HOST = v.matching(rf"(\*\.(?=.*\.))?{v.HOST_NAME}", "a host name without a port, which may begin with *.")
TARGET = v.matching(rf"{v.HOST_NAME}|(https?://[A-Za-z0-9.-]+(:\d+)?|(?=/))(/[A-Za-z0-9._~%/@:+,=-]*)?", "a host name, a URL or a path, without a query")
URL = re.compile(r"(?:https?://)?([\w*-]+(?:\.[\w-]+)+)(?::\d+)?(/\S*)?")
# Stands for * in the platform's own requests.
ANY_LABEL = "www"


def host_name(value: t.Any) -> str:
    return str(HOST(str(value).lower()))


def path_of(value: t.Any) -> str:
    path = str(PATH(value))
    if is_below(path, v.OWN_PATH):
        raise Problem("", path, "is a path that the platform needs", f"a path outside {v.OWN_PATH}")
    return path


def network(value: t.Any) -> str:
    accepted = "an address or a network, such as 192.0.2.7, 192.0.2.0/24 or 2001:db8::/32"
    # Python would also take a number, and any text behind the % of an IPv6 address.
    if not isinstance(value, str) or not re.fullmatch(r"[0-9A-Fa-f.:]+(/[0-9]+)?", value):
        raise Problem("", value, "is not a network", accepted)
    try:
        given = ipaddress.ip_interface(value)
    except ValueError:
        raise Problem("", value, "is not a network", accepted) from None
    if isinstance(given, ipaddress.IPv6Interface) and given.ip.ipv4_mapped:
        raise Problem("", value, "is IPv4 in the form of IPv6", f"the form {given.ip.ipv4_mapped}")
    if given.ip.is_unspecified and given.network.prefixlen == given.max_prefixlen:
        raise Problem("", value, "is no visitor's address", "a route without allow for everybody")
    if given.ip != given.network.network_address:
        raise Problem("", value, "is not the start of its network", f"{given.ip} or {given.network}")
    return str(given.network)


def networks(value: t.Any) -> list[str]:
    """Sorted, since another order would be another release of the edge."""
    return sorted(set(v.list_of(network)(value)))


class Route(t.TypedDict):
    """``redirect`` is a host name, or a URL or path that replaces the whole of the request's."""

    host: Annotated[str, host_name, ""]
    path: Annotated[str, path_of, "/"]
    redirect: Annotated[str, TARGET, ""]
    strip: Annotated[bool, v.boolean, False]
    login: Annotated[bool, v.boolean, False]
    passwords: Annotated[bool, v.boolean, False]
    hidden: Annotated[bool, v.boolean, False]
    exact: Annotated[bool, v.boolean, False]
    # The networks whose clients it admits. Empty for everybody.
    allow: Annotated[list[str], networks, []]
    # 0 for the application's key `port`.
    port: Annotated[int, v.port, 0]


KEYS = v.record(**v.keys_of(Route))


def route(value: t.Any) -> Route:
    if value is None or value == {}:
        raise Problem("", value, "is not a route", "a path, or a dictionary with host, path or both")
    if isinstance(value, str) and (url := URL.fullmatch(value)):
        host = f'"{url[1].lower()}"' if "*" in url[1] else url[1].lower()
        path = f", path: {url[2]}" if url[2] not in (None, "/") else ""
        raise Problem("", value, "is not a path", f"a dictionary for a host name: {{host: {host}{path}}}")
    found: Route = KEYS(value if isinstance(value, t.Mapping) else {"path": path_of(value)})
    # A variable that is empty by mistake must not open the route.
    if isinstance(value, t.Mapping) and "allow" in value and not found["allow"]:
        raise Problem(".allow", None, "is empty", "one or more networks, or a route without allow for everybody")
    if found["redirect"] and (found["strip"] or found["login"] or found["passwords"] or found["allow"]):
        accepted = "redirect without strip, login, passwords and allow"
        raise Problem("", value, "redirects, so no request reaches the application", accepted)
    if found["hidden"] and any(found.get(key) for key in ("redirect", "strip", "login", "passwords", "allow", "port")):
        accepted = "hidden with host, path and exact only"
        raise Problem("", value, "is hidden, so no request reaches the application", accepted)
    if found["exact"] and found["strip"]:
        raise Problem("", value, "has no path left after strip", "one of exact and strip")
    if found["redirect"] and leads_to_itself(found):
        raise Problem("", value, "redirects to itself", "a target outside the route")
    return {**found, "strip": found["strip"] and found["path"] != "/"}


def leads_to_itself(given: Route) -> bool:
    host, slash, path = re.sub("^https?://", "", given["redirect"]).partition("/")
    return host in ("", given["host"]) and (not slash or slash + path == given["path"])


def is_below(path: str, prefix: str) -> bool:
    return f"{path.partition('?')[0]}/".startswith(prefix.rstrip("/") + "/")


def served(routes: t.Iterable[Route]) -> list[Route]:
    """The routes whose requests reach the application."""
    return [each for each in routes if not (each["redirect"] or each["hidden"])]


def takes(given: Route, path: str) -> bool:
    return path.partition("?")[0] == given["path"] if given["exact"] else is_below(path, given["path"])


def precedence(given: Route) -> tuple[int, bool]:
    """Of the routes that take a path, the edge chooses the greatest."""
    return len(given["path"]), given["exact"]


def is_hidden(routes: t.Iterable[Route], serving: Route, path: str) -> bool:
    """Whether a hidden route takes a path away from the one that would serve it."""
    hiding = [each for each in routes if each["hidden"] and each["host"] == serving["host"] and takes(each, path)]
    return any(precedence(each) > precedence(serving) for each in hiding)


def askable(routes: t.Sequence[Route]) -> list[Route]:
    """The routes whose own path reaches the application."""
    return [each for each in served(routes) if not is_hidden(routes, each, each["path"])]


def is_open(given: Route) -> bool:
    """Whether the probe can ask it through the edge: from anywhere, with no password, and not at the rate of logins."""
    return not (given["allow"] or given["login"] or given["passwords"])


def to_own_port(routes: t.Iterable[Route]) -> list[Route]:
    """The smoke test asks no other port."""
    return [each for each in routes if not each["port"]]


def route_of(routes: t.Sequence[Route], path: str) -> Route | None:
    """The route that takes a path, on the first host name that has one for it."""
    found = [each for each in served(routes) if takes(each, path) and not is_hidden(routes, each, path)]
    return max((each for each in found if each["host"] == found[0]["host"]), key=precedence, default=None)


def asked_host(given: Route | None) -> str:
    """A name that leads to the route. Empty for the platform's own."""
    return given["host"].replace("*", ANY_LABEL) if given else ""


def inner_path(given: Route | None, path: str) -> str:
    """A public path as the application gets it."""
    if not given or not given["strip"]:
        return path
    return "/" + path.removeprefix(given["path"].rstrip("/")).removeprefix("/")


def requests_of(routes: t.Sequence[Route], paths: t.Sequence[dict[str, str]] | None) -> tuple[list[Request], list[Request]]:
    """The requests of the probe through the edge, and those of the smoke test beside the container. ``paths`` is the key `probe`."""
    if paths is None:
        # Nobody said that a route's own path is a page, so any answer but a server error will do.
        first = sorted(askable(routes), key=lambda each: not is_open(each))[:1]
        asked: list[tuple[Route | None, dict[str, str]]] = [(each, {"path": each["path"]}) for each in first]
    else:
        asked = [(route_of(routes, entry["path"]), entry) for entry in paths]
    public: list[Request] = []
    smoke: list[Request] = []
    for taken, entry in asked:
        request = t.cast(Request, {"host": asked_host(taken), **entry, "below": 500 if paths is None else 400})
        smoke.append({**request, "path": inner_path(taken, entry["path"])})
        if not taken or is_open(taken):
            public.append(request)
    return public, smoke
