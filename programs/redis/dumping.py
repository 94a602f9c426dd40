# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a dump from a member, as a replica does.

`redis-cli --rdb` cannot do that during a pause: it asks for a diskless transfer, which Redis begins a second or two
later, and it does not tell when. https://redis.io/docs/latest/commands/sync/ has the command.
"""

from __future__ import annotations

import contextlib
import os
import pathlib
import socket
import time
import typing as t

from redis import Redis, RedisError

from ...plugins.module_utils._base.times import wait_until
from ..backup_base.settings import Failure

# Seconds for a replica to catch up, and for a member to begin the dump or to send more of it.
PATIENCE, SILENCE = 10.0, 3600.0
POLL = 0.01
BLOCK = 1 << 20


def info(server: Redis, section: str) -> dict[str, t.Any]:
    return dict(server.info(section))


def source(master: Redis, replicas: t.Sequence[Redis]) -> Redis:
    """Returns a replica that has all that its master had just now, or the master if it has none. Raises Failure."""
    offset, end = info(master, "replication")["master_repl_offset"], time.monotonic() + PATIENCE
    while replicas:
        behind = []
        for replica in replicas:
            with contextlib.suppress(RedisError):
                found = info(replica, "replication")
                if found.get("master_link_status") == "up":
                    behind.append(offset - found["slave_repl_offset"])
                    if behind[-1] <= 0:
                        return replica
        if time.monotonic() > end:
            lag = f"the nearest is still {min(behind)} bytes behind" if behind else "none has its master"
            advice = "So as to slow none down further, the next backup tries again."
            raise Failure("BEHIND", f"For {PATIENCE:.0f} s no replica has caught up, {lag}. {advice}")
        time.sleep(POLL)
    return master


class Dump:
    """If it has to begin ``at_once``, the member writes the dump to its own disk first."""

    def __init__(self, member: Redis, at_once: bool) -> None:
        self.member, pool = member, member.connection_pool
        self.connection = pool.connection_class(**pool.connection_kwargs)
        # Without this, the member would keep all later writes for this connection.
        self.connection.send_command("REPLCONF", "rdb-only", 1)
        self.connection.read_response()
        if not at_once:
            self.connection.send_command("REPLCONF", "capa", "eof")
            self.connection.read_response()
        # The client cannot read an answer that does not fit into memory.
        self.socket: socket.socket = vars(self.connection)["_sock"]
        self.first = b"\n"

    def begin(self, master: Redis) -> None:
        """Returns once the dump has what the master had at the call, and gets no later writes. Raises Failure."""
        source(master, [] if self.member is master else [self.member])
        forks = info(self.member, "stats")["total_forks"]
        self.connection.send_command("SYNC")
        wait_until(lambda: info(self.member, "stats")["total_forks"] != forks or self.has_answered(), SILENCE, POLL)

    def has_answered(self) -> bool:
        """A member that refuses never forks. One that makes the replica wait sends empty lines."""
        self.socket.settimeout(0.001)
        with contextlib.suppress(TimeoutError):
            self.first = self.socket.recv(1)
        return self.first != b"\n"

    def save(self, file: pathlib.Path) -> None:
        """Raises Failure."""
        self.socket.settimeout(SILENCE)
        with self.socket.makefile("rb") as stream, file.open("wb") as target:
            header = self.first
            while header.isspace() or (header and not header.endswith(b"\n")):
                header = header.strip() + (line := stream.readline(1000))
                if not line:
                    break
            if not header.startswith(b"$"):
                said = header.decode(errors="replace").strip() or "it has closed the connection"
                raise Failure("FAILED", f"Redis has sent no dump: {said}")
            copy(stream, target, header[1:].strip())
            target.flush()
            os.fsync(target.fileno())

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_RDWR)
        self.connection.disconnect()


def copy(stream: t.Any, target: t.BinaryIO, header: bytes) -> None:
    """The ``header`` is the dump's length, or `EOF:` and the mark that follows it. Raises Failure."""
    mark = header.removeprefix(b"EOF:") if header.startswith(b"EOF:") else b""
    length, tail = 0 if mark else int(header), b""
    while tail != mark if mark else target.tell() < length:
        block = stream.read1(BLOCK if mark else min(BLOCK, length - target.tell()))
        if not block:
            raise Failure("TRUNCATED", f"The dump of Redis has ended after {target.tell()} bytes.")
        target.write(block)
        tail = (tail + block[-len(mark) :])[-len(mark) :] if mark else b""
    target.truncate(target.tell() - len(mark))
