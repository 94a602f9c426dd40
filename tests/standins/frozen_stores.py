# SPDX-License-Identifier: GPL-3.0-or-later
"""The six stores on loopback, with what a frozen repository has of each."""

from __future__ import annotations

import typing as t

import postgresql_backups
from six_stores import DATA, Site

# The first format that backs each store up. Format 1 builds the graph from MongoDB.
SINCE = {"postgresql": 2, "mongodb": 1, "neo4j": 2, "redis": 1, "minio": 1, "volumes": 3}
POINTS_SINCE, MOMENTS_SINCE = 4, 6
PACKS = "first/postgresql/data"


def tiers_of(number: int) -> list[str]:
    """The stores in the repository of a format."""
    return [tier for tier in DATA if SINCE[tier] <= number]


def content(number: int, stage: str) -> dict[str, str]:
    """What each store has at the stage `first`, `chosen` or `last` of a format."""
    return {"kept": f"não mudou em {number}", "changed": f"{stage} of {number}"}


class Stores(Site):
    """Its backup host has one repository, and the stores and settings of the format ``number``."""

    number = 0

    def settings(self) -> dict[str, t.Any]:
        found: dict[str, t.Any] = {**super().settings(), "repositories": [self.folder / "first"]}
        absent = [tier for tier in DATA if tier not in tiers_of(self.number)]
        if self.number < MOMENTS_SINCE:
            absent += ["together", "max_pause"]
        return {name: value for name, value in found.items() if name not in absent}

    def write(self, values: t.Mapping[str, str]) -> None:
        """Writes to every store, as an application does."""
        url = self.postgresql.url("session")
        postgresql_backups.ask(url, "CREATE TABLE IF NOT EXISTS parts (name text PRIMARY KEY, value text)")
        for name, value in values.items():
            insert = f"INSERT INTO parts VALUES ('{name}', '{value}')"
            postgresql_backups.ask(url, f"{insert} ON CONFLICT (name) DO UPDATE SET value = '{value}'")
            self.member.write(f"files/{name}", value)
            for server in self.servers.values():
                server.write(name, value)

    def read(self, tier: str) -> dict[str, str]:
        """All that a store has."""
        if tier == "postgresql":
            return dict(self.postgresql.sql("SELECT name, value FROM public.parts"))
        if tier == "volumes":
            return {file.name: file.read_text() for file in (self.member.data / "files").iterdir()}
        return dict(self.servers[tier].read())
