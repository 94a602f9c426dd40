# SPDX-License-Identifier: GPL-3.0-or-later
"""Which objects keep a single node from growing."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._minio import drive


@pytest.mark.parametrize(
    ("stored", "moment", "cause"),
    [
        (drive.Stored("gold/a", 100), 100, None),
        (drive.Stored("gold/a", 101), None, None),
        (drive.Stored("gold/a", 100.5), 100, drive.NEWER),
        (drive.Stored("golden/a", 1), None, drive.UNLISTED),
        (drive.Stored("gold/a/b", 1, is_below_object=True), None, drive.HIDDEN),
    ],
)
def test_each_cause_is_named_once_for_a_bucket(stored, moment, cause):
    found = drive.problems([stored, stored._replace(path=f"{stored.path}2")], ["gold"], moment)
    assert found == ([cause.format(path=repr(stored.path))] if cause else [])


def test_a_missing_drive_is_not_taken_for_an_empty_one(tmp_path):
    with pytest.raises(FileNotFoundError):
        list(drive.objects_on(str(tmp_path / "missing")))
