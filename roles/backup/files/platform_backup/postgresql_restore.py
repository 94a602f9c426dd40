# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL: a throw-away server replays the log up to a moment. Its databases are then copied beside the live ones, and replace them in one transaction."""

from __future__ import annotations

import concurrent.futures
import contextlib
import datetime
import os
import pathlib
import time
import typing as t

from . import ledger
from .containers import Revived, Scratch, client, docker, wait
from .postgresql_client import DATABASES, Server, pgpass, primary, quoted, run, target
from .settings import Failure, Json, write

UID = 10050  # the image's user; the server refuses to run as root
RECOVERY_TIMEOUT = 4 * 3600.0
NAME = "postgresql"
# As long as a name may be, with the longer of the two suffixes.
LONGEST = 63 - len("-restoring")
COPY = 'pg_dump --format=custom --compress=0 --create --dbname="$1" | pg_restore --create --exit-on-error --no-password --dbname="$2"'


def recovery_settings(config: Json, manifest: Json, moment: float) -> str:
    """The throw-away server accepts connections only once it has reached the moment, and ends where the log ends before."""
    values = {
        "listen_addresses": "*", "port": config["port"], "unix_socket_directories": "/tmp", "hba_file": "/set/pg_hba.conf", "hot_standby": "off",
        "shared_preload_libraries": config["libraries"], "shared_buffers": "128MB", "max_locks_per_transaction": 1024, "fsync": "off", "autovacuum": "off",
        "max_prepared_transactions": 200, "max_worker_processes": 0,
        "restore_command": f"cp /set/{manifest['wal']}/%f %p 2>/dev/null || cp /set/{manifest['wal']}/%f.partial %p 2>/dev/null",
        "recovery_target_time": datetime.datetime.fromtimestamp(moment, datetime.UTC).isoformat(" "),
        "recovery_target_inclusive": "off", "recovery_target_timeline": manifest["timeline"], "recovery_target_action": "promote",
    }  # fmt: skip
    return "".join(f"{name} = '{str(value).replace(chr(39), chr(39) * 2)}'\n" for name, value in values.items())


def revive(scratch: Scratch, config: Json, home: pathlib.Path, manifest: Json, moment: float | None) -> Revived:
    until = manifest["to"] if moment is None else max(moment, manifest["from"])
    base = [each["name"] for each in manifest["bases"] if each["ended"] <= until][-1]
    image = config["image"]
    if major_of(image) != (home / base / "PG_VERSION").read_text(encoding="utf-8").strip():
        raise Failure("VERSION", f"The backup is of another major version than the tier's image. It was made with {manifest['image']}.")
    try:
        client("postgresql-verify", image, ["pg_verifybackup", "--no-parse-wal", "--quiet", f"/set/{base}"], {str(home): "/set:ro"}, "none")
    except Failure as exc:
        raise Failure("DAMAGED", f"The base {base} is not as it was written: {exc}") from exc
    write(home / "postgresql.conf", recovery_settings(config, manifest, until))
    write(home / "pg_hba.conf", "local all postgres trust\nhost all postgres all scram-sha-256\n")
    write(home / "password.sql", f"ALTER ROLE postgres PASSWORD '{scratch.password}'")
    for name in ("postgresql.auto.conf", "recovery.signal"):
        write(home / base / name, "")
    (home / base).chmod(0o700)
    for path in [home, *home.rglob("*")]:
        os.chown(path, UID, UID, follow_symlinks=False)
    options = [f"--volume={home}:/set", f"--user={UID}:{UID}", "--memory=1g", "--shm-size=256m"]
    # The restored files are removed when this program ends, so a server that stays gets a copy in a volume of its own.
    data = "/var/tmp/data" if scratch.stays else f"/set/{base}"
    script = (f"cp -a /set/{base} {data} && " if scratch.stays else "") + 'exec postgres "$@"'
    command = ["-c", script, "postgres", "-D", data, "--config_file=/set/postgresql.conf"]
    address = scratch.start(NAME, image, *command, options=[*options, "--volume=/var/tmp"], entrypoint="sh")

    def has_password() -> bool:
        scratch.demand_running(NAME)
        with contextlib.suppress(Failure):
            psql = ["psql", "--host=/tmp", f"--port={config['port']}", "--username=postgres", "--set=ON_ERROR_STOP=1", "--file=/set/password.sql"]
            return bool(docker("exec", f"{scratch.prefix}.{NAME}", *psql))
        time.sleep(1)
        return False

    wait("the throw-away PostgreSQL has replayed its log", has_password, RECOVERY_TIMEOUT)
    revived = Revived(address, [], [], scratch.password)
    with beside(config, revived, "postgres") as server:
        databases = server.column(DATABASES)
    # The list is of the newest moment.
    wrong = [f"the database {name} is missing" for name in manifest["databases"] if name not in databases and moment is None]
    return revived._replace(wrong=wrong + corruption(config, scratch), ledger=entries(config, revived) if ledger.DATABASE in databases else [])


def major_of(image: str) -> str:
    return client("postgresql-version", image, ["postgres", "--version"], {}, "none").partition("(PostgreSQL) ")[2].partition(".")[0]


def beside(config: Json, revived: Revived, database: str) -> Server:
    return Server(f"{revived.address}:{config['port']}", {"username": "postgres", "password": revived.password}, database)


def entries(config: Json, revived: Revived) -> list[str]:
    with beside(config, revived, ledger.DATABASE) as server:
        return server.column(f"SELECT entry FROM {ledger.COLLECTION}") if server.value("SELECT to_regclass(%s)", ledger.COLLECTION) else []


def corruption(config: Json, scratch: Scratch) -> list[str]:
    """Reads every table and B-tree index. The extension that this takes is installed in pg_catalog, and removed before a database is copied."""
    command = ["pg_amcheck", "--host=/tmp", f"--port={config['port']}", "--username=postgres", "--all", "--install-missing"]
    try:
        docker("exec", f"{scratch.prefix}.{NAME}", *command)
    except Failure as exc:
        return [f"pg_amcheck has found damage: {exc}"]
    return []


def bring(config: Json, ca_file: str, home: pathlib.Path, revived: Revived, login: Json, only: str) -> None:
    """Replace the databases that `only` names, or all that the backup has. Others stay, and so do users and their passwords."""
    with beside(config, revived, "postgres") as source, primary({**config, **login}, ca_file, "postgres") as live:
        there = source.column(DATABASES)
        names = list(dict.fromkeys(name.strip() for name in only.split(",") if name.strip())) or there
        unknown = [name for name in names if name not in there or len(name.encode()) > LONGEST]
        if unknown:
            raise Failure("NOT_THERE", f"Nothing was changed. {', '.join(unknown)} cannot be restored. The backup has the databases {', '.join(there)}.")
        drop_leftovers(live)
        # Objects may belong to a user that has been removed since.
        for role in sorted(set(source.column("SELECT rolname FROM pg_roles")) - set(live.column("SELECT rolname FROM pg_roles"))):
            live.rows(f"CREATE ROLE {quoted(role)}")
        passwords = pgpass((source.address, {"username": "postgres", "password": revived.password}), (live.address, login))
        try:
            for name in names:
                with beside(config, revived, name) as inside:
                    if inside.rows("SELECT 1 FROM pg_extension WHERE extname = 'amcheck' AND extnamespace = 'pg_catalog'::regnamespace"):
                        inside.rows("DROP EXTENSION amcheck")
                # The dump then creates it under that name, with its owner, rights and settings.
                source.rows(f"ALTER DATABASE {quoted(name)} RENAME TO {quoted(f'{name}-restoring')}")
                origin = f"{target(source.address, 'postgres', tls=False)} {dbname(f'{name}-restoring')}"
                run(
                    config,
                    ca_file,
                    home,
                    passwords,
                    "bash",
                    "-o",
                    "pipefail",
                    "-c",
                    COPY,
                    "copy",
                    origin,
                    f"{target(live.address, login['username'])} dbname=postgres",
                )
                with Server(live.address, login, f"{name}-restoring", ca_file) as copy:
                    copy.rows("ANALYZE")
            with Server(live.address, login, "postgres", ca_file) as second:
                exchange(live, second, names)
        finally:
            with contextlib.suppress(Failure):
                drop_leftovers(live)


def dbname(name: str) -> str:
    return "dbname='" + name.replace("\\", "\\\\").replace("'", "\\'") + "'"


def drop_leftovers(live: Server) -> None:
    for name in live.column("SELECT datname FROM pg_database WHERE datname ~ '-(restoring|replaced)$'"):
        live.rows(f"DROP DATABASE {quoted(name)} WITH (FORCE)")


def exchange(live: Server, second: Server, names: t.Sequence[str]) -> None:
    """All databases are replaced, or none. A rename keeps new connections out, but fails on those that are open: they are ended while it waits."""
    present = set(live.column(DATABASES))
    numbers = live.column("SELECT oid FROM pg_database WHERE datname = ANY (%s)", list(names))
    statements = [f"ALTER DATABASE {quoted(name)} RENAME TO {quoted(f'{name}-replaced')}" for name in names if name in present]
    statements += [f"ALTER DATABASE {quoted(f'{name}-restoring')} RENAME TO {quoted(name)}" for name in names]
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        renaming = pool.submit(live.rows, "; ".join(statements))
        # Only those from before the exchange: a connection to the new database has the same name, and another number.
        while concurrent.futures.wait([renaming], timeout=0.1).not_done:
            second.rows("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datid = ANY (%s::oid[])", numbers)
        renaming.result()
