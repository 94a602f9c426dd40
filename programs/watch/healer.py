# SPDX-License-Identifier: GPL-3.0-or-later
"""The service that checks this host's containers, and carries out the decisions of healing.py."""

from __future__ import annotations

import argparse
import collections
import contextlib
import dataclasses
import logging
import pathlib
import threading
import time
import typing as t

from ...plugins.module_utils._base import files, locks, port_check, web
from ...plugins.module_utils._base.files import Json
from . import healing, health, metrics, new_releases, peers, readings
from .engine import PROJECT, SERVICE, TIER, Engine, label
from .healing import Record
from .metrics import Sample

if t.TYPE_CHECKING:
    from .fence import Fence

log = logging.getLogger(__name__)
# A process that hangs does not react to its stop signal. Only a server with data gets all the time that its container allows.
STOP_SECONDS = 10
STALE_SECONDS = 45


class Healer:
    def __init__(self, settings: Json, engine: Engine) -> None:
        self.settings, self.engine, self.host = settings, engine, settings["host"]
        self.policy = healing.Policy(**settings["policy"])
        self.tiers = {name: healing.Tier(tier["hosts"], tier["voters"], tier["uses"]) for name, tier in settings["tiers"].items()}
        self.journal = pathlib.Path(settings["root"], "journal")
        self.file = pathlib.Path(settings["directory"], "state.json")
        self.saved = files.read_json(self.file, {})
        # By tier and service, with a slash between them.
        self.records = {key: Record(**record) for key, record in self.saved.items()}
        self.reasons: dict[str, str] = {}
        self.counts: collections.Counter[str] = collections.Counter()
        self.checked = float("-inf")
        # The metrics of new releases that are worse than the one before.
        self.worse: list[Sample] = []
        # During an upgrade, the program is replaced before its settings.
        self.lock_hosts: list[str] = settings.get("lock_hosts") or [settings["lock_host"]]
        self.busy = threading.Lock()
        self.fence: Fence | None = None
        if len(self.lock_hosts) > 1:
            # Smaller platforms save the memory of its imports.
            from . import fence

            self.fence = fence.Fence(settings, engine)

    def locked(self) -> bool:
        lock = self.journal / "lock.json"
        try:
            return healing.lock_is_held(files.read_json(lock), time.time() - lock.stat().st_mtime)
        except FileNotFoundError:
            return False
        except (OSError, ValueError):
            return True

    def report(self) -> Json:
        """Without a recent check, as while the engine hangs, it says nothing of the tiers."""
        by_tier = collections.defaultdict(list)
        for key, record in list(self.records.items()) if time.monotonic() - self.checked < STALE_SECONDS else ():
            by_tier[key.partition("/")[0]].append(record)
        tiers = {name: healing.member_report(records, time.time()) for name, records in by_tier.items()}
        return {"locked": self.locked(), "tiers": tiers, "desired": self.fence.known() if self.fence else {}}

    def check(self) -> dict[str, Json]:
        """Updates the records, and returns the containers by the same keys."""
        mine = [each for each in self.engine.members() if self.host in self.settings["tiers"].get(label(each, TIER), {}).get("hosts", ())]
        # Of two slots, the one that runs and started last.
        ordered = sorted(mine, key=lambda each: (each["State"]["Status"] == "running", each["State"]["StartedAt"]))
        containers = {f"{label(each, TIER)}/{label(each, SERVICE)}": each for each in ordered}
        proxies = health.proxy_answers(containers.values())
        stopped, verdicts = health.stopped_processes(), health.proxy_verdicts(proxies)
        records = {}
        for key, container in containers.items():
            port = self.settings["tiers"][label(container, TIER)]["handshake"]
            answers = verdicts.get((label(container, PROJECT), label(container, SERVICE)), True)
            address = self.settings["addresses"][self.host]
            url = f"tls://{address}:{port}" if port else port_check.url_of(container)
            answers = answers and (not url or port_check.passes(url, port_check.timeout_of(container)))
            records[key] = healing.updated(self.records.get(key, Record()), health.seen_of(container, stopped, answers), self.policy, time.time())
        self.records, self.checked = records, time.monotonic()
        self.worse = new_releases.check(self.settings["root"], containers, records, proxies, time.time())
        return containers

    def save(self, records: t.Mapping[str, Record]) -> None:
        state = {key: dataclasses.asdict(record) for key, record in records.items()}
        if state != self.saved:
            files.write_json(self.file, state)
            self.saved = state

    @contextlib.contextmanager
    def claimed(self) -> t.Iterator[bool]:
        """Whether nobody else is changing this host. The modules of a rollout take the same lock, and so wait for a restart."""
        if not self.busy.acquire(blocking=False):
            yield False
            return
        try:
            self.journal.mkdir(exist_ok=True)
            with locks.claimed_if_free(self.journal / "claim") as free:
                yield free
        finally:
            self.busy.release()

    def heal(self, key: str, container: Json) -> str:
        name = key.partition("/")[0]
        others = sorted(healing.hosts_that_matter(name, self.tiers, self.lock_hosts) - {self.host})
        reports = {**peers.reports_of(self.settings, others), self.host: self.report()}
        record, now = self.records[key], time.time()
        decision = healing.decide(self.host, name, record, self.tiers, reports, self.lock_hosts, self.policy, now)
        if decision == healing.DEPENDENCY:
            self.records[key] = dataclasses.replace(self.records[key], dependency_down=time.time())
        if decision != healing.RESTART:
            return decision
        with self.claimed() as free:
            if not free or (self.fence and self.fence.cause(container["Config"]["Labels"])):
                return healing.ROLLOUT
            # A restart that cannot be counted is not made.
            counted = {**self.records, key: healing.restarted(self.records[key], time.time())}
            self.save(counted)
            self.records = counted
            self.counts[key] += 1
            log.warning("Restarting %s: it stays unhealthy.", key)
            self.engine.restart(container["Id"], (container["Config"].get("StopTimeout") or STOP_SECONDS) if self.tiers[name].voters else STOP_SECONDS)
        return decision

    def samples(self) -> t.Iterator[Sample]:
        yield Sample("platform_healing_checked_timestamp_seconds", time.time())
        yield from self.fence.samples() if self.fence else ()
        yield from self.worse
        for key, record in self.records.items():
            labels = dict(zip(("tier", "service"), key.split("/", 1), strict=True))
            yield Sample("platform_healing_restarts_total", self.counts[key], labels)
            yield Sample("platform_healing_gave_up", record.gave_up, labels)
            if key in self.reasons:
                yield Sample("platform_healing_blocked", 1, {**labels, "reason": self.reasons[key]})

    def pause(self) -> float:
        """Seconds until the next check."""
        if all(record.state == healing.HEALTHY for record in self.records.values()):
            return float(self.settings.get("healthy_interval") or self.settings["interval"])
        return float(self.settings["interval"])

    def step(self) -> None:
        reasons, containers = {}, self.check()
        for key, container in containers.items():
            if self.records[key].state == healing.STUCK and self.settings["tiers"][key.partition("/")[0]]["heals"]:
                decision = self.heal(key, container)
                if decision == healing.RESTART:
                    # The other checks are old by now.
                    break
                if decision != self.reasons.get(key):
                    log.warning("Not restarting %s, which stays unhealthy. Reason: %s.", key, decision)
                reasons[key] = decision
        self.reasons = reasons
        self.save(self.records)
        samples = list(self.samples())
        # Without the collector, the entry page gets states and versions from here.
        if self.settings.get("reports_containers"):
            for container in containers.values():
                samples += readings.member(container, {})
        metrics.publish(self.settings["directory"], "healing", samples)


def main(arguments: argparse.Namespace) -> None:
    settings = files.read_json(arguments.settings)
    healer = Healer(settings, Engine(**settings.get("engine", {})))
    if healer.fence:
        threading.Thread(target=healer.fence.watch, args=[healer.busy], daemon=True).start()
    peers.serve(settings, healer.report)
    while True:
        try:
            healer.step()
        except web.FAILURES as error:
            log.error("The check failed: %s", error)
        time.sleep(healer.pause())
