# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes each line of the store's files to VictoriaLogs, once. Files from before the first start are passed too.

VictoriaLogs confirms rows while they are only in its memory. So a position is saved when the server has outlived it by
some flushes. After a restart of either side, reading goes on from there and leaves out the rows that the server has.
"""

from __future__ import annotations

import argparse
import contextlib
import gzip
import hashlib
import logging
import os
import pathlib
import time
import zlib

from ...plugins.module_utils._base import files, web
from ...plugins.module_utils._base.files import Json
from . import log_rows, metrics
from .log_rows import Row
from .log_server import COMPLETE, Server

log = logging.getLogger(__name__)
BATCH_BYTES = 512 * 1024
# VictoriaLogs flushes every 5 s.
SAVE_SECONDS = 30
# Old files hold up new lines for about this long.
IMPORT_SECONDS = 10


class Index:
    """Valid for one run of the server."""

    def __init__(self, settings: Json) -> None:
        self.server, self.logs = Server(settings["port"]), pathlib.Path(settings["store"], "logs")
        self.file = pathlib.Path(settings["store"], "search", "positions.json")
        self.started = self.server.started()
        self.server.ask("/internal/force_flush", b"")
        self.pending, self.pending_since = files.read_json(self.file, {}), time.monotonic()
        # By a file's origin, the hash of its first line. That stays when it is compressed, and changes when emptied.
        self.offsets: dict[str, int] = dict(self.pending.get("offsets", {}))
        # Names of compressed files that were read to their end.
        self.finished: set[str] = set(self.pending.get("finished", []))
        # Origins of which the server has nothing beyond the offset.
        self.compared: set[str] = set()

    def missing(self, origin: str, rows: list[Row]) -> list[Row]:
        if not rows or origin in self.compared:
            return rows
        times = [row["_time"] for row in rows]
        place = f'origin.file:="{origin}" origin.offset:range[{rows[0]["origin.offset"]}, {rows[-1]["origin.offset"]}]'
        # A row whose stream was lost in a crash is hidden from searches, and with _stream from this one too.
        found = self.server.query(f"_time:[{min(times)}, {max(times)}] {place} | fields _stream, origin.offset")
        known = {row["origin.offset"] for row in found}
        return [row for row in rows if row["origin.offset"] not in known]

    def send(self, origin: str, lines: list[bytes]) -> None:
        rows, offset = [], self.offsets[origin]
        for line in lines:
            entry = log_rows.parsed(line)
            # Only root reads the audit trail.
            if entry and not log_rows.is_audit(entry):
                rows.append({**log_rows.row_of(entry), "origin.file": origin, "origin.offset": str(offset)})
            offset += len(line)
        if rows := self.missing(origin, rows):
            self.server.insert(rows)
        self.offsets[origin] = offset

    def read(self, path: pathlib.Path) -> str:
        """Sends what is new in a file, and returns its origin."""
        with gzip.open(path) if path.suffix == ".gz" else path.open("rb") as stream:
            first = stream.readline()
            if not first.endswith(b"\n"):
                return ""
            origin = hashlib.sha256(first).hexdigest()[:16]
            stream.seek(self.offsets.setdefault(origin, 0))
            batch, size = [], 0
            # The store may be in the middle of a line.
            while (line := stream.readline()).endswith(b"\n"):
                batch.append(line)
                size += len(line)
                if size > BATCH_BYTES:
                    self.send(origin, batch)
                    batch, size = [], 0
            self.send(origin, batch)
        self.compared.add(origin)
        return origin

    def names(self) -> set[str]:
        found: set[str] = set()
        for folder in self.logs.iterdir():
            with contextlib.suppress(NotADirectoryError):
                stored = [name for name in os.listdir(folder) if name.endswith((".jsonl", ".jsonl.gz"))]
                found.update(f"{folder.name}/{name}" for name in stored)
        return found

    def step(self) -> bool:
        """Whether the server has all lines now. The newest files go first."""
        names, origins, deadline = self.names(), set(), time.monotonic() + IMPORT_SECONDS
        self.finished &= names
        for name in sorted(names - self.finished, key=os.path.basename, reverse=True):
            try:
                origins.add(self.read(self.logs / name))
            except FileNotFoundError:
                # It has just expired, or been compressed.
                return False
            except (EOFError, gzip.BadGzipFile, zlib.error) as error:
                log.warning("%s is damaged, and its rest is left out: %s", name, error)
            if name.endswith(".gz"):
                self.finished.add(name)
                if time.monotonic() > deadline:
                    return False
        self.offsets = {origin: offset for origin, offset in self.offsets.items() if origin in origins}
        self.compared &= origins
        return True

    def save(self) -> None:
        if time.monotonic() - self.pending_since < SAVE_SECONDS:
            return
        if self.server.started() != self.started:
            raise OSError("the server has restarted")
        files.write_json(self.file, self.pending)
        self.pending = {"offsets": dict(self.offsets), "finished": sorted(self.finished)}
        self.pending_since = time.monotonic()


def main(arguments: argparse.Namespace) -> None:
    settings = files.read_json(arguments.settings)
    index, complete, reported = None, 0.0, ""
    while True:
        try:
            index = index or Index(settings)
            if index.step():
                complete = time.time()
            index.save()
            reported = ""
        except web.FAILURES as error:
            if str(error) != reported:
                log.error("Cannot pass lines to VictoriaLogs: %s", error)
            index, reported = None, str(error)
        # On a full disk the last value stays, and raises the alert.
        with contextlib.suppress(OSError):
            metrics.publish(settings["directory"], "index", [metrics.Sample(COMPLETE, complete)])
        time.sleep(2 if index else 5)
