# SPDX-License-Identifier: GPL-3.0-or-later
"""Positions in MongoDB's oplog, and files of BSON."""

from __future__ import annotations

import mmap
import pathlib
import struct
import typing as t

from bson.timestamp import Timestamp

from ..backup_base.settings import Failure


def position(value: t.Any) -> tuple[int, int]:
    """An operation's place in the oplog: second and ordinal."""
    return (value.time, value.inc) if isinstance(value, Timestamp) else (int(value[0]), int(value[1]))


def documents(path: pathlib.Path) -> int:
    """How many documents a file of BSON holds. Raises Failure where it does not end with a whole one."""
    if not path.stat().st_size:
        return 0
    with path.open("rb") as stream, mmap.mmap(stream.fileno(), 0, access=mmap.ACCESS_READ) as data:
        count, at, size = 0, 0, len(data)
        while at < size:
            length = struct.unpack_from("<i", data, at)[0] if at + 4 <= size else 0
            if length < 5 or at + length > size or data[at + length - 1]:
                raise Failure("TRUNCATED", f"{path.name} ends in the middle of document {count + 1}, at byte {at} of {size}.")
            count, at = count + 1, at + length
    return count
