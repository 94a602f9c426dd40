# SPDX-License-Identifier: GPL-3.0-or-later
"""The moment to which several stores return, and what people are told of it."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import moments
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import app_restore

DATA = {"mongodb": ["shop"], "neo4j": ["neo4j"], "redis": ["3"]}
GROUP = {"apps": ["shop", "worker"], "data": DATA}


def cut(time, **more):
    log = {"moments": {"mongodb": time + 1}, "positions": {"mongodb": [time, 7]}}
    return {"name": str(time), "end": time, "loose": [], **log, **more}


def stores(*cuts, log=((0, 9000),), graph=(), keys=(), **more):
    """Neo4j and Redis have the cuts, and further snapshots that were made apart."""
    found = {"mongodb": {"replays": True, "spans": log, "cuts": [], **more}}
    for tier, apart in (("neo4j", graph), ("redis", keys)):
        ends = [*apart, *(each["end"] for each in cuts)]
        found[tier] = {"replays": False, "spans": [(end, end) for end in ends], "cuts": list(cuts)}
    return found


@pytest.mark.parametrize(
    ("known", "to", "time", "loose"),
    [
        (stores(cut(100), cut(200)), None, 200, []),
        (stores(cut(100), cut(200)), 199, 100, []),
        (stores(cut(100), cut(200)), 200, 200, []),
        # An exact moment is preferred to newer ones, for an hour.
        (stores(cut(100), cut(200, loose=["redis"])), None, 100, []),
        (stores(cut(100), graph=[300], keys=[310]), None, 100, []),
        (stores(cut(100), cut(4000, loose=["redis"])), None, 4000, ["redis"]),
        (stores(cut(100), graph=[4000], keys=[4010]), None, 4010, ["neo4j", "redis"]),
        # A store that the application does not use does not count.
        (stores(cut(100, loose=["volumes"])), None, 100, []),
        (stores(cut(100, positions={})), None, 100, ["mongodb"]),
        # The log has a gap at the later one.
        (stores(cut(100), cut(200), log=[(0, 150), (250, 300)]), None, 100, []),
        # The point of another application.
        (stores(cut(100), cut(200, parts=["4"])), None, 100, []),
    ],
)
def test_the_choice(known, to, time, loose):
    point = moments.choose(known, DATA, to)
    assert (point["time"], point["loose"], point["data"]) == (time, loose, DATA)


def test_a_log_is_replayed_to_its_position():
    point = moments.choose(stores(cut(100)), DATA, None)
    assert point["positions"] == {"mongodb": [100, 7]}
    assert point["moments"] == {"mongodb": 101, "neo4j": 100, "redis": 100}


def test_snapshots_that_were_made_apart_are_the_closest_to_each_other():
    point = moments.choose(stores(graph=[100], keys=[20, 110, 400]), DATA, 500)
    assert point["moments"] == {"mongodb": 100, "neo4j": 100, "redis": 110}


@pytest.mark.parametrize(("to", "more", "time"), [(120.5, {}, 120), (170, {}, 170), (170, {"restored": 160}, 150)])
def test_a_live_log_reaches_the_present_unless_a_restore_has_ended_it(to, more, time):
    assert moments.choose(stores(log=[(0, 150)], **more), {"mongodb": ["shop"]}, to, now=180)["time"] == time


@pytest.mark.parametrize("known", [stores(cut(100)), stores(cut(20), log=[(30, 90)]), stores(graph=[20])])
def test_a_time_without_backups_is_refused(known):
    with pytest.raises(moments.Unreachable, match="have no backups of one time at or before 1970-01-01T00:00:50Z"):
        moments.choose(known, DATA, 50)


@pytest.mark.parametrize(
    ("known", "to", "expected"),
    [
        (stores(cut(100)), 100, []),
        (stores(cut(100)), 400, ["That is 5 minutes before 1970-01-01T00:06:40Z, because neo4j, redis can return only"]),
        (stores(graph=[100], keys=[130]), None, ["It is not exact: neo4j, redis had no backup at the same time"]),
    ],
)
def test_it_says_why_a_moment_is_earlier_or_not_exact(known, to, expected):
    first, *lines = app_restore.by_time(GROUP, known, to, 0).lines
    assert first.startswith("This returns the data of shop, worker to 1970-")
    assert [line[: len(start)] for line, start in zip(lines, expected, strict=True)] == expected


def test_data_without_backups_are_named_and_left_out():
    known = stores(cut(100))
    del known["redis"]
    point, lines = app_restore.by_time(GROUP, known, None, 0)
    assert list(point["data"]) == ["mongodb", "neo4j"]
    assert lines[-1] == "Not restored, because they have no backups: redis (database 3)."


def test_a_backup_host_of_the_last_release_is_named():
    known = {tier: {"replays": each["replays"], "spans": each["spans"]} for tier, each in stores(cut(100)).items()}
    with pytest.raises(moments.Unreachable, match="has an earlier version"):
        app_restore.by_time(GROUP, known, None, 0)


def test_a_named_point_returns_only_the_data_that_the_applications_still_have():
    points = [
        {"name": "r1", "time": 1, "problems": [], "data": {"mongodb": ["shop", "blog"]}},
        {"name": "r2", "time": 2, "problems": ["late"], "data": {"mongodb": ["shop"]}},
        {"name": "r3", "time": 3, "problems": [], "data": {"mongodb": ["blog"]}},
    ]
    assert app_restore.by_name(GROUP, points, "r1").point["data"] == {"mongodb": ["shop"]}
    for name in ("r2", "r3", "typo"):
        with pytest.raises(moments.Unreachable, match=f"is '{name}'.*The newest: r1.$"):
            app_restore.by_name(GROUP, points, name)


@pytest.mark.parametrize(
    ("tiers", "only", "expected"),
    [
        (["mongodb", "neo4j"], "", "mongodb returns to 04:15Z, neo4j returns to 01:40Z, redis stays as it is."),
        (["mongodb"], "shop.orders", "mongodb returns to 04:15Z, neo4j stays as it is, redis stays as it is."),
        (["mongodb"], "blog", ""),
        (["minio"], "", ""),
    ],
)
def test_a_restore_by_stores_warns_if_they_would_disagree(tiers, only, expected):
    said = app_restore.disagreement(GROUP, stores(cut(100)), tiers, only, 255, 0)
    assert said.replace("1970-01-01T00:", "").partition(": ")[2] == expected


def test_two_logs_at_one_second_agree():
    known = dict.fromkeys(("mongodb", "postgresql"), stores()["mongodb"])
    group = {"apps": ["shop"], "data": {tier: ["shop"] for tier in known}}
    assert not app_restore.disagreement(group, known, list(known), "", 50, 0)
    assert "postgresql stays as it is" in app_restore.disagreement(group, known, ["mongodb"], "", 50, 0)


@pytest.mark.parametrize(
    ("replays", "spans", "time"),
    [(False, [(20.4, 20.4)], 20.4), (False, [(5, 5), (20.4, 20.4)], 20.4), (True, [(20.2, 20.7)], 21)],
)
def test_a_second_that_was_printed_without_its_fraction_names_its_backup(replays, spans, time):
    stores = {"store": {"replays": replays, "spans": spans}}
    assert moments.choose(stores, {"store": ["shop"]}, 20, now=100)["time"] == time
