# SPDX-License-Identifier: GPL-3.0-or-later
"""The switch, which the old server makes by itself, so that no request waits for a controller that has died."""

from __future__ import annotations

import contextlib
import math
import time
import typing as t

from ...plugins.module_utils._base import docker
from ...plugins.module_utils._base.times import wait_until
from ...plugins.module_utils._host import address, moves, platform_lock
from . import system
from .link import Link
from .members import Members, outermost
from .records import Leaving
from .system import MoveError
from .traffic import FORWARD, HOLD, SERVE, Traffic

# The users of containers have no names. Those of the host's services have other numbers on the new server.
BY_NUMBER = "--numeric-ids"
MOST_COPIES, SHORT_COPY_SECONDS = 5, 2
STOP_SECONDS, RESTART_SECONDS = 30, 600


class Switch:
    def __init__(self, record: Leaving) -> None:
        self.record, self.platform = record, record.platform
        self.members, self.traffic, self.link = Members(self.platform), Traffic(self.platform.root), Link(record)

    def copy(self) -> None:
        """While the platform serves."""
        self.check()
        self.link.copy(outermost(self.platform.kept), is_live=True)
        self.link.copy(self.members.data(), BY_NUMBER, is_live=True)

    def check(self) -> None:
        if self.members.current() != self.record.releases:
            raise MoveError("Somebody has deployed to the old server meanwhile. Get that change, and run this again.")
        there = self.link.ask("contents")
        for name, content in self.members.contents(staged=False).items():
            if differing := [key for key in content if content[key] != there[name][key]]:
                raise MoveError(
                    f"The inventory gives {name} other {' and '.join(differing)} than the old server has. "
                    "Undo that change, or run `corrente move --back` and deploy it first."
                )

    def switch(self) -> None:
        """After a failure, `resume` has to follow."""
        self.link.open_tunnel()
        with platform_lock.guarded(self.platform.root) as holder:
            if holder:
                raise MoveError(f"A rollout works on the old server: {platform_lock.describe(holder, time.time())}.")
            stopped = {"units": system.enabled(self.platform.units), "backends": self.traffic.backends()}
            self.record.save(phase=moves.SWITCHING, seconds={}, **stopped)
        self.check()
        system.turn_off(self.platform.units)
        wait_until(lambda: not system.active("platform-job-*.service"), math.inf, 1)
        self.link.copy(outermost(self.platform.kept))
        self.catch_up()

        deadline = time.monotonic() + self.platform.timeout
        with self.timed("drain"):
            self.traffic.set(HOLD)
            self.traffic.drain()
        with self.timed("stop"):
            self.members.stop()
            if writers := self.members.writers():
                docker.output("stop", *writers)
        with self.timed("copy"):
            self.link.copy(self.members.data(), BY_NUMBER, deadline=deadline)
        with self.timed("start"):
            # The new server gives up first, and says why.
            seconds = deadline - time.monotonic()
            self.link.ask("start", seconds + 10, backends=self.record.backends, seconds=seconds)
        self.record.save(phase=moves.MOVED)
        self.complete()

    def catch_up(self) -> None:
        """Copies until little changes during a copy."""
        for _attempt in range(MOST_COPIES):
            began = time.monotonic()
            self.link.copy(self.members.data(), BY_NUMBER, is_live=True)
            if (seconds := time.monotonic() - began) < SHORT_COPY_SECONDS:
                return
        if seconds > self.platform.timeout / 2:
            raise MoveError(
                f"Copying the last changes takes {seconds:.0f} s, and move_timeout is {self.platform.timeout:g}. "
                "Accepted is twice that time or more. Raise it, or move when less is written."
            )

    @contextlib.contextmanager
    def timed(self, step: str) -> t.Iterator[None]:
        began = time.monotonic()
        yield
        self.record.seconds[step] = round(time.monotonic() - began, 1)

    def complete(self) -> None:
        with self.timed("open"):
            self.link.ask("serve")
            self.traffic.set(FORWARD)
        self.link.ask("resume_services", units=self.record.units, last_runs=system.last_runs(self.record.units))
        self.members.remove()
        self.record.save(phase=moves.FORWARDING, error="")

    def fall_back(self) -> None:
        """The new server has answered no request, so the data here are complete."""
        warning = ""
        try:
            self.link.ask("stop", STOP_SECONDS)
        except MoveError as error:
            warning = f"\nWorkers may still run on the new server. Turn it off, or run the move again. {error}"
        deadline = time.monotonic() + RESTART_SECONDS
        try:
            self.members.start(address.recorded(), deadline, staged=False)
            self.traffic.wait_for(self.record.backends, time.monotonic() + self.platform.timeout)
        except Exception as error:  # a member that does not start must not keep the others, or a repair, waiting
            warning += f"\nNot all members have started again on the old server: {error}"
        self.traffic.set(SERVE)
        system.turn_on(self.record.units)
        self.record.save(phase=moves.COPYING, error=(self.record.error or "The switch was interrupted.") + warning)

    def resume(self) -> None:
        """After a failure, a kill or a reboot."""
        if self.record.phase == moves.SWITCHING:
            self.fall_back()
        elif self.record.phase == moves.MOVED:
            self.complete()
