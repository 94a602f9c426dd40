# SPDX-License-Identifier: GPL-3.0-or-later
"""Which members stop.yml, rebuild.yml and remove_host.yml take down."""

from __future__ import annotations

import types

import pytest
from applications import surveyed

from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.stores import backups
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.inventory.deployed import Deployed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import teardown

GROUPS = {"edge": ["a"], "api": ["a"], "ops": ["c"], **dict.fromkeys(["mongodb", "redis", "neo4j", "minio"], ["b"])}
CATALOG = surveyed(GROUPS)[0]


@pytest.mark.parametrize(
    ("asked", "tiers"),
    [
        (["neo4j"], ["applier", "neo4j"]),
        (["minio", "edge"], ["edge", "minio"]),
        (["all"], ["edge", "applier", "api", "neo4j", "mongodb", "redis", "minio"]),
    ],
)
def test_clients_stop_first(asked, tiers):
    assert teardown.stop(CATALOG, asked) == {"problems": [], "tiers": tiers}


@pytest.mark.parametrize(("asked", "told"), [([], "tier is not set"), (["redis", "mongo"], "tier is redis, mongo. Accepted are all, or")])
def test_a_tier_to_stop_must_exist(asked, told):
    assert told in teardown.stop(CATALOG, asked)["problems"][0]


@pytest.mark.parametrize(
    ("outbox", "asked", "tiers", "refused"),
    [
        (True, ["mongodb"], ["neo4j", "mongodb"], False),
        (False, ["mongodb"], ["mongodb"], False),
        (True, ["minio"], ["minio"], False),
        (True, ["neo4j"], ["neo4j"], True),
        (True, [], [], True),
        (True, ["edge"], [], True),
    ],
)
def test_a_graph_is_emptied_only_where_it_follows_from_the_rebuilt_tier(outbox, asked, tiers, refused):
    answer = teardown.rebuild(CATALOG, backups(CATALOG, lambda _name: outbox, lambda _host, _name: None), asked)
    assert (answer["tiers"], bool(answer["problems"])) == (tiers, refused)


def removal(host, *present):
    return teardown.removal(unplaced(own_sources()), CATALOG, GROUPS, host, present)


def test_a_member_of_mongodb_runs_until_its_set_lets_it_go():
    answer = removal("d", "mongodb", "redis", "shop", "edge")
    assert (answer["problems"], answer["first"], answer["forget"]) == ([], ["edge", "shop", "redis"], ["redis"])
    assert {"docker-registry.service", "platform-exporter.service"} <= set(answer["units"])


@pytest.mark.parametrize(("host", "present", "told"), [("a", [], "groups api, edge."), ("c", [], "groups ops."), ("d", ["minio"], "can be replaced")])
def test_a_host_that_cannot_go(host, present, told):
    assert told in removal(host, *present)["problems"][0]


@pytest.mark.parametrize(
    ("groups", "removed"),
    [
        pytest.param(["a", "b"], [], id="it is a member"),
        pytest.param(["b"], ["neo4j"], id="the others have to let it go, or to forget it"),
        pytest.param([], ["mongodb", "redis", "neo4j", "minio"], id="the groups are gone"),
    ],
)
def test_a_deployment_removes_the_members_of_stores_that_have_left(groups, removed):
    stores = ["mongodb", "redis", "neo4j", "minio"]
    members = {"a": [*stores, "edge", "own"]}
    found = teardown.left_stores(unplaced(own_sources()), dict.fromkeys(stores, groups), members)
    assert found == ({"a": removed} if removed else {})


@pytest.mark.parametrize(("risks", "left"), [([], {"a": ["neo4j"]}), (["TIER_LEFT"], {})])
def test_the_stores_that_have_left_are_found_by_what_the_hosts_report(risks, left):
    reported = {"a": {"applications": {"tiers": ["edge", "neo4j"]}}, "b": {"applications": {"tiers": ["neo4j"]}}}
    inputs = types.SimpleNamespace(managed=["a", "b"], catalog=CATALOG, groups=GROUPS, inspected=reported.get)
    inputs.variables = {"platform_accept_risks": risks}
    assert Deployed(inputs).left_stores() == left
