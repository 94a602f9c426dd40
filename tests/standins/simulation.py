# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a deployment or a rollback against simulated_hosts.py, with a fault at one call, and runs it again."""

import dataclasses
import functools
import random
import typing as t

from simulated_hosts import BAD, World, promise
from simulated_playbooks import Playbook

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import module_cache
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.answers import LockAnswer
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.scheduler import Branch, advance
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import members, plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run, selected
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.survey import Survey
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import calls

# The call fails. Its connection drops before it. It is made, and its host answers no more.
# The controller is killed before it or after it. Ctrl-C comes during it. Another run takes the lock before it.
# The controller sleeps during it: another run takes the lock, and the next call to each host meets a dead connection.
FAULTS = ("fail", "drop", "hang", "kill", "kill after", "interrupt", "take over", "sleep")
VARIABLES = {
    "platform_root": "/srv",
    "platform_name": "test",
    "platform_domain": "example.org",
    "platform_restart": "",
    "platform_alertmanager_urls": ["https://alerts.test"],
    "platform_canary_seconds": 60,
    "platform_canary_patience": 300,
    "platform_canary_requests": 20,
    "__platform_quick_interval": 0.5,
    "rollout_policy": "strict",
    "rollout_forced_because": "",
    "rollout_accept_outages": [],
    "rollout_gate_interval": 2,
    "rollout_gate_deadline": 200,
    "rollout_gate_healthy_time": 30,
    "rollout_start_deadline": 900,
    "rollout_recovery_point_seconds": 120,
}
UNCHANGED = {"state": "current", "release": "r", "current": "r", "proven": [{"set": "run-0001", "release": "r"}]}
WEB = {"image": "example.org/web:1", "hosts": "app", "port": 80, "routes": ["/"]}
MIGRATES = {"before_deploy": "migrate"}
COMMANDS = {"smoke_test": "try", "after_deploy": "fill", "before_rollback": "check", "after_restore": "fill"}
# The applications, their hosts, and those of the edge.
PLATFORMS = {
    "one host": ({"web": {**WEB, **MIGRATES}}, "a", "a"),
    "three hosts": ({"web": {**WEB, **MIGRATES}}, "abc", "ab"),
    "two applications": ({"web": WEB, "api": {**WEB, "routes": ["/api/"]}}, "ab", "e"),
    "a backfill": ({"web": {**WEB, "after_deploy": "fill"}}, "a", "a"),
    "all commands": ({"web": {**WEB, **MIGRATES, **COMMANDS}}, "ab", "e"),
    "stop first": ({"web": {**WEB, "strategy": "stop_first"}}, "a", "a"),
}


@functools.cache
def catalog_of(name):
    apps, hosts, edges = PLATFORMS[name]
    groups = {"app": list(hosts), "edge": list(edges), "mongodb": list(edges)}
    catalog, problems = with_applications(own_sources(), apps, "roles/app", groups, {}, "example.org")
    assert not problems
    return selected(catalog)


class Platform:
    """An inventory that wants one ``release`` of all applications."""

    origin = "this checkout"
    # Whether the hosts and their services are as the inventory describes them.
    is_set_up = True

    def __init__(self, catalog, release, off=()):
        self.release = release
        self.hosts = sorted({host for entry in catalog.values() for host in entry["hosts"]})
        self.variables = {**VARIABLES, "groups": {"backup": [host for host in self.hosts if host not in off][-1:]}}
        self.run = Run(catalog, {host: {} for host in self.hosts}, Record(), off=off)
        self.hosts = [host for host in self.hosts if host not in off]
        others = [name for name, entry in catalog.items() if entry["kind"] != "application"]
        # A deployment is about all tiers, and has found the others unchanged.
        self.tiers = {name: entry for name, entry in catalog.items() if release or name not in others}
        self.run.record.unchanged.tiers = others
        for name in others:
            for host in catalog[name]["hosts"]:
                self.run.facts[host][f"{name}_release"] = UNCHANGED

    def context(self, _host):
        return self

    def flag(self, _name, default=False):
        return default

    def application(self, name):
        return calls.Application(dict.fromkeys(self.tiers[name]["hosts"], "192.0.2.1"), 30, 60, False, {})

    def job_timer(self, tier):
        return calls.Call("files", {"name": f"job-{tier}"})

    def staging(self, tier, _host):
        return [calls.Call("release", {"state": "staged", "tier": tier, "release": self.release})]

    def note(self, host, facts):
        self.run.facts[host].update(facts)

    def left_open(self, _host):
        return None

    def refused_options(self):
        return []

    def survey(self):
        return Survey({host: [entry["name"] for entry in self.run.hosted(host)] for host in self.hosts})

    def unchanged(self):
        systems = self.hosts if self.is_set_up else []
        return dataclasses.replace(self.run.record.unchanged, systems=systems, services=self.is_set_up)

    @property
    def reported(self):
        return members.without_hosts(members.collected(self.tiers, self.run.facts), self.run.off)

    def plan(self, *objections):
        gates = {tier: answer for (tier, _host), answer in self.run.record.gates.items()}
        return plan.plan(self.tiers, self.reported, gates, {}, {}, objections=objections)

    def relatives(self):
        apps = [name for name, entry in self.tiers.items() if entry["kind"] == "application"]
        return {"sharing": dict.fromkeys(apps, {"apps": apps, "data": {"volumes": ["web/files"]}})}


class WithChangedHosts(Platform):
    """Ansible has to set up the hosts and their services too."""

    is_set_up = False


@dataclasses.dataclass
class Attempt:
    """One run. The call ``number``, from 0, meets the ``fault``. The ``seed`` orders calls that are due together."""

    world: World
    seed: int
    fault: str = ""
    number: int = -1
    made: list = dataclasses.field(default_factory=list)
    hung: set = dataclasses.field(default_factory=set)
    is_killed: bool = False
    # The hosts whose connection has died while the controller slept.
    dead: set = dataclasses.field(default_factory=set)
    # Whether the last answer has confirmed the lock, and whether a recovery point is still to be made.
    is_confirmed: bool = False
    lacks_point: bool = False
    # Makes the engine's Platform from a catalog, a release and the hosts that are off.
    inventory: t.Callable = Platform
    engine: Playbook | None = None

    def run(self, release, off=()):
        """Without a release it is a rollback. Returns the engine's Run."""
        platform = self.inventory(self.world.catalog, release, off)
        self.engine = Playbook(platform, platform.tiers, platform.hosts, platform.hosts[0])
        self.world.unreached = set(off)
        self.drive(self.engine.play("deployment" if release else "rollback"))
        # Ansible ends a play that has no host left.
        self.is_killed |= self.engine.gone == set(platform.hosts)
        return platform.run

    def drive(self, generator):
        order = random.Random(self.seed)
        due = list(advance(Branch(generator), None, lambda _news: 0))
        while due:
            branch, call = due.pop(order.randrange(len(due)))
            fault = self.fault if len(self.made) == self.number else ""
            self.made.append(call)
            answer = self.answer(call, fault)
            self.check_migration(call, answer)
            if fault == "interrupt":
                if call.module == "_rollout_lock" and call.arguments["state"] == "taken":
                    self.engine.note_lock(LockAnswer(answer))
                self.drive(self.engine.abort())
            if fault in ("kill", "kill after", "interrupt"):
                self.is_killed = True
                return
            due += advance(branch, answer, lambda _news: 0)

    def check_migration(self, call, answer):
        """No migration begins unless the last request for a point has got one."""
        if "platform-backup" in call.command:
            promise(self.is_confirmed, "A recovery point was made without a check of the lock.")
            self.lacks_point = bool(answer.get("failed"))
        if call.arguments.get("key") in ("before_deploy", "after_deploy"):
            promise(self.is_confirmed, "A migration began without a check of the lock.")
            promise(not self.lacks_point, "A migration began without its recovery point.")
        self.is_confirmed = call.module == "_rollout_lock" and "since" in answer

    def answer(self, call, fault):
        if fault in ("take over", "sleep"):
            self.world.holder = "another run"
        if fault == "sleep":
            self.dead = {host for entry in self.world.catalog.values() for host in entry["hosts"]}
        if call.host in self.dead:
            self.dead.remove(call.host)
            fault = "drop"
        has_failed = fault == "fail" and any(made.module == "diagnostics" for made in self.made)
        if has_failed and call.arguments.get("state") == "drained":
            # A bad release is removed even if its drain fails.
            self.world.unreached.add(call.host)
        if fault in ("fail", "kill") or (fault in ("drop", "hang") and not call.host):
            return {"failed": True, "msg": "It has failed."}
        if fault in ("drop", "hang"):
            self.world.unreached.add(call.host)
        if fault == "drop" or call.host in self.hung:
            return module_cache.LOST
        answer = self.world.answer(call)
        if fault == "hang":
            self.hung.add(call.host)
            return module_cache.LOST
        return answer


def check_ending(attempt, run, release):
    """What must hold after any run that came to its end."""
    world = attempt.world
    if attempt.engine.has_succeeded and release:
        promise(world.running() == {release}, "A run has succeeded, and another release runs.")
    if attempt.fault in ("drop", "hang", "sleep") and release and release not in BAD:
        was_reverted = any(call.arguments.get("state") == "reverted" for call in attempt.made)
        promise(not was_reverted, "A lost host has caused a rollback.")
    if attempt.fault == "fail" and release and run.rolls_back() and release not in BAD:
        promise(world.running() == {"old"}, "A failed run has left its release on a member.")
    faulty = attempt.made[attempt.number] if attempt.fault else calls.Call()
    if attempt.fault == "fail" and "platform-backup" in faulty.command and release not in BAD:
        promise(not run.succeeded() and world.running() == {"old"}, "A release has started without its point.")
    if attempt.fault == "drop" and "platform-backup" in faulty.command and release not in BAD:
        promise(run.succeeded(), "A dropped connection has cost a migration its recovery point.")
    points = [number for number, call in enumerate(attempt.made) if "platform-backup" in call.command]
    most = 2 if attempt.fault in ("drop", "hang") else 1
    is_first = run.record.rollout.get("run") == "run-0003"
    for number, call in enumerate(attempt.made):
        may_migrate = call.module == "app_command" or call.arguments.get("state") == "active"
        if may_migrate and release and is_first:
            promise(0 < len(points) <= most and points[-1] < number, "It has not made one recovery point first.")
    undoes = faulty.arguments.get("state") in ("ready", "released", "reverted", "renewed")
    if attempt.fault in ("", "interrupt") or (attempt.fault == "fail" and not undoes):
        promise(world.is_tidy(), "The run has left a drain or its lock.")


def simulate(platform, release, seed, fault="", number=-1, then=None, inventory=Platform):
    """A run with a fault, then one without. That is of the same release, or of ``then``. Returns the first attempt."""
    world = World(catalog_of(platform), ["web"] if platform == "stop first" else [])
    first = Attempt(world, seed, fault, number, inventory=inventory)
    run = first.run(release)
    if first.is_killed:
        promise(fault != "interrupt" or world.is_tidy(), "Ctrl-C has left a drain or the lock.")
    else:
        check_ending(first, run, release)

    wanted = release if then is None else then
    if fault and (wanted or world.running() != {"older"} or not world.is_tidy()):
        again = Attempt(world, seed + 1, inventory=inventory)
        run = again.run(wanted)
        check_ending(again, run, wanted)

    if wanted in BAD:
        promise(not run.succeeded() and world.running() == {"old"}, "A bad release was not rolled back everywhere.")
    elif wanted:
        promise(run.succeeded(), "The next run has not finished the rollout.")
        recorded = {member.known_good[0]["release"] for member in world.members.values()}
        promise(recorded == {wanted}, "The release is not the last known good one.")
    else:
        promise(
            world.running() in ({"older"}, {"old"}) and (release or world.running() == {"older"}),
            "It is not rolled back.",
        )
    return first


def with_every_fault(platform, release, seed=0, then=None, faults=FAULTS):
    """Returns the calls of the run without a fault."""
    made = simulate(platform, release, seed).made
    for number, call in enumerate(made):
        for fault in faults:
            try:
                simulate(platform, release, seed, fault, number, then)
            except AssertionError as error:
                error.add_note(f"{platform}, {release or 'rollback'}, seed {seed}: {fault} at call {number}, {call}")
                raise
    return made
