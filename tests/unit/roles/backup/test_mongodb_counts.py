# SPDX-License-Identifier: GPL-3.0-or-later
"""How many documents a restored MongoDB must hold."""

from __future__ import annotations

import bson
import pytest
from bson.raw_bson import RawBSONDocument
from bson.timestamp import Timestamp

from ansible_collections.novacorrente.platform.programs.mongodb import counts as mongodb_counts
from ansible_collections.novacorrente.platform.programs.mongodb.replay import before

INSERT, DELETE = {"op": "i", "ns": "a.b"}, {"op": "d", "ns": "a.b"}


def changes(entries, moment):
    found = mongodb_counts.Changes()
    for entry in before(entries, moment):
        found.add(entry)
    return found


def command(**words):
    return {"op": "c", "ns": "a.$cmd", "o": words}


@pytest.mark.parametrize(
    ("entries", "moment", "expected"),
    [
        ([], None, (3, 3)),
        ([{"op": "u", "ns": "a.b"}, {"op": "i", "ns": "a.c"}, command(drop="c"), {"op": "n", "ns": ""}], None, (3, 3)),
        ([INSERT, INSERT, DELETE], None, (2, 5)),
        ([INSERT, INSERT, DELETE], 2, (3, 4)),
        ([command(applyOps=[INSERT, DELETE, DELETE])], None, (1, 4)),
        ([command(drop="b")], None, None),
        ([command(dropDatabase=1)], None, None),
        ([command(renameCollection="a.b", to="a.c")], None, None),
        ([command(renameCollection="a.c", to="a.b")], None, None),
    ],
)
def test_the_replay_widens_the_number_of_the_dump(tmp_path, entries, moment, expected):
    logged = [RawBSONDocument(bson.encode({**entry, "ts": Timestamp(second, 1)})) for second, entry in enumerate(entries, 1)]
    replay = changes(logged, moment)
    assert mongodb_counts.expected(tmp_path, {"a/b": 3, "admin/system.users": 9}, replay) == ({"a.b": expected} if expected else {})


def test_a_capped_collection_may_lose_documents_to_an_insert(tmp_path):
    (tmp_path / "a").mkdir()
    (tmp_path / "a/b.metadata.json").write_text('{"options": {"capped": true}}')
    assert [mongodb_counts.expected(tmp_path, {"a/b": 3}, changes(log, None))["a.b"] for log in ([], [INSERT])] == [(3, 3), (0, 4)]


def test_a_file_of_a_dump_has_the_name_of_its_collection(tmp_path):
    (tmp_path / "a").mkdir()
    (tmp_path / "a" / "lo%24hash.metadata.json").write_text('{"collectionName": "long"}')
    names = [mongodb_counts.described(tmp_path, path)[0] for path in ("a/c+d", "a/system.buckets.b", "a/lo%24hash")]
    assert names == ["a.c d", "a.system.buckets.b", "a.long"]


def test_collections_with_another_number_in_the_restored_server_are_named():
    server = {("a", "b"): 3, ("a", "c.d"): 2, ("a", "e"): 0}

    def wrong(bounds):
        return list(mongodb_counts.miscounted(bounds, lambda *name: server[name]).values())

    assert wrong({"a.b": (3, 3), "a.c.d": (1, 2)}) == []
    assert wrong({"a.b": (4, 4), "a.e": (1, 2)}) == ["a.b: 3 of 4 documents were restored", "a.e: 0 of 1 to 2 documents were restored"]
