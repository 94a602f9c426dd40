# SPDX-License-Identifier: GPL-3.0-or-later
"""Pods use the data services on the hosts, and a queue in Redis decides how many workers there are. Each test goes on from the one before."""

from __future__ import annotations

import json
import secrets
import typing as t

import pytest

from harness import app_images, support, visitors
from harness import kubernetes_controllers as controllers
from harness import kubernetes_lab as lab

pytestmark = pytest.mark.long

ENV = {
    "MONGODB_URL": "${mongodb.url}",
    "MONGODB_DATABASE": "${mongodb.database}",
    "REDIS_URL": "${redis.url}",
    "MINIO_ENDPOINT": "${s3.endpoint}",
    "MINIO_ACCESS_KEY": "${s3.access_key}",
    "MINIO_SECRET_KEY": "${s3.secret_key}",
    # The driver connects on first use, and there is none.
    **{"NEO4J_URL": "bolt://127.0.0.1", "NEO4J_USER": "none", "NEO4J_PASSWORD": "none"},
}
SCALE = {"max": 3, "down_after_seconds": 0}
BY_ADAPTER = {**lab.SMALL, "autoscale": {**SCALE, "queue": {"metric": "queue_length", "per_replica": 2}}}
BY_KEDA = {**lab.SMALL, "autoscale": {**SCALE, "queue": {"name": "queue", "per_replica": 2}}}
PING = ["-c", "import os, redis; redis.Redis.from_url(os.environ['REDIS_URL']).sadd('done', os.environ['HOSTNAME'])"]


def apps(worker: t.Any = lab.SMALL) -> dict[str, t.Any]:
    small = {"kubernetes": lab.SMALL, "replicas": 1}
    tasks = {**small, "image": app_images.reference("tasks:1"), "uses": {"redis": {"database": "shared"}}, "env": {"REDIS_URL": "${redis.url}"}}
    uses = {"mongodb": {}, "redis": {"channels": "none"}, "s3": {}}
    return {
        "notes": {**small, "image": app_images.reference("notes:1"), "port": 8000, "health": "/health", "routes": ["/notes"], "uses": uses, "env": ENV},
        "tasks": {**tasks, "command": "serve", "port": 8000, "routes": ["/tasks"]},
        "adapter": {**tasks, "command": "serve", "port": 8000},
        "queue_worker": {**tasks, "command": "work", "kubernetes": worker},
        "nightly": {**tasks, "entrypoint": "python", "command": PING, "schedule": "0 2 * * 7", "before_deploy": PING},
    }


def counts() -> dict[str, int]:
    status, body = visitors.ask("/tasks")
    assert status == 200, body
    return dict(json.loads(body))


def update_worker(log: str, target: t.Any, **options: t.Any) -> support.Run:
    return lab.deploy(log, apps(target), "-e", "tier=queue_worker", playbook="playbooks/rolling_update.yml", **options)


def test_they_are_deployed():
    app_images.push("notes:1", "tasks:1")
    lab.succeeded(lab.deploy("services", apps(), stores=True))
    assert counts()["done"] >= 1, "before_deploy has not reached Redis"


@pytest.mark.parametrize("store", ["mongodb", "redis", "s3"])
def test_a_pod_reaches(store):
    name = secrets.token_hex(6)
    assert visitors.ask(f"/notes/{store}/{name}", method="POST") == (201, json.dumps(name))
    assert name in json.loads(visitors.ask(f"/notes/{store}")[1])


def test_a_scheduled_job_runs_to_its_end():
    before, name = counts()["done"], f"nightly-{secrets.token_hex(3)}"
    lab.kubectl("create", "job", name, "--from=cronjob/nightly")
    lab.kubectl("wait", f"job/{name}", "--for=condition=Complete", "--timeout=300s")
    assert counts()["done"] == before + 1


def wait_for_workers(count: int) -> None:
    support.wait_for(f"{count} workers", lambda: lab.replicas("queue-worker") == count, 300, 2)


def test_an_adapter_of_external_metrics_adds_workers():
    assert "KUBERNETES_API_MISSING" in update_worker("no-adapter", BY_ADAPTER).text
    with controllers.external_metrics({"name": "adapter", "namespace": lab.NAMESPACE}):
        lab.succeeded(update_worker("queue", BY_ADAPTER))
        before = counts()["done"]
        assert visitors.ask("/tasks/40/2", method="POST")[0] == 201
        wait_for_workers(3)
        support.wait_for("all tasks", lambda: counts() == {"waiting": 0, "done": before + 40}, 200, 2)
        wait_for_workers(1)


@pytest.fixture(scope="module")
def keda():
    with controllers.keda():
        yield


def test_keda_adds_workers_for_a_backlog_and_no_task_is_lost(keda):
    lab.succeeded(update_worker("keda", BY_KEDA))
    before = counts()["done"]
    # The last tasks outlast the autoscaler's period, so workers are stopped while they work.
    assert [visitors.ask(path, method="POST")[0] for path in ("/tasks/36/5", "/tasks/3/60")] == [201, 201]
    wait_for_workers(3)
    assert lab.succeeded(update_worker("keda-again", BY_KEDA, cluster=lab.as_account("platform-deployer"))).changed() == {}
    wait_for_workers(1)
    assert counts()["done"] < before + 39, "no worker was stopped during a task"
    support.wait_for("all tasks", lambda: counts() == {"waiting": 0, "done": before + 39}, 400, 5)


def test_an_object_that_the_inventory_no_longer_has_is_removed(keda):
    scalers = ("hpa,scaledobjects,triggerauthentications", "--selector=app.kubernetes.io/name=queue-worker")
    assert len(lab.get(*scalers)["items"]) == 3
    lab.succeeded(update_worker("pruned", lab.SMALL))
    support.wait_for("their removal", lambda: lab.get(*scalers)["items"] == [], 90, 2)


def test_a_release_keeps_the_replicas_that_a_user_s_own_scaled_object_has_chosen(keda):
    never = {"type": "kubernetes-workload", "metadata": {"podSelector": "app=absent", "value": "1"}}
    lab.apply("keda.sh/v1alpha1", "ScaledObject", "own", spec={"scaleTargetRef": {"name": "queue-worker"}, "triggers": [never]})
    try:
        wait_for_workers(0)
        lab.succeeded(update_worker("own-scaler", {**lab.SMALL, "request_memory_mib": 33}))
        sets = lab.get("replicasets", "--selector=app.kubernetes.io/name=queue-worker", "--sort-by=.metadata.creationTimestamp")["items"]
        assert "33Mi" in json.dumps(sets[-1]) and (sets[-1]["spec"]["replicas"], sets[-1]["metadata"]["generation"]) == (0, 1)
    finally:
        lab.kubectl("delete", "scaledobject", "own")
