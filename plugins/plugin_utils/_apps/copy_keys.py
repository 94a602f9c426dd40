# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys `copies` and `test_release` of an application. Pure."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import words
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem

VARIABLE = v.matching(r"[A-Za-z0-9_][\w.-]*", "a name of letters, digits and ._-, not beginning with . or -")
ENV = v.dict_of(VARIABLE, v.variable)
HOST = v.matching(rf"(?![\d.]+$){v.HOST_NAME}", "a host name and a port, such as mail.example.org:587")
PATHS = v.list_of(v.matching(r"[/*][!-~]*", "a path in which * stands for any text, such as /reports/*"))
TEST = v.record(
    required=(v.boolean, True),
    max_lock_seconds=(v.number(0.1, 86400, float), 2.0),
    safe_rollback=(v.boolean, True),
    pages=(v.number(0, 500), 50),
    exclude=(PATHS, []),
    include=(PATHS, []),
)


def destination(value: t.Any) -> tuple[str, int]:
    host, _colon, port = str(value).lower().rpartition(":")
    return HOST(host), v.port(port)


def mask(value: t.Any) -> list[str]:
    """Empty if the data need no masking. An empty text, or the program `true`, would leave them unmasked by mistake."""
    if str(value).lower() in ("false", "no"):
        return []
    command = words.command(value)
    if not command or str(value).lower() in ("true", "yes"):
        raise Problem("", value, "is not a command", "a command, or false if previews may show the data as they are")
    return list(command)


COPIES = v.record(
    env=(ENV, {}),
    secrets=(v.dict_of(v.file_name, v.text), {}),
    keep=(v.list_of(v.text), []),
    outgoing=(v.list_of(destination), []),
    outgoing_unmasked=(v.list_of(destination), []),
    mask=(mask, None),
    frontends=(v.list_of(v.text), None),
    drill=(v.boolean, None),
)


def test_release(value: t.Any) -> dict[str, t.Any]:
    return dict(TEST(value if isinstance(value, t.Mapping) else {"required": v.boolean(value)}))


def faults(app: t.Mapping[str, t.Any]) -> t.Iterator[tuple[str, str, str, str]]:
    """Key, value, problem and what is accepted, for each name that the application does not have."""
    secret = [*app["secrets"], *app["secret_files"]]
    commands = [key for key in ("command", "entrypoint", "before_deploy") if app[key]]
    commands += ["mask"] if app["copies"]["mask"] else []
    for key, known in (("secrets", secret), ("keep", [*secret, *app["env"], *app["files"], *commands])):
        for name in app["copies"][key]:
            if name not in known:
                problem = f"has a name that the application does not have{v.suggestion(name, known)}"
                yield f"copies.{key}", name, problem, f"one of {', '.join(known) or 'its secrets, and it has none'}"
