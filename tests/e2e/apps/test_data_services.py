# SPDX-License-Identifier: GPL-3.0-or-later
"""An application that knows only plain URLs and the stock drivers uses all four stores, through their restarts and a restore.

It writes to Neo4j directly, which needs one member and no outbox. So it gets a platform of its own, without the example application, on four more hosts.
"""

from __future__ import annotations

import contextlib
import json
import secrets
import typing as t

import pytest

from harness import rollouts, small_platform, stores, support, visitors

pytestmark = pytest.mark.long

HOSTS = {"own1": 51, "own2": 52, "own3": 53, "own4": 54}
GROUPS = {
    "edge": ["own1", "own2"],
    "app": ["own1", "own2"],
    "minio": ["own1", "own2", "own3", "own4"],
    "redis": ["own1", "own2", "own3"],
    "mongodb": ["own1", "own2", "own3"],
    "neo4j": ["own3"],
    "registry": ["own4"],
    "backup": ["own4"],
    "ops": ["own4"],
}
STORES = ("mongodb", "redis", "neo4j", "s3")
NOTES = {
    "hosts": "app",
    "port": 8000,
    "health": "/health",
    "routes": ["/notes"],
    "uses": {"mongodb": {"database": "notes"}, "redis": {}, "neo4j": {}, "s3": {"buckets": ["notes"]}},
    "env": {
        "MONGODB_URL": "${mongodb.url}",
        "MONGODB_DATABASE": "${mongodb.database}",
        "REDIS_URL": "${redis.url}",
        "NEO4J_URL": "${neo4j.url}",
        "NEO4J_USER": "${neo4j.username}",
        "NEO4J_PASSWORD": "${neo4j.password}",
        "MINIO_ENDPOINT": "${s3.endpoint}",
        "MINIO_ACCESS_KEY": "${s3.access_key}",
        "MINIO_SECRET_KEY": "${s3.secret_key}",
    },
}
PLATFORM = small_platform.Platform("own", GROUPS, HOSTS, 101, {"notes": "notes:1"}, {"notes": NOTES})


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> t.Iterator[None]:
    with PLATFORM.running(platform_accept_risks=["NEO4J_SINGLE"]):
        yield


def add(store: str, name: str) -> tuple[int, str]:
    return visitors.ask(f"/notes/{store}/{name}", method="POST")


def listed(store: str) -> set[str]:
    status, body = visitors.ask(f"/notes/{store}")
    assert status == 200, f"{store}: {body}"
    return set(json.loads(body))


def test_the_platform_runs_without_the_example_application():
    assert {tier for tier, _host in rollouts.running()} == {"edge", "minio", "mongodb", "neo4j", "notes", "redis"}
    assert support.succeed("own-platform-again").changed() == {}


@pytest.mark.parametrize("store", STORES)
def test_the_application_writes_with_a_plain_url(store):
    name = secrets.token_hex(6)
    assert add(store, name) == (201, json.dumps(name))
    assert name in listed(store)


@pytest.mark.parametrize("tier", ["mongodb", "redis", "minio"])
def test_the_application_keeps_working_through_a_rolling_restart(tier):
    before, prefix = rollouts.running(), secrets.token_hex(4)
    with contextlib.ExitStack() as stack:
        seen = {store: stack.enter_context(visitors.traffic(lambda number, store=store: add(store, f"{prefix}-{number}"), rate=2)) for store in STORES}
        support.succeed(f"own-restart-{tier}", "-e", rollouts.extra(tier=tier, platform_restart=tier), playbook="playbooks/rolling_update.yml")
    assert sorted(rollouts.restarted_since(before)) == [(tier, host) for host in GROUPS[tier]]
    for store, traffic in seen.items():
        assert {f"{prefix}-{number}" for number in traffic.answers} - listed(store) == set(), f"{store} has lost acknowledged writes"
        traffic.assert_none_failed(f"writes to {store} while {tier} restarts")


def test_its_data_comes_back_in_a_restore():
    restored = ("mongodb", "neo4j", "s3")
    for store in restored:
        assert [add(store, secrets.token_hex(6))[0] for _ in range(10)] == [201] * 10
    wanted = {store: listed(store) for store in restored}
    moment = stores.back_up()
    for store in restored:
        assert visitors.ask(f"/notes/{store}", method="DELETE") == (200, "[]"), store
        assert listed(store) == set()
    before = rollouts.running()
    stores.restore("own-restore", moment, "mongodb", "minio", "neo4j")
    assert {store: listed(store) for store in restored} == wanted
    assert [add(store, secrets.token_hex(6))[0] for store in STORES] == [201] * len(STORES)
    # The driver's bookmarks are newer than the restored graph, so the application is restarted too.
    assert {tier for tier, _host in rollouts.restarted_since(before)} == {"neo4j", "notes"}


def test_a_drill_restores_the_graph_too():
    assert add("neo4j", secrets.token_hex(6))[0] == 201
    stores.back_up()
    support.succeed("own-drill", playbook="playbooks/restore_drill.yml")
    report = json.loads(support.ssh(stores.keeper(), "ls /srv/platform/backup/reports/*.json | tail -n 1 | xargs cat"))
    assert (set(report["systems"]), report["wrong"]) == ({"mongodb", "minio", "neo4j", "redis", "volumes"}, [])
