# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the SQLite files of a volume by their header, and makes a consistent copy of each.

The application can replace any name with a link meanwhile, so files are opened only relative to an open directory.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import os
import pathlib
import shutil
import stat
import time
import typing as t

from ...backup_base.settings import Problem
from . import sqlite_worker
from .host import Volume, demand_space, flush, remove
from .wire import SQLITE_LOGS

HEADER = b"SQLite format 3\0"
SMALLEST_PAGE = 512
TICK = 0.05  # seconds within which two writes may give a file the same time
ATTEMPTS = 4
# A path that the backup host cannot handle would fail the backup of all volumes.
DEEPEST, LONGEST_PATH = 200, 3000
TREE = "sqlite"  # in the work directory: the copies, at their paths in the volume


class Version(t.NamedTuple):
    inode: int
    size: int
    changed: int


@dataclasses.dataclass
class Survey:
    """`databases` tells by path whether the file was in use. Otherwise its copy has the same bytes."""

    bytes: int = 0
    databases: dict[str, bool] = dataclasses.field(default_factory=dict)
    failed: dict[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class File:
    directory: int
    name: str
    status: os.stat_result

    def open(self, ending: str = "") -> t.BinaryIO:
        flags = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
        return open(os.open(self.name + ending, flags, dir_fd=self.directory), "rb")

    def is_database(self) -> bool:
        if not self.status.st_size or self.status.st_size % SMALLEST_PAGE:
            return False
        with self.open() as stream:
            return stream.read(len(HEADER)) == HEADER

    def versions(self) -> dict[str, Version]:
        """Of the file and its logs, by the ending of the name."""
        found = {}
        for ending in ("", *SQLITE_LOGS):
            with contextlib.suppress(OSError):
                status = os.lstat(self.name + ending, dir_fd=self.directory)
                if stat.S_ISREG(status.st_mode) and status.st_size:
                    found[ending] = Version(status.st_ino, status.st_size, status.st_ctime_ns)
        return found


def directories_in(folder: pathlib.Path) -> t.Iterator[tuple[str, list[str], int]]:
    """The relative path of each, the names in it, and its descriptor. Raises Problem."""
    top = str(folder.resolve(strict=True))
    for parent, folders, names, directory in os.fwalk(top):
        if parent.count("/") > DEEPEST or len(os.fsencode(parent)) > LONGEST_PATH:
            raise Problem("TOO_DEEP", f"The path that begins with {parent[:200]!r} is too long or has too many levels.")
        yield parent[len(top) + 1 :], [*names, *folders], directory


def files_in(folder: pathlib.Path) -> t.Iterator[tuple[str, File]]:
    """The regular files, by relative path. Raises Problem."""
    for parent, names, directory in directories_in(folder):
        for name in names:
            try:
                status = os.lstat(name, dir_fd=directory)
            except FileNotFoundError:
                continue
            if stat.S_ISREG(status.st_mode):
                yield os.path.join(parent, name), File(directory, name, status)


def copy_at_rest(file: File, versions: dict[str, Version], target: pathlib.Path) -> bool:
    """Takes no lock. If nothing was written meanwhile, the copy is what a crash would have left."""
    if time.time() - max(version.changed for version in versions.values()) / 1e9 < TICK:
        time.sleep(TICK)
    for ending in versions:
        try:
            with file.open(ending) as source, open(f"{target}{ending}", "wb") as copy:
                while block := source.read(4 << 20):
                    if file.versions() != versions:
                        return False
                    copy.write(block)
        except FileNotFoundError:
            return False
    return file.versions() == versions


def empty(folder: pathlib.Path) -> None:
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(0o700)


def copy_once(file: File, versions: dict[str, Version], target: pathlib.Path) -> bool:
    """Returns whether the database is in use. Raises Problem."""
    size = sum(version.size for version in versions.values())
    empty(target.parent)
    demand_space(target.parent, size, "Its copy")
    if copy_at_rest(file, versions, target):
        if len(versions) == 1:
            return False
        wrong = sqlite_worker.call(size, "recover", str(target))
    else:
        empty(target.parent)
        words = ("copy", str(file.directory), file.name, str(target))
        wrong = sqlite_worker.call(size, *words, descriptors=[file.directory])
    if wrong:
        raise Problem("SQLITE", wrong)
    return True


def cached_copy(path: str, file: File, cache: pathlib.Path, attempts: int = ATTEMPTS) -> pathlib.Path:
    """A copy is named after the state of its source. It has a suffix if that was in use. Raises Problem."""
    versions = file.versions()
    if "" not in versions:
        raise FileNotFoundError(path)
    name = hashlib.sha256(ascii((path, versions)).encode()).hexdigest()
    same, in_use, target = cache / name, cache / f"{name}.in-use", cache / "new" / "database"
    for copy in (same, in_use):
        if copy.exists():
            return copy
    status = os.lstat(file.name, dir_fd=file.directory)
    try:
        copy = in_use if copy_once(file, versions, target) else same
    except Problem:
        if attempts == 1:
            raise
        return cached_copy(path, file, cache, attempts - 1)
    os.chown(target, file.status.st_uid, file.status.st_gid)
    os.chmod(target, file.status.st_mode & 0o777)
    # rsync tells two copies apart by their time, and a write to the log does not change that of the database.
    if copy == same:
        os.utime(target, ns=(status.st_atime_ns, status.st_mtime_ns))
    flush(target)
    target.rename(copy)
    return copy


def survey(volume: Volume) -> Survey:
    """Measure the volume, and bring the copies of its databases up to date."""
    found, tree, cache = Survey(), volume.work / TREE, volume.work / "sqlite-cache"
    empty(tree)
    cache.mkdir(0o700, exist_ok=True)
    for path, file in files_in(volume.live):
        found.bytes += file.status.st_size // max(1, file.status.st_nlink)
        try:
            if file.is_database():
                copy = cached_copy(path, file, cache)
                (tree / path).parent.mkdir(parents=True, exist_ok=True)
                os.link(copy, tree / path)
                found.databases[path] = bool(copy.suffix)
        except FileNotFoundError:
            continue
        except Problem as exc:
            found.failed[path] = exc.message
    remove(cache / "new")
    for copy in cache.iterdir():
        if copy.stat().st_nlink == 1:
            copy.unlink()
    return found
