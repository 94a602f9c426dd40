# SPDX-License-Identifier: GPL-3.0-or-later
"""A local copy of a volume that catches up quickly.

The application can replace any name with a link meanwhile. So files are opened only relative to an open directory,
their copies are stored by inode, and the tree is made of hard links to those when the copying has ended.
"""

from __future__ import annotations

import contextlib
import errno
import fcntl
import json
import os
import pathlib
import stat
import time
import typing as t

from .host import Volume, demand_space, remove
from .sqlite_copies import File, directories_in

TREE = "snapshot"  # in the work directory
BLOCK = 256 << 10
FICLONE = 0x40049409  # ioctl_ficlone(2)
# A file's time is set before a write ends. Only a time that is this many nanoseconds old stands for its content.
SETTLED = 1_000_000_000
MILLISECOND = 1_000_000
BOOT = pathlib.Path("/proc/sys/kernel/random/boot_id")


class Item(t.NamedTuple):
    """A directory, a regular file, or a symbolic link with its ``target``."""

    status: os.stat_result
    target: str = ""
    attributes: t.Sequence[tuple[str, bytes]] = ()


def key_of(status: os.stat_result) -> str:
    return f"{status.st_dev}-{status.st_ino}"


def version_of(status: os.stat_result) -> list[int]:
    return [status.st_ino, status.st_size, status.st_ctime_ns]


def entries_in(folder: pathlib.Path) -> t.Iterator[tuple[str, File]]:
    """By relative path. A directory comes before its content, with the name "."."""
    for parent, names, directory in directories_in(folder):
        yield parent, File(directory, ".", os.fstat(directory))
        for name in names:
            try:
                status = os.lstat(name, dir_fd=directory)
            except FileNotFoundError:
                continue
            if stat.S_ISREG(status.st_mode) or stat.S_ISLNK(status.st_mode):
                yield os.path.join(parent, name), File(directory, name, status)


def item_of(file: File) -> Item:
    if stat.S_ISLNK(file.status.st_mode):
        return Item(file.status, os.readlink(file.name, dir_fd=file.directory))
    path, attributes = f"/proc/self/fd/{file.directory}/{file.name}", []
    for name in os.listxattr(path, follow_symlinks=False):
        if name.startswith(("user.", "system.posix_acl_")):
            attributes.append((name, os.getxattr(path, name, follow_symlinks=False)))
    return Item(file.status, "", attributes)


def update(source: t.BinaryIO, size: int, target: pathlib.Path) -> None:
    """XFS and Btrfs share the blocks, which takes no time. Elsewhere only the blocks that differ are written."""
    with open(os.open(target, os.O_RDWR | os.O_CREAT, 0o600), "r+b") as copy:
        copy.truncate(size)
        with contextlib.suppress(OSError):
            fcntl.ioctl(copy, FICLONE, source.fileno())
            return
        for offset in range(0, size, BLOCK):
            block = os.pread(source.fileno(), BLOCK, offset)
            if block != os.pread(copy.fileno(), BLOCK, offset):
                copy.seek(offset)
                copy.write(block)


class Mirror:
    """``copied`` has by inode the version of its copy, or an empty list if that is not certain, and when it was made."""

    def __init__(self, volume: Volume) -> None:
        self.volume, self.cache = volume, volume.work / "snapshot-cache"
        self.index = volume.work / "snapshot.json"
        self.items: dict[str, Item] = {}
        self.copied: dict[str, tuple[list[int], int]] = {}
        # The copies are never synced to the disk, so those from before the host's last start are compared again.
        with contextlib.suppress(FileNotFoundError, ValueError):
            self.copied = json.loads(self.index.read_bytes()).get(BOOT.read_text(), {})
        self.index.unlink(missing_ok=True)
        remove(volume.work / TREE)
        self.cache.mkdir(0o700, exist_ok=True)
        self.keep_only({key_of(file.status) for _path, file in entries_in(volume.live)})

    def keep_only(self, keys: t.Container[str]) -> None:
        present = set(os.listdir(self.cache))
        for key in present:
            if key not in keys:
                (self.cache / key).unlink()
        self.copied = {key: found for key, found in self.copied.items() if key in keys and key in present}

    def copy(self, file: File, is_paused: bool) -> None:
        key, began = key_of(file.status), time.time_ns()
        target = self.cache / key
        growth = file.status.st_size - (target.stat().st_size if target.exists() else 0)
        demand_space(self.cache, growth, f"A copy of {self.volume}")
        is_certain = not is_paused and file.status.st_ctime_ns < began - SETTLED
        with file.open() as source:
            if key_of(os.fstat(source.fileno())) != key:
                raise FileNotFoundError(errno.ENOENT, "replaced")
            # A write through mmap changes the file's time only if its page was clean.
            if is_certain:
                os.fdatasync(source.fileno())
            update(source, file.status.st_size, target)
        self.copied[key] = version_of(file.status) if is_certain else [], began

    def catch_up(self, is_paused: bool = False) -> bool:
        """True if nothing has changed since the round before. The copy then shows the instant between the two."""
        before, self.items, is_same = self.items, {}, True
        for path, file in entries_in(self.volume.live):
            version = version_of(file.status)
            is_known = path in before and version_of(before[path].status) == version
            try:
                if stat.S_ISREG(file.status.st_mode) and version not in self.copied.get(key_of(file.status), ()):
                    is_known = False
                    self.copy(file, is_paused)
                self.items[path] = before[path] if is_known else item_of(file)
            except OSError as error:
                # The application has removed or replaced it.
                if is_paused or error.errno not in (errno.ENOENT, errno.ELOOP, errno.EISDIR, errno.ENODATA):
                    raise
            is_same = is_same and is_known
        return is_same and before.keys() == self.items.keys()

    def publish(self) -> None:
        """Makes the tree that the backup host reads."""
        partial = self.volume.work / f"{TREE}.partial"
        remove(partial)
        for path, item in self.items.items():
            if stat.S_ISDIR(item.status.st_mode):
                (partial / path).mkdir(0o700)
            elif item.target:
                (partial / path).symlink_to(item.target)
            else:
                (partial / path).hardlink_to(self.cache / key_of(item.status))
        for path, item in self.items.items():
            self.describe(partial / path, item)
        self.keep_only({key_of(item.status) for item in self.items.values()})
        self.index.write_text(json.dumps({BOOT.read_text(): self.copied}))
        partial.rename(self.volume.work / TREE)

    def describe(self, path: pathlib.Path, item: Item) -> None:
        status, changed = item.status, item.status.st_mtime_ns
        os.chown(path, status.st_uid, status.st_gid, follow_symlinks=False)
        if not item.target:
            for name in os.listxattr(path):
                if not name.startswith("security."):
                    os.removexattr(path, name)
            for name, value in item.attributes:
                os.setxattr(path, name, value)
            os.chmod(path, stat.S_IMODE(status.st_mode))
        # rsync tells two copies apart by their time, which a write through mmap may have left as it was.
        if stat.S_ISREG(status.st_mode):
            changed += self.copied[key_of(status)][1] % MILLISECOND - changed % MILLISECOND
        os.utime(path, ns=(changed, changed), follow_symlinks=False)
