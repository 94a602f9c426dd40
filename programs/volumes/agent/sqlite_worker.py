# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens an application's SQLite file, in a process that gives up root's rights first. It prints what is wrong.

copy DIRECTORY NAME TARGET    copy a database that is in use; DIRECTORY is an open file descriptor
recover PATH                  apply the log or the journal of a private copy
check PATH                    read all pages of a restored file
"""

from __future__ import annotations

import contextlib
import ctypes
import os
import sqlite3
import subprocess
import sys
import time
import typing as t
import urllib.parse

NOBODY = 65534
LOCK_TIMEOUT = 5.0
SLOWEST = 2 << 20  # bytes a second
CAPABILITIES_VERSION = 0x20080522


def call(size: int, *words: str, descriptors: t.Sequence[int] = ()) -> str:
    """Run this file for a database of that size. Returns what is wrong."""
    command = [sys.executable, "-I", "-S", __file__, *words]
    try:
        done = subprocess.run(command, input=b"", capture_output=True, pass_fds=descriptors, timeout=60 + size / SLOWEST, check=False)
    except subprocess.TimeoutExpired:
        return "SQLite took too long"
    said = " ".join(done.stderr.decode(errors="replace").split())[-300:]
    return (said or f"SQLite ended with status {done.returncode}") if done.returncode else ""


def connect(path: str, options: str) -> sqlite3.Connection:
    address = f"file:{urllib.parse.quote(os.fsencode(path))}?{options}"
    return sqlite3.connect(address, uri=True, timeout=0, isolation_level=None)


def become(uid: int, *groups: int) -> None:
    os.setgroups(groups)
    os.setgid(groups[0])
    os.setuid(uid)
    # The owner may be root, which keeps its capabilities.
    if ctypes.CDLL(None).capset((ctypes.c_uint32 * 2)(CAPABILITIES_VERSION, 0), (ctypes.c_uint32 * 6)()):
        sys.exit("capset failed")


def begin_reading(source: sqlite3.Connection) -> None:
    """SQLite's own waiting asks too seldom to get between the transactions of a busy writer."""
    end = time.monotonic() + LOCK_TIMEOUT
    source.execute("BEGIN")
    while True:
        try:
            source.execute("PRAGMA schema_version").fetchall()
            return
        except sqlite3.OperationalError:
            if time.monotonic() > end:
                raise
            time.sleep(0.001)


def copy(directory: str, name: str, target: str) -> None:
    result = connect(target, "mode=rwc")
    result.executescript("PRAGMA journal_mode=OFF; PRAGMA synchronous=OFF")
    os.fchdir(int(directory))
    os.chroot(".")
    # As the owner, since a reader may create the -shm file, which the application has to write.
    found = os.lstat(name)
    become(found.st_uid, found.st_gid, os.stat(".").st_gid)
    with contextlib.closing(result), contextlib.closing(connect(f"/{name}", "mode=ro")) as source:
        begin_reading(source)
        source.backup(result)


def recover(path: str) -> None:
    """A journal can name another file, which SQLite would remove."""
    os.chdir(os.path.dirname(path))
    os.chroot(".")
    for name in (".", *os.listdir(".")):
        os.chown(name, NOBODY, NOBODY)
    become(NOBODY, NOBODY)
    with contextlib.closing(connect(os.path.basename(path), "mode=rw")) as database:
        # The schema may be of a newer SQLite.
        database.execute("PRAGMA writable_schema=ON")
        database.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchall()


def check(path: str) -> None:
    database = connect(path, "mode=ro&immutable=1")
    become(NOBODY, NOBODY)
    database.execute("PRAGMA ignore_check_constraints=ON")
    try:
        (verdict,) = database.execute("PRAGMA quick_check(1)").fetchone()
    except sqlite3.OperationalError as exc:
        # A collation, function or module that only the application has.
        if str(exc).startswith(("no such ", "unknown function")):
            return
        raise
    if verdict != "ok":
        sys.exit(verdict)


if __name__ == "__main__":
    COMMANDS: dict[str, t.Callable[..., None]] = {"copy": copy, "recover": recover, "check": check}
    try:
        COMMANDS[sys.argv[1]](*sys.argv[2:])
    except (sqlite3.Error, OSError) as failure:
        sys.exit(str(failure))
