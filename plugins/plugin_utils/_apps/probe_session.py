# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads an application's key `probe_session`: what the probe does as a user who is logged in. Pure."""

from __future__ import annotations

import math
import typing as t

from .._base import readers as v
from .._base.problem import Problem
from .._base.values import plain
from . import routes
from .target import Fault, Values

NAME = "{name}"


def json_value(value: t.Any) -> t.Any:
    if isinstance(value, t.Mapping):
        return v.dict_of(v.text, json_value)(value)
    if isinstance(value, (list, tuple)):
        return v.list_of(json_value)(value)
    if value is None or isinstance(value, int) or (isinstance(value, float) and math.isfinite(value)):
        return plain(value)
    return v.text(value)


def object_path(value: t.Any) -> str:
    """The probe overwrites and deletes what is there, so the path must have a name of the probe's own."""
    if NAME not in v.text(value):
        raise Problem("", value, f"lacks {NAME}", f"a path such as /api/notes/{NAME}")
    v.request_path(value.replace(NAME, "name"))
    return str(value)


BODY = v.dict_of(v.text, json_value)
LOGIN = v.record(
    path=(v.request_path, v.REQUIRED),
    json=(BODY, v.REQUIRED),
    token=(v.matching(r"\S+", "the name of a field of the answer"), "access_token"),
)
read = v.record(
    login=(LOGIN, None),
    reads=(v.list_of(v.request_path), []),
    write=(v.record(path=(object_path, v.REQUIRED), json=(BODY, {})), None),
    websocket=(v.request_path, ""),
)


def paths_of(session: Values) -> dict[str, str]:
    """Each path by its place in the key."""
    found = {f"{part}.path": session[part]["path"] for part in ("login", "write") if session[part]}
    for number, path in enumerate(session["reads"]):
        found[f"reads[{number}]"] = path
    if session["websocket"]:
        found["websocket"] = session["websocket"]
    return found


def faults(app: Values) -> t.Iterator[Fault]:
    """They show no value, because a path may have a secret too."""
    if not app["probe_session"] or "routes" in app["unread"]:
        return
    for place, path in paths_of(app["probe_session"]).items():
        key, route = f"probe_session.{place}", routes.route_of(app["routes"], path)
        if route is None:
            yield key, None, "is below none of its routes", "a path that the edge passes to this application"
        elif route["login"]:
            yield key, None, "is below a route with login", "a path for which the edge asks for no password"
        elif route["allow"]:
            yield key, None, "is below a route with allow", "a path that is open to every address"
        elif route["passwords"] and place != "login.path":
            yield key, None, "is below a route with passwords", "a path without the low rate limit of logins"


def for_client(app: Values) -> Values:
    """The session with `hosts`, the host name of each path. It has a password."""
    session = app["probe_session"] or read({})
    hosts = {path: routes.asked_host(routes.route_of(app["routes"], path)) for path in paths_of(session).values()}
    return {**session, "hosts": hosts}
