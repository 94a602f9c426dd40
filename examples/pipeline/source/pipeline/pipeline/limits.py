# SPDX-License-Identifier: GPL-3.0-or-later
"""The size of a source: what counts is what it holds after unpacking."""

from __future__ import annotations

import contextlib
import gzip
import os
import typing as t
import zipfile
import zlib

from .errors import ReadError, SourceError

_CHUNK = 1 << 20


def require(size: int, limit: int, what: str, *, packed: bool = False) -> None:
    if size > limit:
        raise SourceError(
            f"{what} is larger than PIPELINE_MAX_SOURCE_BYTES ({limit}){' after unpacking' if packed else ''}; "
            "split the file, or give the worker more scratch space (memory_mib in platform_apps, or worker_scratch_mib and worker_memory_mib)"
        )


def check_file(path: str, limit: int, what: str) -> None:
    """Refuse a file beyond the limit. No more than the limit is unpacked, and nothing is written."""
    require(os.path.getsize(path), limit, what)
    start = _start(path)
    if start.startswith(b"\x1f\x8b"):
        size = 0
        for chunk in unpacked(path):
            size += len(chunk)
            require(size, limit, what, packed=True)
    elif start == b"PK\x03\x04":
        # zipfile gives no more of a member than the size that it states. A damaged archive is refused by the reader.
        with contextlib.suppress(zipfile.BadZipFile), zipfile.ZipFile(path) as archive:
            require(sum(member.file_size for member in archive.infolist()), limit, what, packed=True)


def _start(path: str) -> bytes:
    with open(path, "rb") as handle:
        return handle.read(4)


def unpacked(path: str) -> t.Iterator[bytes]:
    """The file's content in chunks; that of a gzip file, whatever its name, unpacked."""
    try:
        with gzip.open(path) if _start(path).startswith(b"\x1f\x8b") else open(path, "rb") as handle:
            while chunk := handle.read(_CHUNK):
                yield chunk
    except (gzip.BadGzipFile, EOFError, zlib.error) as exc:
        raise ReadError(f"the gzip file is damaged or incomplete ({exc}); fetch or pack it again") from exc
