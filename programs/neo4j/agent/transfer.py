# SPDX-License-Identifier: GPL-3.0-or-later
"""What the backup host and a member send each other: messages as lines of JSON, and directories, of which only the files that differ travel."""

from __future__ import annotations

import io
import json
import os
import pathlib
import shutil
import stat
import typing as t

from ...backup_base import settings
from ...backup_base.settings import Json, Problem, message_in

Listing = dict[str, list[int]]  # by relative path: bytes, and a time in nanoseconds that tells one content from another
Stream = io.BufferedIOBase

# The directories of the graph below a server's data directory. The database `system` has the users, which come from the inventory.
PARTS = ("databases/neo4j", "transactions/neo4j")
LONGEST = 64 << 20  # bytes of a message


def say(stream: Stream, message: Json) -> None:
    stream.write(json.dumps(message).encode() + b"\n")
    stream.flush()


def hear(stream: Stream) -> Json:
    """The next message. Raises Problem where the other side reports one, or is gone."""
    line = stream.readline(LONGEST)
    if not line.endswith(b"\n"):
        raise Problem("GONE", "The connection ended without an answer.")
    return message_in(line)


def files(folder: pathlib.Path) -> t.Iterator[tuple[str, os.stat_result]]:
    """The regular files below a directory, by relative path. A running server may remove one meanwhile."""
    for parent, _folders, names in os.walk(folder):
        for name in names:
            path = os.path.join(parent, name)
            try:
                found = os.lstat(path)
            except FileNotFoundError:
                continue
            if stat.S_ISREG(found.st_mode):
                yield os.path.relpath(path, folder), found


def listing(folder: pathlib.Path) -> Listing:
    return {name: [found.st_size, found.st_mtime_ns] for name, found in files(folder)}


def remove_others(folder: pathlib.Path, wanted: t.Container[str]) -> None:
    """Remove the files that are not wanted, and directories that are empty then: Neo4j takes one for a damaged index."""
    for name in [name for name, _found in files(folder) if name not in wanted]:
        (folder / name).unlink()
    for parent, _folders, _names in os.walk(folder, topdown=False):
        if parent != str(folder) and not os.listdir(parent):
            os.rmdir(parent)


def demand_room(folder: pathlib.Path, count: int) -> None:
    """A copy must never fill the disk of a running server. Raises Problem."""
    disk = shutil.disk_usage(folder)
    reserve = settings.reserve(disk.total)
    if count > 0 and disk.free - count < reserve:
        raise Problem("FULL", f"The copy of the graph needs {count} more bytes in {folder.resolve()}. {disk.free} are free, and {reserve} must stay free.")


def send(stream: Stream, folder: pathlib.Path) -> None:
    """Offer a directory that nobody changes, and send the files that the other side asks for."""
    offered = listing(folder)
    say(stream, {"files": offered})
    for name in hear(stream)["wanted"]:
        if name not in offered:
            raise Problem("REFUSED", f"{name!r} was not offered.")
        with open(folder / name, "rb") as file:
            shutil.copyfileobj(file, stream, 1 << 20)
    stream.flush()


def receive(stream: Stream, folder: pathlib.Path) -> Listing:
    """Make the directory equal to the one that is offered. A file gets its time once it is whole, so the next call completes one that was killed."""
    offered: Listing = hear(stream)["files"]
    for name in offered:
        if {"", ".", ".."} & set(name.split("/")):
            raise Problem("REFUSED", f"{name!r} is no path inside the directory.")
    folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    remove_others(folder, offered)
    there = listing(folder)
    wanted = [name for name in offered if there.get(name) != offered[name]]
    demand_room(folder, sum(offered[name][0] - there.get(name, [0])[0] for name in wanted))
    say(stream, {"wanted": wanted})
    for name in wanted:
        (left, stamp), path = offered[name], folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        with open(path, "wb") as file:
            while left > 0:
                piece = stream.read(min(left, 1 << 20))
                if not piece:
                    raise Problem("GONE", f"The connection ended in the middle of {name}.")
                left -= file.write(piece)
            file.flush()
            os.fsync(file.fileno())
        os.utime(path, ns=(stamp, stamp))
    return offered
