# SPDX-License-Identifier: GPL-3.0-or-later
"""Gets the record of what should run from the lock hosts, stops what it does not allow, and follows its holds.

It also keeps a singleton active only while the lock hosts confirm that.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import fcntl
import logging
import pathlib
import threading
import time
import typing as t

from ...plugins.module_utils._base import locks, web
from ...plugins.module_utils._base.files import Json
from ...plugins.module_utils._desired import holds, reconcile, singletons, stored
from ...plugins.module_utils._desired.model import ACTIVE, Desired
from ...plugins.module_utils._release.model import LABEL_RELEASE, PROXY
from . import healing, peers
from .engine import ONE_OFF, SERVICE, TIER, Engine
from .metrics import Sample

log = logging.getLogger(__name__)
STOPPED = ("created", "exited", "dead", "removing")
# A killed switch can leave containers of a release that is not the current one.
ASKING_SECONDS = 30


class Fence:
    def __init__(self, settings: Json, engine: Engine) -> None:
        self.settings, self.engine = settings, engine
        self.host, self.root = settings["host"], settings["root"]
        self.copy = stored.read(self.root)
        # When this program has started, and when it last began to read a majority of the lock hosts with success.
        self.started, self.confirmed = time.monotonic(), float("-inf")
        # The generation and the time at which the containers were last compared, although no member was fenced.
        self.generation, self.asked = 0.0, float("-inf")

    def known(self) -> Json:
        """Returns the newest copy. The one in memory counts too, since a full disk may not take it."""
        return stored.newest(stored.read(self.root), self.copy)

    def learn(self) -> bool:
        """Returns whether a majority of the lock hosts was read. Each run has written on one of those."""
        lock_hosts, began = self.settings["lock_hosts"], time.monotonic()
        reports = peers.reports_of(self.settings, [host for host in lock_hosts if host != self.host])
        self.copy = stored.newest(self.known(), *(report.get("desired", {}) for report in reports.values()))
        try:
            if self.copy:
                stored.store(self.root, self.copy)
        except OSError as error:
            log.error("The record of what should run cannot be stored: %s", error)
        has_majority = healing.has_majority(lock_hosts, [self.host, *reports])
        if has_majority:
            self.confirmed = began
        return has_majority

    def cause(self, labels: t.Mapping[str, str], desired: Desired | None = None) -> str:
        """Returns why a container must not run. Each counts with its own release, since two run during a switch."""
        desired = desired or Desired.of(self.known())
        if labels.get(TIER) in reconcile.replaced_on(desired, self.host):
            return reconcile.REPLACED
        if labels.get(TIER) not in desired.apps or labels.get(ONE_OFF, "").lower() == "true":
            return ""
        return stored.Fence(self.root, labels[TIER], desired, self.host).cause(labels.get(LABEL_RELEASE, ""))

    def running_behind(self) -> list[Json]:
        desired = Desired.of(self.known())
        listed = self.engine.listed() if desired.apps or desired.replaced else []
        return [each for each in listed if each["State"] not in STOPPED and self.cause(each["Labels"], desired)]

    def may_run_behind(self) -> bool:
        """Tells whether the engine has to be asked. Mostly the files show that nothing is fenced."""
        desired, now = Desired.of(self.known()), time.monotonic()
        if desired.generation != self.generation or now - self.asked > ASKING_SECONDS:
            self.generation, self.asked = desired.generation, now
            return True
        return bool(desired.replaced or stored.fenced(self.root, desired, self.host))

    def stop_member(self, containers: list[Json]) -> None:
        """The proxy stops last, so that the application has its services to the end."""
        labels = containers[0]["Labels"]
        log.warning("Stopping %s: it %s. %s", labels[TIER], self.cause(labels), stored.ADVICE)
        for is_proxy in (False, True):
            names = [each["Id"] for each in containers if (each["Labels"].get(SERVICE) == PROXY) == is_proxy]
            with concurrent.futures.ThreadPoolExecutor(len(containers)) as pool:
                list(pool.map(self.engine.stop, names))

    @contextlib.contextmanager
    def claimed(self) -> t.Iterator[None]:
        """Waits for the module that is changing this host. The next one then finds the member stopped."""
        journal = pathlib.Path(self.root, "journal")
        journal.mkdir(exist_ok=True)
        with open(journal / "claim", "ab") as stream:
            locks.take(fcntl.lockf, stream.fileno(), wait=True)
            yield

    def follow_holds(self, busy: threading.Lock) -> None:
        """Begins and ends the holds that this host has missed. It needs no container engine."""
        desired = Desired.of(self.known())
        due = reconcile.of_holds(desired, self.host, holds.observe(self.root, desired))
        if any(action.kind != reconcile.RESUME for action in due):
            with busy, self.claimed():
                # A run may have brought a newer copy meanwhile.
                holds.apply(self.root, Desired.of(self.known()))

    def enforce(self, busy: threading.Lock) -> None:
        """``busy`` keeps the healer's other thread out. The claim does not, as it belongs to the whole process."""
        if not self.may_run_behind() or not self.running_behind():
            return
        with busy, self.claimed():
            members: dict[str, list[Json]] = {}
            # A rollout may have started them meanwhile.
            for each in self.running_behind():
                members.setdefault(each["Labels"][TIER], []).append(each)
            with concurrent.futures.ThreadPoolExecutor(len(members) or 1) as pool:
                list(pool.map(self.stop_member, members.values()))

    def restart(self, name: str) -> None:
        """Restarts an application's running containers, and ends the run of a job."""
        log.warning("Restarting %s, whose role as a singleton changes.", name)
        self.engine.stop(singletons.job_container(name), singletons.STOP_SECONDS)
        for each in self.engine.listed():
            labels = each["Labels"]
            if labels.get(TIER) == name and labels.get(SERVICE) != PROXY and each["State"] not in STOPPED:
                self.engine.restart(each["Id"], singletons.STOP_SECONDS)

    def follow_singletons(self, busy: threading.Lock) -> None:
        """Gives each singleton its role. Without a majority none stays active, since a run may have moved it."""
        now = time.monotonic()
        is_confirmed = now - self.confirmed < singletons.LEASE_SECONDS
        if not is_confirmed and now - self.started < singletons.LEASE_SECONDS:
            return
        host = self.host if is_confirmed else ""
        if singletons.due(self.root, Desired.of(self.known()), host):
            with busy, self.claimed():
                singletons.apply(self.root, Desired.of(self.known()), host, self.restart)

    def hold_singletons(self, has_majority: bool) -> None:
        """Keeps the singletons that may have moved from starting with the engine. The healer starts the others."""
        host = self.host if has_majority else ""
        for name, role in singletons.due(self.root, Desired.of(self.known()), host).items():
            singletons.begin(self.root, name, role)

    def samples(self) -> list[Sample]:
        desired = Desired.of(self.known())
        fenced = stored.fenced(self.root, desired, self.host)
        behind = [app for app in fenced if fenced[app] != reconcile.MOVED and app not in desired.held]
        behind += reconcile.replaced_on(desired, self.host)
        found = [Sample("platform_member_behind", 1, {"tier": app}) for app in behind]
        for name, app in desired.apps.items():
            if app.singleton:
                is_active = singletons.role_of(self.root, name) == ACTIVE
                found.append(Sample("platform_singleton_active", is_active, {"tier": name}))
        return found

    def watch(self, busy: threading.Lock) -> t.NoReturn:
        """Runs in its own thread, so that a slow health check does not delay it."""
        while True:
            try:
                self.learn()
                self.follow_holds(busy)
                self.enforce(busy)
                self.follow_singletons(busy)
            except web.FAILURES as error:
                log.error("The comparison with the record failed: %s", error)
            except Exception:  # the thread must outlive any answer of a peer or the engine
                log.exception("The comparison with the record failed.")
            time.sleep(self.settings["interval"])
