# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the longest lock that keeps others from writing, by polling the databases of a copy."""

from __future__ import annotations

import collections
import concurrent.futures
import contextlib
import dataclasses
import threading
import time
import typing as t

INTERVAL = 0.05
STATEMENT_LENGTH = 200


class Seen(t.NamedTuple):
    """A lock at one poll. `holder` identifies its transaction or operation."""

    holder: str
    table: str
    kind: str
    statement: str


Poll = t.Callable[[], list[Seen]]
Watcher = t.Callable[[], t.ContextManager[Poll]]


@dataclasses.dataclass
class Held:
    first: float
    statements: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)


class Lock(t.TypedDict):
    """`statement` is the one that ran for most of that time."""

    seconds: float
    table: str
    kind: str
    statement: str


class Locks:
    def __init__(self) -> None:
        self.held: dict[tuple[str, ...], Held] = {}
        self.longest: Lock | None = None

    def add(self, seen: t.Iterable[Seen], now: float) -> None:
        """A lock that is missing from a poll has been released, even if its holder takes it again."""
        before, self.held = self.held, {}
        for lock in seen:
            held = self.held[lock[:3]] = before.get(lock[:3], Held(now))
            held.statements[" ".join(lock.statement.split())[:STATEMENT_LENGTH]] += 1
            seconds = round(now - held.first, 2)
            if seconds > (self.longest["seconds"] if self.longest else 0):
                statement = held.statements.most_common(1)[0][0]
                self.longest = Lock(seconds=seconds, table=lock.table, kind=lock.kind, statement=statement)


@contextlib.contextmanager
def repeated(work: t.Callable[[], None], pause: float) -> t.Iterator[None]:
    """Runs beside the block. Its error is raised afterwards, so a failed measurement is not taken for a good one."""
    ended = threading.Event()

    def loop() -> None:
        while not ended.is_set():
            work()
            ended.wait(pause)

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        running = pool.submit(loop)
        try:
            yield
        finally:
            ended.set()
        running.result()


@contextlib.contextmanager
def watched(watchers: t.Iterable[Watcher]) -> t.Iterator[Locks]:
    with contextlib.ExitStack() as stack:
        locks, polls = Locks(), [stack.enter_context(watcher()) for watcher in watchers]

        def poll_all() -> None:
            seen = []
            for poll in polls:
                seen += poll()
            locks.add(seen, time.monotonic())

        with repeated(poll_all, INTERVAL):
            yield locks
