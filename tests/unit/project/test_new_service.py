# SPDX-License-Identifier: GPL-3.0-or-later
"""What `corrente add` decides for a data service."""

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import layout, new_service
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.new_service import Addition

RISKS, OUTAGES = "platform_accept_risks", "rollout_accept_outages"
ONE = {"all": ["a"], "app": ["a"], "ops": ["a"], "backup": ["a"]}
THREE = {**ONE, "all": ["a", "b", "c"], "app": ["a", "b", "c"]}


def groups_of(profile, count, services):
    found = layout.lay_out(profile, [f"192.0.2.{number}" for number in range(count)], services, True)
    return {"all": list(found.hosts), **found.groups}


@pytest.mark.parametrize("service", layout.SERVICES)
@pytest.mark.parametrize(
    ("profile", "count", "before"),
    [
        ("one_host", 1, []),
        ("shared_hosts", 2, []),
        ("three_hosts", 3, []),
        ("three_hosts", 3, ["neo4j"]),
        ("shared_hosts", 4, []),
        ("production", 9, ["minio"]),
    ],
)
def test_it_gets_the_hosts_that_init_gives_it(service, profile, count, before):
    wanted = groups_of(profile, count, [*before, service])[service]
    assert new_service.default_hosts(service, groups_of(profile, count, before)) == wanted


@pytest.mark.parametrize(
    ("service", "groups", "stated", "hosts", "wanted"),
    [
        ("mongodb", ONE, {}, [], Addition({"mongodb": ["a"]})),
        ("mongodb", {"all": ["a"]}, {}, [], Addition({"mongodb": ["a"], "backup": ["a"]})),
        ("postgresql", {**ONE, "postgresql": ["a"]}, {}, [], Addition()),
        ("redis", THREE, {}, ["b"], Addition({"redis": ["b"]})),
        ("minio", THREE, {}, [], Addition({"minio": ["a", "b", "c"]}, {RISKS: "MINIO_TOO_FEW_NODES"})),
        ("neo4j", ONE, {OUTAGES: ["neo4j"]}, [], Addition({"neo4j": ["a"]})),
        ("neo4j", ONE, {OUTAGES: ["edge"]}, [], Addition({"neo4j": ["a"]}, {OUTAGES: "neo4j"})),
        ("mongodb", THREE, {}, [], Addition({"mongodb": ["a", "b", "c"]})),
    ],
)
def test_the_plan(service, groups, stated, hosts, wanted):
    assert new_service.plan(service, groups, stated, hosts) == wanted


@pytest.mark.parametrize(
    ("uses", "tiers", "expected"),
    [
        (["redis", ["s3", "converter"], {"postgresql": {}}], [], ["postgresql", "redis", "minio"]),
        ([["s3", "redis"]], ["minio"], ["redis"]),
        pytest.param([["s3"]], ["s3"], [], id="an application of that name"),
        pytest.param([{"postgresql": {"url": "postgresql://db.example.org/shop"}}], [], [], id="a managed service"),
        ([None, 7], [], []),
    ],
)
def test_the_services_that_applications_lack(uses, tiers, expected):
    assert new_service.lacking(uses, tiers) == expected
