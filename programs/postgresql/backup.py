# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL: a base backup once a day (pg_basebackup), and the write-ahead log since then (pg_receivewal), from which any moment can be restored.

postgresql_collector streams the log, and a backup takes it into the set, which is `base-*` and `wal-*`. A new base joins the old one for one snapshot, so
that the snapshots reach every moment. If the log cannot be continued, the set begins again and the manifest notes the gap.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import pathlib
import re
import secrets
import shutil
import threading
import time
import typing as t

from ...plugins.module_utils._base.times import iso
from ..backup_base import ledger, order
from ..backup_base.settings import Failure, Json, demand_space, read, size, write
from . import collector, wal
from .client import DATABASES, TIMEOUT, Endpoint, Server, primary, run, space_of
from .replace import after_backup, dry_run, staged
from .restore import major_in, revive
from .spool import Chain, Spool, take
from .target import Reader

__all__ = ["after_backup", "check", "clock", "collect", "collect_rest", "dry_run", "enter", "revive", "staged", "tidy"]

BACKS_UP_DURING_RESTORE = True
REPLAYS = True
STREAMS = True
REACHED = "psql --host={address} --username=postgres"
STALLED = 120  # seconds without a new segment, after which a backup no longer waits for the collector
LEAST_LOG = 2**30  # bytes of log below which no base is made before its time
TABLES = f"""
CREATE TABLE IF NOT EXISTS {ledger.COLLECTION} (number bigint PRIMARY KEY, entry text NOT NULL);
CREATE TABLE IF NOT EXISTS marks (id int PRIMARY KEY, made timestamptz NOT NULL)
"""


def time_of(server: Server) -> float:
    return float(server.value("SELECT extract(epoch FROM clock_timestamp())"))


def clock(config: Json, ca_file: str) -> float:
    with primary(config, ca_file) as server:
        return time_of(server)


def pass_second(config: Json, ca_file: str) -> None:
    """A backup writes a mark of its own, so only the time has to pass."""
    time.sleep(1 - clock(config, ca_file) % 1)


def enter(config: Json, ca_file: str, number: int, entry: str, oldest: int) -> None:
    with primary(config, ca_file) as server:
        # No timeout of the server ends the wait for a replica, and a commit that is cancelled there reports success.
        late = threading.Event()

        def cancel() -> None:
            late.set()
            server.connection.cancel()

        timer = threading.Timer(TIMEOUT, cancel)
        timer.start()
        try:
            insert = f"INSERT INTO {ledger.COLLECTION} VALUES (%s, %s) ON CONFLICT DO NOTHING; DELETE FROM {ledger.COLLECTION} WHERE number < %s"
            server.rows(f"SET client_min_messages = warning; {TABLES}; {insert}", number, entry, oldest)
        finally:
            timer.cancel()
        if late.is_set():
            raise Failure("NOT_COMMITTED", f"No replica has taken the entry within {TIMEOUT} s.")


def new_base(server: Server, config: Json, ca_file: str, home: pathlib.Path) -> Json:
    name, source = f"base-{secrets.token_hex(4)}", Endpoint.of(server.address, config, ca_file)
    if space := space_of(source):
        demand_space(home, space.data, "A base backup")
    options = [f"--pgdata=/set/{name}", "--wal-method=none", "--checkpoint=fast", "--no-password"]
    began = time_of(server)
    run("pg_basebackup", config["image"], home, [source], "pg_basebackup", f"--dbname={source.conninfo()}", *options)
    label = dict(line.split(": ", 1) for line in (home / name / "backup_label").read_text(encoding="utf-8").splitlines())
    begin = wal.position(label["START WAL LOCATION"].split()[0])
    return {"name": name, "position": begin, "began": began, "ended": time_of(server), "bytes": size(home / name)}


class Mark(t.NamedTuple):
    """A moment, and the position of the log at it."""

    time: float
    position: int


def present(server: Server) -> Mark:
    return Mark(time_of(server), wal.position(server.value("SELECT pg_current_wal_insert_lsn()::text")))


@contextlib.contextmanager
def marking(config: Json, ca_file: str) -> t.Iterator[t.Callable[[], tuple[float, t.Sequence[int]]]]:
    def marked() -> tuple[float, t.Sequence[int]]:
        found = present(server)
        return found.time, (found.position,)

    with primary(config, ca_file) as server:
        yield marked


def mark(server: Server) -> tuple[Mark, int]:
    """A mark, and the position after a commit that follows it. A recovery knows its end only by a later record."""
    moment = present(server)
    upsert = "INSERT INTO marks VALUES (1, now()) ON CONFLICT (id) DO UPDATE SET made = excluded.made"
    server.rows(f"SET synchronous_commit = local; SET client_min_messages = warning; {TABLES}; {upsert}")
    return moment, wal.position(server.value("SELECT pg_current_wal_flush_lsn()::text"))


def catch_up(server: Server, config: Json, ca_file: str, spool: Spool) -> tuple[Mark, wal.Log, Chain]:
    """Set a mark, and wait until the spool has the same bytes as the server there. Returns the mark, the log up to it, and its chain."""
    newest, deadline = None, time.monotonic() + STALLED
    while True:
        moment, position = mark(server)
        log = dataclasses.replace(collector.log_of(server.address, config, ca_file), position=position)
        begin = collector.begin_of_tail(position, wal.BLOCK)
        wanted = collector.served(server.address, config, ca_file, log.timeline, begin, position)
        while True:
            chain = spool.current()
            if wanted and chain and chain.read(log.timeline, begin, position) == wanted:
                return moment, log, chain
            numbers = [number for _timeline, number, _file in chain.segments()] if chain else []
            if numbers and numbers[-1] != newest and numbers[-1] <= position // wal.SEGMENT:
                newest, deadline = numbers[-1], time.monotonic() + STALLED
            if time.monotonic() > deadline:
                problem = (read(spool.problem) or {}).get("text", "See journalctl -u platform-backup-wal.")
                raise Failure("NO_LOG", f"The write-ahead log has not arrived for {STALLED} s. {problem}")
            time.sleep(0.2)
            if not wanted or (numbers and numbers[0] > begin // wal.SEGMENT):
                break  # a new chain has begun after the mark


def extended(home: pathlib.Path, chain: Chain, bases: list[Json], log: wal.Log) -> Json:
    """Take the log from the first base on into the set. Returns the manifest's part about it. Raises Failure if a file is missing."""
    folder = home / chain.folder.name
    folder.mkdir(exist_ok=True, mode=0o700)
    names = [wal.history_file(log.timeline)] if log.history else []
    names += wal.needed(bases[0]["position"], log.position, log.timeline, wal.history_of(log.history))
    slices = [{"file": f"{folder.name}/{take(name, chain.folder, folder)}"} for name in names]
    manifest = {"system": log.system, "timeline": log.timeline, "position": log.position, "wal": folder.name, "bases": bases, "slices": slices}
    check(home, manifest)
    return manifest


def break_after(home: pathlib.Path, previous: Json, chain: Chain, log: wal.Log) -> str:
    """Why the last base and the log no longer reach the present; nothing if they do."""
    if chain.folder.name != previous["wal"]:
        return chain.cause or "the collected log is missing on this host"
    try:
        extended(home, chain, previous["bases"][-1:], log)
    except Failure as exc:
        return f"the set on this host is damaged ({exc})"
    return ""


def is_due(base: Json, position: int, now: float, hours: float) -> bool:
    """Whether a new base is due: by its age, or because the log since it has grown larger."""
    return bool(order.is_due(base["began"], now, hours) or position - base["position"] > max(LEAST_LOG, base["bytes"]))


def break_by_tablespace(server: Server, home: pathlib.Path, previous: Json | None) -> str:
    """Says why a new base is needed: a replay stops where a tablespace is made. Raises Failure while one exists."""
    note, base = home.with_name(f"{home.name}-tablespace.json"), previous["bases"][-1]["name"] if previous else ""
    if names := ", ".join(server.column("SELECT spcname FROM pg_tablespace WHERE spcname !~ '^pg_' ORDER BY 1")):
        write(note, json.dumps({"base": base}))
        advice = "Move their contents with SET TABLESPACE pg_default, and drop them."
        raise Failure("TABLESPACE", f"Backups cannot hold the tablespaces {names}. {advice}")
    return "the server had a tablespace" if base and read(note) == {"base": base} else ""


def collect(config: Json, ca_file: str, home: pathlib.Path, previous: Json | None, now: float) -> Json:
    spool = Spool(home)
    found: Json = {"gap": previous["gap"]} if previous and "gap" in previous else {}
    with collector.collecting(config, ca_file, spool), primary(config, ca_file) as server:
        replaced = server.column("SELECT oid FROM pg_database WHERE datname ~ '-replaced$'")
        spoiled = break_by_tablespace(server, home, previous)
        moment, log, chain = catch_up(server, config, ca_file, spool)
        broken = spoiled or (break_after(home, previous, chain, log) if previous else "")
        bases = previous["bases"][-1:] if previous and not broken else []
        if not bases or (previous and is_due(bases[0], previous["position"], now, config["base_hours"])):
            try:
                base = new_base(server, config, ca_file, home)
                moment, log, chain = catch_up(server, config, ca_file, spool)
                bases = [*bases, base]
            except Failure as exc:
                if not bases:
                    raise
                # The log alone still reaches the first mark.
                found["failed"] = f"No new base: {exc}"
        databases, found["architecture"] = server.column(DATABASES), server.architecture()
    reached = max(previous["to"] if previous else 0, config.get("taken_over", 0))
    if reached and (broken or not previous):
        cause = broken or "this host has taken over from another backup host"
        note = f"What was between {iso(reached)} and {iso(bases[0]['ended'])} cannot be restored: {cause}."
        found.update(gap=bases[0]["ended"], notes=[note])
    span = {"from": min(base["ended"] for base in bases), "to": moment.time, "mark": moment.position}
    return {
        **found, **extended(home, chain, bases, log), **span, "databases": databases, "replaced": replaced,
        "image": config["image"], "dumped": round(bases[-1]["ended"] - bases[-1]["began"]), "data_bytes": bases[-1]["bytes"],
    }  # fmt: skip


def has_ended(config: Json, ca_file: str, spool: Spool, previous: Json) -> bool:
    """Whether no server continues the log of the last backup."""
    chain, current = spool.chain_of(previous), spool.current()
    if current and current.folder != chain.folder:
        return True
    try:
        with primary(config, ca_file, "postgres") as server:
            return bool(collector.break_in(chain, previous, server.address, config, ca_file))
    except Failure as exc:
        return exc.code == "NO_PRIMARY"


def last_commit(home: pathlib.Path, previous: Json, chain: Chain, log: wal.Log) -> Json | None:
    """Time and position of the chain's last commit, if it came after the previous backup."""
    begin = max([previous["position"], *(ended for _timeline, ended in wal.history_of(log.history))])
    reader = Reader(previous["image"], major_in(home / previous["bases"][-1]["name"]), chain.folder)
    commit = reader.last(log.timeline, begin)
    return commit._asdict() if commit else None


def collect_rest(config: Json, ca_file: str, home: pathlib.Path, previous: Json) -> Json | None:
    """The set up to the last commit of a server that was lost, restored or reverted."""
    spool = Spool(home)
    chain = spool.chain_of(previous)
    if not chain.folder.is_dir() or not has_ended(config, ca_file, spool, previous) or not (log := chain.end()):
        return None
    try:
        if log.timeline > 1:
            log = dataclasses.replace(log, history=(chain.folder / wal.history_file(log.timeline)).read_text(encoding="utf-8"))
        commit = last_commit(home, previous, chain, log)
        if commit is None:
            return previous if "last_commit" in previous else None
        # Which databases there were at the end is not known.
        return {**previous, **extended(home, chain, previous["bases"], log), "to": int(commit["time"]) + 1, "last_commit": commit, "databases": []}
    except (Failure, OSError):
        # A damaged set must not keep the next server from its first backup, which reports the gap.
        return None


def check(home: pathlib.Path, manifest: Json) -> None:
    """Raises Failure where a file of the log or a base is missing. The server compares the checksums when it reads them."""
    # Whoever may add a snapshot could lead a restore to any other file of this host.
    if not all(re.fullmatch(r"(base|wal)-[0-9a-f]+", name) for name in [manifest["wal"], *(base["name"] for base in manifest["bases"])]):
        raise Failure("FORGED", "The manifest names a directory that no backup makes.")
    for name in (each["file"] for each in manifest["slices"]):
        # A run that was killed may have completed the last segment.
        file = next((path for path in (home / name, home / name.removesuffix(".partial")) if path.is_file()), None)
        if file is None:
            raise Failure("SLICE_MISSING", f"The WAL file {name} is missing, so nothing after it can be restored.")
        if wal.number_of(file.name) is not None and file.stat().st_size != wal.SEGMENT:
            raise Failure("TRUNCATED", f"The WAL segment {name} has {file.stat().st_size} of {wal.SEGMENT} bytes.")
    for base in manifest["bases"]:
        if not (home / base["name"] / "backup_manifest").is_file():
            raise Failure("TRUNCATED", f"The base {base['name']} is not there.")


def tidy(home: pathlib.Path, manifest: Json | None) -> None:
    """Remove what the manifest does not need: older bases with their log, and what a killed run has left."""
    kept = [manifest["wal"], *(base["name"] for base in manifest["bases"])] if manifest else []
    for folder in (path for path in home.iterdir() if path.is_dir() and path.name not in kept):
        shutil.rmtree(folder)
    Spool(home).trim(manifest)
    for file in home.glob("wal-*/*") if manifest else ():
        number = wal.number_of(file.name)
        # pg_receivewal refuses to continue a segment that it was killed in while it filled it with zeros.
        unfinished = file.suffix == ".partial" and file.stat().st_size != wal.SEGMENT
        if manifest and number is not None and (unfinished or number < manifest["bases"][0]["position"] // wal.SEGMENT):
            file.unlink()
