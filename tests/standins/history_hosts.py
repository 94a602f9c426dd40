# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of a random history: real files, the real modules and the real fence, on a Docker engine that is played.

A container behaves as its version's name says. tests/e2e shows that real hosts do what this model does.
"""

import dataclasses
import json
import pathlib
import shutil
import threading
import time
import types

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeError
from ansible_collections.novacorrente.platform.plugins.module_utils._desired import holds, observation, stored
from ansible_collections.novacorrente.platform.plugins.module_utils._functions import desired_state
from ansible_collections.novacorrente.platform.plugins.module_utils._release import model, starts
from ansible_collections.novacorrente.platform.plugins.module_utils._release.member import Release
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases
from ansible_collections.novacorrente.platform.plugins.modules import _rollout_lock
from ansible_collections.novacorrente.platform.programs.watch.fence import Fence

# It never starts. It starts, and fails its gate. It migrates. Its migration fails halfway.
CRASHES, ERRS, MIGRATES, HALF = "crashes", "errs", "migrates", "half"
RELEASE = {"directories": [], "images": [], "validate": [], "reload": [], "services": ["app"], "slots": None}
RELEASE.update(release=None, set=None, restarted_since=None, wait_timeout=1, keep_releases=3)
STATES = {"staged": "stage", "active": "activate", "retired": "retire", "reverted": "revert"}
STATES.update(proven="record_known_good", reported="report", removed="remove")
LOCK = {"heartbeat": 0, "lease": 14400, "dead": "", "outvoted": False, "holder": {}}
LOCK.update(dict.fromkeys(("desired", "checkout", "summary", "intention")))


@dataclasses.dataclass
class Container:
    tier: str
    project: str
    release: str
    version: str
    started: float
    runs: bool = True
    # It has found its host active when it started, as config/singleton.sh does.
    ticks: bool = False

    @property
    def labels(self):
        own = {model.LABEL_TIER: self.tier, model.LABEL_RELEASE: self.release, model.LABEL_APP: self.tier}
        return {**own, model.LABEL_PROJECT: self.project, model.LABEL_SERVICE: "app"}


class Host:
    """``world`` tells whether an applier's graph fits the data, and has the other hosts."""

    def __init__(self, world, name, root):
        self.world, self.name, self.root = world, name, str(root)
        self.is_on = True
        self.erase()

    def erase(self):
        """Leaves a server on which nothing is installed."""
        shutil.rmtree(self.root, ignore_errors=True)
        # By name, which is also that of its Compose project.
        self.containers = {}
        # The edge and the databases only have a release, by tier, and the last one that has passed.
        self.services, self.proven = {}, {}
        # Whether it has Docker and the healer, and the fingerprints of the last deployment that succeeded.
        self.is_set_up, self.fingerprints = False, {}

    def enter(self):
        """Makes this host the one that the product's code runs on."""
        docker.run, holds.HELD = self.docker, f"{self.root}/held"

    def is_healthy(self, container):
        return container.runs and (container.tier != "applier" or self.world.has_fresh_graph(self.name))

    def running(self, tier):
        return [each for each in self.containers.values() if each.tier == tier and each.runs]

    def is_held(self):
        self.enter()
        return bool(holds.marks() or holds.pages(self.root))

    def can_write(self):
        """A worker needs no visitor, and a job runs unless it has a mark."""
        running = {each.tier for each in self.containers.values() if each.runs}
        return bool(running - {"job"}) or ("job" in running and not pathlib.Path(self.root, "held/job").exists())

    def members(self):
        """Returns the folders of platform_root that have a current release."""
        return [*self.services, *(name for name in self.world.placement if Releases(self.root, name).link("current"))]

    # Modules

    def service(self, state, tier, release="", **_more):
        """Answers as the module release does. simulated_clusters.py has what can go wrong in a cluster."""
        if not self.is_set_up:
            return {"failed": True, "msg": "The Docker engine does not answer on this host."}
        if state == "staged":
            pathlib.Path(self.root, tier, "releases").mkdir(parents=True, exist_ok=True)
        elif state == "active":
            self.services[tier] = release
        elif state == "reverted" and tier in self.proven:
            self.services[tier] = self.proven[tier]
        elif state == "proven":
            self.proven[tier] = self.services[tier]
        return self.staged(tier, release)

    def staged(self, tier, release):
        current = self.services.get(tier, "")
        state = model.CURRENT if current == release else model.CHANGED if current else model.NEW
        proven = [{"set": "run-0001", "release": self.proven[tier]}] if tier in self.proven else []
        return {"state": state, "release": release, "current": current, "proven": proven}

    def release(self, state, **given):
        self.enter()
        params = {**RELEASE, "root": self.root, "owner": self.world.owner, **given}
        member = Release(types.SimpleNamespace(params=params, check_mode=False), stored.Fence(self.root, given["tier"]))
        try:
            return getattr(member, STATES[state])()
        except TreeError as error:
            return {"failed": True, "msg": str(error)}

    def desired_state(self, dry, desired, **given):
        self.enter()
        try:
            return desired_state.act(dry, given=desired, **given)
        except docker.EngineError as error:
            return {"failed": True, "msg": str(error)}

    def rollout_lock(self, dry, **given):
        if not dry:
            pathlib.Path(self.root, "journal").mkdir(parents=True, exist_ok=True)
        return _rollout_lock.act(f"{self.root}/journal/lock.json", {**LOCK, **given}, dry)

    def status(self):
        self.enter()
        return observation.for_status(self.root)

    # The healer

    def fence(self):
        self.enter()
        return Fence({"host": self.name, "root": self.root, "lock_hosts": list(self.world.hosts)}, self)

    def heal(self):
        fence, busy = self.fence(), threading.Lock()
        fence.learn()
        fence.follow_holds(busy)
        fence.enforce(busy)
        fence.follow_singletons(busy)

    def boot(self):
        """As programs/watch/before_docker.py. The engine starts what ran when the host went off."""
        self.is_on, fence = True, self.fence()
        if self.is_set_up:
            fence.hold_singletons(fence.learn())
        for name, each in self.containers.items():
            each.runs = each.runs and not fence.cause(each.labels)
            self.restart(name)

    def listed(self):
        states = {True: "running", False: "exited"}
        return [{"Id": name, "State": states[one.runs], "Labels": one.labels} for name, one in self.containers.items()]

    def stop(self, name, _seconds=0):
        if name in self.containers:
            self.containers[name].runs = False

    def restart(self, name, _seconds=0):
        own = self.containers[name]
        own.ticks = pathlib.Path(self.root, own.tier, "singleton/active").exists()

    # Docker

    def docker(self, *words, environment=None, timeout=None):
        if not self.is_set_up:
            return docker.Answer(docker.NOT_STARTED, "", "docker is not installed")
        lines = getattr(self, f"docker_{words[0]}")(list(words[1:]))
        return docker.Answer(0, "\n".join(lines or ()), "")

    def docker_ps(self, words):
        tier = words[4].partition(f"{model.LABEL_TIER}=")[2]
        for name, each in self.containers.items():
            if tier in ("", each.tier):
                labels = ",".join(f"{key}={value}" for key, value in each.labels.items())
                status = "Up" if self.is_healthy(each) else "Up (unhealthy)" if each.runs else "Exited"
                state = "running" if each.runs else "exited"
                yield json.dumps({"Names": name, "State": state, "Status": status, "Labels": labels})

    def docker_inspect(self, words):
        for name in words[4:]:
            each = self.containers[name]
            if words[3] == starts.TEMPLATE:
                health = {"Status": "healthy" if self.is_healthy(each) else "unhealthy"}
                yield json.dumps([f"/{name}", 0, {"Status": "running" if each.runs else "exited", "Health": health}])
            else:
                yield f"/{name} {time.strftime('%Y-%m-%dT%H:%M:%S', time.gmtime(each.started))}.0Z"

    def docker_compose(self, words):
        project = words[1]
        if "up" not in words:
            if "logs" not in words:
                self.containers.pop(project, None)
            return
        folder = pathlib.Path(words[3])
        if not (project in self.containers and self.containers[project].release == folder.name):
            version = (folder / "compose.yml").read_text().split()[0]
            self.containers[project] = Container(folder.parts[-3], project, folder.name, version, 0, runs=False)
        own = self.containers[project]
        if not own.runs:
            own.runs, own.started = not own.version.endswith(CRASHES), time.time()
            self.restart(project)
            self.world.has_started(self.name, own)

    def docker_restart(self, names):
        self.restart(*names)

    def docker_stop(self, names):
        for name in names:
            self.stop(name)

    def docker_rm(self, words):
        for name in words:
            self.containers.pop(name, None)

    def docker_image(self, _words):
        """Images are pulled at each staging, and the pull succeeds."""

    docker_pull = docker_logs = docker_image
