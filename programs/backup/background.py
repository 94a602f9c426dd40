# SPDX-License-Identifier: GPL-3.0-or-later
"""Work in a process that outlives the command, and so the controller's connection."""

from __future__ import annotations

import contextlib
import multiprocessing
import os
import typing as t

from ..backup_base.settings import Json
from .jobs import said

LATE, KILLED = "late", "its backup was killed"


def detach(work: t.Callable[[], object]) -> None:
    if not os.fork():
        try:
            os.setsid()
            for stream in range(3):
                os.dup2(os.open(os.devnull, os.O_RDWR), stream)
            work()
        finally:
            os._exit(0)


def answer_of(work: t.Callable[[t.Callable[[t.Any], None]], object], seconds: float) -> Json | str:
    """Returns what the work gives to its argument, or a problem. That is LATE after ``seconds``. The work goes on."""
    reader, writer = multiprocessing.Pipe(duplex=False)

    def report() -> None:
        try:
            # This process has the reader too, so it can still send when nobody waits any more.
            work(writer.send)
        except Exception as exc:  # each client has its own errors
            writer.send(said(exc)[:2000])

    detach(report)
    writer.close()
    with reader, contextlib.suppress(EOFError):
        return t.cast(Json | str, reader.recv()) if reader.poll(max(seconds, 0)) else LATE
    return KILLED
