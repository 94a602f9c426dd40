# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a replay of the oplog, and rewrites it for mongorestore."""

from __future__ import annotations

import pathlib
import typing as t

import bson

from .copying import RAW
from .files import position


def before(
    entries: t.Iterable[t.Mapping[str, t.Any]],
    moment: float | None,
    ordinal: int = 0,
) -> t.Iterator[t.Mapping[str, t.Any]]:
    """Yields the entries before `moment` (seconds since the epoch), and before that ordinal within its second."""
    for entry in entries:
        if moment is not None and position(entry["ts"]) >= (int(moment), ordinal):
            return
        yield entry


def correction(entry: t.Mapping[str, t.Any]) -> list[t.Mapping[str, t.Any]]:
    """Returns the entries that replace a command which mongorestore would replay wrongly. Empty for any other."""
    command = entry["o"] if entry["op"] == "c" else {}
    if "collMod" in command and "index" in command:
        # mongorestore would not find the index after a rename. The catalog has the change.
        return [{**entry, "o": {key: value for key, value in command.items() if key != "index"}}]
    if "renameCollection" in command and command.get("dropTarget"):
        # The oplog names the target by its UUID, which a restore changes. The server would keep it under another name.
        database, _separator, target = command["to"].partition(".")
        drop = {"ts": entry["ts"], "op": "c", "ns": f"{database}.$cmd", "o": {"drop": target}}
        return [drop, {**entry, "o": {key: value for key, value in command.items() if key != "dropTarget"}}]
    return []


def without(entry: t.Mapping[str, t.Any], namespaces: t.Container[str]) -> t.Mapping[str, t.Any] | None:
    """Commands stay, so the collections exist and are empty. So do a transaction's entries, which refer to each other."""
    if entry["op"] != "c":
        return None if entry["ns"] in namespaces else entry
    operations = entry["o"].get("applyOps", ())
    kept = [operation for operation in operations if operation["ns"] not in namespaces]
    if len(kept) == len(operations):
        return entry
    return {**entry, "o": {**entry["o"], "applyOps": kept}}


def rewrite(path: pathlib.Path, namespaces: t.Container[str]) -> None:
    """Rewrites a replay with corrected commands, and without the documents of these collections."""
    shorter = path.with_suffix(".new")
    with path.open("rb") as source, shorter.open("wb") as target:
        for entry in bson.decode_file_iter(source, RAW):
            for each in correction(entry) or [entry]:
                if kept := without(each, namespaces):
                    target.write(bson.encode(kept))
    shorter.replace(path)
