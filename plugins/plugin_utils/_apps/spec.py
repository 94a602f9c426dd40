# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys of an application, and how an entry of platform_apps is read. Pure.

Private to this collection.
"""

from __future__ import annotations

import copy
import dataclasses
import difflib
import re
import typing as t
import zlib

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import values as v

App = dict[str, t.Any]

# Names become those of directories, Compose projects, accounts and variables.
NAME = re.compile(r"(?=.{1,32}$)[a-z][a-z0-9]*([-_][a-z0-9]+)*")
# Two host ports for each application, below Sentinel's and the kernel's own range.
FIRST_PORT, PORT_PAIRS = 15000, 5500
VARIABLE = v.matching(r"[A-Za-z_][A-Za-z0-9_]*", "a name of letters, digits and underscores")
FILE_NAME = v.matching(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}", "a file name of letters, digits and ._-")
DAY = 86400


class Key(t.NamedTuple):
    """``shapes``: the value decides what tier the application is, so it is the same on all hosts. ``web``: it needs a port."""

    read: v.Reader
    default: t.Any = None
    shapes: bool = False
    web: bool = False
    secret: bool = False


KEYS: dict[str, Key] = {
    "image": Key(v.matching(r"\S+", "an image, such as registry.example.org/team/backend:1.4.2")),
    "hosts": Key(v.matching(r"[\w.-]+", "the name of an inventory group"), shapes=True),
    "kubernetes": Key(target.target, shapes=True),
    "command": Key(v.command),
    "entrypoint": Key(v.command),
    "env": Key(v.dict_of(v.matching(r"[A-Za-z_][\w.-]*", "a name of letters, digits and ._-"), v.text), {}),
    "secrets": Key(v.dict_of(VARIABLE, v.text), {}, secret=True),
    "secret_files": Key(v.dict_of(FILE_NAME, v.text), {}, secret=True),
    "uses": Key(v.uses, {}, shapes=True),
    "before_deploy": Key(v.command),
    "before_deploy_seconds": Key(v.number(1, DAY), 1800),
    "schedule": Key(v.schedule, "", shapes=True),
    "port": Key(v.number(1, 65535), 0, shapes=True),
    "health": Key(v.request_path, "", shapes=True, web=True),
    "routes": Key(v.list_of(v.route), [], shapes=True, web=True),
    "probe": Key(v.list_of(v.request_path), shapes=True, web=True),
    "metrics": Key(v.request_path, "", shapes=True, web=True),
    "max_body_mib": Key(v.number(1, 102400), 0, shapes=True, web=True),
    "drain_seconds": Key(v.number(1, 3600), 30, web=True),
    "host_port": Key(v.number(1024, 65534), shapes=True, web=True),
    "timeout_seconds": Key(v.number(1, 7 * DAY), shapes=True),
    "stop_seconds": Key(v.number(1, DAY)),
    "strategy": Key(v.one_of("start_first", "stop_first"), "start_first", shapes=True),
    "order": Key(v.number(0, 9), 0, shapes=True),
    "replicas": Key(v.number(1, 32), 1, shapes=True),
    "memory_mib": Key(v.number(8, 1048576), 512, shapes=True),
    "cpus": Key(v.number(0.01, 1024, float), 1.0),
    "user": Key(v.matching(r"[\w.-]+(:[\w.-]+)?", "root, a user of the image, or uid[:gid]"), ""),
    "read_only": Key(v.boolean, True),
    "writable": Key(v.list_of(v.container_path), []),
    "volumes": Key(v.dict_of(FILE_NAME, v.container_path), {}),
    "capabilities": Key(v.list_of(v.matching(r"(?!ALL$)[A-Z_]+", "one Linux capability, such as NET_RAW")), []),
}
SHAPING = frozenset(name for name, key in KEYS.items() if key.shapes)


class Unresolved(t.NamedTuple):
    """In place of a value whose template fails."""

    cause: str


@dataclasses.dataclass(frozen=True)
class Problem:
    """What is wrong with a key of an application. ``value`` is None where there is none to show."""

    app: str
    key: str
    value: t.Any
    problem: str
    accepted: str
    code: str = "APP_VALUE"
    root: str = "platform_apps"

    @property
    def variable(self) -> str:
        return ".".join(filter(None, [self.root, self.app, self.key]))

    def __str__(self) -> str:
        shown = "" if self.value is None else f" ({self.value!r})"
        return f"{self.variable}{shown} {self.problem}. Accepted is {self.accepted}."


def suggestion(word: str, known: t.Iterable[str]) -> str:
    return "".join(f" (did you mean {near}?)" for near in difflib.get_close_matches(word, list(known), n=1))


def parse(name: str, given: t.Any, only: t.Container[str] = KEYS) -> tuple[App, list[Problem]]:
    """An application with all defaults, and what is wrong with it. Keys outside ``only`` are not read, and keep their defaults."""
    app: App = {"name": name, **{key: copy.copy(each.default) for key, each in KEYS.items()}}
    if not NAME.fullmatch(name) or name.endswith(("-b", "_b", "-job", "-once")):
        accepted = "at most 32 small letters, digits, - and _, beginning with a letter and not ending in -b, _b, -job or -once"
        return app, [Problem(name, "", None, "has a name that cannot be used", accepted)]
    if not isinstance(given, t.Mapping):
        return app, [Problem(name, "", None, "is not a dictionary", "a dictionary with at least image and hosts")]
    stated = [str(key) for key, value in given.items() if value is not None]
    needed = ("image",) if "kubernetes" in stated else ("image", "hosts")
    problems = [Problem(name, key, None, "is missing", "an application with image and hosts") for key in needed if key not in stated]
    for key in stated:
        if key not in KEYS:
            problems.append(Problem(name, key, None, f"is not a key of an application{suggestion(key, KEYS)}", f"one of {', '.join(KEYS)}", "APP_KEY_UNKNOWN"))
        elif isinstance(given[key], Unresolved):
            problems.append(Problem(name, key, None, f"cannot be resolved: {given[key].cause}", "a value whose variables are defined", "VARIABLE_TEMPLATE"))
        elif key in only:
            try:
                app[key] = KEYS[key].read(given[key])
            except v.Refused as refused:
                hidden = KEYS[key].secret or key == "env"
                problems.append(Problem(name, key + refused.below, None if hidden else refused.value, refused.problem, refused.accepted))
    if app["kubernetes"]:
        app.update(target.completed(app, stated))
        # They need all keys.
        problems += [Problem(name, *fault) for fault in target.faults(app, stated)] if only is KEYS else []
    problems += contradictions(app, stated)
    app["follows_host"] = "memory_mib" not in stated and not app["kubernetes"]
    return {**app, **derived(app, stated)}, problems


def contradictions(app: App, stated: t.Sequence[str]) -> t.Iterator[Problem]:
    name = app["name"]
    if "port" not in stated:
        for key in stated:
            if key in KEYS and KEYS[key].web:
                yield Problem(name, key, None, "needs a port", f"{key} together with port, on which the application listens")
    if app["schedule"] and (app["port"] or app["replicas"] > 1):
        yield Problem(name, "port" if app["port"] else "replicas", None, "does not fit a scheduled job", "a job without port and replicas")
    for variable in sorted(set(app["env"]) & set(app["secrets"])):
        yield Problem(name, f"secrets.{variable}", None, "is also in env", "a variable in only one of them")
    for path in sorted(set(app["writable"]) & set(app["volumes"].values())):
        yield Problem(name, "writable", path, "is also a volume", "a path in only one of them")
    if len(set(app["volumes"].values())) < len(app["volumes"]):
        yield Problem(name, "volumes", app["volumes"], "has a path twice", "another path for each volume")
    if app["before_deploy"] == []:
        yield Problem(name, "before_deploy", None, "is empty", "a command")
    for path in app["probe"] or ():
        if app["routes"] and route_of(app, path) is None:
            yield Problem(name, "probe", path, "is below none of its routes", "a path that the edge passes to this application")


def route_of(app: App, path: str) -> dict[str, str] | None:
    """The first of an application's routes that a path is below."""
    below = path.partition("?")[0] + "/"
    return next((route for route in app["routes"] if below.startswith(route["path"].rstrip("/") + "/")), None)


def derived(app: App, stated: t.Sequence[str]) -> App:
    """Defaults that follow from other keys."""
    kind = "job" if app["schedule"] else "web" if app["port"] else "worker"
    first = app["host_port"] or FIRST_PORT + 2 * (zlib.crc32(app["name"].encode()) % PORT_PAIRS)
    # Nobody said that a route's own path is a page, so any answer but a server error will do.
    paths, below = ([route["path"] for route in app["routes"][:1]], 500) if app["probe"] is None else (app["probe"], 400)
    return {
        "kind": kind,
        "slots": {"a": first, "b": first + 1} if kind == "web" else {"a": 0, "b": 0},
        "starts_first": kind != "job" and app["strategy"] == "start_first",
        "requests": [{"host": (route_of(app, path) or {"host": ""})["host"], "path": path, "below": below} for path in paths],
        "migrates": "before_deploy" in stated,
        "timeout_seconds": app["timeout_seconds"] or (6 * 3600 if kind == "job" else 60),
        # A worker finishes its task first.
        "stop_seconds": app["stop_seconds"] or (300 if kind == "worker" else 30),
    }
