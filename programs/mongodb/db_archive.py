# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks an archive of mongodump, and chooses the database in it. Pure.

An archive is a magic number and blocks of BSON documents. The first block lists the collections. Each of the others
begins with the name of one, and the last of a collection says EOF.
"""

from __future__ import annotations

import os
import typing as t

import bson

from ..ops_base.session import Refusal

MAGIC, END_OF_BLOCK = b"\x6d\xe2\x99\x81", b"\xff" * 4
SIZES = range(5, 17 << 20)
# The oplog has no database.
SYSTEM = {"", "admin", "config", "local"}
DAMAGED = "The dump is truncated or damaged."


def block(stream: t.IO[bytes], only_first: bool) -> list[dict[str, t.Any]]:
    found: list[dict[str, t.Any]] = []
    while (start := stream.read(4)) != END_OF_BLOCK:
        size = int.from_bytes(start, "little")
        if len(start) < 4 or size not in SIZES:
            raise Refusal(DAMAGED)
        if found and only_first:
            stream.seek(size - 4, os.SEEK_CUR)
        else:
            found.append(bson.decode(start + stream.read(size - 4)))
    return found


def collections_in(stream: t.IO[bytes]) -> dict[tuple[str, str], str]:
    """The type of each, by its database and name. Raises Refusal unless the archive is whole."""
    length = stream.seek(0, os.SEEK_END)
    stream.seek(0)
    if stream.read(4) != MAGIC:
        raise Refusal("This is not a dump of MongoDB. Accepted is what `mongodump --archive` writes, also with gzip.")
    try:
        listed, ended = {}, set()
        for each in block(stream, only_first=False)[1:]:
            if each["db"] not in SYSTEM and not each["collection"].startswith("$"):
                listed[each["db"], each["collection"]] = each.get("type", "")
        while stream.tell() < length:
            header = block(stream, only_first=True)[0]
            if header["EOF"]:
                ended.add((header["db"], header["collection"].removeprefix("system.buckets.")))
    except (bson.errors.BSONError, LookupError):
        raise Refusal(DAMAGED) from None
    if listed.keys() - ended:
        raise Refusal(DAMAGED)
    return listed


def source_of(databases: t.Collection[str], target: str, wanted: str) -> str:
    if wanted in databases:
        return wanted
    if not wanted and (target in databases or not databases):
        return target
    if not wanted and len(databases) == 1:
        return next(iter(databases))
    raise Refusal(f"The dump has no database {wanted or target!r}. Accepted for --from-database (db_import_from) is one of {sorted(databases)}.")
