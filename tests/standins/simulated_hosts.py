# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts, edges and a lock in memory, which answer the calls of the rollout engine and check its promises.

A member follows module_utils/_release/member.py, and uses the same pure decisions. A release behaves as its name says.
tests/e2e shows that real hosts do what this model does.
"""

import dataclasses
import json
import re

from simulated_playbooks import ON_CONTROLLER

from ansible_collections.novacorrente.platform.plugins.module_utils._desired import reconcile, stored
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import App
from ansible_collections.novacorrente.platform.plugins.module_utils._release import model
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import (
    SLOTS,
    Container,
    Place,
    Seen,
    Wanted,
)

# It never starts. It starts and fails its smoke test. It passes all but a canary. Its before_deploy fails.
# It answers pages worse than the old release, which a replay finds.
CRASHES, UNREADY, ERRS, UNMIGRATED, LOSES_PAGES = BAD = ("crashes", "unready", "errs", "unmigrated", "loses pages")
PASS = {"verdict": "pass", "elapsed": 0, "observed": {"evidence": "None failed."}, "reasons": []}
FAIL = {"failed": True, "verdict": "fail", "msg": "The gate has failed.", "reasons": []}


class Broken(AssertionError):
    """A promise."""


def promise(holds, text):
    if not holds:
        raise Broken(text)


@dataclasses.dataclass
class Member:
    """``slots`` has the release in each slot that has containers."""

    world: "World"
    tier: str
    host: str
    starts_first: bool
    here: Place
    slots: dict
    known_good: list
    staged: str
    switching: Place | None = None
    switched: Place | None = None
    is_returning: bool = False
    # By release, the generation at which a run last started it.
    started: dict = dataclasses.field(default_factory=dict)
    # The sets that a rollback has left.
    undone: list = dataclasses.field(default_factory=list)

    def fence(self, release):
        """Why the record does not let a release run here."""
        app = self.world.desired.get("apps", {}).get(self.tier)
        return reconcile.why_fenced(app and App.of(app), self.host, release, self.started.get(release, 0))

    @property
    def kept(self):
        return sorted([*self.known_good, *self.undone], key=lambda each: each["set"], reverse=True)

    @staticmethod
    def image_of(release):
        return release

    def history(self):
        releases = filter(None, [self.staged, *self.slots.values(), *(each["release"] for each in self.kept)])
        images = {name: [self.image_of(name)] for name in releases}
        return {"proven": self.known_good, "kept": self.kept, "release_images": images}

    def observed(self):
        seen = self.seen()
        running = sorted({each.release for each in seen.containers})
        is_up = bool(running) and not model.faults(Wanted(self.here.release, ["app"]), seen)
        found = {"current": self.here.release, "running": running, "is_up": is_up, "started": dict(self.started)}
        return {**found, "switching": self.switching is not None, "stored": list(self.history()["release_images"])}

    def is_ready(self, slot):
        return self.slots.get(slot, CRASHES) not in (CRASHES, UNREADY)

    def seen(self):
        containers = []
        for slot, release in self.slots.items():
            containers.append(
                Container(slot, "app", "restarting" if release == CRASHES else "running", release, slot=slot),
            )
        return Seen(
            self.here.release,
            containers,
            switched_from=self.switching and self.switching.release,
            slot=self.here.slot,
        )

    def answer(self, release, **more):
        state, reasons = model.compare(Wanted(release, ["app"]), self.seen())
        slots = {"slot": self.here.slot if self.starts_first else "", "starts_first": self.starts_first}
        found = {"state": state, "reasons": list(map(str, reasons)), "release": release, "current": self.here.release}
        found["release_images"] = self.history()["release_images"]
        found["available_mib"] = 4096
        return {**found, **slots, "proven": self.known_good, **more}

    def slot_for(self, release):
        return model.slot_to_start(Wanted(release, ["app"]), self.seen()) if self.starts_first else SLOTS[0]

    def slot_to_drain(self, release):
        return model.slot_to_drain(Wanted(release, ["app"]), self.seen())

    def stop(self, slot):
        if slot in self.slots:
            self.world.check_stop(self, slot)
            del self.slots[slot]

    def start(self, place):
        if self.slots.get(place.slot) != place.release:
            self.stop(place.slot)
            self.world.check_start(self, place.release)
            self.slots[place.slot] = place.release

    def keep_only(self, slot):
        for other in set(self.slots) - {slot}:
            self.stop(other)
        self.switching, self.switched = None, self.switching or self.switched

    def stay_stopped(self):
        self.slots, self.started = {}, {}
        return {"failed": True, "msg": "The member is stopped and not rolled back."}

    # The states of the module release

    def on_staged(self, release, **_):
        self.staged, self.switched = release, None
        more = {"current": (self.switching or self.here).release, "unfinished": self.switching is not None}
        if self.fence(self.here.release) and self.slots:
            more["state"] = model.CHANGED
        serving = model.serving(Wanted(release, ["app"]), self.seen())
        return self.answer(release, **more, serving=serving, slot_to_drain=self.slot_to_drain(release))

    def on_reported(self, **_):
        slots = {each["release"]: self.slot_to_drain(each["release"]) for each in self.kept}
        between = {"current": self.switching.release if self.is_returning else ""} if self.switching else {}
        behind = bool(self.fence(self.here.release))
        return self.answer(self.staged, slots_to_drain=slots, kept=self.kept, behind=behind, **between)

    def on_active(self, release, generation=0, **arguments):
        if generation:
            self.started[release] = generation
        elif self.fence(release):
            return self.stay_stopped()
        self.staged = release
        if self.answer(release)["state"] == model.CURRENT:
            return self.answer(release)
        place = Place(release, self.slot_for(release))
        self.switching, self.is_returning = self.switching or self.here, "set" in arguments
        self.start(place)
        if release == CRASHES:
            return {"failed": True, "msg": "It keeps crashing."}
        self.here = place
        if len(self.slots) == 1:
            self.keep_only(place.slot)
        return self.answer(release)

    def on_retired(self, **_):
        if len(self.slots) > 1 and self.slots.get(self.here.slot, CRASHES) == CRASHES:
            return {"failed": True, "msg": "The current slot has no healthy container."}
        if len(self.slots) > 1:
            self.keep_only(self.here.slot)
        return self.answer(self.here.release)

    def on_reverted(self, release, **_):
        back = self.switching or (self.switched if release == self.here.release else None) or self.here
        if self.fence(back.release):
            return self.stay_stopped()
        if self.slots.get(back.slot) != back.release:
            back = Place(back.release, self.slot_for(back.release))
        self.start(back)
        self.here = back
        self.keep_only(back.slot)
        self.switched = None
        return self.answer(back.release)

    def on_proven(self, **arguments):
        promise(self.here.release not in BAD, "A bad release became the last known good.")
        known_good = model.add_known_good(self.known_good, arguments["set"], self.here.release)
        self.known_good, self.undone = known_good, model.undone_sets(self.kept, known_good)
        return self.answer(self.here.release)


class World:
    """All members of ``catalog`` run the release `old`, and ran `older` before."""

    def __init__(self, catalog, stopping_first):
        self.catalog, self.members = catalog, {}
        for name, entry in catalog.items():
            for host in entry["hosts"] if entry["kind"] == "application" else ():
                known_good = [{"set": "run-0002", "release": "old"}, {"set": "run-0001", "release": "older"}]
                starts_first = name not in stopping_first
                self.members[name, host] = Member(
                    self,
                    name,
                    host,
                    starts_first,
                    Place("old", "a"),
                    {"a": "old"},
                    known_good,
                    "old",
                )
        # By edge host, the servers that it has drained. They are its journal too.
        self.drained = {host: set() for host in catalog["edge"]["hosts"]}
        # The hosts that missed a call. An edge finds out by its own checks, and a run goes on without its lock host.
        self.unreached = set()
        self.migrated, self.holder, self.runs = {"old", "older"}, "", 2
        # Keys of an application, such as smoke_test.
        self.failing_commands = set()
        # The checks of the lock that no switch has used yet.
        self.checks = 0
        self.ever_reached = set()
        # The record of what should run. The first run makes it from the members' own sets.
        self.desired = {}

    # Promises

    def servers_of(self, member, slots=SLOTS):
        backend = self.catalog[member.tier]["backend"]
        ready = filter(member.is_ready, slots if backend else ())
        return {f"{backend['name']}/{member.host}-{slot}" for slot in ready}

    def check_stop(self, member, slot):
        for edge, drained in self.drained.items():
            is_spared = edge in self.unreached or not member.starts_first
            promise(
                is_spared or self.servers_of(member, [slot]) <= drained,
                "A container was stopped while it got requests.",
            )

    def check_start(self, member, release):
        promise(
            release in self.migrated or "migrate" not in self.catalog[member.tier]["hooks"],
            "It began before its migration.",
        )

    def check_serving(self):
        for tier in {tier for (tier, _host), member in self.members.items() if member.starts_first}:
            members = [member for member in self.members.values() if member.tier == tier]
            promise(all(any(map(member.is_ready, SLOTS)) for member in members), "A member has no working container.")
            for drained in self.drained.values() if self.catalog[tier]["backend"] else ():
                promise(any(self.servers_of(member) - drained for member in members), "An edge has no server left.")

    def reached(self):
        """The releases to which an edge sends visitors."""
        found = set()
        for member in self.members.values():
            for slot, release in member.slots.items():
                if any(self.servers_of(member, [slot]) - drained for drained in self.drained.values()):
                    found.add(release)
        return found

    def running(self):
        return {release for member in self.members.values() for release in member.slots.values()}

    def is_tidy(self):
        return not self.holder and not any(self.drained.values())

    # Calls

    def answer(self, call):
        if call.module in ON_CONTROLLER:
            return {}
        if stopped := re.search(r"label=novacorrente\.tier=(\w+)", call.command):
            self.members[stopped[1], call.host].keep_only("")
        if "platform-backup point" in call.command:
            return {"stdout": json.dumps({"name": "run-0003", "data": {"volumes": ["web/files"]}, "problems": []})}
        if call.command:
            return {"stdout": "open" if "journal/open" in call.command and self.drained.get(call.host) else ""}
        found = getattr(self, f"on_{call.module.lstrip('_')}")(call.host, call.dry, **call.arguments)
        self.check_serving()
        self.ever_reached |= self.reached()
        return found

    def on_release(self, host, _dry, state, tier, **arguments):
        if state in ("active", "reverted"):
            promise(self.checks or self.unreached, "A member was switched without a check of the lock.")
            self.checks = max(0, self.checks - 1)
        return getattr(self.members[tier, host], f"on_{state}")(**arguments)

    def on_app_gate(self, host, _dry, tier, phase, canary, **arguments):
        member = self.members[tier, host]
        if phase in ("preflight", "before"):
            return PASS
        is_compared = canary or "beside_seconds" in arguments
        fails = not member.is_ready(member.here.slot) or (is_compared and member.here.release == ERRS)
        return FAIL if fails else PASS

    def on_app_pages(self, host, _dry, state, details, **_):
        member = self.members.get((details.get("tier"), host))
        found = {"replayed": LOSES_PAGES, "watched": ERRS}.get(state)
        return FAIL if member and member.here.release == found else {"observed": {}}

    def on_haproxy_server(self, host, dry, state, servers, instead=(), **_):
        ready = {server for member in self.members.values() for server in self.servers_of(member)}
        if state == "ready":
            self.drained[host] -= set(servers)
        elif not dry:
            if ready & set(servers) - self.drained[host] and not ready >= set(instead):
                return {"failed": True, "msg": "HAProxy does not find all servers healthy."}
            if set(servers) - self.drained[host]:
                self.drained[host] -= set(instead)
            self.drained[host] |= set(servers)
        return {}

    def on_journal(self, host, _dry, **_):
        self.drained.get(host, set()).clear()
        return {}

    def on_app_command(self, _host, _dry, release, key, **_):
        promise(release != "older" or key == "before_rollback", "A rollback has run a migration.")
        if key in self.failing_commands or (key, release) == ("before_deploy", UNMIGRATED):
            return {"failed": True, "msg": f"{key} ended with code 1."}
        if key == "before_deploy":
            self.migrated.add(release)
        return {}

    def on_desired_state(self, own, _dry, /, desired, **_):
        members = {tier: member for (tier, host), member in self.members.items() if host == own}
        apps = {tier: member for tier, member in members.items() if self.catalog[tier]["kind"] == "application"}
        found = {"observed": {"members": {tier: member.observed() for tier, member in apps.items()}}}
        if self.desired.get("generation", 0) > desired["generation"]:
            found["desired"] = self.desired
        return {**found, "histories": {tier: member.history() for tier, member in apps.items()}}

    def on_rollout_lock(self, _host, _dry, state, run="", checkout=None, desired=None, **_):
        """Whoever held it before a new run is dead."""
        if state == "taken":
            self.runs += 1
            self.holder = run = f"run-{self.runs:04}"
        self.checks = self.checks + (run == self.holder) if state == "renewed" and not (checkout or desired) else 0
        if run != self.holder:
            return {} if state == "released" else {"refused": True, "msg": "This rollout has lost the lock."}
        self.holder = "" if state == "released" else run
        self.desired = stored.newest(self.desired, desired or {})
        return {"run": run, "since": self.runs, "desired": self.desired}

    def on_tasks(self, _host, _dry, **_):
        return {}

    def on_checkout(self, _host, _dry, deployed):
        return {"checkout": {"run": self.holder}, "replaces": deployed}

    def on_cleanup(self, _host, _dry, tiers, **_):
        for (tier, _host), member in self.members.items():
            needed = set(map(member.image_of, [member.here.release, *(each["release"] for each in member.known_good)]))
            promise(tiers[tier] is None or needed <= set(tiers[tier]), "The cleaning would remove a kept image.")
        return {}

    def on_app_copy(self, _host, _dry, **_):
        return {"answer": {"summary": "a rollback is NOT safe", "unsafe": True}}

    def on_diagnostics(self, _host, _dry, **_):
        return {"log": ["Traceback"]}

    def on_alert_silence(self, _host, _dry, **_):
        return {"id": "1"}

    def on_probe_program(self, _host, _dry, **_):
        return {"ok": True}
