# SPDX-License-Identifier: GPL-3.0-or-later
"""Merges the logs of several sources by time."""

from __future__ import annotations

import dataclasses
import heapq
import operator
import queue
import threading
import time
import typing as t

# How long a new line waits for an earlier one from another host.
WINDOW_SECONDS = 0.25
BUFFERED_LINES = 10000
BY_TIME = operator.attrgetter("nanoseconds")


class Line(t.NamedTuple):
    nanoseconds: int
    origin: str
    text: str


@dataclasses.dataclass(frozen=True)
class Query:
    """``tail`` is the number of earlier lines of each container, or None for all ``since``."""

    since: float
    tail: int | None
    follow: bool
    grep: str
    proxy: bool
    checks: bool = False


# The earlier lines in order, then None, then the new lines.
Source = t.Iterator[Line | None]


def earlier(source: Source) -> t.Iterator[Line]:
    while line := next(source, None):
        yield line


def merged(sources: t.Sequence[Source]) -> t.Iterator[Line]:
    yield from heapq.merge(*map(earlier, sources), key=BY_TIME)
    # None stands for the end of a source.
    arrived: queue.Queue[Line | Exception | None] = queue.Queue(BUFFERED_LINES)

    def read(source: Source) -> None:
        try:
            for line in filter(None, source):
                arrived.put(line)
            arrived.put(None)
        except Exception as error:
            arrived.put(error)

    for source in sources:
        threading.Thread(target=read, args=[source], daemon=True).start()
    waiting: list[tuple[int, int, float, Line]] = []
    running, count = len(sources), 0
    while running:
        try:
            new = arrived.get(timeout=WINDOW_SECONDS / 5 if waiting else None)
            if isinstance(new, Exception):
                raise new
            if new is None:
                running -= 1
            else:
                count += 1
                heapq.heappush(waiting, (new.nanoseconds, count, time.monotonic() + WINDOW_SECONDS, new))
        except queue.Empty:
            pass
        while waiting and (not running or waiting[0][2] <= time.monotonic() or len(waiting) > BUFFERED_LINES):
            yield heapq.heappop(waiting)[-1]
