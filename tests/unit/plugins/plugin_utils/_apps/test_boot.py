# SPDX-License-Identifier: GPL-3.0-or-later
"""What an application waits for after a boot, and the pages by which `status` checks it."""

import graphlib

import pytest
import yaml
from applications import BASE, DOMAIN, GROUPS, surveyed

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import boot, compose, records, services, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageConfig

SETTINGS = {"addresses": {"d1": "192.0.2.1", "d2": "192.0.2.2"}, "set_name": "", "region": "", "edition": "community"}
READY = "http /.platform/ready"


def members(apps):
    entries = {name: BASE | keys for name, keys in apps.items()}
    groups = {**GROUPS, "api": [], "postgresql": ["d1"]}
    catalog, problems = surveyed(groups, platform_apps=entries)
    assert problems == []
    providers, found = services.providers_of(catalog), {}
    for name, entry in entries.items():
        app, uses = spec.parse(name, entry)[0], {}
        for used, given in app["uses"].items():
            uses[used] = services.fields_of(name, given, providers[used]["offers"], SETTINGS, "seed", "")
        found[name] = compose.Member(app, ImageConfig("r/a:1", [], ["serve"]), "a1", "", DOMAIN, providers, uses, "p")
    return found


def checks(member):
    return boot.checks_of(member.app, member.providers, member.uses)


@pytest.mark.parametrize(
    ("uses", "expected"),
    [
        ({"postgresql": {"database": "books"}}, ["postgresql postgresql 5432 pgwire app_shop books"]),
        ({"redis": {"instance": "both"}}, ["redis redis 6379 redis", "redis redis 6378 redis"]),
        (["s3", "neo4j"], ["neo4j neo4j 7687 bolt", "s3 s3 9000 http /minio/health/cluster"]),
        (["mongodb"], ["mongodb 192.0.2.1,192.0.2.2 27017 tcp"]),
        (["pdf"], [f"pdf pdf.internal 9100 {READY}"]),
        (["db"], [f"db db.internal 9200 {READY}", "db default.invalid 3306 mysql"]),
        (
            ["postgresql", "own"],
            [
                f"own own.internal 9300 {READY}",
                "own links2.invalid 5432 pgwire check check",
                "postgresql postgresql 5432 pgwire app_shop shop",
            ],
        ),
    ],
)
def test_each_service_is_asked_in_its_own_protocol(uses, expected):
    used = {"pdf": {"port": 80, "host_port": 9100}, "db": {"ports": [3306], "host_port": 9200}}
    used["own"] = {"ports": [5432, 5000], "host_port": 9300}
    assert checks(members({"shop": {"uses": uses}, **used})["shop"]) == expected


@pytest.mark.parametrize(
    ("apps", "expected"),
    [
        ({"a": {"uses": ["b"]}, "b": {"uses": ["a"]}}, {}),
        ({"a": {"uses": ["b"]}, "b": {"uses": ["a"], "stateful": True}}, {"a": ["b"]}),
        ({"a": {"uses": ["b"]}, "b": {"uses": ["a"], "order": 1}}, {"b": ["a"]}),
        ({"a": {"uses": ["b"]}, "b": {"uses": ["c"]}, "c": {"uses": ["a", "d"]}, "d": {}}, {"c": ["d"]}),
        ({"a": {"uses": ["b"]}, "b": {"uses": ["c"]}, "c": {"uses": ["b"]}}, {"a": ["b"]}),
        (
            {**{f"a{number}": {"uses": [f"a{number + 1}"]} for number in range(12)}, "a12": {}},
            {f"a{number}": [f"a{number + 1}"] for number in range(12)},
        ),
    ],
)
def test_applications_never_wait_in_a_circle(apps, expected):
    awaited = {}
    for name, member in members({name: {"port": 80, **keys} for name, keys in apps.items()}).items():
        assert [check.split()[0] for check in checks(member)] == list(member.uses), "its own proxy is always awaited"
        if names := [check.split()[0] for check in checks(member) if check.endswith(READY)]:
            awaited[name] = names
    assert awaited == expected
    graphlib.TopologicalSorter(awaited).prepare()


@pytest.mark.parametrize(
    ("keys", "waiting"),
    [
        ({"ports": [3306], "stateful": True}, {}),
        ({"uses": ["redis"], "replicas": 2, "before_deploy": "migrate"}, {"compose.yml": ["app", "app2"]}),
        ({"uses": ["redis"], "schedule": "@daily"}, {"job.yml": ["app"]}),
    ],
)
def test_members_and_jobs_wait_if_they_use_a_service(keys, waiting):
    found = {}
    for path, text in compose.files_of(members({"shop": keys})["shop"]).items():
        for name, service in yaml.safe_load(text)["services"].items() if path.endswith(".yml") else ():
            if boot.SCRIPT in service["entrypoint"]:
                kind = "job" if "schedule" in keys else "member"
                assert service["entrypoint"][3:] == [kind, "300", "redis redis 6379 redis", "--"]
                found.setdefault(path.removeprefix("release/"), []).append(name)
    assert found == waiting


@pytest.mark.parametrize(
    ("keys", "expected"),
    [
        ({}, []),
        ({"routes": ["/"], "probe": []}, []),
        ({"routes": ["/"], "protocol": "grpc"}, []),
        ({"routes": ["/", "/api/"], "probe": ["/cart"]}, [(DOMAIN, "/cart", True)]),
        (
            {"routes": ["/a/", {"host": "*.b.example", "path": "/b/", "strip": True}, {"path": "/c", "hidden": True}]},
            [(DOMAIN, "/a/", True), ("www.b.example", "/", False)],
        ),
    ],
)
def test_status_asks_each_route_as_the_edge_would(keys, expected):
    pages = records.pages_of(spec.parse("shop", BASE | {"port": 80} | keys)[0], DOMAIN)
    assert [tuple(page.values()) for page in pages] == expected
