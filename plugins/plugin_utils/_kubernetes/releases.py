# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The releases of an application in a cluster. It answers as the module release does for a host, so the rollout needs no second set of rules.

A Secret holds each release's objects, and a ConfigMap says which is current and which were good. Private to this collection.
"""

from __future__ import annotations

import base64
import copy
import dataclasses
import functools
import gzip
import json
import shlex
import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import wait_until
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import FAIL
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes import gate
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import (
    KEDA,
    LABEL_APP,
    LABEL_PART,
    REFUSED,
    RELEASE,
    Api,
    ClusterError,
    Object,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import (
    CHANGED,
    CURRENT,
    DRIFTED,
    EFFECTS,
    NEW,
    RELOAD,
    add_known_good,
    other_release,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.compose import literal
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes import access, changes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.changes import CERTIFICATES, RESTARTED, Change, content, key_of, part_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.namespace import RELEASED, Cluster, make, owned_by, shared_objects
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.objects import (
    CONFIG,
    JOB,
    LIVE,
    MEMBER,
    RECORD,
    digest,
    encoded,
    labels_of,
    name_of,
)

Result = dict[str, t.Any]
# `previous` is the release to roll back to, and `switching` says that the current one has not passed its gate yet. `uses` is for the firewall.
EMPTY: Object = {"current": "", "previous": "", "switching": False, "proven": [], "before_deploy": "", "uses": []}


def images_in(value: t.Any) -> list[str]:
    """Those of all containers in a release, the application's first."""
    if isinstance(value, dict) and isinstance(value.get("containers"), list):
        return [each["image"] for each in [*value["containers"], *value.get("initContainers", ())]]
    parts = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    return list(dict.fromkeys(image for part in parts for image in images_in(part)))


@dataclasses.dataclass(frozen=True)
class Wanted:
    """What the inventory asks for."""

    release: Object
    live: list[Object]
    uses: list[str]
    # Its pods should admit only the edge, and cannot yet.
    unrestricted: bool = False

    @property
    def id(self) -> str:
        return digest(self.release)

    @property
    def keda(self) -> bool:
        return any(item["kind"] in KEDA for item in self.release["objects"])


def api_of(cluster: Cluster) -> Api:
    return Api(cluster["kubeconfig"], cluster["context"], cluster["namespace"])


def shared_changes(api: Api, cluster: Cluster, keda: bool) -> list[Change]:
    """Compared here and not by a dry run, for which a deployer has no right."""
    pairs = [(api.get(*key_of(wanted)), wanted) for wanted in shared_objects(cluster, keda)]
    return [(live and {key: live.get(key) for key in wanted}, wanted) for live, wanted in pairs if not changes.contains(live, wanted)]


def deployed(api: Api, cluster: Cluster) -> dict[str, Object]:
    """The state of each application that the platform has in a cluster."""
    found = api.find("ConfigMap", {**owned_by(cluster), LABEL_PART: RECORD})
    return {state["name"]: state for state in (json.loads(item["data"]["state"]) for item in found)}


def completed(item: Object, release: str, there: t.Mapping[tuple[str, str], Object], certificates: str, restarted: str, fewest: int | None) -> Object:
    """An object of a release with what is no part of one: the certificates' hash, the time of a restart, and the autoscaler's number of replicas.

    ``fewest`` is the lowest number that an autoscaler may have chosen, and None without one.
    """
    if item["kind"] not in ("Deployment", "CronJob"):
        return item
    found, live = copy.deepcopy(item), there.get(key_of(item))
    found["metadata"]["annotations"] = {RELEASE: release}
    if item["kind"] == "Deployment":
        restarted = restarted or (gate.annotation(live["spec"]["template"], RESTARTED) if live else "")
        found["spec"]["template"]["metadata"].setdefault("annotations", {}).update(
            {CERTIFICATES: certificates, **({RESTARTED: restarted} if restarted else {})}
        )
        if fewest is not None and live and live["spec"]["replicas"] >= fewest:
            found["spec"]["replicas"] = live["spec"]["replicas"]
    return found


class Member:
    """An application in a cluster. Each method raises ClusterError."""

    def __init__(self, api: Api, cluster: Cluster, app: str) -> None:
        self.api, self.cluster, self.app, self.name = api, cluster, app, name_of(app)
        self.labels = labels_of(cluster, app)

    @functools.cached_property
    def state(self) -> Object:
        found = self.api.get("ConfigMap", f"{self.name}-releases")
        return {**EMPTY, **(json.loads(found["data"]["state"]) if found else {}), "name": self.app}

    def save(self, **changed: t.Any) -> None:
        self.state.update(changed)
        self.api.apply(make("ConfigMap", f"{self.name}-releases", labels_of(self.cluster, self.app, RECORD), data={"state": json.dumps(self.state)}))

    def objects(self) -> dict[tuple[str, str], Object]:
        found = {}
        for kind in (*RELEASED, *KEDA):
            # KEDA copies the labels to the autoscaler that it makes.
            found.update({key_of(item): item for item in self.api.find(kind, self.labels) if not gate.is_of_keda(item)})
        return found

    @functools.cached_property
    def other_autoscalers(self) -> list[Object]:
        """Those that the user has made."""
        found = self.api.autoscalers(self.name)
        return [item for item in found if not self.labels.items() <= (item["metadata"].get("labels") or {}).items()]

    def recorded(self, release: str, there: t.Mapping[tuple[str, str], Object]) -> Object | None:
        found = there.get(("Secret", f"{self.name}-release-{release}"))
        return json.loads(gzip.decompress(base64.b64decode(found["data"]["release.json.gz"]))) if found else None

    def images(self, there: t.Mapping[tuple[str, str], Object]) -> dict[str, list[str]]:
        """Those of each release that a rollback can lead to."""
        kept = {self.state["current"], self.state["previous"], *(each["release"] for each in self.state["proven"])}
        return {release: images_in(self.recorded(release, there)) for release in kept if release}

    def full(self, release: Object, there: t.Mapping[tuple[str, str], Object], live: t.Sequence[Object], restarted: str = "") -> list[Object]:
        tls = {**there, **{key_of(item): item for item in live}}.get(("Secret", f"{self.name}-tls"), {})
        scaled = any(item["kind"] in gate.AUTOSCALERS for item in release["objects"])
        fewest = 0 if gate.may_be_idle(self.other_autoscalers) else 1 if scaled or self.other_autoscalers else None
        return [completed(item, digest(release), there, digest(tls.get("data")), restarted, fewest) for item in release["objects"]]

    def answer(self, state: str, release: str, reasons: t.Sequence[str] = (), changed: bool = False) -> Result:
        own = self.state
        where = [f"cluster {self.cluster['name']}, namespace {self.cluster['namespace']}"] if reasons else []
        # What nobody has seen healthy is nothing to roll back to.
        current = own["previous"] if own["switching"] else own["current"]
        found = {"changed": changed, "state": state, "reasons": [*where, *reasons], "release": release, "current": current, "proven": own["proven"]}
        # Kubernetes replaces the pods itself, so nothing is drained before the switch.
        return {**found, "unfinished": own["switching"], "starts_first": True, "serving": True, "slot": ""}

    def compare(self, wanted: t.Sequence[Object], there: t.Mapping[tuple[str, str], Object], has_namespace: bool) -> list[Change]:
        """The API server makes a dry run of each object, so its defaults and its refusals are known beforehand."""
        found: list[Change] = []
        for item in wanted:
            live = there.get(key_of(item))
            if not live and has_namespace and self.api.get(*key_of(item)):
                raise ClusterError(REFUSED, f"{' '.join(key_of(item))} exists, and does not belong to this platform. Remove it, or rename the application")
            if not live and item["kind"] in gate.AUTOSCALERS and self.other_autoscalers:
                raise ClusterError(REFUSED, f"{' '.join(key_of(self.other_autoscalers[-1]))} scales it already. Remove that, or the key autoscale")
            # KEDA refuses a new ScaledObject while its Deployment is missing, or still has the autoscaler that it replaces.
            tried = has_namespace and (live or item["kind"] != "ScaledObject")
            after = self.api.apply(item, dry=True) if tried else item
            if not live or content(live) != content(after):
                found.append((live, after))
        return found

    def stage(self, wanted: Wanted, restarted: str = "") -> Result:
        """What a switch would change. It writes nothing."""
        shared, there, own = shared_changes(self.api, self.cluster, wanted.keda), self.objects(), self.state
        has_namespace = not any(before is None and after and after["kind"] == "Namespace" for before, after in shared)
        objects = self.full(wanted.release, there, wanted.live, restarted)
        live, released = self.compare(wanted.live, there, has_namespace), self.compare(objects, there, has_namespace)
        running = self.recorded(own["current"], there) or {"objects": []}
        # The configuration has another name whenever it differs.
        config = next((there.get(key_of(item)) for item in running["objects"] if part_of(item) == CONFIG), None)
        released = [(before or (config if after and part_of(after) == CONFIG else None), after) for before, after in released]
        released += [(item, None) for item in surplus(objects, there)]
        found = [*shared, *live, *released]
        reasons = [reason for change in found for reason in changes.reasons(change)]
        switch = other_release(own["current"], wanted.id)
        if not own["current"]:
            state, reasons = NEW, [f"creates {', '.join(dict.fromkeys(after['kind'] for _before, after in found if after))}"]
        elif own["current"] != wanted.id or own["switching"] or restarted:
            same = "a restart" if restarted else "a switch is unfinished"
            state, reasons = CHANGED, [switch.full if own["current"] != wanted.id else same, *reasons]
        elif not running["objects"]:
            state, reasons = DRIFTED, ["the record of its release is missing", *reasons]
        else:
            only_live = live and not shared and all(CERTIFICATES in reason for change in released for reason in changes.reasons(change))
            state = RELOAD if only_live else DRIFTED if found else CURRENT
        renews = any(before and key_of(before)[1] == f"{self.name}-tls" for before, _after in live)
        return {
            **self.answer(state, wanted.id, reasons),
            "release_images": {**self.images(there), wanted.id: images_in(wanted.release)},
            "changes": [vars(switch)] if switch.full in reasons else [],
            "renews": renews,
            "unrestricted": wanted.unrestricted,
            "diff": [changes.diff(change) for change in found],
        }

    def prepare(self, wanted: Wanted) -> None:
        """Writes what no pod runs yet. The state is first, so that a later run finds whatever a killed one has left."""
        for _before, item in shared_changes(self.api, self.cluster, wanted.keda):
            self.api.apply(item or {})
        self.save(uses=sorted({*self.state["uses"], *wanted.uses}))
        packed = base64.b64encode(gzip.compress(json.dumps(wanted.release, sort_keys=True).encode(), mtime=0)).decode()
        record = make("Secret", f"{self.name}-release-{wanted.id}", labels_of(self.cluster, self.app, RECORD), data={"release.json.gz": packed})
        for item in (record, *wanted.live, *(item for item in wanted.release["objects"] if part_of(item) == CONFIG)):
            self.api.apply(item)

    def deploy(self, release: str, restarted: str = "", **state: t.Any) -> Result:
        there = self.objects()
        recorded = self.recorded(release, there)
        if recorded is None:
            raise ClusterError(REFUSED, f"the cluster has no release {release or 'before this one'}")
        self.save(current=release, **state)
        objects = self.full(recorded, there, (), restarted)
        # An autoscaler that stays would undo the number of replicas.
        for item in surplus(objects, there):
            self.api.delete(*key_of(item))
        for number, item in enumerate(objects):
            if item["kind"] == "Deployment" and key_of(item) in there:
                self.update(lambda now, number=number: self.full(recorded, {**there, key_of(now): now}, (), restarted)[number])  # type: ignore[misc]
            else:
                self.api.apply(item)
        return self.answer(CHANGED, release, changed=True)

    def update(self, wanted: t.Callable[[Object], Object], tries: int = 10) -> None:
        """Applies the Deployment unless it has changed since it was read, so that no decision of the autoscaler is overwritten."""
        for left in reversed(range(tries)):
            live = self.api.request("GET", self.api.path("Deployment", self.name))
            item = wanted(live)
            try:
                self.api.apply({**item, "metadata": {**item["metadata"], "resourceVersion": live["metadata"]["resourceVersion"]}})
                return
            except ClusterError as error:
                if error.status != 409 or not left:
                    raise

    def activate(self, release: str, wanted: Wanted | None, restarted: str = "") -> Result:
        """Without ``wanted`` the release is one that the cluster has already."""
        if wanted:
            self.prepare(wanted)
        own = self.state
        previous = own["previous"] if own["switching"] else own["current"]
        # A first release, and new certificates alone, have no step that would end the switch.
        switching = bool(previous) and (own["switching"] or release != previous)
        return self.deploy(release, restarted, previous=previous, switching=switching)

    def restrict(self) -> Result:
        """Replaces the pods by ones that admit only the edge."""
        secret = self.api.request("GET", self.api.path("Secret", f"{self.name}-tls"))
        data = {**secret["data"], **encoded({access.ADMITS: access.EDGE})}
        self.api.apply(make("Secret", f"{self.name}-tls", labels_of(self.cluster, self.app, LIVE), data=data))
        return self.deploy(self.state["current"])

    def revert(self, release: str) -> Result:
        own = self.state
        return self.deploy(own["previous"] if own["switching"] or own["current"] == release else own["current"], switching=False)

    def retire(self) -> Result:
        """Ends the switch, and removes the releases that nothing can return to."""
        own, there = self.state, self.objects()
        self.save(switching=False)
        kept = {own["current"], own["previous"], *(each["release"] for each in own["proven"])}
        needed = {key_of(item) for release in kept for item in (self.recorded(release, there) or {"objects": ()})["objects"]}
        needed |= {("Secret", f"{self.name}-release-{release}") for release in kept}
        old = [key for key, item in there.items() if part_of(item) in (CONFIG, RECORD) and key not in needed]
        for key in old:
            self.api.delete(*key)
        return self.answer(CURRENT, own["current"], changed=bool(old))

    def record_known_good(self, name: str) -> Result:
        known_good = add_known_good(self.state["proven"], name, self.state["current"])
        changed = known_good != self.state["proven"]
        self.save(proven=known_good)
        return self.answer(CURRENT, self.state["current"], changed=changed)

    def report(self) -> Result:
        own = self.state
        found = self.answer(CHANGED if own["switching"] else CURRENT if own["current"] else NEW, own["current"])
        found["release_images"] = self.images(self.objects()) if own["current"] else {}
        # What runs after an interrupted switch is no release as a whole: any good one differs from it.
        return {**found, "current": ""} if own["switching"] else found

    def before_deploy(self, wanted: Wanted) -> Result:
        """Runs the Job once for each release. One that a killed run has started is waited for."""
        if self.state["before_deploy"] == wanted.id:
            return {"changed": False}
        self.prepare(wanted)
        if cause := self.run_job(f"{self.name}-before-{wanted.id}", wanted.release["before_deploy"]):
            raise ClusterError(REFUSED, f"before_deploy failed, and no pod was changed: {cause}")
        self.save(before_deploy=wanted.id)
        return {"changed": True}

    def step_command(self, key: str, release: str) -> Result:
        """Runs the command of a release that the cluster has, if that has it. after_deploy runs once for each."""
        spec = (self.recorded(release, self.objects()) or {}).get(key)
        if not spec or (key == "after_deploy" and self.state.get(key) == release):
            return {"changed": False}
        if cause := self.run_again(key.replace("_", "-"), spec):
            raise ClusterError(REFUSED, f"{key} failed. {EFFECTS[key].format(tier=self.app)}\nThe cause: {cause}")
        if key == "after_deploy":
            self.save(after_deploy=release)
        return {"changed": True}

    def command(self, argv: list[str]) -> Result:
        """Runs a program in the Job that the current release has for before_deploy."""
        spec = (self.recorded(self.state["current"], self.objects()) or {}).get("before_deploy")
        if not spec or self.state["switching"]:
            raise ClusterError(REFUSED, f"{self.app} needs a finished deployment of a release with before_deploy")
        spec["template"]["spec"]["containers"][0]["command"] = literal(argv)
        if cause := self.run_again("command", spec):
            raise ClusterError(REFUSED, f"{shlex.join(argv)} failed: {cause}")
        return {"changed": True}

    def run_again(self, purpose: str, spec: Object) -> str:
        """The same as run_job, but an earlier success does not count."""
        name = f"{self.name}-{purpose}-{digest(spec)[:8]}"
        if gate.condition(self.api.get("Job", name) or {}, "Complete"):
            self.api.delete("Job", name)
        return self.run_job(name, spec)

    def run_job(self, name: str, spec: Object) -> str:
        """Returns why it has failed, if it has."""
        if gate.condition(self.api.get("Job", name) or {}, "Failed"):
            self.api.delete("Job", name)
        job = self.api.apply(make("Job", name, labels_of(self.cluster, self.app, JOB), spec={**spec, "ttlSecondsAfterFinished": 3600}))
        # The cluster ends the Job at its deadline. This one is for a cluster that does not.
        deadline = time.monotonic() + spec["activeDeadlineSeconds"] + 120
        while not gate.condition(job, "Complete"):
            if cause := self.job_failure(job) or ("it did not end in time" if time.monotonic() > deadline else ""):
                self.api.delete("Job", name)
                return cause
            time.sleep(1)
            job = self.api.request("GET", self.api.path("Job", name))
        return ""

    def job_failure(self, job: Object) -> str:
        pods = self.api.find("Pod", {"batch.kubernetes.io/controller-uid": job["metadata"]["uid"]})
        gate.without_secrets(self.api, self.labels, pods)
        if failed := gate.condition(job, "Failed"):
            ended = [gate.ending_of(each) for pod in pods for each in pod["status"].get("containerStatuses", ()) if "terminated" in each["state"]]
            return f"it {ended[0]}" if ended and failed.get("reason") != "DeadlineExceeded" else str(failed.get("message"))
        return "; ".join(reason.text for pod in pods for reason in gate.pod_reasons(pod, {}) if reason.verdict == FAIL)

    def note(self, record: Object) -> bool:
        """Stores which data the application has. Returns whether that is new."""
        changed = bool(self.state["current"]) and self.state.get("record") != record
        if changed:
            self.save(record=record)
        return changed

    def end_pods(self, running: t.Iterable[Object]) -> None:
        for item in running:
            self.api.delete(*key_of(item))
        labels = {**owned_by(self.cluster), LABEL_APP: self.name}
        graces = [pod["spec"]["terminationGracePeriodSeconds"] for pod in self.api.find("Pod", labels)]
        if not wait_until(lambda: not self.api.find("Pod", labels), 120 + max(graces, default=0), 1):
            raise ClusterError(REFUSED, "its pods have not stopped. Check their nodes, and run again")

    def stop(self) -> Result:
        """Ends all pods for a restore. The Service keeps its address, and the next switch makes the rest again."""
        if not self.state["current"]:
            return {"changed": False}
        # The restored data may lack a migration.
        self.save(before_deploy="", after_deploy="")
        found = [*self.objects().values(), *self.api.find("Job", self.labels)]
        running = [item for item in found if item["kind"] in ("Deployment", "CronJob", "Job", *gate.AUTOSCALERS)]
        self.end_pods(running)
        return {"changed": bool(running)}

    def remove(self, dry: bool) -> Result:
        """The pods finish their work before their secrets go. The state is last."""
        found = [*self.objects().values(), *self.api.find("Job", self.labels), *self.api.find("ConfigMap", self.labels)]
        running = [item for item in found if item["kind"] not in ("Secret", "ConfigMap", "NetworkPolicy")]
        if not dry:
            self.end_pods(running)
            for item in (item for item in found if item not in running):
                self.api.delete(*key_of(item))
        return {"changed": bool(found), "diff": [changes.diff((item, None)) for item in found if part_of(item) in (MEMBER, LIVE)]}


def surplus(wanted: t.Sequence[Object], there: t.Mapping[tuple[str, str], Object]) -> list[Object]:
    keys = {key_of(item) for item in wanted}
    return [item for key, item in there.items() if part_of(item) == MEMBER and key not in keys and "deletionTimestamp" not in item["metadata"]]
