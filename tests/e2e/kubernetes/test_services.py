# SPDX-License-Identifier: GPL-3.0-or-later
"""Pods use the data services on the hosts, and a queue in Redis decides how many workers there are. Each test goes on from the one before."""

from __future__ import annotations

import json
import secrets
import typing as t

import app_images
import kubernetes_lab as lab
import pytest
import support
import visitors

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
ADAPTER = {
    "apiVersion": "apiregistration.k8s.io/v1",
    "kind": "APIService",
    "metadata": {"name": "v1beta1.external.metrics.k8s.io"},
    "spec": {
        **{"group": "external.metrics.k8s.io", "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100},
        **{"insecureSkipTLSVerify": True, "service": {"name": "tasks", "namespace": lab.NAMESPACE}},
    },
}
SCALED = {**lab.SMALL, "autoscale": {"max": 3, "queue": {"metric": "queue_length", "per_replica": 2}, "down_after_seconds": 0}}
PING = ["-c", "import os, redis; redis.Redis.from_url(os.environ['REDIS_URL']).sadd('done', os.environ['HOSTNAME'])"]


def apps(worker: t.Any = lab.SMALL) -> dict[str, t.Any]:
    small = {"kubernetes": lab.SMALL, "replicas": 1}
    tasks = {**small, "image": app_images.reference("tasks:1"), "uses": {"redis": {"database": "shared"}}, "env": {"REDIS_URL": "${redis.url}"}}
    uses = {"mongodb": {}, "redis": {}, "s3": {}}
    return {
        "notes": {**small, "image": app_images.reference("notes:1"), "port": 8000, "health": "/health", "routes": ["/notes"], "uses": uses, "env": ENV},
        "tasks": {**tasks, "command": "serve", "port": 8000, "routes": ["/tasks"]},
        "queue_worker": {**tasks, "command": "work", "kubernetes": worker},
        "nightly": {**tasks, "entrypoint": "python", "command": PING, "schedule": "0 2 * * 7", "before_deploy": PING},
    }


def counts() -> dict[str, int]:
    status, body = visitors.ask("/tasks")
    assert status == 200, body
    return dict(json.loads(body))


def update_worker(log: str, target: t.Any) -> support.Run:
    return lab.deploy(log, apps(target), "-e", "tier=queue_worker", playbook="playbooks/rolling_update.yml")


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


def test_a_backlog_adds_workers_and_no_task_is_lost():
    assert "KUBERNETES_API_MISSING" in update_worker("no-adapter", SCALED).text
    lab.kubectl("apply", "--filename=-", stdin=json.dumps(ADAPTER))
    try:
        lab.kubectl("wait", f"apiservice/{ADAPTER['metadata']['name']}", "--for=condition=Available", "--timeout=120s")
        lab.succeeded(update_worker("queue", SCALED))
        before = counts()["done"]
        # The last tasks outlast the autoscaler's period, so workers are stopped while they work.
        assert [visitors.ask(path, method="POST")[0] for path in ("/tasks/30/5", "/tasks/3/90")] == [201, 201]
        support.wait_for("more workers", lambda: lab.replicas("queue-worker") == 3, 300, 2)
        support.wait_for("fewer workers", lambda: lab.replicas("queue-worker") == 1, 600, 2)
        assert counts()["done"] < before + 33, "no worker was stopped during a task"
        support.wait_for("all tasks", lambda: counts() == {"waiting": 0, "done": before + 33}, 400, 5)
    finally:
        lab.kubectl("delete", "--filename=-", stdin=json.dumps(ADAPTER))


def test_an_object_that_the_inventory_no_longer_has_is_removed():
    assert lab.get("hpa", "queue-worker")
    lab.succeeded(update_worker("pruned", lab.SMALL))
    assert lab.get("hpa", "--selector=app.kubernetes.io/name=queue-worker")["items"] == []
