# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores a whole cluster: every member gets the restored data directory beside its own, and then all of them exchange it.

The members' side is receive.py and exchange.py in the role postgresql. After the commit they need nothing more from this host.
"""

from __future__ import annotations

import contextlib
import hashlib
import secrets
import socket
import ssl
import subprocess
import typing as t

from ..backup_base.containers import client, wait
from ..backup_base.settings import Failure, Json
from .client import TIMEOUT, Endpoint, has_functions, primary, programs_of, quoted, run
from .logical import add_roles
from .restore import NAME, UID, Copy

# A replica refuses lower values than those in pg_control, so the copy has to be shut down with the members' own.
CONTROLLED = ("max_connections", "max_worker_processes", "max_wal_senders", "max_prepared_transactions", "max_locks_per_transaction", "wal_log_hints")
BLOCK = 2**20
DISK_TIMEOUT = 1800.0  # seconds for a server to write what it has in memory
START_TIMEOUT = 900.0
PORT_TIMEOUT = 5.0
MEMBERSHIPS = """
SELECT format('REVOKE %s FROM %s GRANTED BY %s CASCADE', roleid::regrole, member::regrole, grantor::regrole), rolname
FROM pg_auth_members JOIN pg_roles ON pg_roles.oid = member
"""
TRIGRAM_INDEXES = """
SELECT DISTINCT indexrelid::regclass::text FROM pg_index
JOIN pg_class c ON c.oid = indexrelid JOIN pg_opclass o ON o.oid = ANY (indclass)
WHERE opcname IN ('gin_trgm_ops', 'gist_trgm_ops') AND relkind = 'i' AND relpersistence <> 't' AND indisvalid
"""
# The roles exist already.
DUMP_USERS = """
set -euo pipefail
umask 077
PATH=$1:$PATH
pg_dumpall --no-password --roles-only --dbname="$2" | grep -v '^CREATE ROLE ' > /set/users.sql
pg_dump --no-password --schema=platform --dbname="$2" >> /set/users.sql
"""


def adopt_users(copy: Copy, source: Endpoint) -> None:
    """Give the copy today's users and passwords, and the platform's functions. Users that only the backup has lose their login."""
    with source.connect() as live, copy.endpoint.connect() as restored:
        run("users", copy.image, copy.home, [source], "bash", "-c", DUMP_USERS, "users", programs_of(live.major()), source.conninfo())
        add_roles(live, restored)
        query = "SELECT rolname FROM pg_roles WHERE rolname !~ '^pg_' AND rolname <> 'postgres'"
        today = set(live.column(query))
        for role in restored.column(query):
            restored.rows(f"ALTER ROLE {quoted(role)} NOLOGIN PASSWORD NULL")
            if role in today:
                restored.rows(f"ALTER ROLE {quoted(role)} RESET ALL")
        for statement, member in restored.rows(MEMBERSHIPS):
            if member in today:
                restored.rows(statement)
        restored.rows("DROP SCHEMA IF EXISTS platform CASCADE")
    copy.run_file("users.sql")
    # The members' superuser may have a password, which has replaced that of the throw-away server.
    copy.run_file("password.sql")


def rebuild_trigram_indexes(copy: Copy) -> list[str]:
    """For a backup that may be from another architecture, on which pg_trgm sorts characters beyond ASCII otherwise.

    Returns notes.
    """
    notes = []
    with copy.endpoint.connect() as server:
        databases = server.column("SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2")
    for database in databases:
        with copy.endpoint.connect(database) as server:
            for index in server.column(TRIGRAM_INDEXES):
                # An index that cannot be built again, as one of a damaged table, must not stop the restore.
                try:
                    server.rows(f"REINDEX INDEX {index}")
                except Failure:
                    notes.append(f"the index {index} of {database} could not be rebuilt, and may miss rows")
    return notes


def shut_down(copy: Copy, live: Endpoint) -> str:
    """Leave a data directory that a member can start from. Returns its system identifier."""
    with live.connect() as server:
        options = [f"--{name}={server.value(f'SHOW {name}')}" for name in CONTROLLED]
    with copy.endpoint.connect() as server:
        system = server.value("SELECT system_identifier::text FROM pg_control_system()")
        server.rows("ALTER ROLE postgres PASSWORD NULL")
    copy.scratch.stop(NAME, DISK_TIMEOUT)
    command = [f"{programs_of(copy.major)}/postgres", "--single", "-D", f"/set/{copy.base}", "--config_file=/set/postgresql.conf", *options, "postgres"]
    client("postgresql-shutdown", copy.image, command, {str(copy.home): "/set"}, "none", user=UID)
    return str(system)


def blocks(copy: Copy) -> t.Iterator[bytes]:
    """The data directory as a tar archive."""
    command = ["tar", "--create", "--blocking-factor=128", f"--directory={copy.home / copy.base}", "--exclude=./backup_*", "."]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as tar:
        assert tar.stdout
        while block := tar.stdout.read(BLOCK):
            yield block
    if tar.returncode:
        raise Failure("UNREADABLE", f"tar could not read {copy.home / copy.base}.")


def port_problem(member: Endpoint, port: int) -> str:
    """Nothing listens between restores, so a port that can be used refuses the connection. A firewall drops it."""
    host = member.address.rpartition(":")[0]
    try:
        socket.create_connection((host, port), PORT_TIMEOUT).close()
    except ConnectionRefusedError:
        return ""
    except OSError as exc:
        return f"port {port} of {host} cannot be reached from the backup host ({exc})"
    return f"another program listens on port {port} of {host}"


class Receiver:
    """The connection to receive.py on one member. If it is closed before the commit, the member removes what it has received."""

    def __init__(self, member: Endpoint, port: int, number: int, system: str) -> None:
        self.host, token = member.address.rpartition(":")[0], secrets.token_hex(32).encode()
        with member.connect() as server:
            program = f"python3 -B /etc/platform/receive.py {number} {int(system)} {hashlib.sha256(token).hexdigest()}"
            server.rows("COPY (SELECT WHERE false) TO PROGRAM %s", program)
        with self.failures():
            plain = socket.create_connection((self.host, port), TIMEOUT)
            self.connection = ssl.create_default_context(cafile=member.ca_file).wrap_socket(plain, server_hostname=self.host)
        self.connection.settimeout(DISK_TIMEOUT)
        self.send(token + b"\n")

    @contextlib.contextmanager
    def failures(self) -> t.Iterator[None]:
        try:
            yield
        except OSError as exc:
            raise Failure("GONE", f"The member {self.host} has not taken the restored data: {exc}. See docker logs postgresql-server-1 there.") from exc

    def send(self, data: bytes) -> None:
        with self.failures():
            self.connection.sendall(data)

    def expect(self, word: str) -> None:
        with self.failures():
            answer = self.connection.recv(4096).decode(errors="replace").strip()
            if answer != word:
                raise OSError(f"its answer is {answer!r}")

    def close(self) -> None:
        self.connection.close()


def send(copy: Copy, receivers: t.Sequence[Receiver]) -> None:
    for block in blocks(copy):
        framed = len(block).to_bytes(4, "big") + block
        for receiver in receivers:
            receiver.send(framed)
    for receiver in receivers:
        receiver.send(bytes(4))
    for receiver in receivers:
        receiver.expect("prepared")


def commit(receivers: t.Sequence[Receiver]) -> None:
    """One member writes the decision to etcd. The others read it there when their connections close."""
    try:
        receivers[0].send(b"commit\n")
        receivers[0].expect("commit")
    finally:
        for receiver in receivers:
            receiver.close()


def wait_for_members(config: Json, ca_file: str, number: int) -> None:
    """Until a primary runs on the restored data, and its commits have a replica. `config` has a superuser."""

    def serves() -> bool:
        with contextlib.suppress(Failure), primary(config, ca_file, "postgres") as server:
            exchanged = server.value("SELECT (pg_stat_file(%s, true)).isdir", f"/data/replaced-{number}")
            replicas = server.value("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' AND flush_lsn IS NOT NULL")
            return bool(exchanged and replicas >= len(config["members"]) - 1)
        return False

    wait("all members run on the restored data (docs/runbooks/postgresql-recovery.md)", serves, START_TIMEOUT)


def remove_replaced(member: Endpoint, backup_began: float) -> None:
    """The data directories that restores have replaced, if the server has run since before the backup."""
    with member.connect() as server:
        if has_functions(server):
            server.rows("SELECT platform.remove_replaced() WHERE pg_postmaster_start_time() < to_timestamp(%s)", backup_began)
