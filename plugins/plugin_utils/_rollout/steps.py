# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that one member goes through, in their order.

A step is a dictionary. ``do`` names the task file of the role rollout that runs it, and ``step`` is what the progress display and the roles' variable
rollout_step call it. The file hook.yml runs ``hook`` of the tier's role; where the step has a ``phase``, gates are asked that question.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import AFTER, BEFORE
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import RELOAD
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.members import Values

Step = dict[str, t.Any]

# Which way a member goes: to its staged release, to an older one by rollback.yml, back because another member failed, or back after its own failure.
FORWARD, OLDER, BACK, REVERT = "forward", "older", "back", "revert"
# What a canary is compared with: the members that are still to come, or the old release beside it.
PEERS, LOCAL = "peers", "local"
LOCK: Step = {"do": "lock", "tier": "", "step": ""}


def step(do: str, entry: Values, shown: str = "", **more: t.Any) -> Step:
    return {"do": do, "tier": entry["name"], "role": entry["role"], "prefix": entry["prefix"], "step": shown, **more}


def hook(entry: Values, name: str, shown: str = "", **more: t.Any) -> list[Step]:
    """The step that runs a hook, or no step where the tier's role does not have it."""
    return [step("hook", entry, shown, hook=name, **more)] if name in entry["hooks"] else []


def release_step(do: str, entry: Values, shown: str = "", **more: t.Any) -> Step:
    """`switch` or `retire`. A tier that runs on no host has hooks for them."""
    return step("hook", entry, shown, hook=do, **more) if entry["remote"] else step(do, entry, shown, **more)


def backups(state: str, entries: t.Iterable[Values], **more: t.Any) -> list[Step]:
    """The step that holds or resumes the backups of those tiers that have any."""
    tiers = [entry["name"] for entry in entries if entry["backup"]["driver"]]
    return [{"do": "backups", "tier": "", "step": "", "state": state, "of": tiers, **more}] if tiers else []


def member_steps(entry: Values, staged: Values, way: str = FORWARD, together: bool = False, canary: str = "") -> list[Step]:
    """Gate, drain, switch, gate, undrain. A member that starts first is switched before the old one is drained. ``canary`` is PEERS, LOCAL or empty."""
    reloads, reverts = staged["state"] == RELOAD, way == REVERT
    after = {"phase": AFTER, "since": "switch" if entry["gate"]["not_before"] else "", "reloads": reloads}
    steps = [LOCK]
    # Gate and drain come first where the switch takes away something that still works.
    if not (reloads or staged.get("starts_first") or together or reverts):
        steps += [step("silence", entry, state="made"), *hook(entry, "gate", "gate before", phase=BEFORE), *hook(entry, "drain", "drain", **after)]
    if reloads and way == FORWARD and staged.get("release") != staged.get("current"):
        # Nothing stops, but the gate notes what has to work with the new configuration too.
        steps += hook(entry, "gate", "gate before", phase=BEFORE, reloads=True)
    steps.append(release_step("switch", entry, "switch", state="reverted" if reverts else "active"))
    if reverts:
        # What was drained before the failure serves from here on.
        steps += hook(entry, "undrain", "undrain")
    if way in (OLDER, BACK) and replaces_slot(staged, way) and "drain" in entry["hooks"]:
        # The bad release leaves the traffic as soon as the old one is healthy. It is stopped once that has stayed so.
        steps += hook(entry, "gate", "first answer", **after, once=True) + hook(entry, "drain", "drain", **after)
        steps += hook(entry, "gate", "gate after", **after)
        return [*steps, release_step("retire", entry, "drain"), *hook(entry, "undrain", "undrain")]
    if canary == LOCAL and way == FORWARD:
        # It is the gate too, since visitors reach the new release as soon as it is ready.
        steps += hook(entry, "local_canary", "canary", **after)
    elif not reloads or entry["update"]["check_reload"]:
        steps += hook(entry, "gate", "gate after", **after)
    # A revert has removed the new one itself.
    replaces = replaces_slot(staged, way)
    if replaces:
        steps += (hook(entry, "trial", "gate after", **after) if way == FORWARD else []) + hook(entry, "drain", "drain", **after)
    # The canary has its full load, and the old one still runs. A run that is killed here leaves an unfinished switch, and the next one watches again.
    if canary == PEERS and way == FORWARD:
        steps += hook(entry, "canary", "canary", **after) or [step("canary", entry, "canary", hook="gate", **after)]
    if replaces:
        steps.append(release_step("retire", entry, "drain"))
    return steps + ([] if reloads or reverts else hook(entry, "undrain", "undrain"))


def replaces_slot(staged: Values, way: str) -> bool:
    """Whether the member runs two releases for a while."""
    return bool(staged.get("starts_first")) and staged["state"] != RELOAD and way != REVERT


def host_steps(entries: t.Sequence[Values]) -> list[Step]:
    """The steps of all tiers of a host around its maintenance. Every tier agrees before the first one is drained."""

    def each(name: str, shown: str, among: t.Iterable[Values] = entries, **more: t.Any) -> list[Step]:
        return [found for entry in among for found in hook(entry, name, shown, **more)]

    # A job may take half an hour, and what the gates say has to be true when the host goes.
    slow = [entry for entry in entries if entry["update"]["drain_first"]]
    timed = {entry["name"] for entry in entries if entry["gate"]["start_time"] or entry["gate"]["not_before"]}
    return [
        LOCK,
        *each("drain", "drain", slow, phase=AFTER),
        {"do": "silence", "tier": "", "step": "", "state": "made", "seconds": 3600},
        *backups("held", entries),
        *each("gate", "gate before", phase=BEFORE),
        *each("drain", "drain", [entry for entry in entries if entry not in slow], phase=AFTER),
        {"do": "work", "tier": "", "step": "work"},
        # Before the gates, as a drain may have stopped what has to answer. The balancer checks for itself who is healthy.
        *each("undrain", "undrain", hurried=True),
        *({**gate, "since": "reboot" if gate["tier"] in timed else ""} for gate in each("gate", "gate after", phase=AFTER)),
    ]
