# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a disk is full, and the file that keeps some space for that day. Private to this collection."""

from __future__ import annotations

import contextlib
import glob
import os
import typing as t

from .._base import docker
from .._base.files import read_json, text_of
from .._base.tree import mount_of

MIB = 2**20
RESERVE_FILE, RESERVE = ".reserve", 128 * MIB
# The alert DiskExhausted has the same limits. The first is above the reserve, so that using it hides nothing.
LEAST_BYTES, LEAST_SHARE, LEAST_INODES = 512 * MIB, 0.05, 1000


def shortage(disk: os.statvfs_result) -> str:
    """What is left of a full disk. Empty if it is not full."""
    free = disk.f_bavail * disk.f_frsize
    if free < LEAST_BYTES and disk.f_bavail < LEAST_SHARE * disk.f_blocks:
        return f"{free // MIB} MiB"
    return f"{disk.f_favail} inodes" if disk.f_files and disk.f_favail < LEAST_INODES else ""


def one_on_each_disk(paths: t.Iterable[str]) -> list[str]:
    found: dict[int, str] = {}
    for path in filter(os.path.isdir, paths):
        found.setdefault(os.stat(path).st_dev, path)
    return list(found.values())


def problems(paths: t.Iterable[str]) -> list[str]:
    found = []
    for path in one_on_each_disk(paths):
        if left := shortage(os.statvfs(path)):
            found.append(f"The disk of {mount_of(path)} is full: {left} are free.")
    return found


def needed_by_rollouts(root: str) -> list[str]:
    return [root, *docker.engine_directories(docker.engine_answer("/info"), text_of(docker.CONTAINERD_CONFIG))]


def in_use(root: str) -> list[str]:
    """Directories on all disks that the platform writes to."""
    found = [*needed_by_rollouts(root), "/var/lib"]
    for file in glob.glob(f"{glob.escape(root)}/*/mounts.json"):
        found += read_json(file, {})
    return found


def reserves_of(root: str) -> list[str]:
    """The links to them spare each run a question to the engine."""
    return [os.path.realpath(link) for link in glob.glob(f"{glob.escape(root)}/journal/reserve-*")]


def holds_space(path: str) -> bool:
    """Tells whether a reserve is whole. A copy of the disk may have made it a sparse file, which frees nothing."""
    return os.path.exists(path) and os.stat(path).st_blocks * 512 >= RESERVE


def keep_reserves(root: str) -> None:
    if (known := reserves_of(root)) and all(map(holds_space, known)):
        return
    for number, directory in enumerate(one_on_each_disk(needed_by_rollouts(root))):
        disk, path = os.statvfs(directory), os.path.join(directory, RESERVE_FILE)
        if disk.f_bavail * disk.f_frsize > LEAST_BYTES + RESERVE:
            # Some file systems cannot set space aside.
            with contextlib.suppress(OSError), open(path, "ab") as stream:
                os.posix_fallocate(stream.fileno(), 0, RESERVE)
                os.symlink(path, f"{root}/journal/reserve-{number}")


def use_reserves(root: str) -> None:
    """Frees those on disks that are too full for a rollback."""
    for path in reserves_of(root):
        with contextlib.suppress(FileNotFoundError):
            disk = os.statvfs(path)
            if disk.f_bavail * disk.f_frsize < RESERVE // 2:
                os.unlink(path)
