# SPDX-License-Identifier: GPL-3.0-or-later
"""Deletes a graph of the Community edition while its server runs. Users, constraints and indexes stay."""

from __future__ import annotations

import ssl

from .configure import driver_of

# A larger graph is emptied sooner by a restart without its files.
MOST_ITEMS = 100_000
# Relationships first, so that no transaction deletes more than a batch.
PATTERNS = ("()-[item]->()", "(item)")
BATCH = 5000


def empty(member: str, ca_certificate: str, password: str) -> bool:
    """Returns whether the graph was small enough, and is empty now."""
    with driver_of("bolt", [member], ("neo4j", password), ssl.create_default_context(cadata=ca_certificate)) as driver:

        def count(statement: str) -> int:
            return int(driver.execute_query(f"{statement} RETURN count(item)", database_="neo4j").records[0][0])

        if sum(count(f"MATCH {pattern}") for pattern in PATTERNS) > MOST_ITEMS:
            return False
        for pattern in PATTERNS:
            while count(f"MATCH {pattern} WITH item LIMIT {BATCH} DELETE item"):
                pass
    return True
