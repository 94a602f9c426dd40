# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Readers for the values of an application's keys. Each returns the value in its plain form, or raises Refused. Pure.

Private to this collection.
"""

from __future__ import annotations

import posixpath
import re
import shlex
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import cron

Reader = t.Callable[[t.Any], t.Any]

HOST_NAME = r"(?=.{1,253}$)([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"
# Paths of the proxy beside each member, and of the edge.
OWN_PATH = "/.platform"
# Where a container finds what the platform gives it.
OWN_MOUNTS = ("/.platform", "/run/secrets")
SHELL_WORDS = ("&&", "||", "|", ";", ">", ">>", "<", "&", "2>&1")


class Refused(Exception):
    """A value is not what its key accepts. ``below`` names the part of it that is wrong."""

    def __init__(self, value: t.Any, problem: str, accepted: str, below: str = "") -> None:
        super().__init__(problem)
        self.value, self.problem, self.accepted, self.below = value, problem, accepted, below


def part(name: str, read: Reader, value: t.Any) -> t.Any:
    """Reads a part of a value, and names it in a refusal."""
    try:
        return read(value)
    except Refused as refused:
        refused.below = name + refused.below
        raise


def matching(pattern: str, accepted: str) -> Reader:
    def read(value: t.Any) -> str:
        if isinstance(value, bool) or not isinstance(value, (str, int)) or not re.fullmatch(pattern, str(value), re.ASCII):
            raise Refused(value, "does not have the right form", accepted)
        return str(value)

    return read


def one_of(*choices: str) -> Reader:
    return matching("|".join(map(re.escape, choices)), " or ".join(choices))


def number(low: float, high: float, kind: type = int) -> Reader:
    def read(value: t.Any) -> t.Any:
        accepted = f"a {'whole ' if kind is int else ''}number from {low} to {high}"
        try:
            found = kind(str(value))
        except ValueError:
            raise Refused(value, "is not a number", accepted) from None
        if not low <= found <= high:
            raise Refused(value, "is out of range", accepted)
        return found

    return read


def boolean(value: t.Any) -> bool:
    return bool(one_of("true", "false", "yes", "no")(str(value).lower()) in ("true", "yes"))


def text(value: t.Any) -> str:
    """A value of the environment."""
    if not isinstance(value, (str, int, float)) or "\0" in str(value):
        raise Refused(value, "is not a text", "a text without NUL, a number, true or false")
    return str(value).lower() if isinstance(value, bool) else str(value)


def list_of(read: Reader) -> Reader:
    """One value counts as a list of one."""
    return lambda value: [part(f"[{at}]", read, item) for at, item in enumerate(value if isinstance(value, (list, tuple)) else [value])]


def dict_of(name: Reader, read: Reader) -> Reader:
    def read_all(value: t.Any) -> dict[str, t.Any]:
        if not isinstance(value, t.Mapping):
            raise Refused(value, "is not a dictionary", "a dictionary of names and values")
        return {name(key): part(f".{key}", read, item) for key, item in value.items()}

    return read_all


def command(value: t.Any) -> list[str]:
    """Words of a command. A text is split as a shell would do it, but no shell runs it."""
    accepted = 'a text or a list of words; for a shell\'s syntax [sh, -c, "..."]'
    if isinstance(value, (list, tuple)):
        return [text(word) for word in value]
    try:
        words = shlex.split(text(value))
    except ValueError as error:
        raise Refused(value, f"cannot be split into words ({error})", accepted) from None
    if any(word in SHELL_WORDS for word in words):
        raise Refused(value, "needs a shell, and none runs it", accepted)
    return words


def container_path(value: t.Any) -> str:
    accepted = f"an absolute path without ':', ',' or '$', other than / and outside {' and '.join(OWN_MOUNTS)}"
    path = posixpath.normpath(matching(r"/[^/:,$\n\0][^:,$\n\0]*", accepted)(value))
    if path == "/" or any(f"{path}/".startswith(f"{own}/") for own in OWN_MOUNTS):
        raise Refused(value, "is a path that the platform needs", accepted)
    return str(path)


request_path = matching(r"/[A-Za-z0-9._~%/@:+,=&?-]*", "a path that begins with /, with other characters than letters, digits and ._~/@:+,=&?- percent-encoded")


def route(value: t.Any) -> dict[str, str]:
    given = value if isinstance(value, t.Mapping) else {"path": value}
    if not given or set(given) - {"host", "path"}:
        raise Refused(value, "is not a route", "a path, or a dictionary with host, path or both")
    path = matching(r"/|(/(?!\.\.?(/|$))[A-Za-z0-9._~@:+,=-]+)+/?", "a path such as /api/, of letters, digits and ._~@:+,=-")(given.get("path", "/"))
    if f"{path}/".startswith(f"{OWN_PATH}/"):
        raise Refused(path, "is a path that the platform needs", f"a path outside {OWN_PATH}")
    host = part(".host", matching(HOST_NAME, "a host name without port or wildcard"), str(given["host"]).lower()) if "host" in given else ""
    return {"host": host, "path": path}


def schedule(value: t.Any) -> str:
    try:
        cron.parse(text(value))
    except ValueError as error:
        raise Refused(value, f"is not a schedule: {error}", 'five fields as cron takes them, such as "0 2 * * *", or @hourly, @daily and the like') from None
    return str(value)


def uses(value: t.Any) -> dict[str, dict[str, t.Any]]:
    """Options by service. Which there are is for the services to say."""

    def options(given: t.Any) -> dict[str, t.Any]:
        if given is not None and not isinstance(given, t.Mapping):
            raise Refused(given, "is not a dictionary", "a dictionary of options, which may be empty")
        return dict(given or {})

    return dict(dict_of(text, options)(dict.fromkeys(list_of(text)(value)) if isinstance(value, (list, str)) else value))
