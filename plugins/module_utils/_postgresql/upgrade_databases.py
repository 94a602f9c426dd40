# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a major upgrade reads from each database before the switch, and does in it afterwards.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import Cluster, Session
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.settings import quoted
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.upgrade_checks import Database

STATEMENT_TIMEOUT = 24 * 3600.0
# The owner of a database can set all of these for it.
OWN_SETTINGS = """
SET search_path = pg_catalog; SET ROLE postgres; SET default_transaction_read_only = off;
SET statement_timeout = 0; SET lock_timeout = 0; SET transaction_timeout = 0; SET idle_session_timeout = 0
"""
CATALOG_BYTES = """
SELECT sum(pg_total_relation_size(oid))::int8 FROM pg_class
WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r' AND relname <> 'pg_largeobject'
"""
# Another build has another ICU library, and version 18 has changed how text search and pg_trgm fold letters.
TEXT_INDEXES = """
SELECT indexrelid::regclass::text AS name, relname, indisvalid AS valid, indisexclusion AS exclusion,
       pg_relation_size(indexrelid) AS bytes
FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid
WHERE relkind = 'i' AND relpersistence <> 't' AND (
    EXISTS (SELECT FROM pg_collation c, pg_database d
            WHERE c.oid = ANY (indcollation) AND datname = current_database()
              AND (collprovider = 'i' OR collprovider = 'd' AND datlocprovider = 'i'))
    OR EXISTS (SELECT FROM pg_opclass o WHERE o.oid = ANY (indclass)
               AND (opcname ~ '_trgm_ops$' OR opcname = 'tsvector_ops' AND indexprs IS NOT NULL)))
ORDER BY valid, name
"""
OLD_EXTENSIONS = "SELECT name FROM pg_available_extensions WHERE installed_version <> default_version"
OLD_COLLATIONS = """
SELECT 'COLLATION ' || oid::regcollation || ' REFRESH VERSION' AS what FROM pg_collation
WHERE collprovider = 'i' AND collversion <> pg_collation_actual_version(oid)
UNION ALL
SELECT 'DATABASE ' || quote_ident(datname) || ' REFRESH COLLATION VERSION' FROM pg_database
WHERE datname = current_database() AND datlocprovider = 'i'
  AND datcollversion <> pg_database_collation_actual_version(oid)
"""
# What an interrupted REINDEX CONCURRENTLY leaves.
LEFTOVER = re.compile(r".*_cc(new|old)\d*")


@contextlib.contextmanager
def connected(cluster: Cluster, member: str, database: str = "postgres") -> t.Iterator[Session]:
    with cluster.server(member, database, STATEMENT_TIMEOUT) as session:
        session.rows(OWN_SETTINGS)
        yield session


def column(session: Session, statement: str) -> list[t.Any]:
    return [next(iter(row.values())) for row in session.rows(statement)]


def names(cluster: Cluster, member: str) -> list[str]:
    with connected(cluster, member) as session:
        return column(session, "SELECT datname FROM pg_database WHERE datallowconn ORDER BY 1")


def tablespaces(cluster: Cluster, member: str) -> list[str]:
    with connected(cluster, member) as session:
        return column(session, "SELECT spcname FROM pg_tablespace WHERE spcname NOT IN ('pg_default', 'pg_global')")


def describe(cluster: Cluster, member: str, database: str) -> Database:
    with connected(cluster, member, database) as session:
        extensions = column(session, "SELECT extname FROM pg_extension")
        index_bytes = sum(index["bytes"] or 0 for index in session.rows(TEXT_INDEXES))
        return Database(database, extensions, session.value(CATALOG_BYTES), index_bytes)


def update(cluster: Cluster, primary: str, database: str) -> list[str]:
    """Runs while applications use the database, and can be repeated. Returns what it has changed."""
    changes = []
    with connected(cluster, primary, database) as session:
        for name in column(session, OLD_EXTENSIONS):
            session.rows(f"ALTER EXTENSION {quoted(name)} UPDATE")
            changes.append(f"database {database}: extension {name} updated")
        session.rows("ANALYZE")
        for index in session.rows(TEXT_INDEXES):
            if index["valid"]:
                session.rows(f"REINDEX INDEX {'' if index['exclusion'] else 'CONCURRENTLY'} {index['name']}")
                changes.append(f"database {database}: index {index['name']} rebuilt")
            elif LEFTOVER.fullmatch(index["relname"]):
                session.rows(f"DROP INDEX CONCURRENTLY IF EXISTS {index['name']}")
        for what in column(session, OLD_COLLATIONS):
            session.rows(f"ALTER {what}")
    return changes
