# SPDX-License-Identifier: GPL-3.0-or-later
"""Connections to PostgreSQL, from this process and from the vendor's programs in the tier's image."""

from __future__ import annotations

import contextlib
import dataclasses
import pathlib
import queue
import ssl
import threading
import typing as t

from ...plugins.module_utils._base import web
from ..backup_base import ledger
from ..backup_base.containers import client
from ..backup_base.settings import Failure, Json, secret_file

TIMEOUT = 20  # seconds for a connection, and for the ledger's commit
PATRONI_TIMEOUT = 10
# A database may have settings that suit its application and would stop a restore.
NEUTRAL = "-c default_transaction_read_only=off -c statement_timeout=0 -c idle_session_timeout=0 -c lock_timeout=0"
# Those of the applications, and the ledger. No application can have a hyphen in its database's name.
# A limit of -2 marks a database whose removal was interrupted.
DATABASES = """
SELECT datname FROM pg_database
WHERE NOT datistemplate AND datconnlimit <> -2 AND datname <> 'postgres' AND datname !~ '-(restoring|replaced)$' ORDER BY 1
"""


class Server:
    """One database of one server."""

    def __init__(self, address: str, login: Json, database: str, ca_file: str = "", physical: bool = False) -> None:
        """Raises Failure. A `physical` connection takes the commands of replication instead of SQL."""
        # Only a platform with PostgreSQL has the driver.
        import psycopg2.extras  # type: ignore[import-untyped]

        self.error, self.address = psycopg2.Error, address
        self.host, _separator, self.port = address.rpartition(":")
        options = {"sslmode": "verify-full", "sslrootcert": ca_file} if ca_file else {"sslmode": "disable"}
        options.update({"connection_factory": psycopg2.extras.PhysicalReplicationConnection} if physical else {})
        try:
            self.connection = psycopg2.connect(
                host=self.host, port=self.port, dbname=database, user=login["username"], password=login["password"], connect_timeout=TIMEOUT,
                keepalives_idle=5, keepalives_interval=5, tcp_user_timeout=TIMEOUT * 1000, options=NEUTRAL, **options,
            )  # fmt: skip
        except psycopg2.Error as exc:
            raise Failure("GONE", " ".join(str(exc).split())) from None
        if not physical:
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

    def major(self) -> int:
        return int(self.connection.server_version) // 10000

    def architecture(self) -> str:
        """Such as x86_64 or aarch64."""
        return str(self.value("SELECT version()")).partition(" on ")[2].partition("-")[0]


def quoted(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def leader(config: Json, ca_file: str) -> str:
    """The address of the member that holds Patroni's lock. A server whose Patroni hangs stays out of recovery after it was replaced. Raises Failure."""
    context = ssl.create_default_context(cafile=ca_file)
    answers: queue.Queue[tuple[str, str]] = queue.Queue()

    def ask(address: str) -> None:
        host, port = address.rpartition(":")[0], config.get("patroni_port", 8008)
        try:
            with web.request(host, port, "/primary", context, timeout=PATRONI_TIMEOUT) as answer:
                answer.read()
            answers.put((address, "" if answer.status == 200 else f"{host} is not the leader"))
        except web.FAILURES as exc:
            answers.put((address, f"Patroni at {host}:{port} does not answer ({exc})"))

    for address in config["members"]:
        threading.Thread(target=ask, args=(address,), daemon=True).start()
    problems = []
    for _member in config["members"]:
        address, problem = answers.get()
        if not problem:
            return address
        problems.append(problem)
    raise Failure("NO_PRIMARY", "; ".join(sorted(problems)))


def primary(config: Json, ca_file: str, database: str = ledger.DATABASE) -> Server:
    """Raises Failure if no member is the primary."""
    with contextlib.ExitStack() as stack:
        server = stack.enter_context(Server(leader(config, ca_file), config, database, ca_file))
        if server.value("SELECT pg_is_in_recovery()"):
            raise Failure("NO_PRIMARY", f"{server.address} is still being promoted")
        stack.pop_all()
        return server


@dataclasses.dataclass(frozen=True)
class Endpoint:
    """A server and a login. A throw-away server has no TLS, and so no `ca_file`."""

    address: str
    username: str
    password: str = dataclasses.field(repr=False)
    ca_file: str = ""

    @classmethod
    def of(cls, address: str, login: Json, ca_file: str) -> Endpoint:
        return cls(address, login["username"], login["password"], ca_file)

    def connect(self, database: str = "postgres") -> Server:
        return Server(self.address, {"username": self.username, "password": self.password}, database, self.ca_file)

    def conninfo(self, database: str = "postgres") -> str:
        """For a client that has the mounts of `credentials`."""
        host, _separator, port = self.address.rpartition(":")
        name = database.replace("\\", "\\\\").replace("'", "\\'")
        security = "sslmode=verify-full sslrootcert=/ca.crt" if self.ca_file else "sslmode=disable"
        timeouts = f"connect_timeout={TIMEOUT} keepalives_idle=10 keepalives_interval=10"
        return f"host={host} port={port} user={self.username} dbname='{name}' passfile=/password options='{NEUTRAL}' {timeouts} {security}"

    def pgpass(self) -> str:
        escaped = [text.replace("\\", "\\\\").replace(":", "\\:") for text in (self.username, self.password)]
        return f"{self.address}:*:{':'.join(escaped)}\n"


class Space(t.NamedTuple):
    """Bytes of a member's disk, and of all its databases."""

    total: int
    free: int
    data: int


def space_of(member: Endpoint) -> Space | None:
    """None if site.yml has not created the function yet."""
    with member.connect() as server:
        return Space(*server.rows("SELECT * FROM platform.space()")[0]) if has_functions(server) else None


def has_functions(server: Server) -> bool:
    return bool(server.rows("SELECT 1 FROM pg_proc WHERE proname = 'space' AND pronamespace = to_regnamespace('platform')"))


@contextlib.contextmanager
def credentials(home: pathlib.Path, endpoints: t.Sequence[Endpoint]) -> t.Iterator[dict[str, str]]:
    """The mounts of a client that works in `home` and connects to these servers."""
    with secret_file(home.with_suffix(".password"), "".join(endpoint.pgpass() for endpoint in endpoints)) as secret:
        authorities = {endpoint.ca_file: "/ca.crt:ro" for endpoint in endpoints if endpoint.ca_file}
        yield {str(home): "/set", str(secret): "/password:ro", **authorities}


def programs_of(major: int) -> str:
    """An image that is made for an upgrade has two major versions."""
    return f"/usr/lib/postgresql/{major}/bin"


def run(name: str, image: str, home: pathlib.Path, endpoints: t.Sequence[Endpoint], *command: str) -> None:
    with credentials(home, endpoints) as mounts:
        client(f"postgresql-{name}", image, command, mounts)
