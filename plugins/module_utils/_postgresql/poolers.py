# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds the applications' queries in the poolers while the primary changes, and moves their connections off a member.

What a killed module leaves is undone by the poolers' health check (watch-pooler.sh of the role postgresql).

Private to this collection.
"""

from __future__ import annotations

import contextlib
import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import Cluster, ClusterError, Session, wait_until

MODES = ("transaction", "session")
# Seconds in which a session of one web request ends by itself, before the remaining sessions are closed.
SHORT_SESSION = 0.3


class Busy(ClusterError):
    """Transactions did not end in time."""


def tell(console: Session, *commands: str) -> None:
    """A pooler that is gone holds no queries, and needs no commands."""
    for command in commands:
        with contextlib.suppress(ClusterError):
            console.rows(command)


def has_paused(console: Session, timeout: float) -> bool:
    try:
        return console.has_finished(max(0.0, timeout))
    except ClusterError:
        return True


@contextlib.contextmanager
def paused(cluster: Cluster, members: t.Iterable[str], timeout: float, force: bool = False) -> t.Iterator[float]:
    """Inside, no transaction runs through the poolers of these members, and new ones wait. Gives the time at which the pause began.

    A session keeps its server connection, so it is closed after its running transaction. Raises Busy where one takes longer than ``timeout``.
    """
    with contextlib.ExitStack() as stack:
        # PAUSE answers once all is quiet, so other commands need a second connection.
        poolers: dict[tuple[str, str], tuple[Session, Session]] = {}
        for key in ((name, mode) for name in members for mode in MODES):
            with contextlib.suppress(ClusterError):
                poolers[key] = (stack.enter_context(cluster.pooler(*key)), stack.enter_context(cluster.pooler(*key)))
        began = time.monotonic()
        try:
            for pausing, _console in poolers.values():
                pausing.send("PAUSE")
            for (_name, mode), (pausing, console) in poolers.items():
                if mode == "session" and not has_paused(pausing, began + SHORT_SESSION - time.monotonic()):
                    tell(console, "SET server_fast_close = 1", "RECONNECT")
            busy = sorted({name for (name, _mode), (pausing, _console) in poolers.items() if not has_paused(pausing, began + timeout - time.monotonic())})
            if busy and not force:
                raise Busy(f"transactions through {', '.join(busy)} did not end within {timeout:g} s")
            yield began
        finally:
            for _pausing, console in poolers.values():
                tell(console, "RESUME", "SET server_fast_close = 0")


def clients_of(console: Session) -> int:
    return sum(row["database"] != "pgbouncer" for row in console.rows("SHOW CLIENTS"))


def close_clients(cluster: Cluster, member: str, timeout: float) -> int:
    """Closes each connection to a member's poolers once it is outside a transaction. Returns how many are left after ``timeout``."""
    with contextlib.ExitStack() as stack:
        consoles = {}
        for mode in MODES:
            with contextlib.suppress(ClusterError):
                consoles[mode] = stack.enter_context(cluster.pooler(member, mode))

        def left() -> int:
            return sum(clients_of(console) for console in consoles.values())

        def is_empty() -> bool:
            # Again each time: a session that had not sent a query yet has a new server connection.
            if "session" in consoles:
                tell(consoles["session"], "RECONNECT")
            return not left()

        try:
            # First those that rest in an application's pool, and then any in the gap between two transactions.
            for idle in (0.2, 0.001):
                for mode, console in consoles.items():
                    tell(console, f"SET client_idle_timeout = {idle}", *(["SET server_fast_close = 1"] if mode == "session" else []))
                if wait_until(is_empty, timeout / 2):
                    return 0
            return left()
        finally:
            for console in consoles.values():
                tell(console, "SET client_idle_timeout = 0", "SET server_fast_close = 0")
