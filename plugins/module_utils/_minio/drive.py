# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the objects on the drive of a single node that its backup lacks, and whether a cluster has room for them.

MinIO stores an object as the directory BUCKET/KEY, whose file xl.meta is replaced at each change (cmd/xl-storage.go).

Private to this collection.
"""

from __future__ import annotations

import collections
import os
import shutil
import typing as t

META = "xl.meta"
LARGEST_SET = 16  # drives of an erasure set
IGNORED = ("probe", "ledger", "lost+found")
UNLISTED = "The bucket of {path} would not be restored. Add it to uses.s3.buckets, and deploy that on the single node."
HIDDEN = "MinIO does not list {path}, as its folder is an object too. Copy it elsewhere, and remove all its versions."
NEWER = "{path} was written after the last backup. Stop the clients of S3 that are not in platform_apps."


class Stored(t.NamedTuple):
    """``path`` is BUCKET/KEY, and ``written`` is in seconds since the epoch."""

    path: str
    written: float
    is_below_object: bool = False


def objects_on(drive: str) -> t.Iterator[Stored]:
    """Raises OSError."""
    waiting = [(name, False) for name in os.listdir(drive) if not name.startswith(".") and name not in IGNORED]
    while waiting:
        path, is_below_object = waiting.pop()
        try:
            entries = list(os.scandir(os.path.join(drive, path)))
            times = [entry.stat().st_mtime for entry in entries if entry.name == META and entry.is_file()]
        except (FileNotFoundError, NotADirectoryError):  # deleted meanwhile, or a file beside the buckets
            continue
        if times:
            yield Stored(path, times[0], is_below_object)
        waiting += [(f"{path}/{entry.name}", is_below_object or bool(times)) for entry in entries if entry.is_dir()]


def default_parity(drives: int) -> int:
    """MinIO's parity for an erasure set of so many drives, where the operator sets none."""
    return min(drives // 2, 4)


def share_of_a_drive(size: int, drives: int, parity: int | None) -> int:
    """The least bytes that each drive of a cluster gets of objects of that ``size``. Pure."""
    in_set = min(drives, LARGEST_SET)
    parity = default_parity(in_set) if parity is None else parity
    return size * in_set // (in_set - parity) // drives


def lack_of_room(drives: t.Iterable[str], share: int) -> list[str]:
    """The drives need not exist yet, and several may be on one disk. Raises OSError."""
    on_disk = collections.defaultdict(list)
    for drive in drives:
        folder = drive
        while not os.path.exists(folder):
            folder = os.path.dirname(folder)
        on_disk[os.stat(folder).st_dev].append((drive, folder))
    found = []
    for group in on_disk.values():
        needed, free = share * len(group), shutil.disk_usage(group[0][1]).free
        if needed > free:
            names = ", ".join(drive for drive, _folder in group)
            found.append(f"The objects need {needed >> 20} MiB in {names}, where {free >> 20} MiB are free.")
    return found


def problems(objects: t.Iterable[Stored], buckets: t.Container[str], moment: float | None) -> list[str]:
    """One example for each bucket and cause. The backup has ``buckets`` as of ``moment``. Pure."""
    found: dict[tuple[str, str], str] = {}
    for stored in objects:
        bucket = stored.path.partition("/")[0]
        if bucket not in buckets:
            cause = UNLISTED
        elif stored.is_below_object:
            cause = HIDDEN
        elif moment is not None and stored.written > moment:
            cause = NEWER
        else:
            continue
        found.setdefault((bucket, cause), cause.format(path=repr(stored.path)))
    return sorted(found.values())
