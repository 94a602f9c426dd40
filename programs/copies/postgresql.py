# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL in a copy: the application's account, and its locks."""

from __future__ import annotations

import contextlib
import functools
import os
import re
import typing as t

from ...plugins.module_utils._postgresql.extensions import creation
from ..backup_base.containers import self_signed
from ..backup_base.settings import Failure
from ..postgresql import restore as postgresql_restore
from ..postgresql.client import Endpoint, quoted
from ..postgresql.restore import UID, Copy
from .gateway import Way
from .locks import Poll, Seen
from .recipe import Store
from .source import Served, Source

TABLES = """
SELECT c.oid, coalesce(i.indrelid, c.oid)::regclass::text FROM pg_class c LEFT JOIN pg_index i ON i.indexrelid = c.oid
WHERE c.relkind IN ('r', 'p', 'm', 'i') AND c.relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'
"""
# One that is still awaited counts too, because others queue behind it.
LOCKS = """
SELECT virtualtransaction, relation, mode, query FROM pg_locks JOIN pg_stat_activity USING (pid)
WHERE locktype = 'relation' AND datname = current_database() AND backend_type = 'client backend' ORDER BY mode
"""
KINDS = {
    "AccessExclusiveLock": "reads and writes",
    "ExclusiveLock": "writes",
    "ShareRowExclusiveLock": "writes",
    "ShareLock": "writes",
}
ROWS = "writes to its changed rows"
CHANGES_ROWS = re.compile(r"\b(update|delete|merge)\b", re.IGNORECASE)


def serve(source: Source, store: Store) -> Served:
    config = source.config("postgresql")
    if "postgresql" in source.drilled:
        copy = source.drilled["postgresql"].revived.detail
    else:
        home, manifest = source.fetch("postgresql")
        copy = postgresql_restore.start(source.place.shared, config, home, manifest, None)
        postgresql_restore.await_replay(copy)
    add_account(copy.endpoint, store, source.place.password)
    admit(copy, store)
    (source.place.home / "ca.crt").write_bytes((copy.home / "public.crt").read_bytes())
    way = Way(copy.scratch.network, copy.endpoint.address.rpartition(":")[0], config["port"])
    return Served(way, functools.partial(watcher, copy.endpoint, store["options"]["database"]))


def add_account(endpoint: Endpoint, store: Store, password: str) -> None:
    """With the rights that it has in production. A release may be the first to use the database."""
    database = store["options"]["database"]
    user, owner = store["username"], f"owner_{database}"
    with endpoint.connect() as server:
        for role in {user, owner}.difference(server.column("SELECT rolname FROM pg_roles")):
            server.rows(f"CREATE ROLE {quoted(role)}")
        server.rows(f"ALTER ROLE {quoted(user)} LOGIN PASSWORD %s", password)
        server.rows(f"GRANT {quoted(owner)} TO {quoted(user)}; ALTER ROLE {quoted(user)} SET role = {quoted(owner)}")
        if database not in server.column("SELECT datname FROM pg_database"):
            server.rows(f"CREATE DATABASE {quoted(database)} OWNER {quoted(owner)} TEMPLATE template0")
    with endpoint.connect(database) as server:
        available = server.column("SELECT name FROM pg_available_extensions")
        for extension in store["options"]["extensions"]:
            if extension not in available:
                advice = "Deploy the extension first, and then the release that uses it."
                raise Failure("NOT_THERE", f"The deployed PostgreSQL lacks the extension {extension}. {advice}")
            server.rows(creation(extension))


def admit(copy: Copy, store: Store) -> None:
    """Some drivers insist on TLS."""
    self_signed(copy.home, store["service"])
    for name in ("private.key", "public.crt"):
        os.chown(copy.home / name, UID, UID)
    with (copy.home / "postgresql.conf").open("a") as settings:
        settings.write("ssl = on\nssl_cert_file = '/set/public.crt'\nssl_key_file = '/set/private.key'\n")
    with (copy.home / "pg_hba.conf").open("a") as rules:
        rules.write(f"host {quoted(store['options']['database'])} {quoted(store['username'])} all scram-sha-256\n")
    with copy.endpoint.connect() as server:
        server.rows("SELECT pg_reload_conf()")


def blocking(rows: t.Iterable[tuple[t.Any, ...]], tables: t.Mapping[int, str], changing: set[str]) -> list[Seen]:
    """pg_locks has no locks of rows, so `changing` collects the transactions that were seen to change some."""
    found = []
    for holder, relation, mode, statement in rows:
        if CHANGES_ROWS.search(statement):
            changing.add(holder)
        kind = ROWS if mode == "RowExclusiveLock" and holder in changing else KINDS.get(mode)
        if kind and relation in tables:
            found.append(Seen(holder, tables[relation], kind, statement))
    return found


@contextlib.contextmanager
def watcher(endpoint: Endpoint, database: str) -> t.Iterator[Poll]:
    """Only the tables from before the migration count. Nobody waits for a new one."""
    with endpoint.connect(database) as server:
        # pylint: disable-next=unnecessary-comprehension
        tables = {number: name for number, name in server.rows(TABLES)}
        changing: set[str] = set()
        yield lambda: blocking(server.rows(LOCKS), tables, changing)
