# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the files that an application's container has written outside its volumes, until a volume takes them.

They are hard links into the container's layer, so keeping them needs neither time nor room. Private to this collection.
"""

from __future__ import annotations

import collections
import contextlib
import errno
import functools
import glob
import os
import pathlib
import shutil
import stat
import time
import typing as t

from .._base.files import Json, read_json, sync_directory, write_json
from .._base.points import KEPT_DAYS
from .._base.tree import TreeError
from .data_directories import KEPT_FILES
from .stray_files import ancestors, folder_for
from .writable_layer import Layer, files_below, is_same

DAY, MIB = 86400, 2**20
PARTIAL = ".partial"
# What a copy into a volume leaves free on its disk.
SPARE_BYTES = 512 * MIB


class Kept(t.TypedDict):
    """The record of one container's files. They are whole if their ``directory`` exists.

    ``directory`` is empty if the container's files could not be read.
    """

    directory: str
    until: float
    size: int
    # The number of files by folder, and the folders that cannot be a volume.
    folders: dict[str, int]
    unfit: list[str]
    # The application's volumes on this host, by their path in its containers.
    volumes: dict[str, str]


def mounted_volumes(container: Json) -> dict[str, str]:
    """Returns the directories that a container from `docker inspect` can write to, by their path in it."""
    binds = [each for each in container["Mounts"] if each["Type"] == "bind" and each["RW"]]
    return {each["Destination"]: each["Source"] for each in binds}


def delete(directory: str) -> None:
    """Deletes kept files. What is half deleted does not look whole."""
    shutil.rmtree(directory + PARTIAL, ignore_errors=True)
    with contextlib.suppress(FileNotFoundError):
        os.rename(directory, directory + PARTIAL)
    shutil.rmtree(directory + PARTIAL, ignore_errors=True)


def take_rights(handle: int, original: os.stat_result) -> None:
    os.fchown(handle, original.st_uid, original.st_gid)
    os.fchmod(handle, original.st_mode & 0o3777 | os.fstat(handle).st_mode & stat.S_ISGID)


def add_file(source: str, path: str, target: str, may_copy: bool) -> None:
    """Gives the directory ``target`` the file ``path`` of ``source``, with its folders. It replaces nothing.

    It follows no link in ``target``, to which a running application may write.
    """
    with contextlib.ExitStack() as handles:
        folder = os.open(target, os.O_DIRECTORY)
        handles.callback(os.close, folder)
        for step in ancestors(path):
            with contextlib.suppress(FileExistsError):
                os.mkdir(os.path.basename(step), 0o700, dir_fd=folder)
            folder = os.open(os.path.basename(step), os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=folder)
            handles.callback(os.close, folder)
            # It is new, or a killed run has made it.
            if os.fstat(folder).st_uid == os.geteuid() and os.fstat(folder).st_mode & 0o777 == 0o700:
                take_rights(folder, os.lstat(source + step))
        try:
            os.link(source + path, os.path.basename(path), dst_dir_fd=folder, follow_symlinks=False)
        except OSError as error:
            if error.errno != errno.EXDEV or not may_copy:
                raise
            copy_file(source + path, folder)


def copy_file(path: str, folder: int) -> None:
    """Copies a file to another disk, where it gets its name when it is whole."""
    original, disk = os.lstat(path), os.statvfs(folder)
    if disk.f_bavail * disk.f_frsize < original.st_size + SPARE_BYTES:
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
    with open(os.open(".", os.O_TMPFILE | os.O_WRONLY, 0o600, dir_fd=folder), "wb") as copy, open(path, "rb") as stream:
        shutil.copyfileobj(stream, copy)
        copy.flush()
        take_rights(copy.fileno(), original)
        os.utime(copy.fileno(), ns=(original.st_atime_ns, original.st_mtime_ns))
        os.fsync(copy.fileno())
        os.link(f"/proc/self/fd/{copy.fileno()}", os.path.basename(path), dst_dir_fd=folder)


def fill_volume(directory: str, top: str, volume: str, others: t.Container[str]) -> list[str]:
    """Gives the volume at the path ``top`` its files of a kept ``directory``. Returns those that are now in both.

    Files may belong together, as a database and its log do. So it adds none if it has another file under one's name.
    ``others`` are the paths of all volumes, which may be inside this one.
    """
    source = directory + top
    paths = list(files_below(source, lambda folder: top + folder in others)) if os.path.isdir(source) else []
    there = {path for path in paths if os.path.lexists(volume + path)}
    if not all(is_same(os.lstat(source + path), os.lstat(volume + path)) for path in there):
        return []
    for path in sorted(set(paths) - there):
        add_file(source, path, volume, may_copy=True)
    return [source + path for path in paths]


class KeptFiles:
    """The kept files of the member whose own directory is ``base``."""

    def __init__(self, base: str) -> None:
        self.base, self.folder = base, pathlib.Path(base, KEPT_FILES)

    def records(self) -> dict[pathlib.Path, Kept]:
        """Returns all records by their file, the newest first."""
        found = {file: t.cast(Kept, read_json(file)) for file in self.folder.glob("[!.]*.json")}
        return dict(sorted(found.items(), key=lambda item: -item[1]["until"]))

    def whole(self) -> dict[pathlib.Path, Kept]:
        return {file: kept for file, kept in self.records().items() if os.path.isdir(kept["directory"])}

    def keep(self, container: Json) -> None:
        """Keeps the data of a stopped container from `docker inspect`. Raises OSError."""
        layer, name = Layer(container), container["Id"][:12]
        file = self.folder / f"{name}.json"
        paths = list(layer.data()) if layer.upper else []
        if layer.upper and not paths:
            return
        has_program = functools.lru_cache(maxsize=None)(layer.has_program)
        folders = collections.Counter(folder_for(path, has_program) for path in paths)
        kept = Kept(
            directory="",
            until=time.time() + DAY * (KEPT_DAYS if paths else 1),
            size=sum(os.lstat(layer.upper + path).st_blocks * 512 for path in paths),
            folders={folder: count for (folder, _fits), count in folders.items()},
            unfit=[folder for folder, fits in folders if not fits],
            volumes=mounted_volumes(container),
        )
        self.folder.mkdir(0o700, parents=True, exist_ok=True)
        if not paths:
            write_json(file, dict(kept))
            return
        try:
            self.link(layer, paths, file, {**kept, "directory": str(self.folder / name)})
        except OSError as error:
            if error.errno != errno.EXDEV:
                raise
            # Docker has a disk of its own. The layers are in its directory overlay2/ID/diff, or snapshots/ID/fs.
            beside = pathlib.Path(layer.upper).parents[2] / f"platform-{KEPT_FILES}"
            beside.mkdir(0o700, exist_ok=True)
            self.link(layer, paths, file, {**kept, "directory": str(beside / name)})

    def link(self, layer: Layer, paths: list[str], file: pathlib.Path, kept: Kept) -> None:
        """Links the files under another name, and renames that. Until then the container has them."""
        partial = kept["directory"] + PARTIAL
        delete(kept["directory"])
        write_json(file, dict(kept))
        os.mkdir(partial, 0o700)
        try:
            for path in paths:
                add_file(layer.upper, path, partial, may_copy=False)
        except OSError:
            shutil.rmtree(partial, ignore_errors=True)
            raise
        os.sync()
        os.rename(partial, kept["directory"])
        sync_directory(os.path.dirname(partial))

    def fill(self, path: str, volume: str, others: t.Container[str]) -> None:
        """Gives a new volume the files that were kept from its ``path``. They stay here too, until `hand_over`."""
        try:
            for kept in self.whole().values():
                fill_volume(kept["directory"], path, volume, others)
        except OSError as error:
            shutil.rmtree(volume, ignore_errors=True)
            cause = f"The new volume at {path} cannot take the files that were kept for it: {error.strerror}"
            raise TreeError(f"{cause}. Nothing was changed. Make room in {os.path.dirname(volume)}.") from error

    def hand_over(self, volumes: t.Mapping[str, str]) -> None:
        """Moves files to the ``volumes`` that the application has now. What cannot be moved stays, and is reported."""
        for file, kept in self.whole().items():
            for path, volume in volumes.items():
                with contextlib.suppress(OSError):
                    if moved := fill_volume(kept["directory"], path, volume, volumes):
                        os.sync()
                    for each in moved:
                        os.unlink(each)
            left: t.Counter[str] = collections.Counter()
            size = 0
            for path in files_below(kept["directory"]):
                left[next((each for each in reversed(ancestors(path)) if each in kept["folders"]), "/")] += 1
                size += os.lstat(kept["directory"] + path).st_blocks * 512
            if left:
                write_json(file, {**kept, "folders": dict(left), "size": size, "volumes": dict(volumes)})
            else:
                delete(kept["directory"])
                file.unlink()

    def check_room(self) -> None:
        """Refuses another release when the kept files take more room than their disk has left. Raises TreeError."""
        kept = self.whole().values()
        size, directories = sum(each["size"] for each in kept), [each["directory"] for each in kept]
        if directories and size > (free := shutil.disk_usage(directories[0]).free):
            raise TreeError(
                f"The files that earlier releases wrote outside their volumes take {size // MIB} MiB, and their disk "
                f"has {free // MIB} MiB left. Nothing was changed. Add a volume for their folder, or copy what you "
                f"need and delete them on the host: sudo rm -r {' '.join(directories)}"
            )


def members(root: str) -> list[KeptFiles]:
    """Returns the members that have kept files, also those that were removed."""
    return [KeptFiles(os.path.dirname(path)) for path in sorted(glob.glob(f"{glob.escape(root)}/*/{KEPT_FILES}"))]


def listed(root: str) -> dict[str, list[Kept]]:
    """Returns by application what a run has to report."""
    found = {}
    for member in members(root):
        unread = [each for each in member.records().values() if not each["directory"] and each["until"] > time.time()]
        if records := [*member.whole().values(), *unread]:
            found[os.path.basename(member.base)] = records
    return found


def expire(root: str, now: float) -> None:
    """Deletes the files whose time has passed."""
    for member in members(root):
        for file, kept in member.records().items():
            if kept["until"] < now:
                if kept["directory"]:
                    delete(kept["directory"])
                file.unlink()
        with contextlib.suppress(OSError):
            member.folder.rmdir()
