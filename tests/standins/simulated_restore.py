# SPDX-License-Identifier: GPL-3.0-or-later
"""Drives a restore and a rollback with data against a model of the hosts, with a fault at one call.

It has what histories.py lacks: two stores with different users, calls that fail, the check before the first stop,
logins, images, and a backup program that outlives its connection. That follows programs/backup/replacement.py.
"""

import dataclasses
import functools
import json
import re
import shlex

from simulated_hosts import PASS, promise
from simulated_playbooks import ON_CONTROLLER, PASSWORD, Playbook, Stores
from simulation import Platform

from ansible_collections.novacorrente.platform.plugins.module_utils._desired import reconcile, stored
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import App, Desired, Host, ReleaseSet
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.options import Options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.module_cache import LOST
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.scheduler import Branch, advance
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import selected

# The call fails. Its connection drops before it, or during it. It is made, and its host answers no more.
# The controller is killed before it, or during it. What has begun on a host goes on there.
FAULTS = ("fail", "drop", "cut", "hang", "kill", "kill after")
BACKUP_HOST, EDGE = "d", "d"
GROUPS = {"app": ["a", "b"], "ops": ["a"], **dict.fromkeys(("edge", "backup", "mongodb", "redis", "neo4j"), ["d"])}
APPS = {
    "web": {"image": "r/web:1", "hosts": "app", "port": 80, "routes": ["/"], "uses": ["mongodb"]},
    "job": {"image": "r/job:1", "hosts": "ops", "schedule": "0 3 * * *", "uses": ["mongodb"]},
    "chat": {"image": "r/chat:1", "hosts": "ops", "port": 80, "routes": ["/chat/"], "uses": ["redis"]},
}
APPS["web"].update(before_rollback="check", after_restore="fill")
RELEASES = ["r2", "r1"]
SHARING = {"apps": ["web", "job"], "data": {"mongodb": ["web", "job"]}}
POINT = {**SHARING, "name": "r2", "sets": {"web": "r1", "job": "r1"}, "coming": {}}
POINT.update(began=0, time=1, problems=[])
# The states of a store's data.
LIVE, HALF, RESTORED = "live", "half replaced", "restored"
WORKING = {"lines": ["mongodb: loading"], "working": True}


class Killed(Exception):
    pass


@functools.cache
def catalog():
    found, problems = with_applications(own_sources(), APPS, "roles/app", GROUPS, {}, "example.org")
    assert not problems, problems
    return found


def failure(text):
    return {"failed": True, "msg": text}


def printed(value):
    return {"stdout": json.dumps(value)}


def entry_of(hosts):
    return App(hosts, set="r2", sets=[ReleaseSet(name, dict.fromkeys(hosts, name)) for name in RELEASES], changed=1)


class World:
    """``trouble`` is one of the backup program: `damaged` is found by a check, `no room` only by the restore before
    its first change, and `breaks` leaves the last store half replaced. A program that is `old` has no check.
    """

    def __init__(self, trouble="", off=()):
        self.trouble, self.off, self.lock_hosts = trouble, list(off), list("abd")
        self.data = {"mongodb": LIVE, "redis": LIVE}
        # The record, as the lock hosts have it.
        self.desired = Desired(1, {app: entry_of(catalog()[app]["hosts"]) for app in APPS})
        # By application and host, each member's release and the generation at which it was started.
        self.current = {(app, host): ("r2", 1) for app in APPS for host in catalog()[app]["hosts"]}
        self.running = {member for member in self.current if member[1] not in off}
        self.holds = {host: Host(has_edge=host == EDGE) for host in "abd"}
        # What has followed the exchange of the data, in its order.
        self.images, self.followed = set(), []
        self.points, self.graph = [POINT], LIVE
        # The stores that the backup program is replacing, and the run that has the lock.
        self.at_work, self.lock, self.runs = [], "", 2
        self.is_checked, self.has_stopped = False, False
        # Hosts that answer no more, and those that have done so. No run can stop the members of the latter.
        self.silent, self.missed = set(), set()
        self.rolls_back = False
        # The data that the backup after the restore has saved.
        self.backed_up = {}

    @property
    def held(self):
        return {name for host in self.holds.values() for name in (*host.marks, *host.pages)}

    def is_fenced(self, app, host):
        return reconcile.why_fenced(self.desired.apps[app], host, *self.current[app, host])

    def serves(self):
        members = [member for member in self.current if member[1] not in self.off]
        return not self.held and all(member in self.running and not self.is_fenced(*member) for member in members)

    def advice(self):
        hosts = {host: Host.of(self.observed(host)) for host in self.holds if host not in self.off}
        return reconcile.advice(reconcile.reconcile(self.desired, hosts))

    def check(self):
        promise(self.lock or not self.at_work, "the lock is free while the restore goes on")
        for app, entry in APPS.items():
            is_held = app in self.held or not self.has_stopped
            promise(self.data[entry["uses"][0]] != HALF or is_held, f"{app} is not held on data that are not whole")
        for app, host in self.running:
            state = self.data[APPS[app]["uses"][0]]
            waits = app == "job" and (app in self.holds[host].marks or self.is_fenced(app, host))
            if not waits and host not in self.missed:
                promise(state != HALF, f"{app} runs on data that are not whole")
                if self.rolls_back and app in SHARING["apps"]:
                    is_back = self.current[app, host][0] == "r1"
                    promise(is_back == (state == RESTORED), f"{app} runs on the data of another release")

    def recover(self):
        """What an operator does before the next run: wait for the backup program, fix the cause, and free the lock."""
        self.complete()
        self.trouble, self.lock, self.silent = "", "", set()

    # The hosts

    def answer(self, call):
        promise(PASSWORD not in repr(call), "a login is in a command")
        promise(call.host not in self.off, "a host that is off was called")
        if call.module in ON_CONTROLLER:
            return {}
        if call.module:
            return getattr(self, f"do_{call.module.lstrip('_')}")(call.host, call.dry, **call.arguments) or {}
        if "platform-backup " in call.command:
            promise(call.host == BACKUP_HOST, "the backup program was called on another host")
            return self.program(shlex.split(call.command.partition("platform-backup ")[2]), call.given)
        return self.shell(call.host, call.command)

    def shell(self, host, command):
        if "restoring.json" in command:
            return printed({tier: {} for tier, state in self.data.items() if state == HALF})
        if command.startswith("docker image inspect"):
            self.images.add((host, command.split()[3]))
        elif stopped := re.search(r"(?:novacorrente\.tier=|platform-job-)(\w+)", command):
            promise(stopped[1] in self.holds[host].marks or host in self.missed, f"{stopped[1]} was stopped unmarked")
            self.running -= {(stopped[1], host)} if stopped[1] != "job" else set()
        return printed({}) if "recovery.json" in command else {}

    def do_rollout_lock(self, _host, _dry, state, desired=None, **_more):
        if state == "taken":
            self.runs += 1
            self.lock = f"r{self.runs}"
        if desired:
            self.desired = Desired.of(stored.newest(self.desired.as_dict(), desired))
        answer = {"since": self.runs, "run": self.lock}
        self.lock = "" if state == "released" else self.lock
        return {**answer, "desired": self.desired.as_dict()} if state == "taken" else answer

    def do_desired_state(self, host, dry, /, desired, closes=False, **_more):
        own = self.holds[host]
        for action in () if dry else reconcile.of_holds(Desired.of(desired), host, own, closes):
            if action.kind == reconcile.OPEN:
                own.marks.pop(action.name, None)
                own.pages.pop(action.name, None)
            elif action.kind == reconcile.CLOSE:
                promise(self.is_checked, "something was stopped before the check had passed")
                own.marks[action.name] = self.has_stopped = True
                own.pages.update({action.name: True} if own.has_edge else {})
        return {"observed": self.observed(host), "histories": {}}

    def observed(self, host):
        members = {}
        for app in (app for app in APPS if (app, host) in self.current):
            (release, started), runs = self.current[app, host], (app, host) in self.running
            members[app] = {"current": release, "running": [release] * runs, "is_up": runs, "stored": RELEASES}
            members[app]["started"] = {release: started}
        return {**dataclasses.asdict(self.holds[host]), "members": members}

    def do_release(self, host, _dry, state, tier, release="", generation=0, **_more):
        if state == "active":
            has_image = release == "r2" or (host, f"r/{tier}:{release}") in self.images
            promise(has_image, f"{host} lacks the image of {tier}")
            self.current[tier, host] = release, generation
            self.running.add((tier, host))
            self.followed.append(tier)
        images = {name: [f"r/{tier}:{name}"] for name in RELEASES}
        return {"state": "current", "current": self.current[tier, host][0], "release_images": images}

    def do_hook(self, _host, _dry, name, tier):
        if (name, tier) == ("restored", "neo4j"):
            promise(self.data["mongodb"] == RESTORED, "the graph was rebuilt from data that are not restored")
            self.graph = RESTORED
            self.followed.append(tier)

    def do_app_command(self, _host, _dry, key, **_more):
        self.followed.append(key)

    def do_app_gate(self, *_given, **_more):
        return PASS

    def do_say(self, *_given, **_more):
        """The histories follow the printed undo."""

    do_cleanup = do_diagnostics = do_journal = do_tasks = do_say

    # The backup program

    def program(self, words, given):
        if words[0] == "point":
            return self.point(json.loads(words[1].removeprefix("--request=")), given)
        if words[0] == "points":
            return printed({"mongodb": {"replays": True, "spans": [[0, 1]], "cuts": []}})
        if words[0] == "follow":
            self.is_checked = self.trouble != "damaged"
            return printed({"lines": [], "working": False, "problem": "" if self.is_checked else "WRONG"})
        if words[0] == "cancel":
            return {}
        tiers = [word for word in words if word in self.data]
        if words[0] == "after-restore":
            self.backed_up = {tier: self.data[tier] for tier in tiers}
            return printed({"lines": ["The restored data are backed up."]})
        self.log_in(tiers, given)
        if words[0] == "check" and self.trouble == "old":
            return failure("error: argument command: invalid choice: 'check'")
        if words[0] == "check":
            return printed(WORKING)
        if self.trouble in ("damaged", "no room"):
            return failure("Nothing was changed.")
        return self.replace(tiers) or {"stdout": "Restored.\n"}

    def point(self, request, given):
        if request["do"] in ("list", "check"):
            return printed({"points": self.points})
        self.log_in(request["point"]["data"], given)
        if request["do"] == "try":
            return printed(WORKING)
        if self.trouble in ("damaged", "no room"):
            return printed({"unchanged": "FULL"})
        aside = {**POINT, **request["aside"], "returned_to": request["point"]["name"]}
        self.points = [aside, *self.points]
        return self.replace(list(request["point"]["data"])) or printed({"undo": aside, "days": 14})

    def log_in(self, tiers, given):
        promise(json.loads(given or "{}") == dict.fromkeys(tiers, PASSWORD), "the backup program lacks its logins")

    def replace(self, tiers):
        """The work is complete once its answer has arrived, or an operator has waited for it."""
        for app, host in self.current:
            if host in self.off and APPS[app]["uses"][0] in tiers:
                promise(self.is_fenced(app, host), f"{app} would start on {host} when that returns")
        self.data.update(dict.fromkeys(tiers, HALF))
        self.at_work = tiers
        self.check()
        return failure("FAILED: partly restored") if self.trouble == "breaks" else None

    def complete(self):
        whole = self.at_work[:-1] if self.trouble == "breaks" else self.at_work
        self.data.update(dict.fromkeys(whole, RESTORED))
        self.at_work = []


class Attempt:
    """One run of a playbook. The ``fault`` comes at the call with the number ``at``."""

    def __init__(self, world, playbook, options, fault="", at=-1, in_check_mode=False):
        self.world, self.fault, self.at, self.calls, self.was_killed = world, fault, at, [], False
        platform = Platform(selected(catalog()), "", world.off)
        platform.variables.update(backup_home="/srv/backup", rollback_app="web")
        self.run, self.engine = platform.run, Playbook(platform, platform.tiers, platform.hosts, "a", probes=False)
        self.engine.lock_hosts = world.lock_hosts
        self.run.dry, world.rolls_back = in_check_mode, playbook == "roll_back"
        data = Stores(catalog(), Options(confirm="test", to="newest", **options), {"web": SHARING}, world.off)
        played = self.engine.play("rollback with data" if world.rolls_back else "restore", data)
        try:
            due = list(advance(Branch(played), None, lambda _news: 0))
            while due:
                branch, call = due.pop(0)
                due += advance(branch, self.make(call), lambda _news: 0)
        except Killed:
            self.was_killed = True

    def make(self, call):
        world, fault = self.world, self.fault if len(self.calls) == self.at else ""
        self.calls.append(call)
        if fault == "kill":
            raise Killed
        if fault == "drop" or call.host in world.silent:
            return dict(LOST)
        if fault == "fail":
            return failure("It has failed.")
        if self.run.dry and call.command and not call.reads:
            return {}
        answer = world.answer(call)
        if fault == "hang":
            world.silent.add(call.host)
            world.missed.add(call.host)
        if not fault and "platform-backup " in call.command:
            world.complete()
        world.check()
        if fault == "kill after":
            raise Killed
        return dict(LOST) if fault else answer


def with_every_fault(playbook, options, trouble="", off=()):
    """Each run is repeated once its cause is removed. Returns the number of runs with a fault."""
    count = len(Attempt(World(trouble, off), playbook, options).calls)
    for at in range(count):
        for fault in FAULTS:
            world = World(trouble, off)
            try:
                check_ending(world, Attempt(world, playbook, options, fault, at), options)
                check_repetition(world, playbook, options)
            except AssertionError as broken:
                broken.add_note(f"{fault} at call {at}, {Attempt(World(trouble, off), playbook, options).calls[at]}")
                raise
    return count * len(FAULTS)


def is_restored(world, options):
    return all(world.data[tier] == RESTORED for tier in options.get("tier", "mongodb").split(","))


def check_ending(world, made, options):
    if made.was_killed:
        return
    if made.run.succeeded():
        promise(is_restored(world, options), "success without the data")
        promise(world.serves() or made.engine.warnings, "visitors are kept out although all is whole")
    if world.held:
        promise(made.run.problems() or made.engine.warnings, "nobody is told of the hold")


def check_repetition(world, playbook, options):
    world.recover()
    again = Attempt(world, playbook, options)
    is_done = any("already" in problem for problem in again.run.problems())
    # Once the data are whole, the site opens. What has not started then is left to a deployment.
    needs_deploy = not again.run.succeeded() and not world.held and world.advice() == [("deploy",)]
    promise(again.run.succeeded() or is_done or needs_deploy, f"the repeated run has failed: {again.run.problems()}")
    promise(is_restored(world, options), "the data are not back")
    promise(world.graph == world.data["mongodb"] or needs_deploy, "the graph does not follow the data")
    promise(world.serves() or needs_deploy, "visitors are kept out although all is whole")
    promise(not world.lock, "the lock stays")
