# SPDX-License-Identifier: GPL-3.0-or-later
"""An application on Kubernetes, through kubectl with the operator's own rights."""

from __future__ import annotations

import contextlib
import copy
import dataclasses
import json
import os
import subprocess
import time
import typing as t

from corrente import processes
from corrente.errors import Failure
from corrente.layout import Tier
from corrente.project import Project
from corrente.remote import NotSetUp

Object = dict[str, t.Any]
APP, PART = "app.kubernetes.io/name", "app.kubernetes.io/component"
START_SECONDS, LONGEST_RUN_SECONDS = 180, 86400
MIB = {"Mi": 1, "Gi": 2**10, "Ti": 2**20}


def one_off_job(name: str, template: Object) -> Object:
    """Its pod waits until its standard input ends, so the cluster removes it when the operator is gone."""
    spec, labels = copy.deepcopy(template["spec"]), {**template["metadata"]["labels"], PART: "run"}
    container = spec["containers"][0]
    for key in ("startupProbe", "readinessProbe", "livenessProbe", "lifecycle", "ports"):
        container.pop(key, None)
    container.update(command=["sh", "-c", "read line; exit 0"], stdin=True, stdinOnce=True)
    spec.pop("topologySpreadConstraints", None)
    spec.update(restartPolicy="Never", terminationGracePeriodSeconds=5)
    limits = {"backoffLimit": 0, "activeDeadlineSeconds": LONGEST_RUN_SECONDS, "ttlSecondsAfterFinished": 5}
    job = {**limits, "template": {"metadata": {"labels": labels}, "spec": spec}}
    return {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": name, "labels": labels}, "spec": job}


def app_status(pod: Object) -> Object:
    for status in pod["status"].get("containerStatuses", ()):
        if status["name"] == "app":
            return dict(status)
    return {"state": {}, "ready": False, "restartCount": 0}


@dataclasses.dataclass(frozen=True)
class Pods:
    project: Project
    tier: Tier

    @property
    def name(self) -> str:
        return self.tier.name.replace("_", "-")

    def kubectl(self, *words: str) -> list[str]:
        cluster = self.tier.cluster
        options = [f"--context={cluster['context']}", f"--namespace={cluster['namespace']}"]
        if cluster["kubeconfig"]:
            options.append(f"--kubeconfig={self.project.root / os.path.expanduser(cluster['kubeconfig'])}")
        return ["kubectl", *options, *words]

    def call(self, *words: str, given: bytes = b"") -> bytes:
        pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        with processes.started(self.kubectl("--request-timeout=60s", *words), **pipes) as process:
            output, errors = process.communicate(given)
        if process.returncode:
            cause = errors.decode(errors="replace").strip().rpartition("\n")[2]
            kind = NotSetUp if "(NotFound)" in cause else Failure
            raise kind(f"The cluster {self.tier.cluster['name']}: {cause}", f"Run {self.project.command('doctor')}.")
        return output

    def get(self, *words: str) -> Object:
        return dict(json.loads(self.call("get", "--output=json", *words)))

    def members(self, only: str | None = None) -> list[Object]:
        part = "job" if self.tier.is_job else "member"
        found = self.get("pods", f"--selector={APP}={self.name},{PART}={part}")["items"]
        names = [pod["metadata"]["name"] for pod in found]
        if only and only not in names:
            raise Failure(
                f"{self.tier.name} has no pod {only!r}.", f"Accepted for --host is one of {', '.join(names)}."
            )
        return [pod for pod in found if only in (None, pod["metadata"]["name"])]

    def workload(self) -> Object:
        """The specification that has the template of the pods."""
        if self.tier.is_job:
            return dict(self.get("cronjob", self.name)["spec"]["jobTemplate"]["spec"])
        return dict(self.get("deployment", self.name)["spec"])

    def release(self) -> Object:
        """What it runs with, by the keys of platform_apps."""
        workload = self.workload()
        container = workload["template"]["spec"]["containers"][0]
        plain = [each for each in container.get("env", ()) if "valueFrom" not in each]
        memory, cpu = (container["resources"]["limits"][key] for key in ("memory", "cpu"))
        return {
            "image": container["image"],
            "env": {each["name"]: each.get("value", "").replace("$$", "$") for each in plain},
            "replicas": workload.get("replicas", 1),
            "memory_mib": int(memory[:-2]) * MIB[memory[-2:]],
            "cpus": int(cpu[:-1]) / 1000 if cpu.endswith("m") else int(cpu),
        }

    def running(self, only: str | None) -> str:
        for pod in self.members(only):
            if "running" in app_status(pod)["state"] and "deletionTimestamp" not in pod["metadata"]:
                return str(pod["metadata"]["name"])
        raise Failure(f"No pod of {self.tier.name} runs.", f"{self.project.command('run')} starts one.")

    def execute(self, pod: str, command: t.Sequence[str], terminal: bool) -> int:
        words = self.kubectl("exec", "--quiet", "--stdin", f"--tty={terminal}", "--container=app", pod, "--", *command)
        with processes.started(words) as process:
            return processes.status_of(process)

    def pod_of(self, job: str) -> str:
        deadline = time.monotonic() + START_SECONDS
        while time.monotonic() < deadline:
            for pod in self.get("pods", f"--selector=batch.kubernetes.io/job-name={job}")["items"]:
                state = app_status(pod)["state"]
                if "running" in state:
                    return str(pod["metadata"]["name"])
                if "terminated" in state:
                    advice = (
                        f"On Kubernetes the image needs `sh` for this. Without one, use {self.project.command('exec')}."
                    )
                    raise Failure(f"The pod did not start: {state['terminated'].get('message', '')}", advice)
            time.sleep(0.5)
        raise Failure(f"The pod did not start within {START_SECONDS} s.", "`kubectl get events` has the cause.")

    @contextlib.contextmanager
    def one_off(self) -> t.Iterator[str]:
        """A new pod of the current release, which gets no requests."""
        job = f"{self.name}-run-{os.urandom(4).hex()}"
        self.call("create", "--filename=-", given=json.dumps(one_off_job(job, self.workload()["template"])).encode())
        try:
            pod = self.pod_of(job)
            streams = {"stdin": subprocess.PIPE, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
            with processes.started(self.kubectl("attach", "--stdin", "--container=app", pod), **streams):
                yield pod
        finally:
            self.call("delete", "job", job, "--ignore-not-found", "--wait=false")
