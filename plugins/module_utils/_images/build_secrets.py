# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives BuildKit the secrets of a build, and keeps them out of its image."""

from __future__ import annotations

import gzip
import tarfile
import typing as t

from .layers import GZIP_MAGIC
from .layouts import BLOCK

Secrets = t.Mapping[str, str]
# A shorter value, such as a user's name, may be in an image by chance.
SHORTEST_SEARCHED = 16


def handed_over(secrets: Secrets) -> tuple[list[str], dict[str, str]]:
    """The options of `docker build`, and the variables that they name."""
    options, variables = [], {}
    for number, (name, value) in enumerate(secrets.items()):
        options.append(f"--secret=id={name},env=PLATFORM_BUILD_SECRET_{number}")
        variables[f"PLATFORM_BUILD_SECRET_{number}"] = value
    return options, variables


def first_in(read: t.Callable[[int], bytes], values: t.Mapping[str, bytes]) -> str:
    overlap, window = max(map(len, values.values())), b""
    while block := read(BLOCK):
        window = window[-overlap:] + block
        for name, value in values.items():
            if value in window:
                return name
    return ""


def stored_in(archive: str, secrets: Secrets) -> str:
    """The id of a secret that a layer or the configuration of a `docker save` has; empty if there is none."""
    stripped = {name: value.strip().encode() for name, value in secrets.items()}
    values = {name: value for name, value in stripped.items() if len(value) >= SHORTEST_SEARCHED}
    if not values:
        return ""
    with tarfile.open(archive) as saved:
        for member in filter(tarfile.TarInfo.isfile, saved):
            stream = t.cast(t.IO[bytes], saved.extractfile(member))
            is_compressed = stream.read(2) == GZIP_MAGIC
            stream.seek(0)
            if name := first_in(gzip.GzipFile(fileobj=stream).read if is_compressed else stream.read, values):
                return name
    return ""
