# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes the documents of some collections out of a replay of the oplog."""

from __future__ import annotations

import pathlib
import typing as t

import bson

from .copying import RAW


def without(entry: t.Mapping[str, t.Any], namespaces: t.Container[str]) -> t.Mapping[str, t.Any] | None:
    """Commands stay, so the collections exist and are empty. So do a transaction's entries, which refer to each other."""
    if entry["op"] != "c":
        return None if entry["ns"] in namespaces else entry
    operations = entry["o"].get("applyOps", ())
    kept = [operation for operation in operations if operation["ns"] not in namespaces]
    if len(kept) == len(operations):
        return entry
    return {**entry, "o": {**entry["o"], "applyOps": kept}}


def leave_out(path: pathlib.Path, namespaces: t.Container[str]) -> None:
    shorter = path.with_suffix(".new")
    with path.open("rb") as source, shorter.open("wb") as target:
        for entry in bson.decode_file_iter(source, RAW):
            if kept := without(entry, namespaces):
                target.write(bson.encode(kept))
    shorter.replace(path)
