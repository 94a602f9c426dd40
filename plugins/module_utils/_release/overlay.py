# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads an image's files where the storage driver overlay2 has them, without a container.

The rules are those of the kernel's overlay file system. No symbolic link is followed.

Private to this collection.
"""

from __future__ import annotations

import json
import os
import re
import typing as t

from .._base import docker
from .._base.files import text_of

CAP_SYS_ADMIN = 21
OPAQUE = "trusted.overlay.opaque"
# These say nothing about which files are visible, or where their content is.
HARMLESS = {f"trusted.overlay.{name}" for name in ("impure", "nlink", "origin", "protattr", "uuid")}
# What the layers have under one name, from the top down. Only a directory has more than one entry.
Entries = t.List["os.DirEntry[str]"]


class NeedsContainer(Exception):
    """Only the engine can tell what a container of the image sees."""


class File(t.NamedTuple):
    """``path`` is that in the image, and ``stored`` that on the host."""

    path: str
    stored: str
    size: int


def sees_trusted_attributes() -> bool:
    """The kernel hides them without an error, also from the root of a user namespace."""
    capabilities = re.search(r"CapEff:\s*(\w+)", text_of("/proc/self/status"))
    is_capable = bool(capabilities and int(capabilities[1], 16) >> CAP_SYS_ADMIN & 1)
    return is_capable and text_of("/proc/self/uid_map").split() == ["0", "0", "4294967295"]


def layers_of(image: str) -> list[str]:
    """Their directories, from the top down."""
    try:
        driver = json.loads(docker.run("image", "inspect", "--format", "{{json .GraphDriver}}", image).out)
        if driver["Name"] == "overlay2" and sees_trusted_attributes():
            return [driver["Data"]["UpperDir"], *filter(None, driver["Data"].get("LowerDir", "").split(":"))]
    except (ValueError, LookupError, TypeError):
        pass
    raise NeedsContainer(f"the layers of {image} are not in directories that can be read")


def check_attributes(stored: str) -> set[str]:
    """Returns the overlay's attributes. A renamed directory, or a file with its content elsewhere, has unknown ones."""
    names = os.listxattr(stored, follow_symlinks=False)
    found = {name for name in names if name.startswith(("trusted.overlay.", "user.overlay."))} - HARMLESS
    if found and (found != {OPAQUE} or os.getxattr(stored, OPAQUE, follow_symlinks=False) != b"y"):
        raise NeedsContainer(f"{stored} has {', '.join(sorted(found))}")
    return found


def listed(directories: t.Iterable[str]) -> dict[str, Entries]:
    found: dict[str, Entries] = {}
    for directory in directories:
        with os.scandir(directory) as entries:
            for entry in entries:
                found.setdefault(entry.name, []).append(entry)
    return found


def merged(entries: Entries) -> list[str]:
    """The directories that show as one. Anything else hides those below it, as the device for a deleted file does."""
    found = []
    for entry in entries:
        if not entry.is_dir(follow_symlinks=False):
            break
        found.append(entry.path)
        if OPAQUE in check_attributes(entry.path):
            break
    return found


def files_in(layers: list[str], enters: t.Callable[[str], bool], wants: t.Callable[[str], bool]) -> list[File]:
    """The regular files, in the order of `docker cp`. Both functions take a path in the image. Raises OSError too."""
    found, waiting = [], [("", layers)]
    while waiting:
        folder, directories = waiting.pop()
        for name, entries in listed(directories).items():
            path, top = f"{folder}/{name}", entries[0]
            if top.is_dir(follow_symlinks=False):
                if enters(path):
                    waiting.append((path, merged(entries)))
            elif top.is_file(follow_symlinks=False) and wants(path):
                check_attributes(top.path)
                status = top.stat(follow_symlinks=False)
                # `docker cp` gives the content only under the first name, which may be anywhere in the image.
                if status.st_nlink > 1:
                    raise NeedsContainer(f"{path} has several names")
                found.append(File(path, top.path, status.st_size))
    return sorted(found, key=lambda file: os.fsencode(file.path).split(b"/"))


def text_in_etc(layers: list[str], name: str) -> str:
    """Empty if there is no such file. Raises OSError too."""
    folder = listed(layers).get("etc", [])
    entries = listed(merged(folder)).get(name, [])
    if any(entry.is_symlink() for entry in (*folder[:1], *entries[:1])):
        raise NeedsContainer(f"/etc/{name} is behind a symbolic link")
    if not entries or not entries[0].is_file(follow_symlinks=False):
        return ""
    check_attributes(entries[0].path)
    with open(entries[0].path, "rb") as stream:
        return stream.read().decode("utf-8", "surrogateescape")
