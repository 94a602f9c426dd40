# SPDX-License-Identifier: GPL-3.0-or-later
"""Streams PostgreSQL's log into the spool all the time, and follows the primary. It is the program of platform-backup-wal.service.

pg_receivewal runs without a slot. With one it would report what it has flushed, and a primary without replicas could take it for the synchronous one.
The collector advances the slot itself, to the last segment that is complete on disk.
All backup hosts share that slot, so a host that is off keeps no log on the members.
"""

from __future__ import annotations

import contextlib
import json
import select
import signal
import sys
import threading
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.parallel import repeated
from ..backup_base import standby
from ..backup_base.containers import detached_client, remove_client
from ..backup_base.settings import Failure, Json, Settings, demand_space, read, write
from . import wal
from .client import TIMEOUT, Endpoint, Server, credentials, leader, primary
from .spool import Chain, Spool

SLOT = "backup"
RECEIVER = "postgresql-pg_receivewal"
COMPARED = 2**20  # bytes at the end of the collected log that the server must have too
LEADER_INTERVAL = 10
DUTY_INTERVAL = 3
UNDEFINED_FILE = "58P01"


def log_of(address: str, config: Json, ca_file: str) -> wal.Log:
    with Server(address, config, "", ca_file, physical=True) as server:
        system, timeline, position, _database = server.rows("IDENTIFY_SYSTEM")[0]
        history = server.rows(f"TIMELINE_HISTORY {timeline}")[0][1] if int(timeline) > 1 else ""
    return wal.Log(system, int(timeline), wal.position(position), history)


def begin_of_tail(end: int, length: int) -> int:
    """A block about that far before the end, in the same segment."""
    return max((end - 1) // wal.SEGMENT * wal.SEGMENT, (end - length) // wal.BLOCK * wal.BLOCK)


def served(address: str, config: Json, ca_file: str, timeline: int, begin: int, end: int) -> bytes:
    """A part of the server's log; nothing if it has been removed."""
    data, deadline = b"", time.monotonic() + 3 * TIMEOUT
    with Server(address, config, "", ca_file, physical=True) as server:
        try:
            cursor = server.connection.cursor()
            cursor.start_replication(start_lsn=begin, timeline=timeline, status_interval=3600)
            while len(data) < end - begin:
                if time.monotonic() > deadline:
                    raise Failure("GONE", f"PostgreSQL at {address} does not send its log.")
                if message := cursor.read_message():
                    data += message.payload
                else:
                    select.select([cursor], [], [], 0.2)
        except server.error as exc:
            if exc.pgcode == UNDEFINED_FILE:
                return b""
            raise Failure("GONE", f"PostgreSQL at {address}: {exc}") from None
    return data[: end - begin]


def break_in(chain: Chain, manifest: Json | None, address: str, config: Json, ca_file: str) -> str:
    """Why the server does not continue the chain; nothing if it does."""
    collected = chain.end()
    if collected is None:
        return chain.cause or "the collected log is missing on this host"
    server = log_of(address, config, ca_file)
    stored = manifest["position"] if manifest and manifest["wal"] == chain.folder.name else 0
    # The zeros at the end of the last record do not count as collected.
    if cause := wal.break_in(collected, min(stored, collected.position), server):
        return cause
    end = wal.shared_end(collected, server)
    begin = begin_of_tail(end, COMPARED)
    ours = chain.read(collected.timeline, begin, end)
    theirs = served(address, config, ca_file, collected.timeline, begin, end)
    if not theirs:
        return "the server no longer keeps the log since the last backup"
    # A machine that was reverted to a snapshot writes other data to the same positions of the same timeline.
    return "" if ours and wal.agree(ours, theirs) else "the server has returned to an earlier state"


def advance_slot(server: Server, position: int) -> None:
    """Patroni copies the slot to the replicas. One that has exceeded its limit is created again."""
    server.rows("SET ROLE NONE")  # the role that the user acts as may not change slots
    server.rows("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = %s AND coalesce(wal_status, 'lost') = 'lost'", SLOT)
    server.rows("SELECT pg_create_physical_replication_slot(%s, true) WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = %s)", SLOT, SLOT)
    at = wal.spelled(position)
    server.rows("SELECT pg_replication_slot_advance(slot_name, %s) FROM pg_replication_slots WHERE slot_name = %s AND restart_lsn < %s", at, SLOT, at)


class Collector:
    def __init__(self, config: Json, ca_file: str, spool: Spool) -> None:
        self.config, self.ca_file, self.spool = config, ca_file, spool
        self.stopped, self.is_terminated = threading.Event(), False

    def terminate(self, *_signal: object) -> t.NoReturn:
        """Handles SIGTERM. That also reaches the `docker rm` of the clean-up, whose failure then replaces the exit."""
        self.is_terminated = True
        sys.exit(0)

    def run(self) -> None:
        """Until `stopped` is set. It waits while another collector runs."""
        self.spool.folder.mkdir(parents=True, exist_ok=True, mode=0o700)
        while not self.stopped.is_set():
            with locked(self.spool.lock, wait=False) as free:
                while free and not self.stopped.is_set():
                    try:
                        self.stream()
                    except (Failure, OSError) as exc:
                        if self.is_terminated:
                            sys.exit(0)
                        self.report(str(exc))
                        self.stopped.wait(2)
            self.stopped.wait(1)

    def report(self, problem: str) -> None:
        if read(self.spool.problem) != {"text": problem}:
            print(f"The collection of WAL is interrupted: {problem}", file=sys.stderr, flush=True)
            with contextlib.suppress(OSError):
                write(self.spool.problem, json.dumps({"text": problem}))

    def resume(self, address: str) -> Chain:
        """The chain that this server continues, or a new one."""
        manifest, server = read(self.spool.home / "manifest.json"), log_of(address, self.config, self.ca_file)
        chain = self.spool.current() or (self.spool.adopt(manifest) if manifest else None)
        if chain is None:
            return self.spool.begin(server.system, "")
        for file in chain.folder.glob("*.partial"):
            # pg_receivewal refuses a segment that it was killed in while it filled it with zeros.
            if file.stat().st_size != wal.SEGMENT:
                file.unlink()
        if cause := break_in(chain, manifest, address, self.config, self.ca_file):
            return self.spool.begin(server.system, cause)
        collected = chain.end()
        if collected and collected.timeline != server.timeline:
            chain.rewind(collected.timeline, wal.shared_end(collected, server) - 1)
        return chain

    def stream(self) -> None:
        """From one primary, until anything changes."""
        remove_client(RECEIVER)
        self.demand_space()
        with primary(self.config, self.ca_file, "postgres") as server:
            source = Endpoint.of(server.address, self.config, self.ca_file)
        chain = self.resume(source.address)
        command = ["pg_receivewal", f"--dbname={source.conninfo()}", f"--directory=/set/{chain.folder.name}", "--no-loop", "--no-password"]
        with (
            credentials(self.spool.folder, [source]) as mounts,
            detached_client(RECEIVER, self.config["image"], command, mounts, "128m") as has_ended,
        ):
            self.watch(has_ended, source, chain)

    def demand_space(self) -> None:
        """The database may be on the same disk."""
        demand_space(self.spool.folder, wal.SEGMENT, "The next segment of the log")

    def watch(self, has_ended: t.Callable[[], bool], source: Endpoint, chain: Chain) -> None:
        advanced, asked = -1, time.monotonic()
        while not has_ended() and not self.stopped.wait(1):
            self.demand_space()
            complete = max((number for _timeline, number, file in chain.segments() if not file.suffix), default=0)
            if complete != advanced:
                # A server that shuts down refuses this, and still sends the rest of its log.
                with contextlib.suppress(Failure), source.connect() as server:
                    advance_slot(server, complete * wal.SEGMENT)
                    advanced = complete
            if time.monotonic() - asked > LEADER_INTERVAL:
                asked = time.monotonic()
                self.spool.problem.unlink(missing_ok=True)
                with contextlib.suppress(Failure):
                    if leader(self.config, self.ca_file) != source.address:
                        return


@contextlib.contextmanager
def collecting(config: Json, ca_file: str, spool: Spool) -> t.Iterator[None]:
    """The log is collected meanwhile, by this process if the service is stopped."""
    collector = Collector(config, ca_file, spool)
    thread = threading.Thread(target=collector.run, daemon=True)
    thread.start()
    try:
        yield
    finally:
        collector.stopped.set()
        thread.join()


def stand_by(settings: Settings, collector: Collector) -> None:
    """Collects only during a takeover, which the other jobs decide."""

    def stop_after_handback() -> None:
        if not standby.streams(settings, "postgresql"):
            collector.stopped.set()

    while True:
        if standby.streams(settings, "postgresql"):
            collector.stopped.clear()
            with repeated(stop_after_handback, DUTY_INTERVAL):
                collector.run()
        time.sleep(DUTY_INTERVAL)


def main() -> None:
    settings = Settings.load()
    collector = Collector(settings.tiers["postgresql"], settings.ca_file, Spool(settings.set_of("postgresql")))
    signal.signal(signal.SIGTERM, collector.terminate)
    if standby.earlier(settings):
        stand_by(settings, collector)
    else:
        collector.run()


if __name__ == "__main__":
    main()
