# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses placeholders and debuggers in an application that visitors can reach, unless its entry accepts them. Pure."""

from __future__ import annotations

import typing as t

from .._apps import routes
from .._apps.development import debugging
from .._apps.image import ImageConfig
from .._apps.spec import App, AppProblem
from .._secrets.placeholder_keys import placeholders

PLACEHOLDER, DEBUG = "APP_PUBLIC_PLACEHOLDER", "APP_PUBLIC_DEBUG"


def is_public(app: App) -> bool:
    """Tells whether anybody can reach the application without a login at the edge."""
    allowed = [route["allow"] or ["/0"] for route in routes.served(app["routes"]) if not route["login"]]
    return bool(app["tcp_ports"]) or any(network.endswith("/0") for networks in allowed for network in networks)


def name_of(key: str) -> str:
    """Returns what `accept_unsafe` calls a key: DEBUG for env.DEBUG, and command for command."""
    return key.partition(".")[2] or key


def accepting(app: App, keys: t.Iterable[str]) -> str:
    """Returns the line of the entry that accepts these keys, and those that it accepts already."""
    return f"accept_unsafe: [{', '.join(dict.fromkeys([*app['accept_unsafe'], *map(name_of, keys)]))}]"


def problems(app: App, origin: str = "") -> t.Iterator[AppProblem]:
    """Yields an error for each placeholder, debugger and development server. None has a value."""
    if not is_public(app) or "accept_unsafe" in app["unread"]:
        return
    name = app["name"]
    found = {key: (PLACEHOLDER, "is a placeholder") for key in placeholders(app)}
    found |= {key: (DEBUG, effect) for key, effect in debugging(app)}
    found = {key: each for key, each in found.items() if name_of(key) not in app["accept_unsafe"]}
    otherwise = "or an application without tcp_ports whose routes all have login or allow"
    for key, (code, effect) in found.items():
        if code == DEBUG:
            accepted = "a setting for production"
            fix = "Turn it off." if "." in key else "Give it a command for production."
        else:
            accepted = "a value that nobody can guess"
            command = f"`corrente secrets set {name_of(key)} --app {name}`"
            fix = "Give it a new value." if key.startswith("secret_files.") else f"Set a new value with {command}."
        # One line for all, since an entry can have the key only once.
        fix += f" To accept the risk, write `{accepting(app, found)}` in the entry {name}."
        problem = f"{origin}{effect}, and visitors can reach {name}"
        yield AppProblem(name, key, None, problem, f"{accepted}, {otherwise}", code, fix=fix)


def of_image(app: App, image: ImageConfig) -> t.Iterator[AppProblem]:
    """Yields the errors that the image's own command and variables add to those of the entry."""
    switches = {name: value for name, value in image.switches.items() if name not in app["secrets"]}
    # As in Docker, an entrypoint of the entry also drops the image's command.
    program = {"entrypoint": image.entrypoint, "command": app["command"] or image.command}
    whole = {**app, "env": {**switches, **app["env"]}, **({} if app["entrypoint"] else program)}
    known = {problem.key for problem in problems(app)}
    yield from (each for each in problems(t.cast(App, whole), "comes from the image. It ") if each.key not in known)
