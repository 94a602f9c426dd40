# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Directories for the data of a member, and the disks that hold them.

Private to this collection.
"""

from __future__ import annotations

import json
import os
import typing as t

from .._base.tree import (
    ROOT,
    Owner,
    TreeError,
    TreeFile,
    ensure_directory,
    json_bytes,
    mount_of,
    read_file,
    resolve_owner,
    write_file,
)

# In a member's directory, what `corrente db import` has replaced. In a data directory, what a rebuild has set aside.
BEFORE_IMPORT, LOST = "before-import", ".lost"
# In a member's directory, what its containers have written outside their volumes.
KEPT_FILES = "kept-files"


def data_in(base: str) -> list[str]:
    """The names in a member's directory that hold data, saved copies or data that were set aside.

    They outlast the member's releases, and move with the platform.
    """
    if not os.path.isdir(base):
        return []
    names = os.listdir(base)
    found = {name for name in names if name.startswith("data") or name in (BEFORE_IMPORT, KEPT_FILES)}
    for path in (*(os.path.join(base, name) for name in names), *DataDirectories(base).known_mounts()):
        if path.startswith(os.path.join(base, "")) and os.path.isdir(os.path.join(path, LOST)):
            found.add(os.path.relpath(path, base).split(os.sep)[0])
    return sorted(found)


class DataDirectories:
    """The data directories of the member whose own directory is ``base``."""

    def __init__(self, base: str) -> None:
        self.base = base
        # Holds by data directory the mount point of the file system that holds it.
        self.mount_list = os.path.join(base, "mounts.json")

    def make(self, directories: list[dict[str, t.Any]], owner: Owner, check_mode: bool, volumes: t.Iterable[str] = ()) -> bool:
        """Make what is missing of the member's directory and of these, each with path, mode and owner. Returns whether anything differs.

        ``volumes`` are made elsewhere, and their mode and owner are the application's to change.
        """
        paths = [*(item["path"] for item in directories), *volumes]
        self.check_mounts(paths)
        changed = ensure_directory(self.base, 0o755, ROOT, check_mode)
        for item in directories:
            holder = resolve_owner(item["owner"]) if item["owner"] else owner
            changed |= ensure_directory(item["path"], int(item["mode"], 8), holder, check_mode)
        mounts = json_bytes({path: mount_of(path) for path in paths})
        if not check_mode and read_file(self.mount_list) != mounts:
            write_file(self.mount_list, TreeFile("mounts.json", mounts, "0644"), ROOT)
        return changed

    def check_mounts(self, paths: list[str]) -> None:
        """Data must not begin again on the system's disk where their own one is not mounted, as after a reboot: MinIO would heal a whole drive onto it."""
        known = self.known_mounts()
        for path in paths:
            mount = known.get(path, "/")
            if not os.path.ismount(mount):
                raise TreeError(
                    f"directories: {path!r} has its data on a disk of its own, and nothing is mounted on {mount!r}. Mount that disk, or an empty one in its "
                    f"place. If the data are to be stored elsewhere from now on, remove {self.mount_list}. Then run again."
                )

    def known_mounts(self) -> dict[str, str]:
        return dict(json.loads(read_file(self.mount_list) or b"{}"))

    def disks(self) -> dict[str, str]:
        """Where the disk of each data directory is mounted now. Empty where all of them are on the disk of the member's own directory."""
        mounts = {path: mount_of(path) for path in self.known_mounts()}
        return {} if {*mounts.values()} <= {mount_of(self.base)} else mounts
