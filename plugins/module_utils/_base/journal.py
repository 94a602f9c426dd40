# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What rollouts did on this host, and what is temporarily changed here, so that whoever comes next can undo it.

Modules write here themselves, in the same execution as the change. ``<root>/journal/journal.jsonl`` has a line an event; ``<root>/journal/open/`` has a file
for each temporary change that still holds, written before the change was made.

Private to this collection.
"""

from __future__ import annotations

import json
import os
import time
import typing as t

from . import locks
from .files import sync_directory
from .tree import ROOT, TreeFile, list_files, read_file, write_file

# Bytes after which the journal is put aside; one earlier file is kept.
LARGEST = 4 * 1024 * 1024


def lock_path(root: str) -> str:
    """The lock of the platform, on the host that keeps it. The file names its holder, and its time tells when he was last heard of."""
    return os.path.join(root, "journal", "lock.json")


class Journal:
    """The journal of the host. ``root`` is the directory under which all tiers are stored."""

    def __init__(self, root: str) -> None:
        self.base = os.path.join(root, "journal")
        self.log = os.path.join(self.base, "journal.jsonl")
        self.pending = os.path.join(self.base, "open")

    def claim(self) -> None:
        """Be the only one who changes this host until the process ends.

        A controller that was killed leaves its module at work here. Whoever comes next waits for it, and then sees what it came to.
        """
        os.makedirs(self.base, mode=0o755, exist_ok=True)
        locks.claim(os.path.join(self.base, "claim"))

    def note(self, event: str, **facts: t.Any) -> None:
        """Append an event, such as ``activated``, with its time in seconds since the epoch. Facts are no secrets."""
        os.makedirs(self.base, mode=0o755, exist_ok=True)
        if os.path.exists(self.log) and os.path.getsize(self.log) > LARGEST:
            os.replace(self.log, self.log + ".1")
        line = json.dumps({"time": round(time.time(), 3), "event": event, **facts}, sort_keys=True)
        with open(self.log, "ab+") as stream:
            # A power cut may have left half a line.
            if stream.tell():
                stream.seek(-1, os.SEEK_END)
                line = line if stream.read() == b"\n" else "\n" + line
            stream.write(line.encode("utf-8") + b"\n")
            stream.flush()
            os.fsync(stream.fileno())

    def events(self, since: float = 0) -> list[dict[str, t.Any]]:
        """The events from a time on, oldest first. What is not readable is left out."""
        found = []
        for path in (self.log + ".1", self.log):
            for line in (read_file(path) or b"").splitlines():
                try:
                    event = json.loads(line)
                except ValueError:
                    continue
                if isinstance(event, dict) and event.get("time", 0) >= since:
                    found.append(event)
        return found

    def begin(self, name: str, kind: str, why: str, **inverse: t.Any) -> None:
        """Write down how a temporary change is undone. To be called before the change; a change that is open already keeps its first inverse.

        ``kind`` names who can undo it (see _host/undo.py) and ``inverse`` is what that needs to know.
        """
        path = os.path.join(self.pending, f"{name}.json")
        if read_file(path) is None:
            record = {"name": name, "kind": kind, "why": why, "since": round(time.time(), 3), "inverse": inverse}
            write_file(path, TreeFile(name, json.dumps(record, sort_keys=True).encode("utf-8"), "0600"), ROOT)
        self.note("begun", name=name, why=why)

    def end(self, name: str) -> None:
        """The temporary change has been undone."""
        path = os.path.join(self.pending, f"{name}.json")
        if os.path.exists(path):
            os.unlink(path)
            sync_directory(os.path.dirname(path))
            self.note("ended", name=name)

    def open(self) -> list[dict[str, t.Any]]:
        """The temporary changes that still hold, oldest first."""
        found = [json.loads(read_file(os.path.join(self.pending, name)) or b"{}") for name in list_files(self.pending) if name.endswith(".json")]
        return sorted((record for record in found if record), key=lambda record: float(record["since"]))


def summary(records: t.Iterable[dict[str, t.Any]]) -> list[dict[str, t.Any]]:
    """What people are told of temporary changes."""
    return [{key: record[key] for key in ("name", "why", "since")} for record in records]
