# SPDX-License-Identifier: GPL-3.0-or-later
"""Which collections and indexes a restored MongoDB must have. The entries have the form that MongoDB 8.0 logs."""

import json

import bson
import pytest
from bson.raw_bson import RawBSONDocument

from ansible_collections.novacorrente.platform.programs.mongodb import indexes
from ansible_collections.novacorrente.platform.programs.mongodb.catalog import Catalog

X, Y = {"key": {"x": 1}, "name": "x_1", "unique": True}, {"key": {"y": 1}, "name": "y_1"}
CREATE, HIDDEN = {"createIndexes": "b", "v": 2, **Y}, {"hidden": True}


def command(words, **more):
    return {"op": "c", "ns": "a.$cmd", "o": words, **more}


def transaction(number, *commands, **more):
    return command({"applyOps": list(map(command, commands)), **more}, lsid={"id": b"session"}, txnNumber=number)


@pytest.mark.parametrize(
    ("entries", "expected"),
    [
        ([{"op": "i", "ns": "a.b", "o": {"drop": "b"}}, command({"create": "b"})], {"a.b": [X]}),
        ([command({"renameCollection": "a.b", "to": "a.c"}), command({"create": "b"})], {"a.b": [], "a.c": [X]}),
        ([command({"create": "c"}), command({"renameCollection": "a.c", "to": "a.b"})], {"a.b": []}),
        ([command(CREATE), command({"dropIndexes": "b", "index": "x_1"})], {"a.b": [Y]}),
        ([command({"startIndexBuild": "b", "indexes": [Y]})], {"a.b": [X]}),
        ([command({"commitIndexBuild": "b", "indexes": [X, Y]})], {"a.b": [X, Y]}),
        ([command({"collMod": "b", "index": {"keyPattern": {"x": 1}, **HIDDEN}})], {"a.b": [{**X, **HIDDEN}]}),
        ([command({"collMod": "b", "index": {"name": "y_1", **HIDDEN}})], {"a.b": [X]}),
        ([command({"drop": "b"})], {}),
        ([command({"dropDatabase": 1})], {}),
        ([transaction(1, CREATE, partialTxn=True), transaction(2)], {"a.b": [X]}),
        ([transaction(1, CREATE, partialTxn=True), transaction(1)], {"a.b": [X, Y]}),
    ],
)
def test_the_oplog_changes_the_catalog_of_the_dump(tmp_path, entries, expected):
    (tmp_path / "a").mkdir()
    (tmp_path / "a/b.metadata.json").write_text(json.dumps({"indexes": [{"key": {"_id": 1}, "name": "_id_"}, X]}))
    (tmp_path / "a/view.metadata.json").write_text(json.dumps({"options": {"viewOn": "b"}}))
    catalog = Catalog()
    catalog.read_dump(tmp_path)
    for entry in entries:
        catalog.add(RawBSONDocument(bson.encode(entry)))
    found = {name: [index.spec for index in each.values()] for name, each in catalog.collections.items()}
    assert bson.decode(bson.encode(found)) == expected


@pytest.mark.parametrize(
    ("found", "said"),
    [
        ({"key": {"x": 1, "y": 1}, "unique": True, "v": 1, "hidden": False}, []),
        ({"key": {"y": 1, "x": 1}, "unique": True}, ["a.b has another index both"]),
        ({"key": {"x": 1, "y": 1}}, ["a.b has another index both"]),
        (None, ["a.b lacks the index both"]),
    ],
)
def test_a_drill_names_the_indexes_that_differ(found, said):
    wanted = {"a.b": {"both": indexes.meaning_of({"key": {"x": 1, "y": 1}, "unique": True, "v": 2})}}
    assert indexes.differences(wanted, {"a.b": {"both": indexes.meaning_of(found)} if found else {}}) == said
