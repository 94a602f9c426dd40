# SPDX-License-Identifier: GPL-3.0-or-later
"""One run in a random history: the real engine, lock and flows, in the order of their playbooks, with one fault."""

import dataclasses
import functools
import json
import re

from history_backups import STORE
from history_hosts import ERRS, HALF, MIGRATES
from simulation import UNCHANGED, VARIABLES

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, encode_payload
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.stored import Fence
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import holds, stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.options import Options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.module_cache import LOST
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.scheduler import Branch, advance
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.engine import Engine
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import majority
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import members, plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run, selected
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.data_rollback import DataRollback
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.restore import Restore
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import calls, results

GRAPH = "neo4j"
APPS = {
    "web": {"port": 80, "routes": ["/"], "uses": [STORE], "before_deploy": "migrate"},
    "job": {"schedule": "0 3 * * *", "uses": [STORE]},
    "beat": {"singleton": True, "uses": [STORE]},
    "applier": {"strategy": "stop_first", "uses": [STORE, GRAPH]},
}
PASS = {"verdict": "pass", "elapsed": 0, "observed": {"evidence": "None failed."}, "reasons": []}
FAIL = {"failed": True, "verdict": "fail", "msg": "The gate has failed.", "reasons": []}


class Killed(Exception):
    pass


@dataclasses.dataclass(frozen=True)
class Fault:
    """The ``kind`` is kill, lose (the host goes off) or drop (its connection). It comes before a call, or ``after``.

    That call is the one with the ``number``, among those whose description has the ``word``.
    """

    kind: str
    word: str
    number: int
    after: bool


@functools.cache
def catalog_of(hosts, placement):
    """``placement`` has pairs of an application and its hosts."""
    groups = {name: list(hosts) for name in ("edge", STORE, "backup")}
    apps = {name: {**APPS[name], "image": f"r/{name}:1", "hosts": f"{name}_hosts"} for name, _hosts in placement}
    for name, own in placement:
        groups[f"{name}_hosts"] = list(own)
    if "applier" in apps:
        groups[GRAPH] = list(hosts)
    found, problems = with_applications(own_sources(), apps, "roles/app", groups, {}, "example.org")
    assert not problems, problems
    if "applier" in apps:
        found["applier"]["part_of"] = GRAPH
    return found


@functools.cache
def payload_of(version, host):
    return encode_payload([TreeFile("release/compose.yml", f"{version} {host}".encode(), "0444")])


class Conductor(Engine):
    """Takes the steps that have task files too, as Ansible does."""

    def perform(self, at):
        if not at.step.hook:
            return (yield from super().perform(at))
        result = yield calls.Call("hook", {"name": at.step.hook, "tier": at.step.tier}, host=at.host)
        self.run.record.apply(at.host, results.events(at, result, self.run.record, 0))
        return result

    def conduct(self, phase):
        yield from phase()
        while self.run.record.place.handed:
            # Each task reads the record from its file.
            self.run.record = Record.from_dict(json.loads(json.dumps(self.run.record.as_dict())))
            for together in self.run.record.place.handed:
                yield from self.take_round(together)
            yield from phase()


class Checkout:
    """An inventory, as the engine and the flows of a restore read it."""

    def __init__(self, world, versions, origin, only="", to="", resume=None, point=""):
        self.world, self.versions, self.origin = world, versions, origin
        self.catalog = catalog_of("".join(world.hosts), tuple(world.placement.items()))
        self.hosts = [name for name, host in world.hosts.items() if host.is_on]
        self.options, self.resumes = Options(confirm="test", tier=STORE, to=to, point=point), resume
        off = [name for name in world.hosts if name not in self.hosts]
        self.run = Run(selected(self.catalog), {name: {} for name in world.hosts}, Record(), off=off)
        self.tiers = selected(self.catalog, only)
        self.sharing = dict.fromkeys(versions, {"apps": list(versions), "data": {STORE: ["web"]}})
        for name in self.run.catalog.keys() - versions.keys():
            self.skip(name, dict.fromkeys(world.hosts, UNCHANGED))

    def skip(self, name, staged):
        self.run.record.unchanged.tiers.append(name)
        for host, told in staged.items():
            self.run.facts[host][f"{self.catalog[name]['prefix']}_release"] = told

    def skip_converged(self):
        """As validation does, from each host's own files and before the lock."""
        for name, version in self.versions.items():
            staged = {host: self.converged(self.world.hosts[host], name, version) for host in self.run.present(name)}
            if staged and all(staged.values()):
                self.skip(name, staged)

    def converged(self, host, name, version):
        releases = Releases(host.root, name)
        current, good = releases.link("current"), releases.known_good()
        own = [(each.version, host.is_healthy(each)) for each in host.containers.values() if each.tier == name]
        is_good = good and good[0]["release"] == current == releases.staged() and not releases.switch.rollback_target()
        if own == [(version, True)] and is_good and not Fence(host.root, name).cause():
            return {"state": "current", "release": current, "current": current, "proven": good}
        return None

    # For the engine

    def context(self, host):
        more = {"platform_root": self.world.hosts[host].root, "groups": {"backup": self.hosts}}
        more["__platform_prometheus"] = []
        return Context(self, {**VARIABLES, **more, "resume_apps": self.resumes})

    def staging(self, tier, host):
        version = self.versions[tier]
        given = {"payload": payload_of(version, host), "images": [f"r/{tier}:{version}"]}
        given["slots"] = {"a": 8001, "b": 8002} if tier == "web" else None
        return [calls.Call("release", {"state": "staged", "tier": tier, **given})]

    def note(self, host, facts):
        self.run.facts[host].update(facts)

    def left_open(self, _host):
        return False

    def reported(self):
        return members.without_hosts(members.collected(self.tiers, self.run.facts), self.run.off)

    def plan(self, *given):
        if given and isinstance(given[0], list):
            found = stores.backups(self.catalog, lambda _name: True, lambda _host, _name: None)
            return stores.restore_plan(self.catalog, found, *given, self.run.off)
        gates = {tier: answer for (tier, _host), answer in self.run.record.gates.items()}
        return plan.plan(self.tiers, self.reported(), gates, {}, {}, objections=given)

    def relatives(self):
        return {"sharing": {} if self.run.back_to else self.sharing}

    # For a restore

    def logins(self, _tiers):
        return {}

    def users(self, tiers, only):
        return holds.users(self.catalog, tiers, only, {})


@dataclasses.dataclass
class Context:
    checkout: Checkout
    variables: dict
    run = property(lambda self: self.checkout.run)
    origin = property(lambda self: self.checkout.origin)
    reported = property(lambda self: self.checkout.reported())

    def flag(self, _name, default=False):
        return default

    def application(self, name):
        return calls.Application(dict.fromkeys(self.checkout.catalog[name]["hosts"], "192.0.2.1"), 30, 60, False)


class Attempt:
    """``order`` is a random generator, which decides between calls that are due together."""

    def __init__(self, checkout, order, fault=None):
        self.world, self.checkout, self.order, self.fault = checkout.world, checkout, order, fault
        hosts = checkout.hosts
        self.engine = Conductor(checkout, checkout.tiers, hosts, hosts[0], False, True, list(self.world.hosts))
        self.engine.hands_over = True
        self.seen, self.has_struck, self.was_killed = 0, False, False

    @property
    def run(self):
        return self.checkout.run

    @property
    def succeeded(self):
        return not self.was_killed and self.run.succeeded()

    # The playbooks

    def deploy(self):
        engine = self.engine
        if (yield from engine.open(deploys=True)):
            yield from engine.read_and_plan(engine.stage())
            yield from engine.conduct(engine.roll)
            yield from engine.resume()
            yield from self.remove_leftovers()
            yield from engine.finish()
            yield from engine.close()

    def remove_leftovers(self):
        for app, hosts in self.world.placement.items():
            for host in self.checkout.hosts:
                if host not in hosts and self.run.succeeded() and Releases(self.engine.root_of(host), app).own_paths():
                    answer = yield calls.Call("release", {"state": "removed", "tier": app}, host=host)
                    if answer.get("failed"):
                        self.engine.problem(f"{app} was not removed from {host}.")

    def roll_back(self):
        self.engine.hands_over = False
        yield from self.engine.roll_back()

    def restore(self):
        yield from self.work_on_data(Restore, home="/backup")

    def roll_back_data(self, point):
        yield from self.work_on_data(DataRollback, app="web", point=point, sharing=self.checkout.sharing)

    def work_on_data(self, kind, **given):
        if (yield from self.engine.open()):
            yield from self.engine.conduct(kind(self.engine, self.checkout, self.checkout.hosts[0], **given).sequence)
            yield from self.engine.close()

    # The calls

    def drive(self, generator):
        try:
            due = advance(Branch(generator), None, lambda _news: 0)
            while due:
                branch, call = due.pop(self.order.randrange(len(due)))
                due += advance(branch, self.answer(call), lambda _news: 0)
        except Killed:
            self.was_killed = True
        return self

    def answer(self, call):
        if call.module == "say":
            return self.make("", "say", lambda: self.world.hear(call.arguments["lines"]))
        if call.module == "rollout_lock":
            return self.lock(dict(call.arguments))
        if call.module == "clock":
            self.world.waited += call.arguments["wait"]
        if not call.host or call.module == "alert_silence":
            return {}
        word = call.arguments.get("state") or call.arguments.get("name") or call.module or call.command
        return self.make(call.host, word, lambda: self.on_host(self.world.hosts[call.host], call))

    def lock(self, given):
        def ask(host, options):
            word = "record" if options.get("desired") else "lock"
            return self.make(host, word, lambda: self.world.hosts[host].rollout_lock(**options))

        if given["state"] == "taken":
            given.update(self.world.new_holder())
        return majority.Lock(given.pop("lock_hosts"), ask, self.run.off).call(given)

    def make(self, host, word, work):
        """Makes one call, unless the fault strikes there."""
        world, fault, kind = self.world, self.fault, ""
        if host and not world.hosts[host].is_on:
            return dict(LOST)
        if fault and not self.has_struck and fault.word in word and (host or fault.kind == "kill"):
            self.seen += 1
            kind = fault.kind if self.seen > fault.number else ""
        if kind == "lose" and not world.can_lose_host():
            kind = "drop"
        answer = (work() or {}) if not kind or fault.after else None
        world.check_members()
        self.has_struck |= bool(kind)
        if kind == "kill":
            raise Killed
        if kind == "lose":
            world.hosts[host].is_on = False
        if self.order.random() < 0.02:
            world.heal()
        return dict(LOST) if kind else answer

    def on_host(self, host, call):
        if call.module == "release":
            return host.release(**call.arguments)
        if call.module == "desired_state":
            return host.desired_state(call.dry, **call.arguments)
        if call.module in ("app_gate", "app_command", "hook"):
            return getattr(self, call.module)(host, **call.arguments)
        if stopped := re.search(r"label=novacorrente\.tier=(\w+)", call.command):
            return host.docker_stop([each.project for each in host.running(stopped[1])])
        return self.world.backups.answer(call.command) if "backup" in call.command else {}

    def app_gate(self, host, tier, phase, peers, **_more):
        if phase in ("preflight", "before"):
            return PASS
        current = Releases(host.root, tier).link("current")
        own = [each for each in host.running(tier) if each.release == current and host.is_healthy(each)]
        others = [self.world.hosts[name] for name in peers if phase == "final"]
        has_all = all(other.is_on and any(map(other.is_healthy, other.running(tier))) for other in others)
        return PASS if own and has_all and not own[0].version.endswith(ERRS) else FAIL

    def app_command(self, _host, tier, **_more):
        version, backups = self.checkout.versions[tier], self.world.backups
        if version.endswith((MIGRATES, HALF)):
            backups.change({*backups.data, version})
        return {"failed": True, "msg": "before_deploy ended with code 1."} if version.endswith(HALF) else {}

    def hook(self, host, name, tier):
        if (name, tier) == ("restored", GRAPH):
            self.world.graphs[host.name] = self.world.backups.epoch
