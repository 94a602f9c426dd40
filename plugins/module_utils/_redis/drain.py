# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes another member the master of Redis."""

from __future__ import annotations

import contextlib
import time
import typing as t

from .._base.addresses import split
from .._base.times import still_missing
from . import fetch
from .gate import MASTER, Known, Limits, Snapshot, View, is_candidate, is_fit, trouble, view_of

if not fetch.REDIS_ERROR:
    from redis.exceptions import RedisError, ResponseError

# Seconds for which the old master holds back writes at most. It is told again while the change lasts, so they count from the end of this module.
PAUSE = 15.0
# Seconds that replicas have for the last bytes, while no writes are made.
CATCH_UP = 3.0
# Seconds that the Sentinels have to make a replica the master. They give up after their failover-timeout, 10 s in role redis.
PROMOTION = 12.0
# Seconds until all replicas are in sync, before and after.
WAIT_TIMEOUT = 60.0
# Seconds until they are in a dry run, long before the member's turn. One that is late for a moment is no reason to refuse a rollout.
DRY_RUN = 10.0
POLL = 0.05
CHANNEL = "platform:hand-over"
PROBE_KEY = "platform:gate"
LIMITS = Limits()


class FailoverError(Exception):
    """The master was not changed, or not to its end; the text is for the user."""


class Failover:
    """Has another server than ``member`` be the master of the replication ``name``. ``members`` are addresses by name."""

    def __init__(self, name: str, member: str, members: t.Mapping[str, str], poll: fetch.Poll, notice: float = 0.0) -> None:
        self.notice = notice
        self.name = name
        self.member = member
        self.members = members
        self.poll = poll
        self.own = poll.servers[member]
        self.new = ""
        self.leader = ""  # the Sentinel that was asked for the change

    def run(self, check: bool) -> dict[str, t.Any] | None:
        """None where there is nothing to give away, or nobody to take it. Raises FailoverError."""
        if len(self.members) == 1:
            return None
        own = self.poll.server(self.member)
        if not own.answered and not own.refused:
            # One that hangs has nothing to give away once the Sentinels have replaced it.
            self.wait(self.unreplaced, WAIT_TIMEOUT)
        if own.role != MASTER:
            return None
        if check:
            self.wait(self.unready, DRY_RUN)
            return {"old": self.member, "new": self.new, "outage": 0.0}
        try:
            self.wait(self.unready, WAIT_TIMEOUT)
            with self.announced():
                begin = time.monotonic()
                self.pause()
                if not self.new:
                    self.hand_over()
                self.follow()
            self.wait(self.unwritable, WAIT_TIMEOUT)
            outage = time.monotonic() - begin
            self.wait(self.unsettled, WAIT_TIMEOUT)
        except (RedisError, OSError) as exc:
            raise FailoverError(fetch.plain(exc)) from exc
        return {"old": self.member, "new": self.new, "outage": round(outage, 3)}

    @contextlib.contextmanager
    def announced(self) -> t.Iterator[None]:
        """Proxies count the subscribers of a channel. That concerns this server only, and ends with this process."""
        with contextlib.closing(self.own.pubsub()) as subscription:
            if self.notice:
                subscription.subscribe(CHANNEL)
                subscription.get_message(timeout=CATCH_UP)
                time.sleep(self.notice)
            yield

    def pause(self) -> None:
        self.own.execute_command("CLIENT", "PAUSE", int(PAUSE * 1000), "WRITE")

    def hand_over(self) -> None:
        """Have the Sentinels change the master, once no replica misses anything. Where they do not, the old one goes on."""
        try:
            self.wait(self.behind, CATCH_UP)
            snapshot = self.poll.fetch()
            fit = [sentinel.name for sentinel in snapshot.sentinels if is_fit(sentinel, view_of(snapshot))]
            if not fit:
                raise FailoverError("no Sentinel can lead the change")
            # The one that leads the change tells clients of it last, and clients ask the first of the list first.
            self.leader = fit[-1]
            try:
                self.poll.sentinels[self.leader].execute_command("SENTINEL", "FAILOVER", self.name)
            except ResponseError as exc:
                # One that is under way already will do.
                if "INPROG" not in str(exc):
                    raise
            self.wait(self.unnamed, PROMOTION)
        except (FailoverError, RedisError, OSError):
            # A change that ends late would discard what the old master takes meanwhile, so the pause goes on.
            if self.leader:
                self.wait(self.undecided, WAIT_TIMEOUT)
            if not self.new:
                with contextlib.suppress(RedisError, OSError):
                    self.own.execute_command("CLIENT", "UNPAUSE")
                raise

    def follow(self) -> None:
        """Make the old master a replica, and have its clients look for the new one.

        A Sentinel does the same, but only 8 to 18 seconds later, and until then the old master must not take writes.
        """
        host, port = split(self.members[self.new])
        with self.own.pipeline(transaction=True) as pipeline:
            pipeline.execute_command("REPLICAOF", host, port)
            pipeline.execute_command("CONFIG", "REWRITE")
            pipeline.execute_command("CLIENT", "KILL", "TYPE", "normal")
            pipeline.execute_command("CLIENT", "KILL", "TYPE", "pubsub")
            pipeline.execute_command("CLIENT", "UNPAUSE")
            pipeline.execute()

    def see(self) -> tuple[Snapshot, View]:
        snapshot = self.poll.fetch()
        return snapshot, view_of(snapshot)

    # What is waited for: each says what is missing.

    def unreplaced(self) -> str:
        _snapshot, view = self.see()
        return f"{self.member} does not answer, and the Sentinels have it as the master" if view.named == self.member else ""

    def unready(self) -> str:
        snapshot, view = self.see()
        if not view.named:
            return "the Sentinels name no master, or different ones"
        if view.named != self.member:
            # They made another the master, and this one has not heard of it: an earlier run may have been killed here.
            self.new = view.named if view.named in self.members else ""
            return "" if self.new else f"the Sentinels' master {view.named} is none of the members"
        replicas = [server for server in snapshot.servers if server.answered and server.name != self.member]
        for server in replicas:
            for _code, text in trouble(server, view, LIMITS):
                return f"{server.name} {text[0].lower()}{text[1:].rstrip('.')}"
        known = [sentinel for sentinel in snapshot.sentinels if is_fit(sentinel, view)]
        if not all(any(is_candidate(sentinel.replicas.get(server.name)) for server in replicas) for sentinel in known):
            return "the Sentinels have no replica that they would make the master"
        # A Sentinel asks for roles every 10 s. One that has missed a former master's time as a replica would undo
        # its promotion, and the failover that follows can lose writes.
        for sentinel in known:
            for server in replicas:
                if sentinel.replicas.get(server.name, Known()).seen_as_master:
                    return f"the Sentinel of {sentinel.name} still takes {server.name} for a master"
        return ""

    def behind(self) -> str:
        self.pause()
        snapshot, _view = self.see()
        own = next(server for server in snapshot.servers if server.name == self.member)
        late = [server.name for server in snapshot.servers if server.answered and (server.offset < own.offset or not own.answered)]
        return f"{', '.join(late)} does not have all of the master's data" if late else ""

    def unnamed(self) -> str:
        self.pause()
        _snapshot, view = self.see()
        if view.named in ("", self.member) or view.named not in [master.name for master in view.masters]:
            return "the Sentinels have made no other server the master"
        self.new = view.named
        return ""

    def undecided(self) -> str:
        if not self.unnamed():
            return ""
        snapshot, view = self.see()
        for sentinel in snapshot.sentinels:
            if "failover_in_progress" in sentinel.flags or (sentinel.name == self.leader and not sentinel.answered):
                return f"the Sentinel of {sentinel.name} has neither finished the change nor given it up"
        return "" if view.named == self.member else "the Sentinels name no master, or different ones"

    def unwritable(self) -> str:
        try:
            self.poll.servers[self.new].set(PROBE_KEY, "", px=1000)
        except (RedisError, OSError) as exc:
            return f"the new master {self.new} takes no writes: {fetch.plain(exc)}"
        return ""

    def unsettled(self) -> str:
        snapshot, view = self.see()
        for sentinel in snapshot.sentinels:
            if sentinel.answered and (sentinel.master != self.new or "failover_in_progress" in sentinel.flags):
                return f"the Sentinel of {sentinel.name} is not through with the change"
        if view.master is None:
            return f"{self.new} is not the only master"
        for server in snapshot.servers:
            for _code, text in trouble(server, view, LIMITS):
                return f"{server.name} {text[0].lower()}{text[1:].rstrip('.')}"
        return ""

    def wait(self, missing: t.Callable[[], str], seconds: float) -> None:
        """Until nothing is missing. Raises FailoverError with the last words."""
        if text := still_missing(missing, seconds, POLL):
            raise FailoverError(f"after {seconds:g} s {text}")


def attempt(failover: Failover, check: bool) -> dict[str, t.Any] | str | None:
    """What came of it, or why not: one that fails must not hide the others."""
    try:
        return failover.run(check)
    except FailoverError as exc:
        return str(exc)
