# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warnings about an image with an old Patroni, and about indexes that an earlier image has sorted. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import re
import typing as t

FIXED_PATRONI = "4.1.4"
# The collations in use in the session's database whose library has changed. The server quotes all names.
COLLATIONS = """
WITH uses AS (
    SELECT attcollation AS id, attrelid AS relation FROM pg_attribute WHERE NOT attisdropped
    UNION
    SELECT refobjid, objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND refclassid = 'pg_collation'::regclass
), used AS MATERIALIZED (
    SELECT c.oid, collversion, array_agg(DISTINCT t.oid::regclass::text) AS tables
    FROM uses
    JOIN pg_collation c ON c.oid = uses.id
    LEFT JOIN pg_index ON indexrelid = uses.relation
    JOIN pg_class t ON t.oid = coalesce(indrelid, uses.relation)
    WHERE collversion IS NOT NULL AND relkind IN ('r', 'm') AND relpersistence <> 't'
    GROUP BY c.oid, collversion
)
SELECT oid::regcollation::text AS name, tables, false AS of_database
FROM used WHERE collversion <> pg_collation_actual_version(oid)
UNION ALL
SELECT quote_ident(datname), '{}', true
FROM pg_database WHERE datname = current_database() AND datcollversion <> pg_database_collation_actual_version(oid)
ORDER BY name
"""


@dataclasses.dataclass(frozen=True)
class Collation:
    """A row of COLLATIONS. With ``of_database`` it is the default collation, and ``name`` is that of the database."""

    name: str
    tables: t.Sequence[str]
    of_database: bool


def numbers_of(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", version)]


def patroni_warnings(versions: t.Mapping[str, str]) -> list[str]:
    """``versions`` is by member, and empty for one that does not answer."""
    old = []
    for member, version in versions.items():
        if version and numbers_of(version) < numbers_of(FIXED_PATRONI):
            old.append(f"{version} on {member}")
    if not old:
        return []
    return [
        f"postgresql_image has an old Patroni ({', '.join(old)}). Versions before {FIXED_PATRONI} can stop a healthy "
        "primary. Build images/postgresql again, and run site.yml with the new image. In a project from init, "
        "the playbook images builds it with -e images_update=postgresql."
    ]


def collation_warnings(database: str, changed: t.Sequence[Collation]) -> list[str]:
    if not changed:
        return []
    rebuilds, refreshes = set(), []
    for collation in changed:
        if collation.of_database:
            rebuilds.add(f"REINDEX DATABASE CONCURRENTLY {collation.name};")
            refreshes.append(f"ALTER DATABASE {collation.name} REFRESH COLLATION VERSION;")
        else:
            rebuilds.update(f"REINDEX TABLE CONCURRENTLY {table};" for table in collation.tables)
            refreshes.append(f"ALTER COLLATION {collation.name} REFRESH VERSION;")
    # A refresh ends this warning, so it comes last.
    statements = " ".join([*sorted(rebuilds), *refreshes])
    return [
        f"postgresql_image may have another sort order than the indexes in the database {database} were built with. "
        "Queries can miss rows, and unique indexes can accept duplicates. See docs/runbooks/postgresql-recovery.md#the-sort-order-has-changed. "
        f"In that database, run: {statements}"
    ]
