# SPDX-License-Identifier: GPL-3.0-or-later
"""One command in a random history: the real sequences and the real lock, with one fault."""

import dataclasses
import functools
import json
import os
import pathlib
import re
import shlex

from cluster_simulation import HostContext
from history_backups import STORE
from history_hosts import ERRS, HALF, MIGRATES
from simulated_hosts import promise
from simulated_playbooks import ON_CONTROLLER, Playbook, Stores
from simulation import VARIABLES, Platform

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, encode_payload
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.stored import Fence
from ansible_collections.novacorrente.platform.plugins.module_utils._functions import migration
from ansible_collections.novacorrente.platform.plugins.module_utils._host.converged import SERVICES, SYSTEM
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.leftovers import leftovers, removed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import holds, stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.options import Options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.module_cache import LOST
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host import fingerprints
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.requests import CONTROLLER
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.scheduler import Branch, advance
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import majority
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run, selected
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.survey import Survey
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import calls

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
    """The ``kind`` is kill, fail, lose (the host goes off) or drop (its connection).

    It comes before a call, or ``after``. That call is the one with the ``number``, among those whose description has
    the ``word``. Tasks that are handed to Ansible are described as `tasks NAME`.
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


class Checkout(Platform):
    """An inventory, as one play reads it. One that is ``quick`` skips the applications that have not changed.

    With ``needs_all`` no roll call finds the hosts that are off. The keywords are further variables.
    """

    def __init__(self, world, versions, origin, only="", quick=False, needs_all=False, **variables):
        self.world, self.versions, self.origin, self.is_quick = world, versions, origin, quick
        self.catalog = catalog_of("".join(world.hosts), tuple(world.placement.items()))
        self.hosts = [name for name, host in world.hosts.items() if host.is_on or needs_all]
        off = [name for name in world.hosts if name not in self.hosts]
        self.run = Run(selected(self.catalog), {name: {} for name in world.hosts}, Record(), off=off)
        self.tiers = selected(self.catalog, only)
        self.variables = {**VARIABLES, "groups": {"backup": self.hosts}, "__platform_prometheus": [], **variables}
        self.variables.update(backup_home="/backup", rollback_app="web", __rollout_backup_seconds=60)
        options = Options.read({"restore_confirm": "test", **variables}.get)
        sharing = dict.fromkeys(versions, {"apps": list(versions), "data": {STORE: ["web"]}})
        self.data = Stores(self.catalog, options, sharing, off)
        # By host, what validation has found there, before the lock.
        self.inspected = {}

    # Validation

    def inputs(self, tier):
        """Returns a tier's version. The release of a service follows from its hosts."""
        return self.versions.get(tier) or "".join(self.world.hosts)

    def inspect(self, host):
        apps = [name for name in APPS if Releases(host.root, name).own_paths()]
        stored = host.fingerprints.keys() & {SYSTEM, SERVICES}
        parts = {part: {"inputs": host.fingerprints[part], "tiers": [], "apps": apps} for part in stored}
        for name, release in host.services.items():
            if host.proven.get(name) == release:
                parts[name] = {"inputs": release, "staged": host.staged(name, release)}
        for name, version in self.versions.items() if self.is_quick else ():
            if staged := self.converged(host, name, version):
                parts[name] = {"inputs": version, "staged": staged}
        self.inspected[host.name] = {"members": host.members(), "apps": apps, "parts": parts}

    def converged(self, host, name, version):
        releases = Releases(host.root, name)
        current, good = releases.link("current"), releases.known_good()
        own = [(each.version, host.is_healthy(each)) for each in host.containers.values() if each.tier == name]
        is_good = good and good[0]["release"] == current == releases.staged() and not releases.switch.rollback_target()
        if own == [(version, True)] and is_good and not Fence(host.root, name).cause():
            return {"state": "current", "release": current, "current": current, "proven": good}
        return None

    # For the engine

    def survey(self):
        members = {host: found["members"] for host, found in self.inspected.items()}
        is_first = all(members.get(host) == [] for host in self.hosts)
        removals = removed(self.catalog, {name: {} for found in self.inspected.values() for name in found["apps"]})
        return Survey(members, is_first, leftovers=leftovers(self.catalog, self.inspected), removals=removals)

    def unchanged(self):
        """As Inputs.unchanged."""
        wanted, seen, out_of_line = {}, {}, self.run.out_of_line()
        system = dict.fromkeys((SYSTEM, SERVICES), f"{list(self.world.hosts)} {self.world.placement}")
        for host, found in self.inspected.items():
            wanted[host] = {**system, **{entry["name"]: self.inputs(entry["name"]) for entry in self.run.hosted(host)}}
            seen[host] = {name: part for name, part in found["parts"].items() if name not in out_of_line}
        present = {name: {**entry, "hosts": self.run.present(name)} for name, entry in self.run.catalog.items()}
        held = self.run.held([self.variables.get("resume_apps")])
        found = fingerprints.skipped(present, wanted, seen, "", held=held)
        for host, facts in found.staged.items():
            self.note(host, facts)
        return found

    def context(self, host):
        found = HostContext(self, host)
        found.variables = {**self.variables, "platform_root": self.world.hosts[host].root}
        return found

    def staging(self, tier, host):
        version = self.inputs(tier)
        if tier not in self.versions:
            return [calls.Call("release", {"state": "staged", "tier": tier, "release": version})]
        given = {"payload": payload_of(version, host), "images": [f"r/{tier}:{version}"]}
        given["slots"] = {"a": 8001, "b": 8002} if tier == "web" else None
        return [calls.Call("release", {"state": "staged", "tier": tier, **given})]

    def flag(self, name, default=False):
        return self.variables.get(name, default)

    def left_open(self, _host):
        return False

    def relatives(self):
        return {"sharing": {} if self.run.back_to else self.data.sharing}


class Attempt:
    """``inventory`` makes the Checkout of a play. ``order`` is a random generator, for calls that are due together."""

    def __init__(self, world, inventory, order, fault=None):
        self.world, self.inventory, self.order, self.fault = world, inventory, order, fault
        self.checkout = self.engine = None
        self.seen, self.has_struck, self.was_killed = 0, False, False
        # Whether `web` had a running member after each call, on any host.
        self.has_served = True
        # Whether all that run write to the data after each call.
        self.is_under_writes = False

    @property
    def run(self):
        return self.checkout.run

    @property
    def succeeded(self):
        return not self.was_killed and self.engine.has_succeeded

    # The playbooks

    def play(self, sequence, facts=(), **variables):
        self.checkout = checkout = self.inventory(**variables)
        for host in checkout.hosts:
            checkout.note(host, facts)
        hosts = checkout.hosts
        self.engine = Playbook(checkout, checkout.tiers, hosts, hosts[0], False, True, list(self.world.hosts))
        yield from self.engine.play(sequence, checkout.data)

    def deploy(self):
        return self.play("deployment")

    def roll_back(self):
        return self.play("rollback")

    def restore(self):
        return self.play("restore", restore_tier=STORE)

    def roll_back_data(self, point):
        return self.play("rollback with data", rollback_point=point)

    def import_dump(self, host, path):
        self.is_under_writes = True
        asked = {"app": "web", "service": STORE, "host": host, "file": path}
        return self.play("import", **{f"db_import_{key}": value for key, value in asked.items()})

    def recover(self):
        """Has the plays of playbooks/disaster_recovery.yml."""
        shared = {"needs_all": True, "__recovery_holds": True}
        yield from self.play("recovery", **shared, **{"__keeps_code": True})
        if self.succeeded:
            tiers = ",".join(stores.restorable(self.checkout.data.backups))
            options = {"restore_to": "newest", "restore_safety_copy": False, "restore_recovers": True}
            yield from self.play("restore", restore_tier=tiers, **options, **shared)
        if self.succeeded:
            facts = {"restore_done": self.run.record.result}
            yield from self.play("end of recovery", facts, recovery_point_skip=True, **shared)

    # The calls

    def drive(self, generator):
        try:
            due = list(advance(Branch(generator), None, lambda _news: 0))
            while due:
                branch, call = due.pop(self.order.randrange(len(due)))
                due += advance(branch, self.answer(call), lambda _news: 0)
        except Killed:
            self.was_killed = True
        return self

    def answer(self, call):
        if call.module == "say":
            return self.make("", "say", lambda: self.world.hear(call.arguments["lines"]))
        if call.module == "_rollout_lock":
            return self.lock(call.dry, dict(call.arguments))
        if call.module in ON_CONTROLLER:
            return self.make("", call.module, lambda: self.on_controller(call.module, **call.arguments))
        if call.module == "clock":
            self.world.waited += call.arguments.get("wait", 0)
            return {"time": self.world.now}
        if call.host in ("", CONTROLLER) or call.module == "alert_silence":
            return PASS if call.module.endswith(("_gate", "_pages")) else {}
        word = call.arguments.get("state") or call.arguments.get("name") or call.module or call.command
        word = f"tasks {word}" if call.module == "tasks" else word
        return self.make(call.host, word, lambda: self.on_host(self.world.hosts[call.host], call))

    def lock(self, dry, given):
        def ask(host, options):
            word = "record" if options.get("desired") else "lock"
            return self.make(host, word, lambda: self.world.hosts[host].rollout_lock(dry, **options))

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
        if self.is_under_writes and any(each.can_write() for each in world.on):
            world.acknowledge()
        self.has_served &= any(each.running("web") for each in world.hosts.values())
        self.has_struck |= bool(kind)
        if kind == "kill":
            raise Killed
        if kind == "lose":
            world.hosts[host].is_on = False
        if self.order.random() < 0.02:
            world.heal()
        if kind == "fail":
            return {"failed": True, "msg": "It has failed."}
        return dict(LOST) if kind else answer

    def on_controller(self, name, online=False, **_more):
        checkout = self.checkout
        hosts = [self.world.hosts[host] for host in checkout.hosts]
        if name == "inspect" and online:
            for host in hosts:
                if host.is_on and host.is_set_up:
                    checkout.inspect(host)
            return {"unasked": [host for host in checkout.hosts if host not in checkout.inspected]}
        if name == "findings" and self.engine.gone:
            return {"failed": True, "msg": "A host could not be asked."}
        for host in hosts if name == "converged" else ():
            if host.is_on and host.name not in self.engine.gone:
                host.fingerprints = self.run.record.unchanged.record.get(host.name, host.fingerprints)
        return {}

    def on_host(self, host, call):
        if call.module == "release":
            return (host.release if call.arguments["tier"] in APPS else host.service)(**call.arguments)
        if call.module == "desired_state":
            return host.desired_state(call.dry, **call.arguments)
        if call.module == "migration":
            return migration.migrate(**call.arguments)
        if call.module in ("app_gate", "app_command", "hook", "tasks"):
            return getattr(self, call.module)(host, **call.arguments)
        return PASS if call.module.endswith(("_gate", "_pages")) else self.shell(host, call.command, call.given)

    def shell(self, host, command, given):
        if stopped := re.search(r"label=novacorrente\.tier=(\w+)", command):
            return host.docker_stop([each.project for each in host.running(stopped[1])])
        if "platform-run db_" in command:
            return self.world.backups.on_member(host.name, command)
        if command.startswith("ls -d "):
            return {"stdout": "\n".join(f"{host.root}/{name}/current" for name in host.members())}
        if command == f"test -d {host.root}/journal":
            return {"failed": not os.path.isdir(f"{host.root}/journal"), "msg": ""}
        if command.endswith("echo holds; fi"):
            # Hosts that have replaced lost ones have only the repository.
            return {"stdout": "holds" if f"repositories/backup/{STORE};" in command and self.world.was_lost else ""}
        if command.startswith("platform-backup status"):
            return {"stdout": json.dumps({STORE: {"reach": ["2026-01-01T00:00:00Z"] * 2, "silent": []}})}
        if f"{holds.HELD}/" in command or holds.PAGE in command:
            return self.change_marks(command.replace(holds.HELD, f"{host.root}/held"))
        return self.world.backups.answer(command, given) if "backup" in command else {}

    def change_marks(self, command):
        """Does what holds.closing and holds.unmarking say."""
        for path in map(pathlib.Path, re.findall(r": > (\S+)", command)):
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text("")
        for name in shlex.split(command)[2:] if command.startswith("rm -f ") else ():
            pathlib.Path(name).unlink(missing_ok=True)

    def tasks(self, host, name, systems=(), left=None, **_more):
        """Does what matters here of playbooks/internal/tasks."""
        if name == "ask_hosts":
            self.checkout.inspect(host)
        host.is_set_up |= name == "hosts" and host.name in systems
        for app in left[host.name]["members"] if name == "remove_apps" and host.name in left else ():
            if (answer := host.release("removed", tier=app)).get("failed"):
                return answer
        return {}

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
            # The migration of a release that has run before may be repeated.
            may_go = version in backups.data or self.checkout.flag("recovery_point_skip")
            has_point = any(each["name"] == self.run.rollout["run"] and not each["problems"] for each in backups.points)
            promise(has_point or may_go or not self.run.desired.apps[tier].set, "A migration has no recovery point.")
            backups.change({*backups.data, version})
        return {"failed": True, "msg": "before_deploy ended with code 1."} if version.endswith(HALF) else {}

    def hook(self, host, name, tier):
        if (name, tier) == ("restored", GRAPH):
            self.world.graphs[host.name] = self.world.backups.epoch
