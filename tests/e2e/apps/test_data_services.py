# SPDX-License-Identifier: GPL-3.0-or-later
"""An application that knows only plain URLs and the stock drivers uses all four stores, through their restarts and a restore.

It writes to Neo4j directly, which needs one member and no outbox. So it gets a platform of its own, without the example application, on four more hosts.
"""

from __future__ import annotations

import contextlib
import json
import secrets
import shutil
import typing as t

import app_images
import lab_hosts
import pytest
import rollouts
import stores
import support
import visitors
import yaml

pytestmark = pytest.mark.long

INVENTORY = support.REPO / ".lab" / "e2e-own-platform"
DEPLOYED = INVENTORY.with_suffix(".deployed")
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


def write_inventory() -> None:
    """The lab's settings and secrets with other hosts, another CA and only the images that these tiers need."""
    shared, lab = INVENTORY / "group_vars" / "all", support.INVENTORY / "group_vars"
    shared.mkdir(parents=True, exist_ok=True)
    shutil.copy(lab / "all" / "vault.yml", shared)
    shutil.copy(lab / "neo4j.yml", shared.parent)
    network = support.vip().rpartition(".")[0]
    registry = f"{network}.{HOSTS[GROUPS['registry'][0]]}:5000"
    settings, images = (yaml.safe_load((lab / "all" / name).read_text()) for name in ("lab.yml", "images.yml"))
    needed = images["platform_images"].keys() - {"api", "pipeline"}
    layout = app_images.layout("notes:1")
    digest = json.loads((layout / "index.json").read_text())["manifests"][0]["digest"]
    notes = {"name": "notes", "tag": "1", "digest": digest, "source": f"oci:{layout}:image"}
    settings |= {
        "platform_name": f"{support.LAB}-own",
        "platform_vip": f"{network}.101",
        "platform_zones": [],
        "platform_accept_risks": ["NEO4J_SINGLE"],
        "platform_images": {name: f"{registry}/{images['platform_images'][name].partition('/')[2]}" for name in needed},
        "registry_images": [*(image for image in images["registry_images"] if image["name"] in needed), notes],
        # The registry is made by the same run, so it cannot resolve a tag beforehand.
        "platform_apps": {"notes": {"image": f"{registry}/notes@{digest}", **NOTES}},
    }
    (shared / "main.yml").write_text(yaml.safe_dump(settings))
    children = {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in GROUPS.items()}
    (INVENTORY / "hosts.yml").write_text(yaml.safe_dump({"all": {"children": children}}))


def remove() -> None:
    DEPLOYED.unlink(missing_ok=True)
    lab_hosts.remove(HOSTS)
    shutil.rmtree(INVENTORY, ignore_errors=True)


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> t.Iterator[None]:
    """The lab's own hosts are left alone."""
    try:
        if not (support.KEEP and INVENTORY.exists() and HOSTS.keys() <= lab_hosts.present().keys()):
            remove()
            write_inventory()
            lab_hosts.add(HOSTS, INVENTORY)
        write_inventory()
        with support.using(INVENTORY):
            if not DEPLOYED.exists():
                support.succeed("own-platform", timeout=rollouts.ALL_TIERS)
                DEPLOYED.touch()
            yield
    finally:
        if not support.KEEP:
            remove()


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
        assert visitors.ask(f"/notes/{store}", method="DELETE")[0] == 200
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
    assert (set(report["systems"]), report["wrong"]) == ({"mongodb", "minio", "neo4j", "redis"}, [])
