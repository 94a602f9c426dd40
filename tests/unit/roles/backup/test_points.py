# SPDX-License-Identifier: GPL-3.0-or-later
"""How long the snapshots of a recovery point stay."""

import time

import pytest
from backup_program import code, part, settings_in, snapshots

DAY = 86400


@pytest.mark.parametrize(
    ("days", "keep", "crowded", "more", "stays"),
    [
        (13, {}, False, {}, True),
        (15, {}, False, {}, False),
        (9, {"daily_days": 8}, False, {}, False),
        (9, {}, True, {}, False),
        (9, {}, True, {"returned_to": "r1"}, True),
    ],
)
def test_retention_leaves_the_snapshot_of_a_point(tmp_path, days, keep, crowded, more, stays):
    settings, retention, now = settings_in(tmp_path, keep=keep), part("backup.retention"), time.time()
    moment = now - days * DAY
    times = [moment - 0.001, *(now - age * DAY for age in range(20)), moment + 0.001]
    found = [part("backup_base.order").Snapshot(str(each), each, each, each) for each in times]
    part("backup.points").add(settings, {"time": moment, "moments": {"redis": moment}, **more})
    needed = retention.pinned(settings, "redis", found, crowded)
    assert (str(moment) not in retention.to_remove(found, retention.rules_of(keep), True, needed)) == stays


@pytest.mark.parametrize(("tier", "usable"), [("postgresql", [15, 20, 50]), ("redis", [20])])
def test_no_other_backup_stands_in_for_an_expired_one(tmp_path, monkeypatch, tier, usable):
    points, copies = part("backup.points"), [(None, one) for one in snapshots((10, 20), (30, 40))]
    monkeypatch.setattr(points, "everywhere", lambda *_: (copies, []))
    for moment in (5, 15, 20, 25, 50):
        point = {"name": "r1", "data": {tier: ["a"]}, "moments": {tier: moment}}
        found = code(lambda point=point: points.check(settings_in(tmp_path), point))
        assert found == ("" if moment in usable else "EXPIRED")
