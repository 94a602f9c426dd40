# SPDX-License-Identifier: GPL-3.0-or-later
"""Dumps on a host's disk, which the database needs too."""

from __future__ import annotations

import contextlib
import gzip
import os
import pathlib
import shutil
import tempfile
import time
import typing as t
import zlib

from ...plugins.module_utils._base.files import sync_directory
from .session import Refusal

RESERVE_MIB = 256
KEPT = 5
BLOCK = 1 << 20


def demand_space(directory: pathlib.Path) -> None:
    if shutil.disk_usage(directory).free < RESERVE_MIB << 20:
        raise Refusal(f"The disk of {directory} has less than {RESERVE_MIB} MiB left. Make room there.")


def blocks(stream: t.IO[bytes]) -> t.Iterator[bytes]:
    while block := stream.read(BLOCK):
        yield block


@contextlib.contextmanager
def unpacked(path: str, directory: pathlib.Path) -> t.Iterator[t.IO[bytes]]:
    """The dump without gzip around it. It has no buffer, so a child process reads on from where it stands."""
    with open(path, "rb", buffering=0) as file:
        start = os.pread(file.fileno(), 2, 0)
        if not start:
            raise Refusal("The dump is empty.")
        if start != b"\x1f\x8b":
            yield file
            return
        with tempfile.TemporaryFile(dir=directory) as plain:
            try:
                shutil.copyfileobj(gzip.GzipFile(fileobj=file), plain, BLOCK)
            except (EOFError, gzip.BadGzipFile, zlib.error) as error:
                raise Refusal(f"The dump is truncated or damaged: {error}.") from None
            plain.flush()
            with open(f"/proc/self/fd/{plain.fileno()}", "rb", buffering=0) as again:
                yield again


def buffered(dump: t.IO[bytes]) -> t.IO[bytes]:
    """Reads from the start."""
    dump.seek(0)
    return open(dump.fileno(), "rb", BLOCK, closefd=False)


def keep(directory: pathlib.Path, suffix: str, write: t.Callable[[t.IO[bytes]], None]) -> pathlib.Path:
    """A new file that gets its name when it is whole."""
    partial = directory / ".partial"
    try:
        with open(os.open(partial, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as file:
            write(file)
            os.fsync(file.fileno())
        while (path := directory / time.strftime(f"%Y%m%dT%H%M%SZ{suffix}", time.gmtime())).exists():
            time.sleep(0.2)
        partial.rename(path)
    finally:
        partial.unlink(missing_ok=True)
    sync_directory(directory)
    return path


def prune(newest: pathlib.Path) -> None:
    others = sorted(set(newest.parent.glob("????????T??????Z.*")) - {newest}, reverse=True)
    for path in others[KEPT - 1 :]:
        path.unlink()
