# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans playbooks/maintenance.yml: a rollout in which every tier of a host restarts, one host at a time."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._gate.contract import AFTER, BEFORE
from ....module_utils._release.model import CHANGED, CURRENT
from ..._apps.tier import ROLE
from ..model import MAINTENANCE, Entry, Json, Part, Plan, Turn
from ..run.state import Run
from ..steps import steps
from ..turns.release import as_hook, hook, step
from ..turns.turns import backups, turn
from .plan import plan


def reasons_of(facts: Json) -> list[str]:
    """Returns why a host needs work, from the result of module host_work."""
    work = t.cast("t.Mapping[str, dict[str, list[str]]]", facts.get("host_due") or {})
    return [reason for reasons in (work.get("due") or {}).values() for reason in reasons]


def restart_facts(run: Run, host: str) -> dict[str, Json]:
    """Returns the reports of a host's members as if a restart of what runs had been staged, and no other change."""
    reasons = reasons_of(run.facts[host])
    found: dict[str, Json] = {}
    for entry in run.hosted(host):
        told = run.staged(entry["name"], host)
        restarts = {"state": CHANGED, "release": told.get("current"), "reasons": reasons, "starts_first": False}
        found[f"{entry['prefix']}_release"] = {**told, **(restarts if reasons and told.get("current") and not entry["remote"] else {"state": CURRENT})}
    return found


def host_plan(run: Run) -> Plan:
    """Returns the hosts as the members of one tier, `hosts`. A host that leads in any tier goes last."""
    reasons = {host: reasons_of(facts) for host, facts in run.facts.items() if "host_due" in facts}
    members = {host: {"state": CHANGED if why else CURRENT, "reasons": why} for host, why in reasons.items()}
    leaders = [host for planned in run.plan["tiers"].values() for host, member in planned["members"].items() if member["leader"]]
    zones = {host: facts.get("platform_zone", "") for host, facts in run.facts.items()}
    # The gates of the tiers have been asked.
    return plan({}, {"hosts": members}, {"hosts": {"verdict": "pass", "margin": 1}}, zones, {"hosts": leaders})


def host_hook(entry: Entry, made: steps.Step) -> list[steps.Step]:
    """Returns a drain or an undrain, if the tier has one. A worker with drain_first has task files for maintenance."""
    if entry["role"] == ROLE and entry["update"]["drain_first"]:
        return [dataclasses.replace(made, hook=f"{made.name}_worker")]
    return as_hook(made, entry)


def host_steps(entries: t.Sequence[Entry]) -> list[steps.Step]:
    """Returns the steps of all tiers around a host's maintenance. Every tier agrees before the first is drained."""
    early, before, drain, undrain, after = [], [], [], [], []
    for entry in entries:
        # A job may take half an hour, and what the gates say has to be true when the host goes.
        if entry["update"]["drain_first"]:
            early += host_hook(entry, step(steps.Drain, entry, "drain", phase=AFTER))
        else:
            drain += hook(steps.Drain, entry, "drain", phase=AFTER)
        before += hook(steps.Gate, entry, "gate before", phase=BEFORE)
        undrain += host_hook(entry, step(steps.Undrain, entry, "undrain", hurried=True))
        timed = entry["gate"]["start_time"] or entry["gate"]["not_before"]
        after += hook(steps.Gate, entry, "gate after", awaits="health", phase=AFTER, since="reboot" if timed else "")
    quiet = [steps.Silence(state="made", seconds=3600), *backups("held", entries)]
    # The undrain precedes the gates, as a drain may have stopped what has to answer.
    return [steps.Lock(), *early, *quiet, *before, *drain, steps.Work(step="work"), *undrain, *after]


def host_turns(run: Run) -> list[Turn]:
    found = []
    for host in [] if run.dry or run.stopped() else host_plan(run)["tiers"]["hosts"]["roll"]:
        entries = [entry for entry in run.hosted(host) if not entry["remote"]]
        undrain = []
        for entry in entries:
            undrain += host_hook(entry, step(steps.Undrain, entry, hurried=True, unchecked=True))
        tiers = run.plan["tiers"]
        unavailable = [entry["name"] for entry in entries if entry["name"] in tiers and tiers[entry["name"]]["unavailable"]]
        planned = dataclasses.replace(turn(MAINTENANCE, "", [host], host_steps(entries)), part=Part.HOST)
        always = [*backups("resumed", entries), *planned.always]
        found.append(dataclasses.replace(planned, undrain=undrain, unavailable=unavailable, always=always))
    return found
