# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL: a base backup once a day (pg_basebackup), and the write-ahead log since then (pg_receivewal), from which any moment can be restored.

A replication slot keeps the log on the members until it is collected, also across a failover. The set is `base-*` and `wal-*`. A new base joins the old
one for one snapshot, so that the snapshots reach every moment. Where the log cannot be continued, the set begins again and the manifest notes the gap.
"""

from __future__ import annotations

import pathlib
import re
import secrets
import shutil
import threading

from . import ledger
from . import postgresql_wal as wal
from .postgresql_client import DATABASES, TIMEOUT, Server, pgpass, primary, run, target
from .postgresql_restore import bring, revive
from .repository import iso
from .settings import Failure, Json, size

__all__ = ["REACHED", "REPLAYS", "bring", "check", "clock", "collect", "enter", "revive", "tidy"]

REPLAYS = True
REACHED = "psql --host={address} --username=postgres"
SLOT = "backup"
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


def enter(config: Json, ca_file: str, number: int, entry: str) -> None:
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
            server.rows(f"SET client_min_messages = warning; {TABLES}; {insert}", number, entry, number - ledger.KEPT)
        finally:
            timer.cancel()
        if late.is_set():
            raise Failure("NOT_COMMITTED", f"No replica has taken the entry within {TIMEOUT} s.")


def state_of(server: Server, config: Json, ca_file: str) -> Json:
    """The server's log as postgresql_wal.break_in takes it."""
    with Server(server.address, config, "", ca_file, physical=True) as physical:
        system, timeline, *_rest = physical.rows("IDENTIFY_SYSTEM")[0]
        history = wal.history_of(physical.rows(f"TIMELINE_HISTORY {timeline}")[0][1]) if int(timeline) > 1 else []
    kept = server.column("SELECT restart_lsn::text FROM pg_replication_slots WHERE slot_name = %s AND wal_status <> 'lost' AND restart_lsn IS NOT NULL", SLOT)
    return {"system": system, "timeline": int(timeline), "history": history, "kept": wal.position(kept[0]) if kept else None}


def renew_slot(server: Server, config: Json, ca_file: str) -> None:
    """A slot that keeps the log from now on."""
    with Server(server.address, config, "", ca_file, physical=True) as physical:
        if server.rows("SELECT 1 FROM pg_replication_slots WHERE slot_name = %s", SLOT):
            physical.rows(f"DROP_REPLICATION_SLOT {SLOT} WAIT")
        try:
            physical.rows(f"CREATE_REPLICATION_SLOT {SLOT} PHYSICAL (RESERVE_WAL)")
        except Failure:
            # Patroni creates it too.
            if not server.rows("SELECT 1 FROM pg_replication_slots WHERE slot_name = %s", SLOT):
                raise


def new_base(server: Server, config: Json, ca_file: str, home: pathlib.Path) -> Json:
    name, login = f"base-{secrets.token_hex(4)}", pgpass((server.address, config))
    options = [f"--pgdata=/set/{name}", "--wal-method=none", "--checkpoint=fast", "--no-password"]
    began = time_of(server)
    run(config, ca_file, home, login, "pg_basebackup", f"--dbname={target(server.address, config['username'])}", *options)
    label = dict(line.split(": ", 1) for line in (home / name / "backup_label").read_text(encoding="utf-8").splitlines())
    begin = wal.position(label["START WAL LOCATION"].split()[0])
    return {"name": name, "position": begin, "began": began, "ended": time_of(server), "bytes": size(home / name)}


def mark(server: Server) -> tuple[float, int]:
    """A moment, and the position after a commit that follows it. A recovery knows that it has reached a moment only by a later commit."""
    moment = time_of(server)
    upsert = "INSERT INTO marks VALUES (1, now()) ON CONFLICT (id) DO UPDATE SET made = excluded.made"
    server.rows(f"SET synchronous_commit = local; SET client_min_messages = warning; {TABLES}; {upsert}")
    return moment, wal.position(server.value("SELECT pg_current_wal_flush_lsn()::text"))


def collect(config: Json, ca_file: str, home: pathlib.Path, previous: Json | None, now: float) -> Json:
    with primary(config, ca_file) as server:
        state = state_of(server, config, ca_file)
        broken = previous and (damage(home, previous) or wal.break_in(wal.reached(previous, (file.name for file in (home / previous["wal"]).iterdir())), state))
        if previous and not broken:
            folder, bases = previous["wal"], previous["bases"][-1:]
            log = previous["position"] - bases[0]["position"]
            due = now - bases[0]["began"] > config["base_hours"] * 3600 or log > max(LEAST_LOG, bases[0]["bytes"])
        else:
            folder, bases, due = f"wal-{secrets.token_hex(4)}", [], True
            (home / folder).mkdir(mode=0o700)
            renew_slot(server, config, ca_file)
        found: Json = {"gap": previous["gap"]} if previous and "gap" in previous else {}
        if due:
            try:
                bases = [*bases, new_base(server, config, ca_file, home)]
            except Failure as exc:
                if not bases:
                    raise
                # The log alone still reaches this moment.
                found["failed"] = f"No new base: {exc}"
        moment, position = mark(server)
        databases = server.column(DATABASES)
        # It stops once it is beyond that position.
        options = [f"--directory=/set/{folder}", f"--slot={SLOT}", f"--endpos={wal.spelled(position - 1)}", "--no-loop", "--no-password"]
        run(config, ca_file, home, pgpass((server.address, config)), "pg_receivewal", f"--dbname={target(server.address, config['username'])}", *options)
    if previous and broken:
        found.update(gap=bases[0]["ended"], notes=[f"What was between {iso(previous['to'])} and {iso(bases[0]['ended'])} cannot be restored: {broken}."])
    segments = wal.needed(bases[0]["position"], position, state["timeline"], state["history"])
    names = [name if (home / folder / name).exists() else f"{name}.partial" for name in segments]
    names = [*([wal.history_file(state["timeline"])] if state["history"] else []), *names]
    manifest = {
        **found, "from": bases[0]["ended"], "to": moment, "system": state["system"], "timeline": state["timeline"], "position": position, "wal": folder,
        "bases": bases, "slices": [{"file": f"{folder}/{name}"} for name in names], "databases": databases, "image": config["image"],
        "dumped": round(bases[-1]["ended"] - bases[-1]["began"]), "data_bytes": bases[-1]["bytes"],
    }  # fmt: skip
    check(home, manifest)
    return manifest


def damage(home: pathlib.Path, manifest: Json) -> str:
    try:
        check(home, manifest)
    except Failure as exc:
        return f"the set on this host is damaged ({exc})"
    return ""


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
    for file in home.glob("wal-*/*") if manifest else ():
        number = wal.number_of(file.name)
        # pg_receivewal refuses to continue a segment that it was killed in while it filled it with zeros.
        unfinished = file.suffix == ".partial" and file.stat().st_size != wal.SEGMENT
        if manifest and number is not None and (unfinished or number < manifest["bases"][0]["position"] // wal.SEGMENT):
            file.unlink()
