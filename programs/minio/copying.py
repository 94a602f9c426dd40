# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies a bucket from a restored set into a target: a throw-away server, and then the platform."""

from __future__ import annotations

import base64
import dataclasses
import json
import math
import typing as t

from . import s3
from .index import Index, Stored, in_parallel, is_path

Change = tuple[Stored, s3.Version | None]  # an object of the backup, and what the target has under its key


@dataclasses.dataclass
class Copy:
    """The index has the target's listing. Objects that were written after `keep_after` stay, and are noted in `kept`.

    `damaged` has a finding for each object whose file is not as it was written.
    """

    server: s3.Client
    index: Index
    keep_after: float = math.inf
    kept: list[str] = dataclasses.field(default_factory=list)
    damaged: list[str] = dataclasses.field(default_factory=list)

    def changes(self) -> t.Iterator[Change]:
        for stored in self.index.all_stored():
            live = self.index.listed(stored.key)
            if not (live and stored.is_copy_of(live)):
                yield stored, live

    def growth(self, versioned: bool) -> int:
        """Bytes that the target needs."""
        total = 0
        for stored, live in self.changes():
            if not live or live.etag != stored.etag:
                total += stored.size - (live.size if live and not versioned else 0)
        return total

    def stays(self, key: str, live: s3.Version | None) -> bool:
        if self.keep_after == math.inf:
            return False
        # The listing may be hours old by now.
        etag = self.server.head(f"{self.index.bucket}/{key}").get("etag")
        if etag and (not live or live.etag != etag or live.modified > self.keep_after):
            self.kept.append(key)
            return True
        return False

    def put(self, change: Change) -> None:
        stored, live = change
        path, headers = f"{self.index.bucket}/{stored.key}", json.loads(stored.headers)
        if live and live.etag == stored.etag and self.server.metadata(path, {}, self.server.head(path)) == headers:
            return
        if self.stays(stored.key, live):
            return
        file = self.index.home / stored.file
        if not (is_path(stored.file) and file.is_file() and file.stat().st_size == stored.size):
            self.damaged.append(f"TRUNCATED: the file of {path!r} is not as it was written")
            return
        headers["content-length"] = str(stored.size)
        headers["x-amz-checksum-crc32"] = base64.b64encode(stored.crc32.to_bytes(4, "big")).decode()
        # MinIO takes an object of any size in one request.
        with file.open("rb") as body:
            try:
                self.server.read(s3.Request("PUT", path, headers=headers, body=body))
            except s3.Refused as exc:
                if exc.status != 400:
                    raise
                self.damaged.append(str(exc))

    def delete(self, live: s3.Version) -> None:
        if not self.stays(live.key, live):
            self.server.read(s3.Request("DELETE", f"{self.index.bucket}/{live.key}"))

    def put_all(self) -> None:
        for _done in in_parallel(self.put, self.changes()):
            pass

    def delete_others(self, spared: t.Container[str]) -> None:
        others = (live for live in self.index.all_listed() if live.key not in spared and not self.index.stored(live.key))
        for _done in in_parallel(self.delete, others):
            pass
