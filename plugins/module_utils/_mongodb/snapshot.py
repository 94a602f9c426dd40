# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What one poll of a replica set has seen."""

from __future__ import annotations

import dataclasses
import typing as t

# Why a member's status was not seen.
UNREACHED = "unreached"
REFUSED = "refused"
UNINITIATED = "uninitiated"
EXPELLED = "expelled"

Optime = t.Tuple[int, int, int]


@dataclasses.dataclass(frozen=True)
class View:
    """What one member thinks of another, from heartbeats that may be some seconds old."""

    address: str
    state: int
    healthy: bool
    uptime: float = 0.0


@dataclasses.dataclass(frozen=True)
class InitialSync:
    failed_attempts: int
    bytes_total: int
    bytes_copied: int


@dataclasses.dataclass(frozen=True)
class Status:
    """A member's own answer to replSetGetStatus. Times are seconds.

    ``config`` is the configuration's term and version, ``elected_for`` how long a primary has been one, ``clock`` how far the member's clock is
    ahead of the gate's, give or take ``clock_error``.
    """

    set_name: str
    address: str
    state: int
    term: int
    config: tuple[int, int]
    applied: Optime
    views: tuple[View, ...]
    sync_source: str = ""
    too_stale: bool = False
    initial_sync: InitialSync | None = None
    elected_for: float | None = None
    heartbeat: float = 2.0
    clock: float = 0.0
    clock_error: float = 0.0


@dataclasses.dataclass(frozen=True)
class Hello:
    """A member's answer to hello, which it gives without a password."""

    set_name: str = ""
    address: str = ""
    writable: bool = False
    arbiter: bool = False
    primary: str = ""


@dataclasses.dataclass(frozen=True)
class Facts:
    """What changes seldom; None where it was not seen.

    ``started`` is in seconds since the epoch, by the gate's clock; ``oplog`` the time that the oplog spans, or will span once it is full;
    ``disk_free`` a share of 1.
    """

    version: str | None = None
    started: float | None = None
    rollbacks: int | None = None
    fcv: str | None = None
    fcv_changing: bool = False
    oplog: float | None = None
    disk_free: float | None = None
    index_builds: int | None = None


@dataclasses.dataclass(frozen=True)
class Member:
    """A member that was asked: name in the inventory, address as in the set's configuration, what it answered, or why it did not."""

    name: str
    address: str
    hello: Hello | None = None
    status: Status | None = None
    facts: Facts = dataclasses.field(default_factory=Facts)
    error: str = ""
    kind: str = ""


@dataclasses.dataclass(frozen=True)
class Seat:
    """One line of the set's configuration; ``delay`` in seconds."""

    address: str
    votes: int = 1
    priority: float = 1.0
    hidden: bool = False
    arbiter: bool = False
    delay: float = 0.0

    @property
    def data_voter(self) -> bool:
        return self.votes > 0 and not self.arbiter

    @property
    def electable(self) -> bool:
        """Whether it should become primary. The server forbids a priority to hidden and delayed members."""
        return self.votes > 0 and self.priority > 0 and not (self.arbiter or self.hidden or self.delay)


@dataclasses.dataclass(frozen=True)
class Probe:
    """A write that was to reach the members: whether it did, and if not why."""

    verdict: str
    text: str = ""


@dataclasses.dataclass(frozen=True)
class Snapshot:
    """One look at all members. ``time`` is in seconds since the epoch. ``probe`` is None where none was made."""

    time: float
    members: tuple[Member, ...]
    seats: tuple[Seat, ...] | None = None
    probe: Probe | None = None
