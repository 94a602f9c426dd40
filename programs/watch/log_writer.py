# SPDX-License-Identifier: GPL-3.0-or-later
"""Appends the store's lines to their files, for rsyslog's omprog. Its omfile drops lines on a full disk.

A line of input has the kinds (logs,audit), the file's name below a kind, and the entry. The answer is OK, and dots
before it tell rsyslog to wait. Until then it does not confirm the line to the shipper.
"""

from __future__ import annotations

import argparse
import errno
import os
import sys
import syslog
import time


def append(path: str, line: bytes) -> None:
    """The whole line, or nothing."""
    if not os.path.exists(path):
        os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "a+b", buffering=0) as stream:
        # A power cut may have left half a line.
        if os.pread(stream.fileno(), 1, max(stream.tell() - 1, 0)) not in (b"", b"\n"):
            line = b"\n" + line
        written = stream.write(line)
        if written < len(line):
            stream.truncate(stream.tell() - written)
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))


def store(path: str, line: bytes) -> None:
    reported = False
    while True:
        try:
            append(path, line)
            return
        except OSError as error:
            if not reported:
                syslog.syslog(syslog.LOG_ERR, f"Cannot write {path}, so the shippers keep their lines: {error}")
            reported = True
        os.write(1, b".")
        time.sleep(1)


def main(arguments: argparse.Namespace) -> None:
    os.umask(0o027)
    os.write(1, b"OK\n")
    for received in sys.stdin.buffer:
        kinds, name, line = received.split(b" ", 2)
        for kind in kinds.decode().split(","):
            store(f"{arguments.directory}/{kind}/{name.decode()}", line)
        os.write(1, b"OK\n")
