# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what a container has written, where the overlay file system stores it on the host.

`docker diff` would compare the whole image. Private to this collection.
"""

from __future__ import annotations

import os
import re
import subprocess
import typing as t

from .._base.files import Json
from . import stray_files
from .model import moment

# An image has these to keep a folder that is otherwise empty.
PLACEHOLDER = re.compile(r"\..*|README.*|index\.html")


def files_below(top: str, skips: t.Callable[[str], bool] = lambda _folder: False) -> t.Iterator[str]:
    """Yields the regular files, each as a path in which ``top`` is the root. It follows no link."""
    waiting = [""]
    while waiting:
        folder = waiting.pop()
        with os.scandir(top + folder) as entries:
            for entry in entries:
                path = f"{folder}/{entry.name}"
                if entry.is_file(follow_symlinks=False):
                    yield path
                elif entry.is_dir(follow_symlinks=False) and not skips(path):
                    waiting.append(path)


def is_same(one: os.stat_result, other: os.stat_result) -> bool:
    return (one.st_size, one.st_mtime_ns) == (other.st_size, other.st_mtime_ns)


def snapshot_of(container: Json) -> dict[str, str]:
    """Returns the directories of a container in containerd's image store, by the keys that overlay2 has for them."""
    words = ["ctr", "--namespace", "moby", "snapshots", "--snapshotter", "overlayfs", "mounts", "/", container["Id"]]
    try:
        # It only prints the command that would mount them.
        printed = subprocess.run(words, capture_output=True, text=True, timeout=60, check=False).stdout
    except (OSError, subprocess.TimeoutExpired):
        return {}
    return {f"{kind.title()}Dir": paths for kind, paths in re.findall(r"\b(upper|lower)dir=([^,\s]+)", printed)}


class Layer:
    """The writable layer of a container from `docker inspect`. ``upper`` is empty with another storage driver."""

    def __init__(self, container: Json) -> None:
        known = (container.get("GraphDriver") or {}).get("Data") or {}
        known = snapshot_of(container) if container["Driver"] == "overlayfs" else known
        self.upper: str = known.get("UpperDir", "")
        self.lower = [os.path.realpath(path) for path in known.get("LowerDir", "").split(":") if path]
        self.created = moment(container["Created"]) or 0.0
        self.started = moment(container["State"]["StartedAt"]) or 0.0

    def in_image(self, path: str) -> list[str]:
        """Returns where the image's layers have a path, unless a link leads there."""
        places = (layer + path for layer in self.lower)
        return [place for place in places if os.path.lexists(place) and os.path.realpath(place) == place]

    def has_program(self, folder: str) -> bool:
        paths = (path for place in self.in_image(folder) if os.path.isdir(place) for path in files_below(place))
        return any(not PLACEHOLDER.fullmatch(os.path.basename(path)) for path in paths)

    def data(self) -> t.Iterator[str]:
        """Yields the paths of the files that are data."""
        for path in files_below(self.upper, stray_files.is_scratch):
            status = os.lstat(self.upper + path)
            # A copy may have the time of its original.
            is_old = status.st_mtime < self.created
            written = status.st_ctime if is_old else status.st_mtime
            at_start = any(-1 <= written - start <= stray_files.START_SECONDS for start in (self.created, self.started))
            if not stray_files.is_data(stray_files.Written(path, status.st_size, at_start)):
                continue
            # A new owner or mode brings a file of the image into this layer too.
            if not (is_old and any(is_same(status, os.lstat(place)) for place in self.in_image(path))):
                yield path
