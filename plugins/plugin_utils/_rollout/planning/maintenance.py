# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of playbooks/maintenance.yml: a rollout in which every tier of a host restarts, one host at a time.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._gate.contract import AFTER, BEFORE
from ....module_utils._release.model import CHANGED, CURRENT
from ..._apps.tier import ROLE
from ..model import MAINTENANCE, Entry, Plan, Turn, Values
from ..run.state import HOST, Run
from ..steps import steps
from ..turns.release import hook, step
from ..turns.turns import backups, turn
from .plan import plan


def reasons_of(facts: Values) -> list[str]:
    """Why a host needs work, from the result of module host_work."""
    return [reason for reasons in ((facts.get("host_due") or {}).get("due") or {}).values() for reason in reasons]


def restart_facts(run: Run, host: str) -> dict[str, Values]:
    """The reports of a host's members as if a restart of what runs had been staged. What else the inventory asks for is left to site.yml."""
    reasons = reasons_of(run.facts[host])
    found: dict[str, Values] = {}
    for entry in run.hosted(host):
        told = run.staged(entry["name"], host)
        restarts = {"state": CHANGED, "release": told.get("current"), "reasons": reasons, "starts_first": False}
        found[f"{entry['prefix']}_release"] = {**told, **(restarts if reasons and told.get("current") and not entry["remote"] else {"state": CURRENT})}
    return found


def host_plan(run: Run) -> Plan:
    """The hosts as the members of one tier, `hosts`. A host that leads in any tier goes last."""
    reasons = {host: reasons_of(facts) for host, facts in run.facts.items() if "host_due" in facts}
    members = {host: {"state": CHANGED if why else CURRENT, "reasons": why} for host, why in reasons.items()}
    leaders = [host for planned in run.plan["tiers"].values() for host, member in planned["members"].items() if member["leader"]]
    zones = {host: facts.get("platform_zone", "") for host, facts in run.facts.items()}
    # The gates of the tiers have been asked.
    return plan({}, {"hosts": members}, {"hosts": {"verdict": "pass", "margin": 1}}, zones, {"hosts": leaders})


def host_hook(kind: type[steps.Step], entry: Entry, shown: str = "", **fields: t.Any) -> list[steps.Step]:
    """A worker with drain_first is stopped and started in maintenance only, by task files of its own."""
    if entry["role"] == ROLE and entry["update"]["drain_first"]:
        return [step(kind, entry, shown, hook=f"{kind.name}_worker", **fields)]
    return hook(kind, entry, shown, **fields)


def host_steps(entries: t.Sequence[Entry]) -> list[steps.Step]:
    """The steps of all tiers of a host around its maintenance. Every tier agrees before the first one is drained."""
    early, before, drain, undrain, after = [], [], [], [], []
    for entry in entries:
        # A job may take half an hour, and what the gates say has to be true when the host goes.
        if entry["update"]["drain_first"]:
            early += host_hook(steps.Drain, entry, "drain", phase=AFTER)
        else:
            drain += hook(steps.Drain, entry, "drain", phase=AFTER)
        before += hook(steps.Gate, entry, "gate before", phase=BEFORE)
        undrain += host_hook(steps.Undrain, entry, "undrain", hurried=True)
        timed = entry["gate"]["start_time"] or entry["gate"]["not_before"]
        after += hook(steps.Gate, entry, "gate after", phase=AFTER, since="reboot" if timed else "")
    quiet = [steps.Silence(state="made", seconds=3600), *backups("held", entries)]
    # The undrain precedes the gates, as a drain may have stopped what has to answer.
    return [steps.Lock(), *early, *quiet, *before, *drain, steps.Work(step="work"), *undrain, *after]


def host_turns(run: Run) -> list[Turn]:
    found = []
    for host in [] if run.dry or run.stopped() else host_plan(run)["tiers"]["hosts"]["roll"]:
        entries = [entry for entry in run.hosted(host) if not entry["remote"]]
        undrain = [each for entry in entries for each in host_hook(steps.Undrain, entry, hurried=True, unchecked=True)]
        tiers = run.plan["tiers"]
        unavailable = [entry["name"] for entry in entries if entry["name"] in tiers and tiers[entry["name"]]["unavailable"]]
        planned = turn(MAINTENANCE, "", [host], host_steps(entries), subject=HOST, undrain=undrain, unavailable=unavailable)
        found.append(dataclasses.replace(planned, always=[*backups("resumed", entries), *planned.always]))
    return found
