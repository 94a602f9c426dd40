# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What speaks against a major upgrade of PostgreSQL on a member. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

MIB = 2**20
GUIDE = "docs/guides/upgrade-postgresql.md"


@dataclasses.dataclass(frozen=True)
class Installation:
    """A member's image and disk. ``extensions`` are those of the wanted version.

    ``unfinished`` says that the member has switched, and that the steps after the switch have not ended.
    """

    running: int
    installed: t.Sequence[int]
    extensions: t.Sequence[str]
    free_bytes: int
    commit_log_bytes: int
    unfinished: bool


@dataclasses.dataclass(frozen=True)
class Database:
    """``index_bytes`` is the size of the indexes that will be rebuilt."""

    name: str
    extensions: t.Sequence[str]
    catalog_bytes: int
    index_bytes: int


def needed_bytes(member: Installation, databases: t.Sequence[Database]) -> int:
    """Catalogs are stored as files, as log and in the archive. The old directory keeps each rebuilt index to the end."""
    copied = member.commit_log_bytes + sum(database.catalog_bytes for database in databases)
    return 256 * MIB + 3 * copied + 2 * sum(database.index_bytes for database in databases)


def problems(wanted: int, member: Installation, databases: t.Sequence[Database], tablespaces: t.Sequence[str]) -> list[str]:
    if wanted < member.running:
        return [f"postgresql_upgrade_to is {wanted}, and the data are of version {member.running}. Accepted is a later version. For a rollback, see {GUIDE}."]
    if wanted not in member.installed:
        return [
            f"postgresql_upgrade_to is {wanted}. Accepted is a version that the running image has: "
            f"{', '.join(map(str, member.installed))}. {GUIDE} shows how to add one."
        ]
    found = []
    for database in databases:
        missing = ", ".join(sorted(set(database.extensions) - set(member.extensions)))
        if missing:
            found.append(
                f"The database {database.name} has extensions that the image lacks for PostgreSQL {wanted}: {missing}. Add them to the image, or drop them."
            )
    if tablespaces:
        found.append(f"Tablespaces are not supported: {', '.join(tablespaces)}. Move their contents, and drop them.")
    needed = needed_bytes(member, databases)
    if member.free_bytes < needed:
        found.append(f"The data disk has {member.free_bytes // MIB} MiB free, and the upgrade needs {needed // MIB} MiB.")
    return found
