# SPDX-License-Identifier: GPL-3.0-or-later
"""Connections to PostgreSQL, from this process and from the vendor's programs in the tier's image."""

from __future__ import annotations

import contextlib
import pathlib
import typing as t

from . import ledger
from .containers import client
from .settings import Failure, Json, secret_file

TIMEOUT = 20  # seconds for a connection, and for the ledger's commit
# Those of the applications, and the ledger. No application can have a hyphen in its database's name.
DATABASES = "SELECT datname FROM pg_database WHERE NOT datistemplate AND datname <> 'postgres' AND datname !~ '-(restoring|replaced)$' ORDER BY 1"


class Server:
    """One database of one server."""

    def __init__(self, address: str, login: Json, database: str, ca_file: str = "", physical: bool = False) -> None:
        """Raises Failure. A `physical` connection takes the commands of replication instead of SQL."""
        # Only a platform with PostgreSQL has the driver.
        import psycopg2  # type: ignore[import-untyped]

        self.error, self.address = psycopg2.Error, address
        self.host, _, self.port = address.rpartition(":")
        options = {"sslmode": "verify-full", "sslrootcert": ca_file} if ca_file else {"sslmode": "disable"}
        options.update({"replication": "true"} if physical else {})
        try:
            self.connection = psycopg2.connect(
                host=self.host, port=self.port, dbname=database, user=login["username"], password=login["password"], connect_timeout=TIMEOUT,
                keepalives_idle=5, keepalives_interval=5, tcp_user_timeout=TIMEOUT * 1000, **options,
            )  # fmt: skip
        except psycopg2.Error as exc:
            raise Failure("GONE", " ".join(str(exc).split())) from None
        self.connection.autocommit = True

    def __enter__(self) -> Server:
        return self

    def __exit__(self, *_exception: object) -> None:
        self.connection.close()

    def rows(self, statement: str, *values: t.Any) -> list[tuple[t.Any, ...]]:
        try:
            with self.connection.cursor() as cursor:
                cursor.execute(statement, values or None)
                return list(cursor.fetchall()) if cursor.description else []
        except self.error as exc:
            raise Failure("FAILED", f"PostgreSQL at {self.address}: {exc.diag.message_primary or exc}") from None

    def column(self, statement: str, *values: t.Any) -> list[t.Any]:
        return [row[0] for row in self.rows(statement, *values)]

    def value(self, statement: str, *values: t.Any) -> t.Any:
        return self.column(statement, *values)[0]


def quoted(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def primary(config: Json, ca_file: str, database: str = ledger.DATABASE) -> Server:
    """Raises Failure where no member is the primary."""
    problems = []
    for address in config["members"]:
        try:
            with contextlib.ExitStack() as stack:
                server = stack.enter_context(Server(address, config, database, ca_file))
                if not server.value("SELECT pg_is_in_recovery()"):
                    stack.pop_all()
                    return server
            problems.append(f"{address} is a replica")
        except Failure as exc:
            problems.append(str(exc))
    raise Failure("NO_PRIMARY", "; ".join(problems))


def pgpass(*logins: tuple[str, Json]) -> str:
    def escaped(text: str) -> str:
        return text.replace("\\", "\\\\").replace(":", "\\:")

    return "".join(f"{address}:*:{escaped(login['username'])}:{escaped(login['password'])}\n" for address, login in logins)


def target(address: str, username: str, tls: bool = True) -> str:
    """A connection string for a client that `run` starts."""
    host, _, port = address.rpartition(":")
    security = "sslmode=verify-full sslrootcert=/ca.crt" if tls else "sslmode=disable"
    return f"host={host} port={port} user={username} passfile=/password connect_timeout={TIMEOUT} keepalives_idle=10 keepalives_interval=10 {security}"


def run(config: Json, ca_file: str, home: pathlib.Path, passwords: str, *command: str) -> None:
    with secret_file(home.with_name("postgresql.password"), passwords) as secret:
        client(f"postgresql-{command[0]}", config["image"], command, {str(home): "/set", str(secret): "/password:ro", ca_file: "/ca.crt:ro"})
