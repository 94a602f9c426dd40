# SPDX-License-Identifier: GPL-3.0-or-later
"""Works out which collections and indexes a MongoDB had at a moment, from a dump and the oplog after it.

mongorestore also does, but keeps indexes under a collection's first name, whatever renames follow.
"""

from __future__ import annotations

import dataclasses
import pathlib
import typing as t

from bson import json_util
from bson.codec_options import DatetimeConversion

from .counts import BUCKETS, described, visible

Document = t.Mapping[str, t.Any]

METADATA = ".metadata.json"
# Canonical, so that each number keeps its type.
JSON = json_util.CANONICAL_JSON_OPTIONS.with_options(datetime_conversion=DatetimeConversion.DATETIME_AUTO)


@dataclasses.dataclass
class Index:
    """``of_buckets`` is true if the oplog has described an index of a time series, which it does in stored form."""

    spec: dict[str, t.Any]
    of_buckets: bool = False

    def modify(self, change: Document) -> None:
        """Applies the `index` of a collMod, if it names this index."""
        if change.get("name") != self.spec["name"] and pairs(change.get("keyPattern", {})) != pairs(self.spec["key"]):
            return
        self.spec |= {key: change[key] for key in ("expireAfterSeconds", "hidden", "prepareUnique") if key in change}
        if change.get("unique"):
            self.spec["unique"] = True
            self.spec.pop("prepareUnique", None)
        if change.get("forceNonUnique"):
            self.spec.pop("unique", None)


def pairs(key: Document) -> list[tuple[str, t.Any]]:
    """Returns the fields of an index's key. Their order matters."""
    return list(key.items())


class Catalog:
    """``collections`` has the indexes of each database.collection by name, without that of _id. It has no views."""

    def __init__(self) -> None:
        self.collections: dict[str, dict[str, Index]] = {}
        # The commands of large transactions that are not yet committed, by session and number.
        self.pending: dict[tuple[t.Any, int], list[Document]] = {}

    def read_dump(self, base: pathlib.Path) -> None:
        """Adds all that a dump has."""
        for file in sorted(base.glob(f"*/*{METADATA}")):
            name, options = described(base, str(file.relative_to(base)).removesuffix(METADATA))
            if "viewOn" not in options:
                self.add_indexes(name, json_util.loads(file.read_bytes(), json_options=JSON).get("indexes") or ())

    def add_indexes(self, namespace: str, specs: t.Iterable[Document]) -> None:
        """Adds the collection too. A replay may repeat what the dump has already."""
        indexes = self.collections.setdefault(visible(namespace), {})
        for spec in specs:
            if spec["name"] != "_id_" and not spec.get("clustered"):
                own = {key: value for key, value in spec.items() if key not in ("createIndexes", "ns", "v")}
                indexes[spec["name"]] = Index(own, namespace.partition(".")[2].startswith(BUCKETS))

    def add(self, entry: Document) -> None:
        """Applies an entry of the oplog."""
        if entry["op"] != "c":
            return
        command = entry["o"]
        if "applyOps" not in command:
            self.run(entry["ns"].partition(".")[0], command)
            return
        transaction = (entry.get("lsid", {}).get("id"), entry.get("txnNumber", 0))
        self.pending.setdefault(transaction, []).extend(inner for inner in command["applyOps"] if inner["op"] == "c")
        if not command.get("partialTxn"):
            for inner in self.pending.pop(transaction):
                self.add(inner)

    def run(self, database: str, command: Document) -> None:
        """Applies a command. Its first field is its verb, whose value is usually a collection."""
        verb = next(iter(command))
        namespace = f"{database}.{command[verb]}"
        indexes = self.collections.get(visible(namespace), {})
        if verb in ("create", "commitIndexBuild"):
            self.add_indexes(namespace, command.get("indexes", ()))
        elif verb == "createIndexes":
            self.add_indexes(namespace, [command])
        elif verb == "dropIndexes":
            # The server logs each index by its name, whatever the client has given.
            indexes.pop(command["index"], None)
        elif verb == "collMod" and "index" in command:
            for index in indexes.values():
                index.modify(command["index"])
        elif verb == "renameCollection":
            self.collections[visible(command["to"])] = self.collections.pop(visible(command[verb]), {})
        elif verb == "drop":
            self.collections.pop(visible(namespace), None)
        elif verb == "dropDatabase":
            for name in [name for name in self.collections if name.startswith(f"{database}.")]:
                del self.collections[name]
