# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the turns that bring members in line with the record: rebuilding derived data, starting, and stopping. Pure."""

from __future__ import annotations

import typing as t

from ....module_utils._desired import reconcile
from ....module_utils._desired.model import RESTORE, App, Member, Operation, ReleaseSet
from ....module_utils._gate.contract import AFTER, FINAL
from ..model import OLDER, RESTART, Entry, Part, Subject, Tiers, Turn
from ..run.state import DONE, Run
from ..steps import steps
from ..steps.steps import Step
from . import parallel, release


def turn(tier: str, part: Part, hosts: t.Iterable[str], taken: list[Step], always: t.Sequence[Step] = ()) -> Turn:
    return Turn(RESTART, tier, list(hosts), [steps.Lock(), *taken], part=part, always=always)


def member_of(run: Run, name: str, host: str) -> Member:
    return run.record.observed[host].members.get(name, Member()) if host in run.record.observed else Member()


def waits_for_rebuild(run: Run, name: str, host: str) -> bool:
    """Tells whether a member fills derived data that are stale. It would never get healthy on them."""
    tier = run.catalog[name]["part_of"]
    return bool(tier) and host in run.desired.stale.get(tier, ())


# Derived data


def rebuilds(run: Run, tiers: t.Iterable[str]) -> list[Turn]:
    """Returns the turns that empty the stale members of these tiers, on the hosts that answer."""
    found = []
    for tier in tiers:
        hosts = [host for host in run.desired.stale.get(tier, ()) if host in run.record.observed]
        if tier in run.catalog and (hosts := [host for host in run.catalog[tier]["hosts"] if host in hosts]):
            found.append(turn(tier, Part.REBUILT, hosts, release.hook(steps.Restored, run.catalog[tier])))
    return found


def needed_by_plan(run: Run) -> list[str]:
    """Returns the stale tiers that a deployment is about, or that one of its applications fills."""
    filled = {run.catalog[tier]["part_of"] for tier in run.plan["tiers"]}
    return [tier for tier in run.desired.stale if tier in run.plan["tiers"] or tier in filled]


def refills(run: Run) -> list[Turn]:
    """Returns the turns that wait until the emptied members have their data again."""
    found = []
    for tier, entry in run.catalog.items():
        hosts = [host for host in entry["hosts"] if run.outcomes.get((Subject(tier, Part.REBUILT), host)) == DONE]
        if hosts and (taken := release.hook(steps.Refilled, entry)):
            found.append(turn(tier, Part.FILLED, hosts, taken))
    return found


# Starting


def for_visitors(catalog: Tiers) -> list[str]:
    """Returns the applications that answer requests or fill a store, and those that `order` puts before them."""
    apps = {name: entry for name, entry in catalog.items() if entry["kind"] == "application"}
    needed = [name for name, entry in apps.items() if entry["ports"] or entry["remote"] or entry["part_of"]]
    needed += [name for name, entry in apps.items() if entry["routes"] or entry["clients"]]
    last = max((apps[name]["order"] for name in needed), default=0)
    return [name for name, entry in apps.items() if name in needed or entry["order"] < last]


def set_to_start(run: Run, name: str, app: App) -> ReleaseSet | None:
    """Returns the set that all members had, or else the last known good one."""
    seen = {host: member_of(run, name, host) for host in run.present(name)}
    current = {host: [member.current] for host, member in seen.items() if member.current}
    if any(member.switching for member in seen.values()):
        current = {}
    return reconcile.common_set(app, current) or next(iter(app.allowed), None)


def releases_to_start(run: Run, name: str) -> dict[str, str]:
    """Returns by host the release of each member that can start. One that lacks it waits for a deployment."""
    app = run.desired.apps.get(name)
    chosen = set_to_start(run, name, app) if app else None
    found = {}
    for host in run.present(name) if chosen else ():
        wanted = chosen.releases.get(host, "") if chosen else ""
        if wanted in member_of(run, name, host).stored and not waits_for_rebuild(run, name, host):
            found[host] = wanted
    return found


def has_to_start(run: Run, operation: Operation, name: str, host: str) -> bool:
    """Tells whether to start a member. One that was not stopped is left alone, unless it may remember the old data."""
    member = member_of(run, name, host)
    is_fenced = bool(reconcile.fenced_releases(run.desired.apps[name], host, member))
    if name not in operation.apps:
        return bool(member.running) and not is_fenced
    return is_fenced or not member.is_up or member.switching


def on_hosts(entry: Entry, operation: Operation, hosts: t.Sequence[str]) -> list[Turn]:
    """Returns the turns that start an application: stopped members together, and those that serve one at a time."""
    name, found = entry["name"], []
    if operation.replaced and operation.kind == RESTORE and "after_restore" in entry["hooks"] and hosts:
        # As a step that always follows, its failure is reported and keeps nothing stopped.
        found.append(turn(name, Part.RESTARTED, hosts[:1], [], always=[release.step(steps.AfterRestore, entry)]))
    is_serving = name not in operation.apps
    # A job has only its timer, and remembers nothing.
    restarts = operation.replaced and steps.Restored.name in entry["hooks"]
    switch = release.step(steps.Switch, entry, "switch", recorded=True, restarts=restarts)
    gate = release.hook(steps.Gate, entry, "gate restarted", awaits="restart", phase=AFTER, once=not is_serving)
    # A killed rollout may have left containers in the other slot.
    taken = [switch, *gate, release.retire(entry)]
    groups = [[host] for host in hosts] if is_serving else [hosts]
    return found + [turn(name, Part.RESTARTED, together, taken) for together in groups if together]


def in_order(run: Run, own: t.Mapping[str, list[Turn]], stopped: t.Container[str]) -> list[parallel.Turns]:
    """Orders the turns that start applications. Those that are ``stopped`` and independent start together."""
    found = []
    for group in parallel.independent(run.catalog[name] for name in own):
        found += parallel.arranged(run, {name: own[name] for name in group if name in stopped})
        found += [[each] for name in group if name not in stopped for each in own[name]]
    return found


def in_cluster(entry: Entry, operation: Operation, host: str) -> list[Turn]:
    taken = release.hook(steps.Restored, entry)
    if entry["name"] in operation.sets:
        taken = [release.switch(entry, OLDER), *release.hook(steps.Gate, entry, phase=FINAL)]
    return [turn(entry["name"], Part.RESTARTED, [host], taken)]


# Stopping


def stops(run: Run) -> list[Turn]:
    """Returns the turns that stop the members which lack the release that the others have returned to."""
    found = []
    for tier, name in run.record.announced.items():
        app, entry = run.desired.apps[tier], run.catalog[tier]
        if run.back_to and run.has_passed(tier):
            lacking = [host for host in run.left_behind(tier) if member_of(run, tier, host).running]
        elif not run.back_to and run.rolls_back(tier) and app.current and name != app.set:
            lacking = [host for host in run.answering(tier) if host not in app.current.releases]
        else:
            continue
        drain = release.hook(steps.Drain, entry, "drain", whole=True, unchecked=True)
        undrain = release.hook(steps.Undrain, entry, hurried=True, unchecked=True)
        for host in lacking:
            # As steps that always follow, so that a failed drain keeps no withdrawn release running.
            always = [*drain, release.step(steps.Stop, entry), *undrain]
            found.append(turn(tier, Part.STOPPED, [host], [], always=always))
    return found


def to_resume(run: Run, asked: t.Collection[str]) -> list[str]:
    """Returns the names whose holds a deployment ends although the record does not know them."""
    seen = run.record.observed.values()
    held = {name for host in seen for name in host.unrecorded if name not in asked and "all" not in asked}
    # The public routes of a service stay closed with the applications that use it.
    used = {tier for name in held & run.catalog.keys() for tier in run.catalog[name]["uses"] if tier in run.catalog}
    waiting = held | {tier for tier in used if run.catalog[tier]["kind"] != "application"}
    unrecorded = {name for host in seen for name, known in (*host.marks.items(), *host.pages.items()) if not known}
    return sorted(unrecorded - waiting)
