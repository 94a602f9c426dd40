# SPDX-License-Identifier: GPL-3.0-or-later
"""How many documents each collection of a restored MongoDB must hold: those of the dump, within what the replayed oplog inserts and deletes.

A dump is read while clients write, so it may already hold the effect of a replayed entry. Where the replay inserts and deletes nothing, the number is exact.
"""

from __future__ import annotations

import collections
import dataclasses
import pathlib
import typing as t
import urllib.parse

from ..backup_base.settings import Json, read

BUCKETS = "system.buckets."  # begins the name of the collection that stores a time series


@dataclasses.dataclass
class Changes:
    """What a replay does, by database.collection. `replaced` also names dropped databases."""

    inserted: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    deleted: collections.Counter[str] = dataclasses.field(default_factory=collections.Counter)
    replaced: set[str] = dataclasses.field(default_factory=set)
    renamed: set[str] = dataclasses.field(default_factory=set)

    def add(self, entry: t.Mapping[str, t.Any]) -> None:
        if entry["op"] == "i":
            self.inserted[entry["ns"]] += 1
        elif entry["op"] == "d":
            self.deleted[entry["ns"]] += 1
        elif entry["op"] == "c":
            database, command = entry["ns"].partition(".")[0], entry["o"]
            # Transactions and batches of inserts.
            for inner in command.get("applyOps", ()):
                self.add(inner)
            if "dropDatabase" in command:
                self.replaced.add(database)
            if "renameCollection" in command:
                self.replaced |= {command["renameCollection"], command["to"]}
                self.renamed.add(command["renameCollection"])
            self.replaced |= {f"{database}.{command[verb]}" for verb in ("drop", "convertToCapped") if verb in command}


def described(base: pathlib.Path, path: str) -> tuple[str, Json]:
    """database.collection of a dump's file, and the collection's options. The file's name is escaped, and cut where it is long."""
    database, _separator, file = path.partition("/")
    prefix = BUCKETS if file.startswith(BUCKETS) else ""
    file = file.removeprefix(prefix)
    metadata = read(base / database / f"{file}.metadata.json") or {}
    return f"{database}.{prefix}{metadata.get('collectionName') or urllib.parse.unquote_plus(file)}", metadata.get("options") or {}


def visible(namespace: str) -> str:
    """The name that users know: that of the time series for its buckets."""
    database, _separator, collection = namespace.partition(".")
    return f"{database}.{collection.removeprefix(BUCKETS)}"


def expected(base: pathlib.Path, counts: t.Mapping[str, int], replay: Changes) -> dict[str, tuple[int, int]]:
    """The fewest and the most documents of each collection in the dump, except those that the replay drops or renames."""
    found = {}
    for path, count in counts.items():
        name, options = described(base, path)
        database = name.partition(".")[0]
        if database not in ("admin", "config") and not {name, database} & replay.replaced:
            # An insert into a capped collection may push out any number of documents.
            fewest = 0 if options.get("capped") and replay.inserted[name] else max(count - replay.deleted[name], 0)
            found[name] = (fewest, count + replay.inserted[name])
    return found


def miscounted(bounds: t.Mapping[str, tuple[int, int]], count: t.Callable[[str, str], int]) -> dict[str, str]:
    """What is wrong with each collection, in words. `count` asks the restored server, by database and collection."""
    wrong = {}
    for name, (fewest, most) in bounds.items():
        database, _separator, collection = name.partition(".")
        if not fewest <= (found := count(database, collection)) <= most:
            wrong[name] = f"{name}: {found} of {most if fewest == most else f'{fewest} to {most}'} documents were restored"
    return wrong
