# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL: a throw-away server replays the log up to a moment, and its tables and indexes are checked."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import pathlib
import re
import shutil
import time
import typing as t

from ..backup_base import ledger
from ..backup_base.containers import Revived, Scratch, client, docker, wait
from ..backup_base.settings import Failure, Json, demand_space, write
from .client import DATABASES, NEUTRAL, Endpoint, programs_of, quoted
from .target import Reader, before, target_of

UID = 10050  # the image's user; the server refuses to run as root
RECOVERY_TIMEOUT = 24 * 3600.0
NAME = "postgresql"


@dataclasses.dataclass(frozen=True)
class Copy:
    """A restored cluster. `base` is its data directory in `home`, and `image` has its major version.

    `architecture` is that of the server that wrote the data. Earlier releases did not record it.
    """

    scratch: Scratch
    home: pathlib.Path
    base: str
    image: str
    major: int
    endpoint: Endpoint
    architecture: str = ""

    def execute(self, program: str, *arguments: str) -> str:
        """Run a client in the server's container, as the superuser."""
        login = ["--host=/tmp", f"--port={self.endpoint.address.rpartition(':')[2]}", "--username=postgres"]
        return docker("exec", f"--env=PGOPTIONS={NEUTRAL}", f"{self.scratch.prefix}.{NAME}", f"{programs_of(self.major)}/{program}", *login, *arguments)

    def run_file(self, name: str) -> None:
        os.chown(self.home / name, UID, UID)
        self.execute("psql", "--quiet", "--set=ON_ERROR_STOP=1", "--set=VERBOSITY=terse", f"--file=/set/{name}")


def recovery_settings(config: Json, manifest: Json, target: t.Mapping[str, str]) -> str:
    """The throw-away server accepts connections only once it has reached the target, and ends if the log ends before."""
    values = {
        "listen_addresses": "*", "port": config["port"], "unix_socket_directories": "/tmp", "hba_file": "/set/pg_hba.conf", "hot_standby": "off",
        "shared_preload_libraries": config["libraries"], "shared_buffers": "128MB", "max_locks_per_transaction": 1024, "fsync": "off", "autovacuum": "off",
        "max_prepared_transactions": 200, "max_worker_processes": 0, "wal_recycle": "off", "log_min_error_statement": "panic",
        "restore_command": f"cp /set/{manifest['wal']}/%f %p 2>/dev/null || cp /set/{manifest['wal']}/%f.partial %p 2>/dev/null",
        "recovery_target_timeline": manifest["timeline"], "recovery_target_action": "promote",
    }  # fmt: skip
    values.update(target)
    return "".join(f"{name} = '{str(value).replace(chr(39), chr(39) * 2)}'\n" for name, value in values.items())


def major_in(directory: pathlib.Path) -> int:
    return int((directory / "PG_VERSION").read_text(encoding="utf-8"))


def image_for(major: int, config: Json, manifest: Json) -> str:
    """The tier's image, or after a major upgrade the one that the backup was made with."""
    problem = ""
    # The platform's registry may have had another address then.
    readdressed = f"{config['image'].partition('/')[0]}/{manifest['image'].partition('/')[2]}"
    moved = [readdressed] if "@" in readdressed else []
    for image in dict.fromkeys([config["image"], *moved, manifest["image"]]):
        if not re.fullmatch(r"[\w\[][\w.:/@\]-]*", image):
            raise Failure("FORGED", f"The manifest names the image {image!r}.")
        try:
            client("postgresql-version", image, [f"{programs_of(major)}/postgres", "--version"], {}, "none")
            return str(image)
        except Failure as exc:
            problem = str(exc)
    raise Failure("VERSION", f"The backup is of PostgreSQL {major}. Neither the tier's image nor {manifest['image']}, which made it, runs that: {problem}")


def server_options(home: pathlib.Path) -> list[str]:
    return [f"--volume={home}:/set", f"--user={UID}:{UID}", "--memory=1g", "--shm-size=256m"]


def base_for(manifest: Json, moment: float | None) -> Json:
    """The last base that was complete at that moment."""
    bases: list[Json] = manifest["bases"]
    if moment is None or moment >= manifest["to"]:
        return bases[-1]
    return next((each for each in reversed(bases) if each["ended"] <= moment), bases[0])


def start(scratch: Scratch, config: Json, home: pathlib.Path, manifest: Json, moment: float | None) -> Copy:
    """Without a moment, the server replays the whole backup."""
    base = base_for(manifest, moment)
    name, major = base["name"], major_in(home / base["name"])
    image, programs = image_for(major, config, manifest), programs_of(major)
    try:
        client("postgresql-verify", image, [f"{programs}/pg_verifybackup", "--no-parse-wal", "--quiet", f"/set/{name}"], {str(home): "/set:ro"}, "none")
    except Failure as exc:
        raise Failure("DAMAGED", f"The base {name} is not as it was written: {exc}") from exc
    for other in manifest["bases"]:
        if other is not base:
            shutil.rmtree(home / other["name"])
    # The data may have grown by as much as the log.
    demand_space(home, manifest["position"] - base["position"] + (base["bytes"] if scratch.stays else 0), "The replay of the log")
    reader, position = Reader(image, major, home / manifest["wal"]), config.get("position")
    target = before(*position) if position else target_of(reader, manifest, base, moment)
    write(home / "postgresql.conf", recovery_settings(config, manifest, target))
    write(home / "pg_hba.conf", "local all postgres trust\nhost all postgres all scram-sha-256\n")
    write(home / "password.sql", f"ALTER ROLE postgres PASSWORD '{scratch.password}'")
    for file in ("postgresql.auto.conf", "recovery.signal"):
        write(home / name / file, "")
    (home / name).chmod(0o700)
    for path in [home, *home.rglob("*")]:
        os.chown(path, UID, UID, follow_symlinks=False)
    # The restored files are removed when this program ends, so a server that stays gets a copy in a volume of its own.
    data = "/var/tmp/data" if scratch.stays else f"/set/{name}"
    script = (f"cp -a /set/{name} {data} && " if scratch.stays else "") + f'exec {programs}/postgres "$@"'
    command = ["-c", script, "postgres", "-D", data, "--config_file=/set/postgresql.conf"]
    options = [*server_options(home), "--volume=/var/tmp", "--stop-signal=SIGINT"]
    address = scratch.start(NAME, image, *command, options=options, entrypoint="sh")
    endpoint = Endpoint(f"{address}:{config['port']}", "postgres", scratch.password)
    return Copy(scratch, home, name, image, major, endpoint, manifest.get("architecture", ""))


def await_replay(copy: Copy) -> None:
    def has_password() -> bool:
        copy.scratch.demand_running(NAME)
        with contextlib.suppress(Failure):
            copy.run_file("password.sql")
            return True
        time.sleep(1)
        return False

    wait("the throw-away PostgreSQL has replayed its log", has_password, RECOVERY_TIMEOUT)


def revive(scratch: Scratch, config: Json, home: pathlib.Path, manifest: Json, moment: float | None) -> Revived:
    copy = start(scratch, config, home, manifest, None if moment is None else max(moment, manifest["from"]))
    await_replay(copy)
    with copy.endpoint.connect() as server:
        databases = server.column(DATABASES)
        closed = server.column("SELECT datname FROM pg_database WHERE NOT datallowconn")
    # The list is of the newest moment.
    damaged = {name: f"the database {name} is missing" for name in manifest["databases"] if name not in databases and moment is None}
    repaired = []
    for name in ["postgres", *(name for name in databases if name not in closed)]:
        try:
            if finding := missing_extensions(copy, name):
                damaged[name] = finding
            elif finding := check_and_repair(copy, name):
                repaired.append(f"the database {name} had a damaged index, which was rebuilt in the restored copy: {finding}")
        except Failure as exc:
            damaged[name] = f"pg_amcheck has found damage in the database {name}: {exc}"
    found = entries(copy) if ledger.DATABASE in databases and ledger.DATABASE not in damaged else []
    return Revived(copy.endpoint.address.rpartition(":")[0], [], found, scratch.password, damaged=damaged, repaired=tuple(repaired), detail=copy)


def missing_extensions(copy: Copy, database: str) -> str:
    """Without its extension a table cannot be read, though pg_amcheck finds no damage in it."""
    with copy.endpoint.connect(database) as server:
        names = server.column("SELECT extname FROM pg_extension EXCEPT SELECT name FROM pg_available_extensions")
    advice = "add that as docs/guides/postgresql-extensions.md shows, deploy, and try again"
    return f"the database {database} uses {', '.join(sorted(names))}, which the image lacks: {advice}" if names else ""


def entries(copy: Copy) -> list[str]:
    with copy.endpoint.connect(ledger.DATABASE) as server:
        return server.column(f"SELECT entry FROM {ledger.COLLECTION}") if server.value("SELECT to_regclass(%s)", ledger.COLLECTION) else []


def check_and_repair(copy: Copy, database: str) -> str:
    """Reads every table and B-tree index. Returns the damage that new indexes have fixed, and raises Failure for any other."""
    check = ["pg_amcheck", "--jobs=2", f"--database={quoted(database)}"]
    with copy.endpoint.connect(database) as server, contextlib.ExitStack() as stack:
        if not server.rows("SELECT 1 FROM pg_extension WHERE extname = 'amcheck'"):
            server.rows("CREATE EXTENSION amcheck SCHEMA pg_catalog")
            stack.callback(server.rows, "DROP EXTENSION amcheck")
        try:
            copy.execute(*check)
            return ""
        except Failure as exc:
            server.rows(f"REINDEX SYSTEM {quoted(database)}")
            server.rows(f"REINDEX DATABASE {quoted(database)}")
            copy.execute(*check)
            return str(exc)
