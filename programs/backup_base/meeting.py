# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the backups of several stores, each in a thread, fix their content during one pause of the applications.

A store first does all that takes long. Its cut is the short rest, after which later writes no longer reach its backup.
"""

from __future__ import annotations

import contextlib
import dataclasses
import threading
import time
import typing as t

from .settings import Json

# Seconds for which the stores that are ready wait for the others, and for the others' cuts.
TIMEOUT = 120.0
# Pauses the applications during its block. It gives a function that says whether none of them has run meanwhile.
Pause = t.Callable[[], t.ContextManager[t.Callable[[], bool]]]


class Meeting:
    """``max_pause`` is in seconds, and 0 if no application is paused."""

    def __init__(self, stores: t.Iterable[str], max_pause: float) -> None:
        self.stores, self.max_pause = list(stores), max_pause
        self.changed, self.ended = threading.Condition(), threading.Event()
        self.coming, self.is_open = set(self.stores), False
        self.cutting: set[str] = set()
        self.done: set[str] = set()
        # These are valid once it has ended. The `loose` stores were not cut during the pause.
        self.time, self.seconds = 0.0, 0.0
        self.loose = list(self.stores)
        # By store with a log: a second that its backup has to reach, and then its own position.
        self.logs: dict[str, list[float]] = {}

    def leave(self, store: str) -> None:
        """Lets the others go on without a store that has failed, or cannot be cut quickly."""
        with self.changed:
            self.coming.discard(store)
            self.changed.notify_all()

    @contextlib.contextmanager
    def cut(self, store: str) -> t.Iterator[None]:
        """Waits for the other stores. The block runs while the applications are paused."""
        with self.changed:
            self.cutting.add(store)
            self.leave(store)
            self.changed.wait_for(lambda: self.is_open)
        try:
            yield
            self.done.add(store)
        finally:
            with self.changed:
                self.cutting.discard(store)
                self.changed.notify_all()

    def wait_until(self, condition: t.Callable[[], bool], seconds: float) -> None:
        with self.changed:
            self.changed.wait_for(condition, seconds)

    def open(self) -> None:
        with self.changed:
            self.time, self.is_open = self.time or round(time.time(), 3), True
            self.changed.notify_all()

    def conduct(self, pause: Pause) -> None:
        try:
            self.wait_until(lambda: not self.coming, TIMEOUT)
            with pause() as has_held:
                began = time.monotonic()
                self.open()
                self.wait_until(lambda: not self.cutting, self.max_pause or TIMEOUT)
                in_time, self.seconds = set(self.done), round(time.monotonic() - began, 3)
                if has_held():
                    self.loose = [store for store in self.stores if store not in in_time]
            self.wait_until(lambda: not self.cutting, TIMEOUT)
        finally:
            self.open()
            self.ended.set()


@dataclasses.dataclass(frozen=True)
class Cut:
    """What a driver sees of a meeting. A backup that is made by itself has none."""

    meeting: Meeting | None = None
    store: str = ""

    @classmethod
    def of(cls, config: Json) -> Cut:
        return t.cast(Cut, config.get("cut") or cls())

    @property
    def max_pause(self) -> float:
        return self.meeting.max_pause if self.meeting else 0

    def taken(self) -> t.ContextManager[None]:
        return self.meeting.cut(self.store) if self.meeting else contextlib.nullcontext()

    def miss(self) -> None:
        if self.meeting:
            self.meeting.leave(self.store)
