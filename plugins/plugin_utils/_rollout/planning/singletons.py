# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the host on which a singleton runs, and moves it there.

The record first names no host. It names the new one only when the command has stopped on all others.
"""

from __future__ import annotations

import typing as t

from ....module_utils._desired.model import STANDBY, App, Host
from ....module_utils._desired.singletons import TAKEOVER_SECONDS
from ....module_utils._gate.contract import AFTER
from ..calls.kinds import Clock, Say
from ..calls.requests import Calls
from ..desired import intent
from ..desired.reconciler import Reconciler
from ..model import RECORD, Plan
from ..run.state import LOST, Run
from ..steps import steps
from ..turns import release, turns
from ..turns.parallel import Turns
from ..turns.restarts import member_of
from . import plan_text


def chosen(run: Run, name: str) -> str:
    """Returns the host that is to run a singleton. It stays where it is, unless that host is off or has left."""
    active, present = run.desired.apps.get(name, App()).active, run.present(name)
    if active in present:
        return active
    ranks = []
    for host in run.record.observed.keys() & present:
        member = member_of(run, name, host)
        ranks.append((member.role == STANDBY, not member.is_up, host))
    return min(ranks)[-1] if ranks else active


def moves(run: Run, tiers: t.Iterable[str]) -> dict[str, str]:
    """Returns the new host of each singleton that a deployment of these tiers moves, or starts for the first time."""
    found = {}
    for name in () if run.back_to or run.apart else tiers:
        is_due = intent.is_singleton(run.catalog[name]) and name not in run.record.unchanged.alone
        if is_due and (host := chosen(run, name)) != run.desired.apps.get(name, App()).active:
            found[name] = host
    return found


def with_moves(plan: Plan, run: Run, tiers: t.Iterable[str]) -> Plan:
    """Returns the plan with a line for each singleton that gets another host."""
    lines = []
    for name, host in moves(run, tiers).items():
        app = run.desired.apps.get(name, App())
        if app.singleton and not plan["refused"]:
            lines.append(f"{name} moves from {app.active} to {host}." if app.active else f"{name} starts on {host}.")
    return plan_text.with_changes(plan, lines) if lines else plan


def gates(run: Run, moved: t.Mapping[str, str]) -> list[Turns]:
    """Returns the turns that check the command on its new host, where no turn of the plan does."""
    found = []
    for name, host in moved.items():
        planned = run.plan["tiers"][name]
        if host not in (*planned["new"], *planned["roll"]):
            taken = release.hook(steps.Gate, run.catalog[name], phase=AFTER, lasting=True)
            found.append(turns.chore(name, host, taken))
    return found


def stop_elsewhere(reconciler: Reconciler, name: str, former: t.Iterable[str]) -> Calls[list[str]]:
    """Checks that none of the ``former`` hosts runs a singleton. Returns those that have to stop it by themselves."""
    run, silent = reconciler.run, []
    for host in former:
        seen = run.record.observed.get(host)
        # It may have left the platform with its last application, or the inventory.
        has_left = host not in reconciler.hosts and not reconciler.is_limited
        if has_left and host in run.facts and host not in run.off:
            answer = yield from reconciler.tell(host)
            seen = None if answer.observed is None else Host.of(answer.observed)
        if seen is None and (has_left or host in run.off):
            silent.append(host)
        elif seen is None or (name in seen.members and seen.members[name].role != STANDBY):
            advice = "Run this again, without --limit." if reconciler.is_limited else "Run this again."
            run.record.problems.append(f"{name} was not started, because it may still run on {host}. {advice}")
            run.record.outcomes[RECORD, host] = LOST
    return silent


def move(reconciler: Reconciler, tiers: t.Iterable[str]) -> Calls[t.Sequence[Turns]]:
    """Gives each singleton its host, before any member changes. Returns the turns that check it there."""
    run = reconciler.run
    moved = {} if run.dry or run.stopped() else moves(run, tiers)
    if not moved:
        return []
    draft, former = reconciler.draft(), {}
    for name in moved:
        app = draft.apps.setdefault(name, App())
        hosts = {app.active, *app.hosts, *app.left, *run.catalog[name]["hosts"]} - {""}
        former[name] = sorted(hosts if app.singleton else hosts & run.record.observed.keys())
        app.singleton, app.active = True, ""
    if not (yield from reconciler.write(draft)):
        return []
    yield from reconciler.observe()
    silent: set[str] = set()
    for name in moved:
        silent.update((yield from stop_elsewhere(reconciler, name, former[name])))
    if run.stopped():
        return []
    if silent:
        line = f"Waiting {TAKEOVER_SECONDS} s. If {', '.join(sorted(silent))} is only cut off, it stops its singletons."
        yield Say(lines=[line])
        yield Clock(wait=TAKEOVER_SECONDS)
    draft = reconciler.draft()
    for name, host in moved.items():
        draft.apps[name].active = host
    if not (yield from reconciler.write(draft)):
        return []
    yield from reconciler.observe()
    return gates(run, moved)
