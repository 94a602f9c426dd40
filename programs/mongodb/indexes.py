# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the indexes of a restored MongoDB, and compares those of two servers."""

from __future__ import annotations

import functools
import typing as t

import pymongo

from ...plugins.module_utils._base.parallel import together
from .catalog import Catalog, Index
from .copying import INTERNAL, RAW, Client, Part, parts_of
from .counts import BUCKETS

# As mongorestore. Each build may take 200 MB.
BUILDS_AT_ONCE = 4
# By database.collection and by name, the key and the options of each index.
Listing = dict[str, dict[str, dict[str, t.Any]]]


def build_on(server: Client, part: Part, indexes: t.Collection[Index]) -> str:
    """Gives a collection exactly these indexes. Returns why it could not, or nothing."""
    database = server[part.database]
    # An index without a collation would inherit the collection's.
    default = {"collation": {"locale": "simple"}} if "collation" in part.options else {}
    try:
        if part.kind == "timeseries":
            # It is created with one, which may have been dropped.
            database.command("dropIndexes", part.name, index="*")
        for name, of_buckets in ((part.name, False), (f"{BUCKETS}{part.name}", True)):
            if specs := [{**default, **index.spec} for index in indexes if index.of_buckets == of_buckets]:
                database.command("createIndexes", name, indexes=specs, ignoreUnknownIndexOptions=True)
    except pymongo.errors.OperationFailure as error:
        # The server's message may quote a document.
        return f"{part.namespace}: its indexes cannot be built ({(error.details or {}).get('codeName', error.code)})"
    return ""


def build(server: Client, catalog: Catalog) -> dict[str, str]:
    """Builds all indexes of the catalog. Returns a finding for each collection that is missing or lacks them."""
    parts = {part.namespace: part for part in parts_of(server) if part.kind != "view"}
    findings, work = {}, {}
    for name, indexes in catalog.collections.items():
        database, _separator, collection = name.partition(".")
        if name in parts:
            work[name] = functools.partial(build_on, server, parts[name], indexes.values())
        elif database not in INTERNAL and not collection.startswith("system."):
            findings[name] = f"{name}: the collection was not restored"
    return findings | {name: why for name, why in together(work, BUILDS_AT_ONCE).items() if why}


def listing(server: Client, parts: t.Iterable[Part]) -> Listing:
    """Returns what the indexes of these parts mean. Each restore may write newer versions of their formats."""
    found: Listing = {}
    for part in parts:
        if part.kind != "view":
            specs = server.get_database(part.database, RAW).cursor_command("listIndexes", part.name, codec_options=RAW)
            found[part.namespace] = {spec["name"]: meaning_of(spec) for spec in specs}
    return found


def meaning_of(spec: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Returns the key and the options of an index, without those that are false."""
    options = {key: value for key, value in spec.items() if key != "v" and value is not False}
    return {**options, "key": list(spec["key"].items())}


def differences(wanted: Listing, found: Listing) -> list[str]:
    """Names each index that is missing, or has another key or other options."""
    return [
        f"{namespace} {'has another' if name in found.get(namespace, {}) else 'lacks the'} index {name}"
        for namespace, indexes in wanted.items()
        for name, index in indexes.items()
        if found.get(namespace, {}).get(name) != index
    ]
