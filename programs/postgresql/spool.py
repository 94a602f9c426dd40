# SPDX-License-Identifier: GPL-3.0-or-later
"""The directory into which PostgreSQL's log is streamed. A backup links its files into the set.

A chain is a log without a break, in a directory `wal-*`. `chain.json` names the current one.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import pathlib
import secrets
import shutil

from ..backup_base.settings import Json, read, write
from . import wal


@dataclasses.dataclass(frozen=True)
class Chain:
    """`cause` says why it does not continue the chain before it."""

    folder: pathlib.Path
    system: str
    cause: str = ""

    def segments(self) -> list[tuple[int, int, pathlib.Path]]:
        """Timeline, number and file of each, the newest last."""
        found = []
        for file in self.folder.glob("*"):
            number = wal.number_of(file.name)
            if number is not None:
                found.append((int(file.name[:8], 16), number, file))
        return sorted(found)

    def read(self, timeline: int, begin: int, end: int) -> bytes:
        """A part of one segment; nothing if that is missing."""
        name = wal.name_of(timeline, begin // wal.SEGMENT)
        # In the order in which pg_receivewal renames it.
        for file in (self.folder / f"{name}.partial", self.folder / name):
            with contextlib.suppress(FileNotFoundError), file.open("rb") as stream:
                stream.seek(begin % wal.SEGMENT)
                return stream.read(end - begin)
        return b""

    def end(self) -> wal.Log | None:
        """None while nothing has been collected."""
        for timeline, number, _file in reversed(self.segments()):
            # In parts, since the collector runs all the time and should stay small.
            for begin in reversed(range(number * wal.SEGMENT, (number + 1) * wal.SEGMENT, 2**20)):
                if used := len(self.read(timeline, begin, begin + 2**20).rstrip(b"\0")):
                    return wal.Log(self.system, timeline, begin + used)
        return None

    def rewind(self, timeline: int, position: int) -> None:
        """Make pg_receivewal go on at the segment of this position. It begins after the newest complete one."""
        last = position // wal.SEGMENT
        for line, number, file in reversed(self.segments()):
            if (line, number) > (timeline, last):
                file.unlink()
            elif (line, number) == (timeline, last) and not file.suffix:
                # The set may have a link to this file, which must not be written to.
                copy(file, file.with_suffix(".partial"))
                file.unlink()

    def keep_from(self, first: int) -> None:
        for _timeline, number, file in self.segments():
            if number < first:
                file.unlink(missing_ok=True)


def copy(source: pathlib.Path, target: pathlib.Path) -> None:
    """The target is the old file or the whole new one, also after a power cut."""
    new = target.with_name(".new")
    with source.open("rb") as original, new.open("wb") as stream:
        shutil.copyfileobj(original, stream)
        stream.flush()
        os.fsync(stream.fileno())
    new.replace(target)


def take(name: str, source: pathlib.Path, target: pathlib.Path) -> str:
    """Put a file of the log into another directory, if the source has it. Returns its name there. A segment that still grows is copied."""
    partial = f"{name}.partial"
    if not (target / name).exists():
        with contextlib.suppress(FileNotFoundError):
            copy(source / partial, target / partial)
            return partial
        try:
            os.link(source / name, target / name)
        except FileNotFoundError:
            return name
    (target / partial).unlink(missing_ok=True)
    return name


class Spool:
    def __init__(self, home: pathlib.Path) -> None:
        """`home` is the set."""
        self.home, self.folder = home, home.with_name(f"{home.name}-wal")
        self.lock, self.problem = self.folder.with_suffix(".lock"), self.folder / "problem.json"

    def current(self) -> Chain | None:
        found = read(self.folder / "chain.json")
        return Chain(self.folder / found["name"], found["system"], found["cause"]) if found else None

    def chain_of(self, manifest: Json) -> Chain:
        return Chain(self.folder / manifest["wal"], manifest["system"])

    def use(self, chain: Chain) -> Chain:
        write(self.folder / "chain.json", json.dumps({"name": chain.folder.name, "system": chain.system, "cause": chain.cause}))
        chain.folder.mkdir(exist_ok=True, mode=0o700)
        return chain

    def begin(self, system: str, cause: str) -> Chain:
        return self.use(Chain(self.folder / f"wal-{secrets.token_hex(4)}", system, cause))

    def adopt(self, manifest: Json) -> Chain:
        """Continue a set that has no spool, as those of format version 2."""
        chain, stored = self.chain_of(manifest), Chain(self.home / manifest["wal"], manifest["system"])
        chain.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        for _timeline, _number, file in stored.segments():
            take(file.stem, stored.folder, chain.folder)
        return self.use(chain)

    def trim(self, manifest: Json | None) -> None:
        """Remove what the set has, and what follows no base. The last segments stay, to be compared with the server's. No backup may be running."""
        folders = [path for path in self.folder.glob("wal-*") if path.is_dir()]
        current = self.current()
        for folder in folders:
            if manifest and folder.name == manifest["wal"]:
                self.chain_of(manifest).keep_from(manifest["position"] // wal.SEGMENT - 1)
            elif current and folder == current.folder:
                current.keep_from(max((number for _timeline, number, _file in current.segments()), default=0) - 1)
            else:
                shutil.rmtree(folder)
