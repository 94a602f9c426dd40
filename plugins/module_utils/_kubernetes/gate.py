# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The gate of an application on Kubernetes. A snapshot has the objects as the API server gives them.

Private to this collection.
"""

from __future__ import annotations

import base64
import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.inert import inert
from ansible_collections.novacorrente.platform.plugins.module_utils._base.redaction import advice, excerpt, values_of
from ansible_collections.novacorrente.platform.plugins.module_utils._gate import contract
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import FAIL, UNKNOWN, WAIT, Evaluation, Question, Reason
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import (
    LABEL_APP,
    LABEL_MANAGER,
    MANAGER,
    RELEASE,
    Api,
    ClusterError,
    Object,
)

REVISION = "deployment.kubernetes.io/revision"
AUTOSCALERS = ("HorizontalPodAutoscaler", "ScaledObject")
# Why a container waits. The kubelet has tried again before it says BackOff.
WAITING = {
    "ErrImagePull": ("KUBERNETES_IMAGE_PULL", WAIT),
    "ImagePullBackOff": ("KUBERNETES_IMAGE_PULL", FAIL),
    "InvalidImageName": ("KUBERNETES_IMAGE_PULL", FAIL),
    "ErrImageNeverPull": ("KUBERNETES_IMAGE_PULL", FAIL),
    "CreateContainerConfigError": ("KUBERNETES_CONFIG", FAIL),
    "CreateContainerError": ("KUBERNETES_CONFIG", WAIT),
}
HINTS = {
    r"read-only file system|\bEROFS\b": "The container's file system is read-only: list the directory in the key writable, or set read_only: false.",
    r"permission denied|\bEACCES\b": "The container does not run as root: list the directory that it writes to in writable, or set the key user to a uid.",
}


@dataclasses.dataclass(frozen=True)
class Snapshot:
    """``objects`` has the application's objects by kind. ``error`` is the code and the text where the cluster gave none."""

    objects: t.Mapping[str, t.Sequence[Object]] = dataclasses.field(default_factory=dict)
    error: t.Sequence[str] = ()

    def all(self, kind: str) -> t.Sequence[Object]:
        return self.objects.get(kind, ())

    def one(self, kind: str) -> Object:
        return next(iter(self.all(kind)), {})


def condition(item: Object, name: str) -> Object:
    return next((each for each in item.get("status", {}).get("conditions") or () if each["type"] == name), {})


def annotation(item: Object, name: str) -> str:
    return str((item.get("metadata", {}).get("annotations") or {}).get(name, ""))


def containers_of(pod: Object) -> list[Object]:
    return [*pod["status"].get("initContainerStatuses", ()), *pod["status"].get("containerStatuses", ())]


def is_owned(item: Object, owner: Object) -> bool:
    return bool(owner) and any(each["uid"] == owner["metadata"]["uid"] for each in item["metadata"].get("ownerReferences", ()))


def is_of_keda(item: Object) -> bool:
    return any(owner["kind"] == "ScaledObject" for owner in item["metadata"].get("ownerReferences", ()))


def may_be_idle(autoscalers: t.Sequence[Object]) -> bool:
    """Whether KEDA may scale the workload to 0. The platform's own ScaledObjects never do."""
    own = any((item["metadata"].get("labels") or {}).get(LABEL_MANAGER) == MANAGER for item in autoscalers)
    return not own and any(item["kind"] == "ScaledObject" or is_of_keda(item) for item in autoscalers)


def restarts_in(snapshot: Snapshot | None) -> dict[tuple[str, str], int]:
    return {(pod["metadata"]["name"], each["name"]): each["restartCount"] for pod in (snapshot or Snapshot()).all("Pod") for each in containers_of(pod)}


def ending_of(container: Object) -> str:
    """How a container last ended, with the end of its log."""
    ended = container["state"].get("terminated") or container.get("lastState", {}).get("terminated") or {}
    log = ended.get("message", "")
    # Not every runtime reports OOMKilled.
    killed = " It was killed, by a probe or for lack of memory." if ended.get("exitCode") == 137 else ""
    return f"ended with code {ended.get('exitCode')} ({ended.get('reason')}).{killed}{advice(log, HINTS)}\n{excerpt(log)}".rstrip()


def container_reason(pod: str, container: Object, before: int) -> Reason | None:
    """``before`` is the number of its restarts when the gate began. A container that is ready is not blamed for those."""
    name, waiting, restarts = container["name"], container["state"].get("waiting", {}), container["restartCount"]
    if waiting.get("reason") in WAITING:
        return Reason(*WAITING[waiting["reason"]], f"container {name}: {waiting['reason']}: {waiting.get('message', '')}", pod)
    ended = container["state"].get("terminated") or container.get("lastState", {}).get("terminated")
    down = "running" not in container["state"]
    if not ended or not (down or restarts > before):
        return None
    if ended.get("reason") == "OOMKilled":
        return Reason("KUBERNETES_OUT_OF_MEMORY", FAIL, f"container {name} was killed for lack of memory. Raise memory_mib.", pod)
    if waiting.get("reason") == "CrashLoopBackOff" or restarts - before >= 2:
        return Reason("KUBERNETES_CRASH_LOOP", FAIL, f"container {name} keeps crashing. It {ending_of(container)}", pod)
    return Reason("KUBERNETES_RESTARTED", WAIT, f"container {name} {ending_of(container)}", pod) if down else None


def pod_reasons(pod: Object, before: t.Mapping[tuple[str, str], int]) -> list[Reason]:
    name, scheduled = pod["metadata"]["name"], condition(pod, "PodScheduled")
    if scheduled.get("status") == "False":
        # The cluster may be adding a node.
        return [Reason("KUBERNETES_UNSCHEDULABLE", WAIT, f"fits on no node: {scheduled.get('message', '')}", name)]
    found = [reason for each in containers_of(pod) if (reason := container_reason(name, each, before.get((name, each["name"]), 0)))]
    if found or condition(pod, "Ready").get("status") == "True":
        return found
    unready = [each["name"] for each in containers_of(pod) if not each["ready"]]
    text = "is healthy, but its proxy is not ready: a request of the key probe may fail" if unready == ["proxy"] else "is not ready yet"
    return [Reason("KUBERNETES_NOT_READY", WAIT, text, name)]


def creation_reasons(replica_set: Object, pods: t.Sequence[Object]) -> list[Reason]:
    """Why pods cannot be created. Kubernetes gives all causes the same reason, so the quota is told by the message."""
    failure = condition(replica_set, "ReplicaFailure")
    if failure.get("status") != "True":
        return []
    text = failure.get("message", "")
    if "quota" not in text:
        return [Reason("KUBERNETES_POD_REFUSED", FAIL, text)]
    # Pods that are stopping still count, and a new quota has not been counted yet.
    frees = "exceeded quota" not in text or any("deletionTimestamp" in pod["metadata"] for pod in pods)
    return [Reason("KUBERNETES_QUOTA", WAIT if frees else FAIL, text)]


def count_reasons(deployment: Object, idle: bool) -> list[Reason]:
    wanted, status = deployment["spec"]["replicas"], deployment["status"]
    total, updated, available = (status.get(key, 0) for key in ("replicas", "updatedReplicas", "availableReplicas"))
    if not wanted and not idle:
        return [Reason("KUBERNETES_NO_REPLICAS", FAIL, "is scaled to 0 replicas")]
    if total > updated:
        found = [Reason("KUBERNETES_ROLLING", WAIT, f"{updated} of {wanted} pods are updated, and {total - updated} older ones still run")]
    elif available < wanted:
        found = [Reason("KUBERNETES_UNAVAILABLE", WAIT, f"{available} of {wanted} pods are available", forceable=True)]
    else:
        return []
    stalled = condition(deployment, "Progressing").get("reason") == "ProgressDeadlineExceeded"
    return found + [Reason("KUBERNETES_STALLED", FAIL, "has made no progress within its progressDeadlineSeconds")] * stalled


def route_fault(route: Object) -> str:
    """Empty once a listener has accepted the route as it is now. Nobody writes a status for a Gateway that does not exist."""
    gateway, refusals = route["spec"]["parentRefs"][0]["name"], []
    for parent in route.get("status", {}).get("parents") or ():
        accepted, resolved = (condition({"status": parent}, name) for name in ("Accepted", "ResolvedRefs"))
        generation = route["metadata"]["generation"]
        if not accepted or parent["parentRef"]["name"] != gateway or accepted.get("observedGeneration", generation) < generation:
            continue
        if accepted["status"] == "True" and resolved.get("status") != "False":
            return ""
        cause = resolved if accepted["status"] == "True" else accepted
        refusals.append(cause.get("message") or cause["reason"])
    why = "; ".join(dict.fromkeys(refusals)) or "no controller has answered. Check the name and namespace in the key gateway"
    return f"the Gateway {gateway} has not accepted the route for {route['spec']['hostnames'][0]}: {why}"


def addresses_of(service: Object) -> list[str]:
    """Those that its load balancer has."""
    return [each.get("ip") or each.get("hostname", "") for each in service["status"]["loadBalancer"].get("ingress") or ()]


def address_fault(service: Object) -> str:
    if not service or service["spec"]["type"] != "LoadBalancer":
        return ""
    return "" if addresses_of(service) else f"its load balancer has no address yet. See kubectl describe service {service['metadata']['name']}"


def surrounding_reasons(snapshot: Snapshot, question: Question) -> list[Reason]:
    found = [Reason("KUBERNETES_ROUTE", WAIT, fault) for fault in map(route_fault, snapshot.all("HTTPRoute")) if fault]
    if fault := address_fault(snapshot.one("Service")):
        found.append(Reason("KUBERNETES_NO_ADDRESS", WAIT, fault, forceable=True))
    scaling = condition(snapshot.one("HorizontalPodAutoscaler"), "ScalingActive") or condition(snapshot.one("ScaledObject"), "Ready")
    # New pods have no metrics for a minute, and missing ones say nothing about a release. At 0 replicas scaling is disabled.
    if question.phase == contract.PREFLIGHT and scaling.get("status") == "False" and scaling.get("reason") != "ScalingDisabled":
        found.append(Reason("KUBERNETES_NOT_SCALING", WAIT, f"its autoscaler does not work: {scaling.get('message', '')}", forceable=True))
    return found


def job_reasons(snapshot: Snapshot, question: Question) -> list[Reason]:
    schedule = snapshot.one("CronJob")
    if schedule["spec"].get("suspend"):
        return [Reason("KUBERNETES_PAUSED", FAIL, "its CronJob is suspended", forceable=True)]
    ended = [job for job in snapshot.all("Job") if is_owned(job, schedule) and (condition(job, "Failed") or condition(job, "Complete"))]
    last = max(ended, key=lambda job: job["metadata"]["creationTimestamp"], default={})
    # After a change, the last run is one of the release before.
    if question.phase == contract.PREFLIGHT and condition(last, "Failed"):
        return [Reason("KUBERNETES_JOB_FAILED", FAIL, f"the last run failed: {condition(last, 'Failed').get('message', '')}", last["metadata"]["name"], True)]
    return []


def observed_of(snapshot: Snapshot, workload: Object) -> dict[str, t.Any]:
    spec, status = workload.get("spec", {}), workload.get("status", {})
    template = spec.get("jobTemplate", {}).get("spec", spec).get("template", {})
    return {
        "release": annotation(workload, RELEASE),
        "image": next((each["image"] for each in template.get("spec", {}).get("containers", ())), ""),
        "replicas": {"wanted": spec.get("replicas", 0), "updated": status.get("updatedReplicas", 0), "available": status.get("availableReplicas", 0)},
        "pods": {pod["metadata"]["name"]: {"node": pod["spec"].get("nodeName", ""), "phase": pod["status"]["phase"]} for pod in snapshot.all("Pod")},
    }


def evaluate(snapshot: Snapshot, question: Question, earlier: contract.Earlier[Snapshot]) -> Evaluation:
    """Pure. Only the pods of the newest revision count: those of a release that is being rolled back may fail."""
    deployment = snapshot.one("Deployment")
    workload = deployment or snapshot.one("CronJob")
    observed = observed_of(snapshot, workload)
    if snapshot.error:
        return Evaluation((Reason(snapshot.error[0], UNKNOWN, snapshot.error[1]),), observed)
    if not workload:
        return Evaluation((Reason("KUBERNETES_MISSING", FAIL, "has no Deployment and no CronJob"),), observed)
    if question.expect_version and question.phase != contract.PREFLIGHT and question.expect_version != observed["release"]:
        return Evaluation((Reason("KUBERNETES_RELEASE", FAIL, f"has release {observed['release']!r}; {question.expect_version!r} is expected"),), observed)
    if not deployment:
        return Evaluation(tuple(job_reasons(snapshot, question)), observed)
    margin = observed["replicas"]["available"] - 1
    if deployment["status"].get("observedGeneration", 0) < deployment["metadata"]["generation"]:
        return Evaluation((Reason("KUBERNETES_GENERATION", WAIT, "the cluster's controller has not seen the last change yet"),), observed, margin)
    if deployment["spec"].get("paused"):
        return Evaluation((Reason("KUBERNETES_PAUSED", FAIL, "its Deployment is paused: kubectl rollout resume ends that"),), observed, margin)
    revision = annotation(deployment, REVISION)
    newest = next((each for each in snapshot.all("ReplicaSet") if is_owned(each, deployment) and annotation(each, REVISION) == revision), {})
    # An evicted pod stays in the list, and has been replaced.
    pods = [pod for pod in snapshot.all("Pod") if is_owned(pod, newest) and "deletionTimestamp" not in pod["metadata"] and pod["status"]["phase"] != "Failed"]
    before = restarts_in(earlier.first or snapshot)
    reasons = [*creation_reasons(newest, snapshot.all("Pod")), *(reason for pod in pods for reason in pod_reasons(pod, before))]
    reasons += count_reasons(deployment, may_be_idle([*snapshot.all("HorizontalPodAutoscaler"), *snapshot.all("ScaledObject")]))
    reasons += surrounding_reasons(snapshot, question)
    if question.phase == contract.BEFORE and margin < 1:
        reasons.append(Reason("KUBERNETES_TOO_FEW", FAIL, "no pod would be left if one stopped", forceable=True))
    # More pods are no reason to wait longer for a route.
    routed = not any(reason.code == "KUBERNETES_ROUTE" for reason in reasons)
    return Evaluation(tuple(reasons), observed, margin, newest.get("status", {}).get("availableReplicas", 0) if routed else None)


def without_secrets(api: Api, labels: t.Mapping[str, str], pods: t.Sequence[Object]) -> None:
    """Removes secrets from the logs that the status of these pods quotes."""
    states = [each.get(key, {}).get("terminated", {}) for pod in pods for each in containers_of(pod) for key in ("state", "lastState")]
    if not (ended := [state for state in states if state.get("message")]):
        return
    variables = [each for pod in pods for container in pod["spec"]["containers"] for each in container.get("env", ())]
    named = {each["valueFrom"]["secretKeyRef"]["name"] for each in variables if "secretKeyRef" in each.get("valueFrom", {})}
    secrets = [*api.find("Secret", labels), *filter(None, (api.get("Secret", name) for name in named))]
    texts = [base64.b64decode(data) for each in secrets for key, data in (each.get("data") or {}).items() if not key.endswith((".cfg", ".lua", ".gz"))]
    values = [value for text in texts for value in values_of(text.decode(errors="replace"))]
    for state in ended:
        state["message"] = inert(state["message"], values)


def fetch(api: Api, name: str) -> Snapshot:
    labels = {LABEL_APP: name, LABEL_MANAGER: MANAGER}
    try:
        found = {"Deployment": api.find("Deployment", labels)}
        kinds = ("ReplicaSet", "Pod", "Service") if found["Deployment"] else ("CronJob", "Job")
        found.update({kind: api.find(kind, labels) for kind in kinds})
        for item in api.autoscalers(name) if found["Deployment"] else ():
            found.setdefault(item["kind"], []).append(item)
        if any(service["spec"]["type"] == "ClusterIP" for service in found.get("Service", ())):
            found["HTTPRoute"] = api.find("HTTPRoute", labels)
        without_secrets(api, labels, found.get("Pod", ()))
    except ClusterError as error:
        return Snapshot(error=(error.code, str(error)))
    return Snapshot(found)
