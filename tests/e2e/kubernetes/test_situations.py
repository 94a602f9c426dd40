# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings about each situation of the gate's table in the real cluster. With E2E_RECORD=1 it stores the snapshots for the unit test."""

from __future__ import annotations

import concurrent.futures
import json
import os
import socket
import typing as t

import pytest
import yaml
from kubernetes_situations import FOLDER, TABLE, found_in

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes import gate
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import LABEL_APP, LABEL_MANAGER, MANAGER, Api
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.target import cluster_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.namespace import make, shared_objects
from harness import kubernetes_lab as lab
from harness import support

pytestmark = pytest.mark.long

NAMESPACE = "situations"
BUSYBOX = "lab.invalid/pause:1"
CONFINED = {"runAsNonRoot": True, "allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"}}
SMALL = {"requests": {"cpu": "1m", "memory": "8Mi"}, "limits": {"memory": "16Mi"}}
NEVER_READY = {"readinessProbe": {"tcpSocket": {"port": 1}, "periodSeconds": 60}}


def shell(script: str) -> dict[str, t.Any]:
    return {"command": ["/busybox", "sh", "-c", script]}


def container(name: str = "app", **keys: t.Any) -> dict[str, t.Any]:
    return {"name": name, "image": BUSYBOX, "securityContext": CONFINED, "resources": SMALL, "terminationMessagePolicy": "FallbackToLogsOnError", **keys}


class Scene:
    """The objects of one situation."""

    def __init__(self, name: str) -> None:
        self.name, self.api = name, Api(str(lab.ADMIN), "lab", NAMESPACE)
        self.labels = {LABEL_APP: name, LABEL_MANAGER: MANAGER}

    def apply(self, kind: str, **content: t.Any) -> None:
        self.api.apply(make(kind, self.name, self.labels, **content))

    def template(self, pod: t.Any, **keys: t.Any) -> dict[str, t.Any]:
        return {"metadata": {"labels": self.labels}, "spec": {"containers": [container(**keys)], "terminationGracePeriodSeconds": 1, **(pod or {})}}

    def deploy(self, spec: t.Any = None, pod: t.Any = None, **keys: t.Any) -> Scene:
        self.apply("Deployment", spec={"replicas": 1, "selector": {"matchLabels": self.labels}, "template": self.template(pod, **keys), **(spec or {})})
        return self

    def schedule(self, spec: t.Any = None, **keys: t.Any) -> Scene:
        job = {"metadata": {"labels": self.labels}, "spec": {"backoffLimit": 0, "template": self.template({"restartPolicy": "Never"}, **keys)}}
        self.apply("CronJob", spec={"schedule": "0 0 29 2 *", "jobTemplate": job, **(spec or {})})
        return self

    def run_job(self) -> None:
        lab.kubectl(f"--namespace={NAMESPACE}", "create", "job", self.name, f"--from=cronjob/{self.name}")

    def until(self, situation: str) -> Scene:
        """Waits until the gate finds what the table has for a situation."""

        def reached() -> bool:
            self.snapshot = gate.fetch(self.api, self.name)
            return found_in(self.snapshot, TABLE[situation].phase) == (TABLE[situation].verdict, TABLE[situation].codes)

        support.wait_for(situation, reached, 300, 1)
        return self

    def login(self, **changed: t.Any) -> None:
        config = yaml.safe_load(lab.ADMIN.read_text())
        config["clusters"][0]["cluster"].update(changed.get("cluster", {}))
        config["users"][0]["user"] = changed.get("user", config["users"][0]["user"])
        file = lab.ROOT / f"{self.name}.conf"
        file.write_text(yaml.safe_dump(config))
        self.api = Api(str(file), "lab", NAMESPACE)


def with_stopped_controller(scene: Scene) -> None:
    lab.on("node1", "systemctl kill --signal=STOP kube-controller-manager")
    scene.deploy()


def with_secret_in_log(scene: Scene) -> None:
    scene.apply("Secret", stringData={"env.TOKEN": "Hunter2Hunter2"})
    variable = {"name": "TOKEN", "valueFrom": {"secretKeyRef": {"name": scene.name, "key": "env.TOKEN"}}}
    scene.deploy(env=[variable], **shell("echo cannot log in with $TOKEN; exit 3"))


def with_closed_port(scene: Scene) -> None:
    scene.held = socket.socket()
    scene.held.bind(("127.0.0.1", 0))
    scene.login(cluster={"server": f"https://127.0.0.1:{scene.held.getsockname()[1]}"})


def autoscaler(name: str) -> dict[str, t.Any]:
    metric = {"type": "External", "external": {"metric": {"name": "absent"}, "target": {"type": "AverageValue", "averageValue": "1"}}}
    return {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name}, "maxReplicas": 2, "metrics": [metric]}


SLOW_STOP = {"terminationGracePeriodSeconds": 40}
STOPS_SLOWLY = {"lifecycle": {"preStop": {"sleep": {"seconds": 40}}}}
SETUPS: dict[str, t.Callable[[Scene], object]] = {
    "healthy": lambda scene: scene.deploy({"replicas": 2}),
    "last-pod": lambda scene: scene.deploy(),
    "missing": lambda scene: None,
    "generation-not-observed": with_stopped_controller,
    "paused": lambda scene: scene.deploy({"paused": True}),
    "scaled-to-zero": lambda scene: scene.deploy({"replicas": 0}),
    "image-first-pull": lambda scene: scene.deploy(image=f"{lab.REGISTRY}/absent:1"),
    "image-missing": lambda scene: scene.deploy(image=f"{lab.REGISTRY}/absent:1"),
    "image-name-invalid": lambda scene: scene.deploy(image="lab.invalid/UPPER:1"),
    "image-never-pulled": lambda scene: scene.deploy(image="lab.invalid/absent:1", imagePullPolicy="Never"),
    "secret-missing": lambda scene: scene.deploy(env=[{"name": "TOKEN", "valueFrom": {"secretKeyRef": {"name": "absent", "key": "token"}}}]),
    "crash-loop": with_secret_in_log,
    "command-missing": lambda scene: scene.deploy(command=["/absent"]),
    "sidecar-crash-loop": lambda scene: scene.deploy(pod={"initContainers": [container("proxy", restartPolicy="Always", **shell("exit 1"))]}, **NEVER_READY),
    "not-ready": lambda scene: scene.deploy(**NEVER_READY),
    "stalled": lambda scene: scene.deploy({"progressDeadlineSeconds": 5}, **NEVER_READY),
    "too-large-for-nodes": lambda scene: scene.deploy(resources={"requests": {"cpu": "900", "memory": "8Mi"}}),
    "no-matching-node": lambda scene: scene.deploy(pod={"nodeSelector": {"absent": "label"}}),
    "quota-exceeded": lambda scene: scene.deploy(resources={"requests": {"cpu": "1m", "memory": "65Gi"}}),
    "pod-security": lambda scene: scene.deploy(securityContext={"runAsUser": 0}),
    "rolling": lambda scene: scene.deploy().until("healthy").deploy({"minReadySeconds": 60}, workingDir="/"),
    "bad-update": lambda scene: scene.deploy().until("healthy").deploy(image="lab.invalid/UPPER:1"),
    "rolled-back": lambda scene: scene.deploy().until("healthy").deploy(pod=SLOW_STOP, **NEVER_READY, **STOPS_SLOWLY).until("update-not-ready").deploy(),
    "update-not-ready": lambda scene: scene.deploy().until("healthy").deploy(**NEVER_READY),
    "load-balancer-pending": lambda scene: scene.deploy().apply("Service", spec={"type": "LoadBalancer", "ports": [{"port": 80}]}),
    "autoscaler-without-metric": lambda scene: scene.deploy().apply("HorizontalPodAutoscaler", spec=autoscaler(scene.name)),
    "job-scheduled": lambda scene: scene.schedule(),
    "job-suspended": lambda scene: scene.schedule({"suspend": True}),
    "job-failed": lambda scene: scene.schedule(**shell("exit 1")).run_job(),
    "unreachable": with_closed_port,
    "forbidden": lambda scene: scene.login(user={"token": lab.kubectl(f"--namespace={NAMESPACE}", "create", "token", "default").strip()}),
}


@pytest.fixture(scope="module", autouse=True)
def namespace() -> t.Iterator[None]:
    api = Scene("").api
    for item in shared_objects(cluster_of("lab", {"namespace": NAMESPACE, "quota": {"cpus": 1000}}, lab.NAME)):
        api.apply(item)
    yield
    lab.kubectl("delete", "namespace", NAMESPACE, "--wait=false")


def trimmed(value: t.Any) -> t.Any:
    if isinstance(value, list):
        return [trimmed(item) for item in value]
    return {key: trimmed(item) for key, item in value.items() if key != "managedFields"} if isinstance(value, dict) else value


def bring_about(situation: str) -> Scene:
    scene = Scene(situation)
    admin = scene.api
    try:
        SETUPS[situation](scene)
        scene.until(situation)
    finally:
        if situation == "generation-not-observed":
            lab.on("node1", "systemctl kill --signal=CONT kube-controller-manager")
        for kind in ("Deployment", "CronJob", "Service", "HorizontalPodAutoscaler"):
            admin.delete(kind, situation)
    return scene


@pytest.fixture(scope="module")
def scenes(namespace, request):
    """Brings about the selected situations, several at a time. The one that stops the controller is alone."""
    chosen = [item.callspec.params["situation"] for item in request.session.items if item.module is request.module]
    begun = {}
    for is_alone in (False, True):
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            own = [name for name in chosen if (name == "generation-not-observed") == is_alone]
            begun |= {name: pool.submit(bring_about, name) for name in own}
    return begun


@pytest.mark.parametrize("situation", TABLE)
def test_the_gate_finds(scenes, situation):
    scene = scenes[situation].result()
    text = json.dumps({"objects": trimmed(dict(scene.snapshot.objects)), "error": scene.snapshot.error}, sort_keys=True)
    assert "Hunter2Hunter2" not in text
    if os.environ.get("E2E_RECORD") == "1":
        FOLDER.mkdir(exist_ok=True)
        (FOLDER / f"{situation}.json").write_text(text + "\n")
