# SPDX-License-Identifier: GPL-3.0-or-later
"""The directories that an application keeps: those of its key `volumes`, and those that its image declares. Pure."""

from __future__ import annotations

import contextlib
import hashlib
import re
import typing as t
from typing import Annotated

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import words
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem

# "from" is a keyword. It names the application that has the directory, and is empty where the entry does not say.
Volume = t.TypedDict(
    "Volume",
    {
        "path": Annotated[str, v.container_path, v.REQUIRED],
        "from": Annotated[str, v.matching(r"[a-z][a-z0-9_-]*", "the name of an application"), ""],
        "read_only": Annotated[bool, v.boolean, False],
        "per_host": Annotated[bool, v.boolean, False],
        "backup": Annotated[bool, v.boolean, True],
        "before_backup": Annotated[list[str] | None, words.command, None],
        "before_backup_seconds": Annotated[int, v.number(1, 86400), 600],
    },
)
IMAGE_PREFIX = "image."
KEYS = v.record(**v.keys_of(Volume))


def volume(value: t.Any) -> Volume:
    return t.cast(Volume, KEYS(value if isinstance(value, t.Mapping) else {"path": v.container_path(value)}))


def paths_of(app: t.Mapping[str, t.Any]) -> list[str]:
    return [each["path"] for each in app["volumes"].values()]


def name_for(path: str) -> str:
    """The directory of an image's volume, such as image.var-lib-shop. No two paths get the same one."""
    if re.fullmatch(r"(/[A-Za-z0-9_.]+)+", path) and len(path) <= 56:
        return IMAGE_PREFIX + path[1:].replace("/", "-")
    readable = re.sub(r"[^A-Za-z0-9_.]+", "-", path[1:])[:44]
    return f"{IMAGE_PREFIX}{readable}--{hashlib.sha256(path.encode()).hexdigest()[:8]}"


def of_image(app: t.Mapping[str, t.Any], declared: t.Iterable[str]) -> dict[str, Volume]:
    """The image's volumes that the application does not put elsewhere."""
    taken = {"/tmp", *app["writable"], *paths_of(app), *app["files"]}
    found = {}
    for path in sorted(declared):
        with contextlib.suppress(Problem):
            each = volume("/" + path.lstrip("/"))
            if each["path"] not in taken:
                found[name_for(each["path"])] = each
    return found


def directory_of(app: str, name: str, given: Volume) -> str:
    """Relative to platform_root."""
    return f"{given['from'] or app}/data/{name}"


def mount_of(app: str, name: str, given: Volume) -> str:
    """For a Compose file in a release's directory."""
    home = "../.." if given["from"] in ("", app) else f"../../../{given['from']}"
    return f"{home}/data/{name}:{given['path']}{':ro' if given['read_only'] else ''}"
