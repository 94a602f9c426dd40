# SPDX-License-Identifier: GPL-3.0-or-later
"""Random histories of operations on one platform, and the promises that have to hold after each.

    python tests/standins/histories.py FIRST_SEED COUNT [PLATFORM]

A step is likely when the state invites it. A history that breaks a promise is shrunk, and printed.
The PLATFORM `lives` draws histories with a first deployment, a growth or a recovery. Without a PLATFORM, every
tenth history is one of those.
"""

import collections
import contextlib
import copy
import dataclasses
import datetime
import functools
import logging
import os
import random
import re
import shutil
import sys
import tempfile
import time
from unittest import mock

from history_backups import STORE, Backups
from history_hosts import CRASHES, ERRS, HALF, MIGRATES, Host
from history_runs import GRAPH, Attempt, Checkout, Fault
from simulated_hosts import Broken, promise

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._desired import holds, reconcile, stored
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import holder
from ansible_collections.novacorrente.platform.programs.watch import peers

# The hosts, and those of each application. An applier fills a graph that follows from the data.
PLATFORMS = {
    "one host": ("a", {"web": "a"}),
    "one host with a graph": ("a", {"web": "a", "applier": "a"}),
    "three hosts": ("abc", {"web": "abc"}),
    "three hosts with a job": ("abc", {"web": "ab", "job": "c"}),
    "three hosts with a graph": ("abc", {"web": "bc", "applier": "abc"}),
}
# A seed chooses among these. Tests know seeds by their faults, so a further platform has to be asked for by name.
DRAWN = list(PLATFORMS)
SINGLETON = "three hosts with a singleton"
PLATFORMS[SINGLETON] = "abc", {"web": "bc", "beat": "ab"}
# After the name of a platform: its hosts are empty. In place of that name: any platform, with the steps of LIFE.
EMPTY, LIVES = ", empty", "lives"
PLACES = {"web": ("ab", "bc", "abc"), "job": ("a", "b", "c"), "beat": ("a", "c", "ab", "bc", "abc")}
BAD = (CRASHES, ERRS, HALF)
UNSAVED = ("failing", "skipped", "slow")
INVITED = {"off": ("release", "rollback"), "rollback": ("on", "teammate"), "on": ("deploy", "data"), "data": ("undo",)}
INVITED["import"] = ("undo",)
UNDO = r"corrente (rollback \S+ --with-data --point \S+|restore \S+ --point \S+|db import .* --host-file \S+)"
# The calls at which a fault strikes. The empty word stands for any call.
WORDS = ("", "", "record", "record", "active", "retired", "proven", "proven", "desired_state", "novacorrente.tier")
WORDS += ("restored", "platform-backup", "say")
# The steps that build hosts, each with about as many calls as it makes for one host.
LIFE = {"first": 46, "grow": 50, "recovery": 100}
LIFE_WORDS = ("", "", "", "tasks", "tasks", "record", "active", "proven")
RECOVERY_WORDS = ("recovery.json", "ls -d", "held", "platform-backup")
# How often each step was drawn.
TAKEN = collections.Counter()


@dataclasses.dataclass(frozen=True)
class Step:
    """``seed`` orders its calls."""

    name: str
    detail: str = ""
    fault: Fault | None = None
    seed: int = 0

    def __str__(self):
        fault = self.fault
        struck = f"/{fault.kind} {'after' if fault.after else 'before'} {fault.word} {fault.number}" if fault else ""
        return f"{self.name} {self.detail}".strip() + struck


class World:
    was_lost = False

    def __init__(self, platform, folder):
        names, placement = PLATFORMS[platform]
        self.owner, self.now, self.runs = f"{os.getuid()}:{os.getgid()}", 2e9, 0
        self.folder, self.hosts = folder, {name: Host(self, name, f"{folder}/{name}") for name in names}
        # The step of LIFE that has to be repeated before the platform serves.
        self.unfinished = "first"
        self.backups, self.graphs = Backups(), dict.fromkeys(names, 0)
        # The operator's inventory, and the last versions in it that were not bad.
        self.placement, self.versions = dict(placement), dict.fromkeys(placement, "v0")
        self.good = dict(self.versions)
        # The writes that were acknowledged, and the commands that were printed to undo something.
        self.writes, self.undos = [], []
        # By host and container, the epoch of the data on which a run has last started it.
        self.started = {}
        # The seconds that runs have waited for a host to stop its singleton.
        self.waited = 0
        # What the last run has left: its advice, and the versions that it has withdrawn.
        self.advice, self.withdrawn = [], None
        # The last printed undo of a rollback with data, and the version that has written what it brings back.
        self.undone = None
        # The model knows these only as long as no fault has left a run's end open. They are the versions that should
        # run, and the versions of the attempts at the last release.
        self.known, self.attempted = None, None

    # What the hosts and the runs ask

    def tick(self):
        self.now += 1
        return self.now

    def new_holder(self):
        self.runs += 1
        who = {"machine": "laptop", "pid": self.runs, "pid_started": 0, "user": "ana", "controller": "laptop"}
        return {"run": f"run-{self.runs:04}", "holder": who}

    def has_fresh_graph(self, host):
        return self.graphs[host] == self.backups.epoch

    def has_started(self, host, container):
        promise(any(STORE in each.services for each in self.hosts.values()), f"{container.tier} has no store yet.")
        self.started[host, container.project] = self.backups.epoch

    def can_lose_host(self):
        return len(self.on) == 3

    def hear(self, lines):
        self.undos += re.findall(UNDO, "\n".join(lines))

    def reports_of(self, _settings, names):
        return {name: {"desired": stored.read(self.hosts[name].root)} for name in names if self.hosts[name].is_on}

    def heal(self):
        for host in self.on if len(self.hosts) > 1 else ():
            if host.is_set_up:
                host.heal()

    # The model

    @property
    def on(self):
        return [host for host in self.hosts.values() if host.is_on]

    def running(self):
        return {app: {each.version for host in self.on for each in host.running(app)} for app in self.placement}

    def ticking(self):
        """Returns the hosts on which the singleton's command runs."""
        return [host.name for host in self.on if any(each.ticks for each in host.running("beat"))]

    def lacking(self):
        """Returns the members of the edge and the databases that do not run on the hosts that are on."""
        tiers = ["edge", STORE, *([GRAPH] if "applier" in self.placement else [])]
        return [f"{host.name} lacks {tier}" for host in self.on for tier in tiers if tier not in host.services]

    def faults(self, idle=(), removes=True):
        """Returns what is wrong on the hosts that are on, without a look at the record."""
        found = [f"{app} runs {sorted(versions)}" for app, versions in self.running().items() if len(versions) > 1]
        for host in self.on:
            found += [f"{host.name} holds an application"] * host.is_held()
            for app, hosts in self.placement.items():
                own = [each for each in host.containers.values() if each.tier == app]
                if app in idle and not host.running(app):
                    continue
                if host.name in hosts and [host.is_healthy(each) for each in own] != [True]:
                    found.append(f"{app} on {host.name} has not exactly one healthy container")
                elif removes and host.name not in hosts and host.running(app):
                    found.append(f"{app} runs on {host.name} too")
        found += self.lacking() if removes else []
        can_tick = any(host.name in self.placement.get("beat", "") for host in self.on)
        if can_tick and "beat" not in idle and not self.ticking():
            found.append("beat runs nowhere")
        return found + ["the data are half replaced"] * self.backups.is_half

    def status(self):
        """Returns the commands that `corrente status` advises, as plugin_utils/_health/verdict.py finds them."""
        reports = {host.name: host.status() for host in self.on}
        found = reconcile.advice(reconcile.from_reports(reports, self.placement))
        for host in self.on:
            for app in (app for app, hosts in self.placement.items() if host.name in hosts):
                own = [each for each in host.containers.values() if each.tier == app]
                if not (own and all(map(host.is_healthy, own))):
                    return found or [("deploy",)]
        return found or [("deploy",)] * bool(self.lacking())

    def data_of(self, undo):
        word = undo.split()[-1]
        if undo.startswith("db"):
            return self.backups.dumps[undo.split()[-3], word]
        return self.backups.of_point(word) if undo.startswith("rollback") else self.backups.at(self.backups.undo[word])

    # The promises

    def check_members(self):
        """After each call. A job only has a container that waits, and its marks keep it from running."""
        promise(len(self.ticking()) <= 1, f"The singleton runs on {self.ticking()}.")
        for host in self.on:
            for each in host.containers.values():
                promise(not self.backups.is_lost, f"{each.tier} serves on {host.name} before its data are back.")
                if each.runs and each.tier != "job" and host.name in self.placement[each.tier]:
                    is_announced = self.started[host.name, each.project] == self.backups.epoch
                    is_whole = not self.backups.is_half
                    promise(is_announced and is_whole, f"{each.tier} serves on data of another epoch on {host.name}.")

    def check_status(self):
        faults, advice = self.faults(), self.status()
        # Only the record shows that a repeated recovery was interrupted while the applications serve.
        # That recovery also rebuilds the graph again, so the record calls it stale until then.
        if self.unfinished == "recovery" and (("recover",) in advice or self.rebuilds_after_recovery()):
            return
        promise(bool(faults) == bool(advice), f"status advises {advice}, and the model has the faults {faults}.")

    def rebuilds_after_recovery(self):
        """Tells whether a recovery's own rebuild of the graph is all that the record has left to do."""
        reports = {host.name: host.status() for host in self.on}
        left = {action.kind for action in reconcile.from_reports(reports, self.placement)}
        begun = [each["command"] for report in reports.values() for each in report["desired"].get("operations", ())]
        return left == {reconcile.REBUILD} and ["recover"] in begun

    def check_writes(self):
        kept = self.backups.data.union(*map(self.data_of, self.undos))
        promise(kept >= set(self.writes), "A write is neither live, nor does a printed undo bring it back.")

    # The steps

    def take(self, step):
        """A step that the state does not allow does nothing, so any part of a history is a history."""
        if self.allows(step.name):
            getattr(self, f"do_{step.name}")(step)
        self.heal()
        self.check_members()
        self.check_status()

    def allows(self, name):
        if not self.unfinished:
            return name not in ("first", "recovery")
        if name == "deploy" and self.unfinished == "recovery":
            # Before the recovery has marked the applications, nothing tells these hosts from a new platform.
            return not self.backups.is_lost or self.placement.keys() <= self.marked()
        return name in (self.unfinished, "write", "on") or (name, self.unfinished) == ("loss", "recovery")

    def marked(self):
        return {name for host in self.on for name in self.placement if os.path.exists(f"{host.root}/held/{name}")}

    def attempt(self, step, playbook, *given, versions=None, origin="operator", must_succeed=False, **options):
        inventory = functools.partial(Checkout, self, dict(versions or self.versions), origin, **options)
        must_succeed = must_succeed and not self.backups.trouble
        quick = bool(step.seed % 2)
        made = Attempt(self, functools.partial(inventory, quick=quick), random.Random(step.seed), step.fault)
        made.drive(getattr(made, playbook)(*given))
        self.backups.trouble, self.advice = "", [] if made.was_killed else made.run.record.advice
        self.withdrawn = None
        if made.has_struck or not (made.succeeded or playbook == "deploy"):
            self.known = None
        if made.has_struck or playbook != "deploy":
            self.attempted = None
        if made.succeeded:
            # A run only warns of a stopped member if it is about other applications, and of one to remove.
            deploys = playbook in ("deploy", "recover")
            left = self.faults(idle=self.placement.keys() - made.checkout.tiers.keys(), removes=deploys)
            # Only a deployment moves a singleton, and only off a host that was off when it began.
            if "beat runs nowhere" in left and (not deploys or made.has_struck):
                promise(any("beat " in each for each in made.engine.warnings), "Nobody is told of the singleton.")
                left.remove("beat runs nowhere")
            # A member that lacks the release is left to a deployment, and the run has to say so.
            if made.run.record.left and (playbook != "deploy" or made.has_struck):
                said = " ".join(made.engine.warnings)
                promise(self.advice and "Left to do" in said, "Nobody is told what is left to do.")
                promise(self.running()["web"], "A run has succeeded, and no member serves.")
                left = [each for each in left if each.partition(" ")[0] not in said]
            promise(not left, f"A run has succeeded, and {left}.")
            is_known = all(self.running().values()) and (self.known or playbook not in ("restore", "import_dump"))
            self.known = self.running() if is_known and (self.known or playbook != "roll_back") else None
        elif must_succeed and not made.has_struck:
            raise Broken(f"A run without a fault has failed: {made.run.problems()}")
        return made

    def is_whole(self):
        return len(self.on) == len(self.hosts) and not self.faults()

    def do_first(self, step):
        made = self.attempt(step, "deploy", must_succeed=len(self.on) == len(self.hosts))
        self.unfinished = "" if made.succeeded else "first"

    def do_grow(self, step):
        """Edits the inventory as `corrente grow` does, and deploys. Any later deployment is its repetition."""
        if len(self.hosts) > 1:
            return
        was_whole = self.is_whole()
        for name in "bc":
            self.hosts[name], self.graphs[name] = Host(self, name, f"{self.folder}/{name}"), self.backups.epoch
        self.placement, self.attempted = dict.fromkeys(self.placement, "abc"), None
        made = self.attempt(step, "deploy", must_succeed=was_whole)
        promise(not was_whole or made.has_served, "The platform has not served throughout its growth.")

    def do_loss(self, step):
        """All hosts are replaced by empty ones. The backup directory is kept."""
        self.backups.lose()
        # The copies that imports have saved are not backed up.
        self.was_lost, self.undos = True, [each for each in self.undos if not each.startswith("db")]
        for host in self.hosts.values():
            host.erase()
            host.is_on, self.graphs[host.name] = True, self.backups.epoch
        # The record may have had an undo that was not printed yet.
        kept = self.backups.newest.union(*map(self.data_of, self.undos))
        self.writes = [each for each in self.writes if each in kept]
        self.unfinished, self.known, self.attempted = "recovery", None, None
        self.advice, self.withdrawn, self.undone = [], None, None
        # Half of the operators try a deployment first.
        if step.seed % 2:
            made = self.attempt(step, "deploy")
            promise(not any(host.members() for host in self.hosts.values()), "A store has started empty.")
            promise("`corrente recover`" in " ".join(made.run.problems()), "Nobody is told of the recovery.")

    def do_recovery(self, step):
        backups = self.backups
        backups.trouble, was_back, epoch, data = step.detail, not backups.is_lost, backups.epoch, backups.newest
        made = self.attempt(step, "recover", must_succeed=len(self.on) == len(self.hosts))
        promise(not was_back or backups.epoch == epoch, "A repeated recovery has replaced data that were back.")
        if made.succeeded:
            promise(not backups.is_lost and backups.data >= data, "A recovery has succeeded without the data.")
            promise(backups.recovery is None or made.has_struck, "recovery.json stays after the recovery.")
        # No order of calls helps an operator whose run is killed between the last change and the report.
        if made.succeeded or (made.was_killed and backups.recovery is None and not backups.is_lost):
            self.unfinished = ""

    def do_release(self, step):
        """The ``detail`` is the kind of version. Half of the releases are of all applications."""
        for app in self.versions if step.seed % 4 < 2 else ["web"]:
            self.versions[app] = f"v{self.runs}{step.detail if app == 'web' else ''}"
        version, is_bad, known, was_whole = self.versions["web"], step.detail in BAD, self.known, self.is_whole()
        self.good = self.good if is_bad else dict(self.versions)
        failed = {each for each in self.attempted or () if each.endswith(BAD)}
        is_followed = known and self.attempted is not None and was_whole
        made = self.attempt(step, "deploy", must_succeed=was_whole and not is_bad)
        is_followed = is_followed and not made.has_struck
        self.attempted = {version, *(failed if failed == self.attempted else ())} if is_followed else None
        promise(not (is_bad and made.succeeded), "A bad release has succeeded.")
        if step.detail == HALF and not made.has_struck and version in self.backups.data:
            said = "".join(made.run.problems())
            promise("rollback web --with-data" in said and "sets aside" in said, "Nobody is told of the migration.")
        if made.succeeded:
            promise(self.running()["web"] == {version}, "A deployment has left another version.")
        elif is_bad and was_whole and known and not made.has_struck:
            promise(self.running() == known and not self.faults(), "A bad release was not rolled back.")
        self.versions = dict(self.good)

    def do_unsaved(self, step):
        """A migration while backups are `failing` or `slow`. With `skipped` they fail, and the operator goes on."""
        self.backups.point_trouble = "slow" if step.detail == "slow" else "failing"
        if step.detail == "slow":
            self.do_release(dataclasses.replace(step, detail=MIGRATES))
        else:
            self.release_without_point(step, skips=step.detail == "skipped")
        self.backups.point_trouble = ""

    def release_without_point(self, step, skips):
        data, running, was_whole = self.backups.data, self.running(), self.is_whole()
        self.versions["web"] = version = f"v{self.runs}{MIGRATES}"
        made = self.attempt(step, "deploy", must_succeed=was_whole and skips, recovery_point_skip=skips)
        if skips:
            self.good, self.attempted = dict(self.versions), None
            return
        promise(self.backups.data == data and not made.succeeded, "A migration has run while backups were failing.")
        promise(version not in self.running()["web"], "A release has started without its recovery point.")
        if was_whole and not made.has_struck:
            promise(self.running() == running and "FULL" in made.run.problems()[0], "The refusal lacks its cause.")
        self.versions = dict(self.good)

    def do_deploy(self, step):
        points = len(self.backups.points)
        catches_up = self.known == self.running() == {app: {version} for app, version in self.versions.items()}
        self.attempt(step, "deploy", must_succeed=self.is_whole())
        promise(not catches_up or len(self.backups.points) == points, "A host that catches up has made a point.")
        self.attempted = self.attempted if catches_up else None

    def do_place(self, step):
        app, hosts = step.detail.split()
        if app in self.placement and len(self.hosts) > 1:
            was_whole = self.is_whole()
            self.placement[app], self.attempted = hosts, None
            self.attempt(step, "deploy", must_succeed=was_whole)

    def do_rollback(self, step):
        known = self.known
        made = self.attempt(step, "roll_back", only="web")
        if made.succeeded and known:
            promise(self.running()["web"] != known["web"], "A rollback has succeeded, and the same version runs.")
            self.withdrawn = {app: min(versions) for app, versions in known.items()}
        self.write_back(made)

    def write_back(self, made):
        """As `corrente rollback` does, unless it is killed."""
        for app, versions in () if made.was_killed else self.running().items():
            if len(versions) == 1 and not min(versions).endswith(BAD):
                self.versions[app] = self.good[app] = min(versions)

    def do_data(self, step):
        self.backups.trouble, known, attempted, undos = step.detail, self.known, self.attempted, len(self.undos)
        made = self.attempt(step, "roll_back_data", "", must_succeed=self.is_whole() and bool(attempted))
        if known and len(self.undos) == undos + 1:
            self.undone = self.undos[-1], known["web"]
        if made.succeeded and attempted:
            promise(not self.backups.data & attempted, "The data still have the migration of an attempt.")
            promise(not self.running()["web"] & attempted, "The data are rolled back, and the release is not.")
        self.write_back(made)

    def do_undo(self, step):
        if not self.undos:
            return
        undo = self.undos[-1]
        made = self.command(step, undo.split())
        if made.succeeded and self.undone and self.undone[0] == undo:
            promise(self.running()["web"] == self.undone[1], "The undo has started another release than it set aside.")

    def do_restore(self, step):
        self.backups.trouble = step.detail
        moment = random.Random(step.seed).choice(list(self.backups.log))
        written = datetime.datetime.fromtimestamp(moment, datetime.UTC).isoformat()
        self.attempt(step, "restore", restore_to=written, must_succeed=self.is_whole())

    def do_import(self, step):
        """Imports a dump of an earlier moment, which came through a pipe. It has to work with a host off too."""
        chance, backups = random.Random(step.seed), self.backups
        backups.trouble, place = step.detail, (chance.choice(self.on).name, f"/proc/{self.runs}")
        backups.dumps[place] = backups.log[chance.choice(list(backups.log))]
        self.import_dump(step, *place, must_succeed=not self.faults())
        backups.dumps.pop(place)

    def import_dump(self, step, host, path, **options):
        backups, trouble, was_healthy = self.backups, self.backups.trouble, not self.faults()
        data, writes, epoch, undos = backups.data, len(self.writes), backups.epoch, len(self.undos)
        made = self.attempt(step, "import_dump", host, path, **options)
        meanwhile = set(self.writes[writes:])
        if made.succeeded:
            promise(backups.data - meanwhile == backups.dumps[host, path], "An import has not brought its dump.")
        if made.succeeded and was_healthy:
            saved = self.data_of(self.undos[-1]) if len(self.undos) > undos else set()
            promise(saved - meanwhile == data, "The undo of an import has other data than it has replaced.")
            promise(meanwhile <= saved | backups.data, "A write during an import is in neither state.")
        if trouble not in ("", "breaks") and was_healthy and not made.has_struck:
            promise(backups.epoch == epoch and not self.faults(), "An import that failed early has left a change.")
        return made

    def do_teammate(self, step):
        """From a clone that has the inventory from before the rollback."""
        if withdrawn := self.withdrawn:
            self.attempt(step, "deploy", versions=withdrawn, origin="teammate")
            promise(withdrawn["web"] not in self.running()["web"], "A stale clone has brought the release back.")

    def do_advice(self, step):
        if words := next(iter(self.advice or self.status()), None):
            self.command(step, words)

    def command(self, step, words):
        if words[0] == "db":
            return self.import_dump(step, words[-3], words[-1])
        if words[0] == "restore":
            return self.attempt(step, "restore", **{words[2].replace("--", "restore_"): words[3]})
        if words[0] != "rollback":
            return self.attempt(step, "deploy", resume_apps="all" if "resume_apps=all" in words else None)
        playbook = ("roll_back_data", words[-1]) if "--point" in words else ("roll_back",)
        made = self.attempt(step, *playbook, only="" if "--point" in words else words[1])
        self.write_back(made)
        return made

    def do_reinstall(self, step):
        """One host of a healthy platform is replaced by an empty one. The stores' other members have the data."""
        if len(self.hosts) > 1 and self.is_whole():
            self.hosts[step.detail].erase()
            self.graphs[step.detail], self.attempted = self.backups.epoch, None
            self.attempt(step, "deploy", versions=self.good, must_succeed=True)

    def do_off(self, step):
        if self.can_lose_host():
            self.hosts[step.detail].is_on = False

    def do_on(self, _step):
        for host in self.hosts.values():
            if not host.is_on:
                host.boot()
                self.check_members()

    def do_write(self, _step):
        for host in self.on:
            host.enter()
            if "web" not in holds.pages(host.root) and self.running()["web"]:
                self.acknowledge()
                return

    def acknowledge(self):
        self.writes.append(self.tick())
        self.backups.change({*self.backups.data, self.writes[-1]})

    def recover(self):
        """With all hosts on again, the advice has to lead to health."""
        self.take(Step("on"))
        if self.unfinished:
            self.take(Step(self.unfinished))
        self.advice, typed = [], []
        while (advice := self.status()) and len(typed) < 2:
            typed.append(advice[0])
            self.take(Step("advice"))
            self.advice = []
        promise(not self.faults(), f"After {typed}, the faults {self.faults()} are left.")
        self.check_writes()


def next_step(world, last, chance):
    """Returns a step that the state invites."""
    is_off, has_three = len(world.on) < len(world.hosts), len(world.hosts) > 1
    weights = {"release": 5, "rollback": 2, "data": 3, "restore": 1.5, "write": 3, "deploy": 1}
    weights.update(undo=4 * bool(world.undos), teammate=4 * bool(world.withdrawn), advice=3 * bool(world.advice))
    weights.update(off=4 * (has_three and not is_off), on=7 * is_off, place=1 * has_three)
    for name in INVITED.get(last, ()):
        weights[name] *= 4
    name, detail = chance.choices(list(weights), list(weights.values()))[0], ""
    if name == "release":
        detail = chance.choice(("", "", MIGRATES, MIGRATES, *BAD))
    elif name in ("data", "restore"):
        detail = chance.choice(("", "", "", "", "", "", "refused", "breaks"))
    elif name == "off":
        detail = chance.choice("abc")
    elif name == "place":
        app = chance.choice([app for app in world.placement if app in PLACES])
        detail = f"{app} {chance.choice(PLACES[app])}"
    fault = None
    if name not in ("write", "off", "on") and chance.random() < 0.4:
        word = chance.choice(WORDS)
        number = chance.randrange(len(world.hosts) * (25 if not word else 4 if word in ("record", "desired_state") else 2))
        fault = Fault(chance.choice(("kill", "kill", "lose", "drop")), word, number, chance.random() < 0.5)
    seed = chance.randrange(2**16)
    # By the step's seed, so that the draws of all other steps stay as tests know them.
    if (name, detail) == ("release", MIGRATES) and seed % 8 < len(UNSAVED):
        name, detail = "unsaved", UNSAVED[seed % 8]
    if name in ("deploy", "place") and has_three and seed % 3 == 0:
        name, detail = "reinstall", "abc"[seed // 3 % 3]
    if name == "restore" and seed % 3:
        name, detail = "import", detail or ("bad dump", "full", *[""] * 10)[seed // 3 % 12]
        if fault and fault.word in ("platform-backup", "restored", "proven"):
            fault = dataclasses.replace(fault, word="platform-run", number=seed // 3 % 4)
    return Step(name, detail, fault, seed)


def next_in_life(world, last, chance):
    """Returns a step of LIFE or the loss of all hosts, where the state invites one, or else any other."""
    if world.unfinished:
        weights = {world.unfinished: 4, "on": 12 * (len(world.on) < len(world.hosts))}
        weights.update(write=4 * (last == "recovery"), deploy=2 * (last == "recovery"))
    else:
        weights = {"": 4, "grow": 4 * (len(world.hosts) == 1), "loss": 2 * (last != "recovery")}
    name, fault = chance.choices(list(weights), list(weights.values()))[0], None
    if not name:
        return next_step(world, last, chance)
    if name in LIFE and chance.random() < 0.75:
        word, count = chance.choice(LIFE_WORDS + RECOVERY_WORDS * (name == "recovery")), len(world.hosts)
        most = {"": LIFE[name], "tasks": LIFE[name] // 10}.get(word, 4) * (3 if name == "grow" else count)
        kind = chance.choice(("kill", "kill", "fail", "lose", "drop"))
        fault = Fault(kind, word, chance.randrange(most), kind != "fail" and chance.random() < 0.5)
    detail = chance.choice(("",) * 8 + ("refused", "breaks")) if name == "recovery" else ""
    return Step(name, detail, fault, chance.randrange(2**16))


@contextlib.contextmanager
def laboratory():
    """Gives a function that makes a platform, EMPTY or after two releases. Files are in memory if possible."""
    current, ready = {}, {}

    def new_world(platform):
        shutil.rmtree(f"{folder}/now", ignore_errors=True)
        os.mkdir(f"{folder}/now")
        if platform.endswith(EMPTY):
            current["world"] = World(platform.removesuffix(EMPTY), f"{folder}/now")
            return current["world"]
        if platform not in ready:
            world = current["world"] = World(platform, f"{folder}/now")
            world.take(Step("first"))
            world.attempted = set()
            for step in (Step("write"), Step("release", MIGRATES), Step("write")):
                world.take(step)
            ready[platform] = world, shutil.move(f"{folder}/now", f"{folder}/{len(ready)}")
        files = ready[platform][1]
        shutil.copytree(files, f"{folder}/now", symlinks=True, copy_function=shutil.copy, dirs_exist_ok=True)
        current["world"] = copy.deepcopy(ready[platform][0])
        return current["world"]

    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory(dir="/dev/shm" if os.access("/dev/shm", os.W_OK) else None))
        replaced = {
            (time, "time"): lambda: current["world"].tick(),
            (peers, "reports_of"): lambda *given: current["world"].reports_of(*given),
            (os, "fsync"): lambda _descriptor: None,
            # Whoever held the lock before a new run is dead, or the operator has released it.
            (holder, "is_gone"): lambda _holder: True,
            (holder, "notes_directory"): lambda: f"{folder}/now",
            (docker, "run"): docker.run,
            (holds, "HELD"): holds.HELD,
        }
        for (place, name), value in replaced.items():
            stack.enter_context(mock.patch.object(place, name, value))
        logging.disable(logging.WARNING)
        stack.callback(logging.disable, logging.NOTSET)
        yield new_world


def failure_of(new_world, platform, steps):
    """Returns the promise that these steps break, or nothing. ``steps`` may be a function that gives each step."""
    world = new_world(platform)
    try:
        for step in steps(world) if callable(steps) else steps:
            world.take(step)
        world.recover()
    except Broken as broken:
        return str(broken)
    return ""


def shrunk(fails, steps):
    """Leaves out steps and faults for as long as the history ``fails``."""
    for place in reversed(range(len(steps))):
        shorter = steps[:place] + steps[place + 1 :]
        simpler = [*steps[:place], dataclasses.replace(steps[place], fault=None), *steps[place + 1 :]]
        for tried in (shorter, simpler):
            if tried != steps and fails(tried):
                return shrunk(fails, tried)
    return steps


def try_seed(new_world, seed, platform=""):
    """Returns the shortest form of the seed's history and the promise that it breaks, or nothing."""
    chance, taken = random.Random(seed), []
    platform = platform or LIVES * (seed % 10 == 9)
    draw = next_in_life if platform == LIVES else next_step
    if platform == LIVES:
        platform = chance.choice([*PLATFORMS, *DRAWN[:2]]) + chance.choice(("", "", EMPTY))
    platform = platform or chance.choice(DRAWN)

    def steps(world):
        for _number in range(chance.randint(4, 9)):
            taken.append(draw(world, taken[-1].name if taken else "", chance))
            yield taken[-1]

    broken = failure_of(new_world, platform, steps)
    TAKEN.update(step.name for step in taken)
    if not broken:
        return ""
    fails = functools.partial(failure_of, new_world, platform)
    shortest = shrunk(fails, taken)
    return f"Seed {seed}, {platform}: {'; '.join(map(str, shortest))}\n    {fails(shortest)}"


def failures(seeds, platform=""):
    with laboratory() as new_world:
        yield from filter(None, (try_seed(new_world, seed, platform) for seed in seeds))


if __name__ == "__main__":
    first, count = map(int, sys.argv[1:3])
    found = 0
    for failure in failures(range(first, first + count), *sys.argv[3:]):
        found += 1
        print(failure, flush=True)
    print("Steps:", ", ".join(f"{number} {name}" for name, number in TAKEN.most_common()))
    print(f"{found} of {count} histories have failed. {count * 60 / time.process_time():.0f} a processor minute.")
    sys.exit(bool(found))
