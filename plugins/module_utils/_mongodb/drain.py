# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes MongoDB's primary step down."""

from __future__ import annotations

import contextlib
import threading
import time
import typing as t

from .._base.times import still_missing
from .._gate.contract import PASS
from . import fetch
from .gate import Limits, Scene, primaries_of
from .server import PRIMARY, SECONDARY, brief
from .snapshot import REFUSED, UNREACHED

if not fetch.PYMONGO_ERROR:
    import pymongo
    from pymongo.errors import OperationFailure, PyMongoError

# Seconds that the primary, without taking writes, may wait for a secondary to have all of them. Applications see it as an outage.
CATCH_UP = 4
# Seconds that the member is not elected again: longer than it takes to stop it.
STEPPED_DOWN = 300
# A secondary that is nearly there catches up in an instant. Optimes count whole seconds.
NEAR = Limits(max_lag=1.0)
# Seconds before each try. In between writes go on.
PAUSES = (0.0, 2.0, 5.0)
# Seconds until a secondary is near, and until all agree on the new primary. An election without a hand-over takes 10 and more.
WAIT_TIMEOUT = 60.0
POLL = 0.1


class StepDownError(Exception):
    """The member is still the primary, or it is not known who is; the text is for the user."""


class Watch(threading.Thread):
    """Adds up the ``seconds`` in which ``holds`` is false."""

    def __init__(self, holds: t.Callable[[], bool]) -> None:
        super().__init__(daemon=True)
        self.holds = holds
        self.seconds = 0.0
        self.ended = threading.Event()

    def run(self) -> None:
        last = time.monotonic()
        while not self.ended.wait(0.01):
            now = time.monotonic()
            self.seconds += 0.0 if self.holds() else now - last
            last = now

    def end(self) -> float:
        self.ended.set()
        self.join()
        return round(self.seconds, 3)


class StepDown:
    """Takes the lead from one member of a set."""

    def __init__(self, member: str, members: t.Sequence[tuple[str, str]], keys: t.Sequence[str], ca_file: str) -> None:
        self.member = member
        self.members = members
        self.servers = fetch.with_key(members, keys, ca_file, None, full=False)
        self.own = next(line for line in self.servers.lines if line.name == member)

    def run(self, check: bool) -> dict[str, t.Any]:
        """Raises StepDownError."""
        nothing = {"changed": False, "msg": f"{self.member} is not the primary.", "old": "", "new": "", "outage": 0.0, "term": 0, "elections": 0}
        if len(self.members) == 1:
            return {**nothing, "msg": f"{self.member} is the only member."}
        own = self.own.poll(False)
        if own.kind == REFUSED:
            raise StepDownError(f"{self.member} refuses the key of key_file: {own.error}")
        if own.kind == UNREACHED:
            # One that does not run has nothing to give away, once the others know.
            self.wait(self.forgotten)
        if own.status is None:
            return nothing
        if own.status.state != PRIMARY:
            if not check:
                self.wait(self.copied_from)
            return nothing
        if check:
            # One that lags now will have caught up by then.
            new = self.successor(Limits(max_lag=float("inf")))
            if not new:
                raise StepDownError(self.nobody_near())
            return {**nothing, "changed": True, "msg": f"{new} would be the primary.", "old": self.member, "new": new}
        watch = Watch(self.writable)
        watch.start()
        try:
            self.hand_over()
            self.wait(self.unsettled)
        finally:
            outage = watch.end()
        self.wait(self.copied_from)
        scene = self.scene()
        if not (scene.primary and scene.primary.status):
            raise StepDownError("The new primary is gone again.")
        new, term = scene.primary.name, scene.primary.status.term
        return {
            "changed": True,
            "msg": f"{new} is the primary instead of {self.member}; {outage:g} s without one.",
            "old": self.member,
            "new": new,
            "outage": outage,
            "term": term,
            "elections": term - own.status.term,
        }

    def hand_over(self) -> None:
        """Tell the member to step down, until it has. Raises StepDownError."""
        said = ""
        for pause in PAUSES:
            time.sleep(pause)
            self.wait(self.nobody_near)
            said = self.ask()
            # What the answer was, or that there was none, does not tell. Its state does.
            if not self.leads():
                return
        raise StepDownError(f"{self.member} was told {len(PAUSES)} times to step down and is still the primary: {said}")

    def ask(self) -> str:
        try:
            if self.own.client is None:
                self.own.connect()
            # Longer than the connection's time-out, which is for answers that come at once.
            with pymongo.timeout(3 * CATCH_UP):
                self.own.client.admin.command("replSetStepDown", STEPPED_DOWN, secondaryCatchUpPeriodSecs=CATCH_UP)
        except OperationFailure as exc:
            return brief(exc)
        except (PyMongoError, OSError) as exc:
            return f"no answer: {brief(exc)}"
        return "it agreed"

    def leads(self) -> bool:
        """Whether the member is the primary. One that does not answer is found out about by the others."""
        for _poll in range(3):
            own = self.own.poll(False)
            if own.status:
                return own.status.state == PRIMARY
            time.sleep(POLL)
        return False

    def scene(self, limits: Limits = NEAR) -> Scene:
        return Scene(self.servers.poll(), limits)

    def successor(self, limits: Limits = NEAR) -> str:
        """The member that will be elected. Empty where none is within the limits."""
        scene = self.scene(limits)
        found = scene.successors(scene.post(self.member))
        return found[0].name if found else ""

    def writable(self) -> bool:
        """Whether some member takes writes, by what it told last. Servers tell when it changes."""
        beats = [line.heartbeat for line in self.servers.lines]
        return any(beat.document.get("isWritablePrimary") and not beat.error for beat in beats)

    # What is waited for: each says what is missing.

    def forgotten(self) -> str:
        address = dict(self.members)[self.member]
        naming = [member.name for member in self.servers.poll().members if address in primaries_of(member)]
        return f"{self.member} does not answer, and {', '.join(naming)} still has it as the primary" if naming else ""

    def nobody_near(self) -> str:
        scene = self.scene()
        going = scene.post(self.member)
        if scene.successors(going):
            return ""
        lags = [f"{post.name} is {scene.lag(post)} s behind" if post.status else f"{post.name} does not answer" for post in scene.posts if post is not going]
        return f"no other member is ready to be the primary: {', '.join(lags) or 'there is none'}"

    def unsettled(self) -> str:
        scene = self.scene()
        primary = scene.primary
        if primary is None or primary.status is None:
            return "no member takes writes"
        if primary.name == self.member:
            return f"{self.member} is the primary again"
        heard = [member for member in scene.snapshot.members if member.status or member.hello]
        others = [
            member.name
            for member in heard
            if (member.hello and member.hello.set_name and primaries_of(member) != [primary.seat.address])
            or (member.status and member.status.term != primary.status.term)
        ]
        if others:
            return f"{', '.join(others)} does not know the new primary {primary.name}"
        probe = self.servers.probe(scene, "platform_gate", self.member, False)
        return "" if probe.verdict == PASS else f"{primary.name} is the new primary, but {probe.text}"

    def copied_from(self) -> str:
        """Who must find another source before the member stops. They are told to copy from the primary, and do so after their next answer."""
        scene = self.scene()
        going = scene.post(self.member)
        others = [post for post in scene.posts if post is not going and post.seat.data_voter and post.status]
        address = dict(self.members)[self.member]
        copying = [post for post in others if post.status and post.status.sync_source == address]
        # Between two sources a member has none for some seconds, and confirms nothing.
        seeking = [post for post in others if post.status and post.state == SECONDARY and not post.status.sync_source and scene.heard_by_primary(post)]
        if scene.primary is None or len(others) - len(copying + seeking) >= min(scene.write_majority, len(others)):
            return ""
        for line in self.servers.lines:
            if line.client and line.name in [post.name for post in copying]:
                # Its next status tells whether it does.
                with contextlib.suppress(PyMongoError, OSError):
                    line.client.admin.command("replSetSyncFrom", scene.primary.seat.address)
        return f"{', '.join(post.name for post in copying + seeking)} copies from {self.member} or from nobody, and without it no majority confirms writes"

    def wait(self, missing: t.Callable[[], str]) -> None:
        """Until nothing is missing. Raises StepDownError with the last words."""
        if text := still_missing(missing, WAIT_TIMEOUT, POLL):
            raise StepDownError(f"After {WAIT_TIMEOUT:g} s {text}.")
