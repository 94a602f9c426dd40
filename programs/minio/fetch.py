# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings a bucket in the set up to date. Only objects that have changed are read."""

from __future__ import annotations

import contextlib
import functools
import http.client
import json
import os
import typing as t
import zlib

from ..backup_base.settings import demand_space
from . import s3
from .index import Index, Stored, in_parallel, is_path

MOST_UNREADABLE = 20  # beyond that, the fault is the server's and not that of single objects


def download(server: s3.Client, index: Index, version: s3.Version) -> Stored | s3.Refused:
    file = index.other_file(version.key)
    partial = index.home / f"{file}.new"

    def save(answer: http.client.HTTPResponse) -> tuple[int, dict[str, str]]:
        checksum = 0
        with partial.open("wb") as stream:
            while block := answer.read(s3.BLOCK):
                stream.write(block)
                checksum = zlib.crc32(block, checksum)
            if answer.length:
                raise http.client.IncompleteRead(b"", answer.length)
            stream.flush()
            os.fsync(stream.fileno())
        return checksum, s3.headers_of(answer)

    path, query = f"{index.bucket}/{version.key}", {"versionId": version.version}
    try:
        checksum, headers = server.send(s3.Request("GET", path, query), save)
        metadata = json.dumps(server.metadata(path, query, headers))
    except s3.Refused as exc:
        partial.unlink(missing_ok=True)
        return exc
    found = partial.stat()
    if is_path(path):
        with contextlib.suppress(OSError):  # the name is too long, or is that of both a file and a directory
            (index.home / path).parent.mkdir(parents=True, exist_ok=True)
            partial.replace(index.home / path)
            file = path
    if file != path:
        partial.replace(index.home / file)
    # Without versioning, the object may be newer than the listing.
    etag = headers.get("etag", "")
    return Stored(version.key, version.modified, etag, found.st_size, checksum, metadata, file, found.st_mtime_ns)


def remove_unknown_files(index: Index) -> None:
    for top in (index.home / index.bucket, index.home / ".other" / index.bucket):
        top.mkdir(parents=True, exist_ok=True)
        for parent, _folders, names in os.walk(top, topdown=False):
            folder = os.path.relpath(parent, index.home)
            for name in names:
                if not index.has_file(f"{folder}/{name}"):
                    os.unlink(f"{parent}/{name}")
            if parent != str(top) and not os.listdir(parent):
                os.rmdir(parent)


def is_intact(index: Index, stored: Stored) -> bool:
    try:
        found = os.stat(f"{index.home}/{stored.file}")
    except OSError:
        return False
    return (found.st_size, found.st_mtime_ns) == (stored.size, stored.written)


def outdated(index: Index) -> t.Iterator[s3.Version]:
    for version in index.all_listed():
        stored = index.stored(version.key)
        if not (stored and stored.is_copy_of(version) and is_intact(index, stored)):
            yield version


def fetch(server: s3.Client, index: Index, moment: float) -> dict[str, str]:
    """Returns the keys that the server would not give, with the reason. Their earlier copies stay. Raises Failure."""
    index.read_listing(server, moment)
    index.remove_unlisted()
    remove_unknown_files(index)
    growth = 0
    for version in outdated(index):
        stored = index.stored(version.key)
        growth += version.size - (stored.size if stored else 0)
    demand_space(index.home, growth, f"The backup of the bucket {index.bucket}")
    unreadable: dict[str, str] = {}
    for version, result in in_parallel(functools.partial(download, server, index), outdated(index)):
        if isinstance(result, Stored):
            index.add(result)
        elif result.status == 404:  # deleted since the listing
            index.remove(version.key)
        elif len(unreadable) < MOST_UNREADABLE:
            unreadable[version.key] = str(result)
        else:
            raise result
    return unreadable
