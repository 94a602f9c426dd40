# SPDX-License-Identifier: GPL-3.0-or-later
"""The sentences with which a restore ends."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.programs.backup import outcome

REPORT = {"snapshot": "5f2e", "repository": "s3:b/redis", "moment": 0, "replaced": 600, "undo": "r7", "merged": False}


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, "Restored shop in redis to 1970-01-01T00:00:00Z, from snapshot 5f2e in s3:b/redis."),
        ({}, "Set aside: whatever was written between 1970-01-01T00:00:00Z and 1970-01-01T00:10:00Z."),
        ({}, "To undo it: corrente restore redis --only shop --point r7, or restore.yml with restore_point=r7"),
        ({"undo": None}, "Lost: whatever was written"),
        ({"undo": None}, "This cannot be undone"),
        ({"merged": True}, "Newer keys stay."),
        ({"wrong": ["a has 2 rows"], "lost": ["web/files is gone"]}, "Damaged: a has 2 rows.\n  Note: web/files is"),
    ],
)
def test_what_a_restore_says(changes, expected):
    assert expected in "\n".join(outcome.sentences({"redis": REPORT | changes}, "shop"))


@pytest.mark.parametrize(
    ("command", "expected"),
    [("", "corrente restore mongodb redis"), ("corrente restore --app shop", "corrente restore --app shop")],
)
def test_one_command_undoes_all_stores(command, expected):
    lines = outcome.sentences({"mongodb": REPORT, "redis": REPORT}, "", command)
    (undo,) = [line for line in lines if "undo" in line]
    assert undo.startswith(f"To undo it: {expected} --point r7,")


def test_a_store_that_was_skipped_is_not_called_restored():
    lines = outcome.sentences({"volumes": {"notes": ["no repository has a backup"]}}, "")
    assert lines == ["volumes was not restored.", "  Note: no repository has a backup."]
