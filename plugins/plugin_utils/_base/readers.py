# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Readers for the values of an application's keys. Each returns the value in its plain form, or raises Problem. Pure.

Private to this collection.
"""

from __future__ import annotations

import datetime
import difflib
import os
import posixpath
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import cron
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem

Reader = t.Callable[[t.Any], t.Any]

HOST_NAME = r"(?=.{1,253}$)([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"
# Paths of the proxy beside each member, and of the edge.
OWN_PATH = "/.platform"
# Where a container finds what the platform gives it.
OWN_MOUNTS = ("/.platform", "/run/secrets")
# Linux starts no process with a longer variable or argument (MAX_ARG_STRLEN, less room for the name).
LONGEST_BYTES = 130000
# In place of the default of a key that has none.
REQUIRED = object()
MAX_FILE_BYTES = 8 * 1024 * 1024


def part(name: str, read: Reader, value: t.Any) -> t.Any:
    """Reads a part of a value, and names it in a refusal."""
    try:
        return read(value)
    except Problem as refused:
        for each in refused.each():
            each.variable = name + each.variable
        raise


def parts(given: t.Iterable[tuple[str, Reader, t.Any]]) -> list[t.Any]:
    """Reads all parts, so that one refusal has every fault."""
    found, wrong = [], []
    for name, read, value in given:
        try:
            found.append(part(name, read, value))
        except Problem as refused:
            wrong += refused.each()
    if wrong:
        wrong[0].others = wrong[1:]
        raise wrong[0]
    return found


def matching(pattern: str, accepted: str) -> Reader:
    def read(value: t.Any) -> str:
        if isinstance(value, bool):
            raise Problem("", value, "is read by YAML as true or false", f"{accepted}, in quotes")
        if not isinstance(value, (str, int)) or not re.fullmatch(pattern, str(value), re.ASCII):
            raise Problem("", value, "does not have the right form", accepted)
        return str(value)

    return read


def one_of(*choices: str) -> Reader:
    return matching("|".join(map(re.escape, choices)), " or ".join(choices))


def whole(written: str) -> int:
    """A decimal number, also with leading zeros, or one of YAML's other forms: 0x10, or 1:30 for 90."""
    if re.fullmatch(r"[1-9]\d*(:[0-5]?\d)+", written):
        larger, _colon, last = written.rpartition(":")
        return whole(larger) * 60 + int(last)
    return int(written, 0) if written.startswith(("0x", "0b")) else int(written)


def number(low: float, high: float, kind: t.Callable[[str], float] = whole) -> Reader:
    def read(value: t.Any) -> t.Any:
        accepted = f"a {'' if kind is float else 'whole '}number from {low} to {high}"
        try:
            found = kind(str(value))
        except ValueError:
            raise Problem("", value, "is not a number", accepted) from None
        if not low <= found <= high:
            raise Problem("", value, "is out of range", accepted)
        return found

    return read


# Not `whole`, which would take 22:22 for the port 1342.
port = number(1, 65535, int)


def boolean(value: t.Any) -> bool:
    return bool(matching("true|false|yes|no|on|off", "true or false")(str(value).lower()) in ("true", "yes", "on"))


def text(value: t.Any) -> str:
    if value is None:
        raise Problem("", value, "is empty", 'a text; write "" for the empty one')
    if not isinstance(value, (str, int, float, datetime.date)) or re.search("[\0\ud800-\udfff]", str(value)):
        raise Problem("", value, "is not a text", "a text in UTF-8 without NUL; put quotes around one that begins with [ or {")
    return str(value).lower() if isinstance(value, bool) else str(value)


def argument(value: t.Any) -> str:
    """A text that a process gets as a variable or an argument."""
    found = text(value)
    if len(found.encode()) > LONGEST_BYTES:
        raise Problem("", None, "is too long for a process", f"at most {LONGEST_BYTES} bytes; put a longer text into files")
    return found


def variable(value: t.Any) -> str:
    return argument("" if value is None else value)


def list_of(read: Reader) -> Reader:
    """One value counts as a list of one."""

    def read_all(value: t.Any) -> list[t.Any]:
        items = value if isinstance(value, (list, tuple)) else [value]
        return parts((f"[{at}]", read, item) for at, item in enumerate(items))

    return read_all


def dict_of(name: Reader, read: Reader) -> Reader:
    def read_pair(pair: tuple[t.Any, t.Any]) -> tuple[t.Any, t.Any]:
        return name(pair[0]), part(f".{pair[0]}", read, pair[1])

    def read_all(value: t.Any) -> dict[t.Any, t.Any]:
        if not isinstance(value, t.Mapping):
            raise Problem("", value, "is not a dictionary", "a dictionary of names and values")
        return dict(parts(("", read_pair, pair) for pair in value.items()))

    return read_all


def record(**keys: tuple[Reader, t.Any]) -> Reader:
    """A dictionary with these keys, each with its reader and its default."""
    accepted = f"a dictionary with {', '.join(keys)}"

    def read_key(pair: tuple[t.Any, t.Any]) -> t.Any:
        key, given = pair
        if key not in keys:
            raise Problem("", None, f"is not a key{suggestion(str(key), keys)}", accepted)
        reader, default = keys[key]
        if given is None and default is REQUIRED:
            raise Problem("", None, "is missing", accepted)
        return default if given is None else reader(given)

    def read(value: t.Any) -> dict[str, t.Any]:
        if not isinstance(value, t.Mapping):
            raise Problem("", value, "is not a dictionary", accepted)
        # A mistyped key is one fault, and not a missing one as well.
        names = list(value) if value.keys() - keys.keys() else list(keys)
        return dict(zip(names, parts((f".{key}", read_key, (key, value.get(key))) for key in names), strict=True))

    return read


def keys_of(shape: t.Any) -> dict[str, tuple[t.Any, ...]]:
    """Returns what follows the type in each `Annotated` key of a TypedDict, so that a schema names a key once."""
    hints = t.get_type_hints(shape, include_extras=True)
    return {name: hint.__metadata__ for name, hint in hints.items() if t.get_origin(hint) is t.Annotated}


def meant(word: str, known: t.Iterable[str]) -> str:
    """The known word that is nearly this one, if there is any."""
    return next(iter(difflib.get_close_matches(word, list(known), n=1)), "")


def suggestion(word: str, known: t.Iterable[str]) -> str:
    near = meant(word, known)
    return f" (did you mean {near}?)" if near else ""


def container_path(value: t.Any) -> str:
    accepted = f"an absolute path without ':', ',' or '$', other than / and outside {' and '.join(OWN_MOUNTS)}"
    path = posixpath.normpath(matching(r"/[^/:,$\n\0][^:,$\n\0]*", accepted)(value))
    if path == "/" or any(f"{path}/".startswith(f"{own}/") for own in OWN_MOUNTS):
        raise Problem("", value, "is a path that the platform needs", accepted)
    return str(path)


file_name = matching(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}", "a file name of letters, digits and ._-")
request_path = matching(r"/[A-Za-z0-9._~%/@:+,=&?-]*", "a path that begins with /, with other characters than letters, digits and ._~/@:+,=&?- percent-encoded")


def local_file(value: t.Any) -> bytes:
    path, accepted = text(value), f"a file of the controller with at most {MAX_FILE_BYTES // 2**20} MiB"
    try:
        with open(os.path.expanduser(path), "rb") as stream:
            content = stream.read(MAX_FILE_BYTES + 1)
    except OSError as error:
        raise Problem("", path, f"({path}) cannot be read: {error.strerror}", accepted) from None
    if len(content) > MAX_FILE_BYTES:
        raise Problem("", path, f"({path}) is too large", accepted)
    return content


def mounted_file(value: t.Any) -> dict[str, t.Any]:
    """One with ``data`` is taken as it is, and has no ``content`` in which references are filled in."""
    if isinstance(value, t.Mapping) and "src" in value:
        found = record(src=(local_file, REQUIRED), executable=(boolean, False))(value)
        return {"content": "", "data": found["src"], "executable": found["executable"]}
    read = record(content=(text, REQUIRED), executable=(boolean, False))
    return dict(read(value) if isinstance(value, t.Mapping) else {"content": text(value), "executable": False})


def tcp_ports(value: t.Any) -> dict[int, int]:
    """The application's ports by the edge's."""
    if isinstance(value, t.Mapping):
        return dict(dict_of(port, port)(value))
    try:
        return {number: number for number in list_of(port)(value)}
    except Problem as refused:
        refused.accepted = "a list of ports, or a dictionary such as {2222: 22} with the edge's port first"
        raise


def schedule(value: t.Any) -> str:
    try:
        cron.parse(text(value))
    except ValueError as error:
        raise Problem(
            "", value, f"is not a schedule: {error}", 'five fields as cron takes them, such as "0 2 * * *", or @hourly, @daily and the like'
        ) from None
    return str(value)


def uses(value: t.Any) -> dict[str, dict[str, t.Any]]:
    """Options by service. Which there are is for the services to say."""

    def options(given: t.Any) -> dict[str, t.Any]:
        if given is not None and not isinstance(given, t.Mapping):
            raise Problem("", given, "is not a dictionary", "a dictionary of options, which may be empty")
        return dict(given or {})

    return dict(dict_of(text, options)(dict.fromkeys(list_of(text)(value)) if isinstance(value, (list, str)) else value))
