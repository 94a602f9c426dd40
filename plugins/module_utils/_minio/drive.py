# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the objects on the drive of a single node that its backup lacks.

MinIO stores an object as the directory BUCKET/KEY, whose file xl.meta is replaced at each change (cmd/xl-storage.go).

Private to this collection.
"""

from __future__ import annotations

import os
import typing as t

META = "xl.meta"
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
