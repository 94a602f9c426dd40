# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of backups and restores, with the descriptors of the collection's tiers."""

from __future__ import annotations

import pytest
from applications import surveyed

from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import stores

ALL = ("minio", "redis", "mongodb", "neo4j", "api")


def platform(tiers=ALL, outbox=True, **variables):
    catalog = surveyed({name: [f"{name}1"] for name in tiers}, neo4j_applier=outbox and "api" in tiers)[0]
    return catalog, stores.backups(catalog, lambda _name: outbox, lambda _host, name: variables.get(name))


@pytest.mark.parametrize(
    ("tiers", "outbox", "edition", "scheduled", "restorable"),
    [
        (ALL, True, None, "minio redis mongodb", "minio redis mongodb"),
        (ALL, True, "enterprise", "minio redis mongodb neo4j", "minio redis mongodb"),
        (("mongodb", "neo4j"), False, "community", "mongodb neo4j", "mongodb neo4j"),
        (("neo4j",), False, "enterprise", "neo4j", "neo4j"),
        (("edge",), False, None, "", ""),
    ],
)
def test_what_is_backed_up_and_what_can_be_restored(tiers, outbox, edition, scheduled, restorable):
    found = platform(tiers, outbox, neo4j_edition=edition)[1]
    assert ([name for name in found if found[name]["scheduled"]], stores.restorable(found)) == (scheduled.split(), restorable.split())


@pytest.mark.parametrize(
    ("tiers", "only", "outbox", "problem"),
    [
        ("mongodb", "", True, ""),
        ("mongodb", "platform.users", True, ""),
        ("mongodb", "platform.users,platform.outbox,platform.insights", True, ""),
        ("mongodb", "platform.insights", True, "insights and outbox are restored only together"),
        ("minio mongodb", "platform.outbox,platform.users", True, "only together"),
        ("minio", "platform.insights", True, ""),
        ("mongodb", "shop.outbox", False, ""),
        ("mongodb", "platform.*", True, "no pattern"),
        ("redis", "job:*", True, ""),
        ("neo4j", "", True, "Restore mongodb"),
        ("neo4j", "", False, ""),
        ("neo4j", "Person", False, "as a whole"),
        ("api", "", True, "Accepted are one or more of minio, redis, mongodb,"),
        ("", "", True, "restore_tier is not set"),
    ],
)
def test_what_a_restore_may_be_asked_for(tiers, only, outbox, problem):
    problems = stores.restore_problems(platform(outbox=outbox)[1], tiers.split(), only)
    assert [problem in one for one in problems] == ([True] if problem else [])


@pytest.mark.parametrize(
    ("present", "outbox", "tiers", "only", "after"),
    [
        (ALL, True, "mongodb", "", "neo4j api"),
        (ALL, True, "mongodb", "platform.insights,platform.outbox", "neo4j api"),
        (ALL, True, "mongodb", "platform.users", "api"),
        # The API has after_restore, which follows the restore of any service that it uses.
        (ALL, True, "minio redis", "", "api"),
        (ALL[:-1], True, "minio redis", "", ""),
        (ALL, False, "mongodb neo4j", "", "api"),
        (("mongodb", "neo4j"), False, "mongodb", "", ""),
    ],
)
def test_who_acts_after_a_restore(present, outbox, tiers, only, after):
    assert stores.after_restore(*platform(present, outbox), tiers.split(), only) == after.split()


def test_a_login_has_the_inventory_s_values_or_the_defaults():
    catalog, values = platform()[0], {("minio1", "minio_root_password"): "secret"}
    assert stores.logins(catalog, ["minio"], lambda *key: values.get(key)) == {"minio": {"access_key": "platform-root", "secret_key": "secret"}}


@pytest.mark.parametrize(
    ("running", "before", "asked", "expected"),
    [
        ("", {}, [], {"mongodb": None, "neo4j": None}),
        ("", {"mongodb": 5, "neo4j": 5}, ["neo4j"], {"mongodb": None, "neo4j": None}),
        ("mongodb", {}, ["neo4j"], {"mongodb": 9, "neo4j": None}),
        ("mongodb neo4j", {"mongodb": 5, "neo4j": None}, [], {"mongodb": 5, "neo4j": None}),
        ("mongodb neo4j", {}, [], {"mongodb": None, "neo4j": None}),
    ],
)
def test_a_recovery_brings_back_a_direct_graph_like_any_other_store(running, before, asked, expected):
    found = platform(("mongodb", "neo4j"), outbox=False)[1]
    assert stores.recovery(found, {f"{name}1": [name] for name in running.split()}, before, asked, 9) == expected


SERVING = {"minio1": ["minio"], "redis1": ["redis"]}
GROWTH = {"minio": None}


@pytest.mark.parametrize(
    ("running", "before", "asked", "missing", "whole"),
    [
        ({}, {}, [], ["minio", "redis"], True),
        (SERVING, {"minio": 5, "redis": None, stores.WHOLE_SITE: 1}, [], ["redis"], True),
        (SERVING, {"minio": 5, "redis": None, stores.WHOLE_SITE: 1}, ["redis"], ["redis"], True),
        (SERVING, GROWTH, [], ["minio"], False),
        (SERVING, GROWTH, ["minio"], ["minio"], False),
        ({"minio1": ["minio"]}, {}, ["redis"], ["redis"], False),
        ({}, GROWTH, [], ["minio", "redis"], True),
    ],
    ids=["lost", "repeated", "repeated for one", "all after a growth", "growth", "rebuild", "lost during a growth"],
)
def test_the_record_tells_a_recovery_of_the_whole_site_from_others(running, before, asked, missing, whole):
    notes = stores.recovery(platform(("minio", "redis"))[1], running, before, asked, 9)
    record = stores.record_of(notes, before, asked, 9)
    assert [name for name, since in record.items() if since is None] == missing
    assert stores.is_of_whole_site(record) == whole


@pytest.mark.parametrize(
    ("running", "before", "asked", "serving", "lost"),
    [
        (SERVING, {}, [], ["minio", "redis"], []),
        (SERVING, {}, ["redis"], ["redis"], []),
        ({"minio1": ["minio"]}, {}, [], ["minio"], ["redis"]),
        ({}, {}, ["redis"], [], ["redis"]),
        (SERVING, {"minio": 5, "redis": None}, [], [], ["redis"]),
    ],
)
def test_a_recovery_checks_the_stores_that_it_will_restore(running, before, asked, serving, lost):
    found = platform(("minio", "redis"))[1]
    assert stores.recovery_checks(found, running, before, asked) == {"serving": serving, "lost": lost}
