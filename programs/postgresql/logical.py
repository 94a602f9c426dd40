# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores single databases: each is copied beside the live one by pg_dump, and all are exchanged in one transaction."""

from __future__ import annotations

import concurrent.futures
import typing as t

from ..backup_base import ledger
from .client import Endpoint, Server, programs_of, quoted, run
from .restore import Copy

# As long as a name may be, with the longer of the two suffixes.
LONGEST = 63 - len("-restoring")
# pg_dump empties search_path, but the function of a CHECK constraint may call another without its schema. So the rows are loaded with all schemas in the path.
# That part of a dump has only qualified names.
ALL_SCHEMAS = """
SET search_path = pg_catalog;
SELECT set_config('search_path', string_agg(quote_ident(nspname), ',' ORDER BY nspname <> 'public', nspname), false) FROM pg_namespace WHERE nspname !~ '^pg_'
"""
TRANSFER = """
set -euo pipefail
PATH=$1:$PATH source=$2 server=$3 target=$4 schemas=$5
# Without it, TimescaleDB's hypertables arrive with no error, and then refuse rows. Other servers ignore it.
export PGOPTIONS="${PGOPTIONS:-} -c timescaledb.restoring=on"
dump() { pg_dump --no-password --dbname="$source" "$@"; }
dump --format=custom --section=pre-data --create | pg_restore --no-password --exit-on-error --create --dbname="$server"
dump --section=data | { sed --unbuffered "/^SELECT pg_catalog.set_config('search_path'/Q"; cat; } |
  psql --no-password --quiet --output=/dev/null --set=ON_ERROR_STOP=1 --set=VERBOSITY=terse --dbname="$target" --command="$schemas" --file=-
dump --format=custom --section=post-data | pg_restore --no-password --exit-on-error --dbname="$target"
"""


def transfer(copy: Copy, image: str, source: Endpoint, target: Endpoint, name: str) -> None:
    """Create a database on another server, with its owner, rights and settings. `image` is the tier's."""
    with source.connect() as one, target.connect() as other:
        major = max(one.major(), other.major())  # pg_dump reads no newer server
    image = copy.image if major == copy.major else image
    arguments = [programs_of(major), source.conninfo(name), target.conninfo(), target.conninfo(name), ALL_SCHEMAS]
    run("transfer", image, copy.home, [source, target], "bash", "-c", TRANSFER, "transfer", *arguments)
    with target.connect(name) as server:
        server.rows("ANALYZE")


def add_roles(source: Server, target: Server) -> None:
    """Create the roles that only the source has, without a login."""
    query = "SELECT rolname FROM pg_roles WHERE rolname !~ '^pg_'"
    for role in sorted(set(source.column(query)) - set(target.column(query))):
        target.rows(f"CREATE ROLE {quoted(role)}")


def drop_databases(server: Server, pattern: str) -> None:
    for name in server.column("SELECT datname FROM pg_database WHERE datname ~ %s", pattern):
        server.rows(f"DROP DATABASE {quoted(name)} WITH (FORCE)")


def stage(copy: Copy, image: str, target: Endpoint, name: str) -> None:
    """Copy a restored database to the target as `name-restoring`."""
    staged = f"{name}-restoring"
    with copy.endpoint.connect() as source:
        with target.connect() as server:
            # Objects may belong to a user that has been removed since.
            add_roles(source, server)
        source.rows(f"ALTER DATABASE {quoted(name)} RENAME TO {quoted(staged)}")
        transfer(copy, image, copy.endpoint, target, staged)
        source.rows(f"ALTER DATABASE {quoted(staged)} RENAME TO {quoted(name)}")


def kept_name(name: str, present: t.Mapping[str, int]) -> str:
    """What an earlier restore has replaced may still be kept."""
    if f"{name}-replaced" not in present:
        return f"{name}-replaced"
    return f"{name.encode()[:40].decode(errors='ignore')}-{present[name]}-replaced"


def exchange(target: Endpoint, names: t.Sequence[str]) -> list[str]:
    """All databases are replaced, or none. Returns the new names of the former ones, which the backup user now owns and so may drop.

    A rename keeps new connections out, but fails on those that are open: they are ended while it waits.
    """
    with target.connect() as server, target.connect() as second, concurrent.futures.ThreadPoolExecutor(1) as pool:
        # pylint: disable-next=unnecessary-comprehension
        present = {name: number for name, number in server.rows("SELECT datname, oid FROM pg_database")}
        kept = {name: kept_name(name, present) for name in names if name in present}
        statements = []
        for name, new in kept.items():
            statements += [f"ALTER DATABASE {quoted(name)} RENAME TO {quoted(new)}", f"ALTER DATABASE {quoted(new)} OWNER TO owner_{ledger.DATABASE}"]
        statements += [f"ALTER DATABASE {quoted(f'{name}-restoring')} RENAME TO {quoted(name)}" for name in names]
        renaming = pool.submit(server.rows, "; ".join(statements))
        # Only those from before the exchange: a connection to the new database has the same name, and another number.
        while concurrent.futures.wait([renaming], timeout=0.1).not_done:
            second.rows("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datid = ANY (%s::oid[])", [present[name] for name in kept])
        renaming.result()
    return list(kept.values())
