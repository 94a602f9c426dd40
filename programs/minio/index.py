# SPDX-License-Identifier: GPL-3.0-or-later
"""One bucket in a set: its files, and a SQLite index, so that memory does not grow with the number of objects.

BUCKET/KEY                 an object
.other/BUCKET/SHA256       an object whose key cannot be a file's name, such as "folder/"
.index/BUCKET.sqlite       the table `objects`, with the columns of Stored
"""

from __future__ import annotations

import concurrent.futures
import hashlib
import itertools
import json
import math
import pathlib
import sqlite3
import time
import typing as t
from urllib.parse import parse_qs

from .s3 import Client, Version

T = t.TypeVar("T")
R = t.TypeVar("R")
TRANSFERS = 4
BATCH = 500
# Seconds after the moment from which a date is wrong. The buckets before this one have taken some of them.
MISDATED = 3600


class Stored(t.NamedTuple):
    """`modified` and `etag` are the server's, `written` is the file's time in nanoseconds, and `headers` is JSON."""

    key: str
    modified: float
    etag: str
    size: int
    crc32: int
    headers: str
    file: str
    written: int

    def is_copy_of(self, version: Version) -> bool:
        if (self.modified, self.etag) != (version.modified, version.etag):
            return False
        tags = parse_qs(json.loads(self.headers).get("x-amz-tagging", ""), keep_blank_values=True)
        return version.tags is None or tags == parse_qs(version.tags, keep_blank_values=True)


def is_path(name: str) -> bool:
    """Whether it names a file inside a directory."""
    return "\0" not in name and not {"", ".", ".."} & set(name.split("/"))


def file_of(home: pathlib.Path, bucket: str) -> pathlib.Path:
    return home / ".index" / f"{bucket}.sqlite"


def in_parallel(work: t.Callable[[T], R], items: t.Iterator[T]) -> t.Iterator[tuple[T, R]]:
    with concurrent.futures.ThreadPoolExecutor(TRANSFERS) as pool:
        while batch := list(itertools.islice(items, BATCH)):
            yield from zip(batch, pool.map(work, batch), strict=True)


class Index:
    """The stored objects, and beside them a listing of a server's bucket."""

    def __init__(self, home: pathlib.Path, bucket: str) -> None:
        self.home, self.bucket = home, bucket
        self.removed = 0
        file_of(home, bucket).parent.mkdir(exist_ok=True)
        self.db = sqlite3.connect(file_of(home, bucket))
        self.db.execute(f"CREATE TABLE IF NOT EXISTS objects ({', '.join(Stored._fields)}, PRIMARY KEY (key), UNIQUE (file))")
        self.db.execute(f"CREATE TEMP TABLE listed ({', '.join(Version._fields)}, PRIMARY KEY (key))")

    def close(self) -> None:
        self.db.commit()
        self.db.close()

    def other_file(self, key: str) -> str:
        return f".other/{self.bucket}/{hashlib.sha256(key.encode()).hexdigest()}"

    def read_listing(self, server: Client, moment: float = math.inf) -> None:
        """List the bucket as it was at that moment, which is about now."""
        self.db.execute("DELETE FROM listed")
        began = time.monotonic()
        for version in server.versions(self.bucket):
            known = self.listed(version.key)
            # One that is dated after the present was written before, by a clock that was ahead.
            is_newer = moment < version.modified <= moment + time.monotonic() - began + MISDATED
            # Of two versions with the same time, the newer one comes first.
            if not is_newer and not (known and known.modified >= version.modified):
                self.db.execute("INSERT OR REPLACE INTO listed VALUES (?, ?, ?, ?, ?, ?, ?)", version)
        self.db.execute("DELETE FROM listed WHERE deleted")

    def all_listed(self) -> t.Iterator[Version]:
        return map(Version._make, self.db.execute("SELECT * FROM listed"))

    def all_stored(self) -> t.Iterator[Stored]:
        return map(Stored._make, self.db.execute("SELECT * FROM objects"))

    def listed(self, key: str) -> Version | None:
        row = self.db.execute("SELECT * FROM listed WHERE key = ?", (key,)).fetchone()
        return Version._make(row) if row else None

    def stored(self, key: str) -> Stored | None:
        row = self.db.execute("SELECT * FROM objects WHERE key = ?", (key,)).fetchone()
        return Stored._make(row) if row else None

    def has_file(self, file: str) -> bool:
        return bool(self.db.execute("SELECT 1 FROM objects WHERE file = ?", (file,)).fetchone())

    def add(self, stored: Stored) -> None:
        self.db.execute("INSERT OR REPLACE INTO objects VALUES (?, ?, ?, ?, ?, ?, ?, ?)", stored)
        if self.db.total_changes % BATCH == 0:  # a killed backup keeps most of its work
            self.db.commit()

    def remove(self, key: str) -> None:
        self.db.execute("DELETE FROM objects WHERE key = ?", (key,))
        self.removed += 1

    def remove_unlisted(self) -> None:
        self.removed += self.db.execute("DELETE FROM objects WHERE key NOT IN (SELECT key FROM listed)").rowcount

    def has_changed_since(self, moment: float) -> bool:
        """Whether a fetch has met a later write, or a deletion, which has no date in a bucket without versions."""
        later = "SELECT 1 FROM objects JOIN listed USING (key) WHERE listed.modified > ? OR listed.etag != objects.etag"
        return bool(self.removed or self.db.execute(later, (moment,)).fetchone())
