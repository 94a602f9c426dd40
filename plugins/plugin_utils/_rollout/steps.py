# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of a release: the steps of one member, of its cluster, and of a host's maintenance.

A tier is expanded, its new members start, the others take their turns one by one, and the cluster is checked and
migrated. turns.py gives these steps to hosts. A step whose hook the tier does not have is left out.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import AFTER, BEFORE, FINAL
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import RELOAD
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import ROLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import (
    BACK,
    FORWARD,
    OLDER,
    REVERT,
    Step,
    Values,
)

# What a canary is compared with: the members that are still to come, or the old release beside it.
PEERS, LOCAL = "peers", "local"
LOCK = Step("lock")
# The hooks of applications on hosts that need no task file.
CALLED = ("gate", "canary", "local_canary", "drain", "undrain")


def step(do: str, entry: Values, shown: str = "", **more: t.Any) -> Step:
    return Step(do, entry["name"], entry["role"], entry["prefix"], shown, **more)


def hook(entry: Values, name: str, shown: str = "", **more: t.Any) -> list[Step]:
    if name not in entry["hooks"]:
        return []
    do = "call" if entry["role"] == ROLE and name in CALLED else "hook"
    return [step(do, entry, shown, hook=name, **more)]


def switch(entry: Values, shown: str = "", state: str = "active") -> Step:
    """A tier that runs on no host has hooks for this and for `retire`."""
    return step("hook" if entry["remote"] else "switch", entry, shown, hook="switch", state=state)


def retire(entry: Values) -> Step:
    return step("hook" if entry["remote"] else "call", entry, "drain", hook="retire")


def backups(state: str, entries: t.Iterable[Values], hurried: bool = False) -> list[Step]:
    """Holds or resumes the backups of those tiers that have any."""
    tiers = [entry["name"] for entry in entries if entry["backup"]["driver"]]
    return [Step("call", hook="backups", state=state, of=tiers, hurried=hurried)] if tiers else []


def replaces_slot(staged: Values, way: str) -> bool:
    """Whether the member runs two releases for a while."""
    return bool(staged.get("starts_first")) and staged["state"] != RELOAD and way != REVERT


def member_steps(entry: Values, staged: Values, way: str, together: bool = False, canary: str = "") -> list[Step]:
    """``canary`` is PEERS, LOCAL or empty. Members that restart ``together`` have nobody to hand their load to."""
    reloads = staged["state"] == RELOAD
    after = {"phase": AFTER, "since": "switch" if entry["gate"]["not_before"] else "", "reloads": reloads}
    start = switch(entry, "switch")
    gate = hook(entry, "gate", "gate after", **after) if not reloads or entry["update"]["check_reload"] else []
    drain, undrain = hook(entry, "drain", "drain", **after), hook(entry, "undrain", "undrain")
    watch = []
    if way == FORWARD and canary == PEERS:
        watch = hook(entry, "canary", "canary", **after) or [step("canary", entry, "canary", hook="gate", **after)]
    elif way == FORWARD and canary == LOCAL:
        # It is the gate too, since visitors reach the new release as soon as it is ready.
        gate = hook(entry, "local_canary", "canary", **after)

    # After its own failure. What was drained before that serves again at once.
    if way == REVERT:
        return [LOCK, switch(entry, "switch", "reverted"), *undrain, *gate]

    # Nothing stops, but the gate notes what has to work with the new configuration too.
    if reloads:
        differs = way == FORWARD and staged.get("release") != staged.get("current")
        before = hook(entry, "gate", "gate before", phase=BEFORE, reloads=True) if differs else []
        return [LOCK, *before, start, *gate, *watch]

    # Stop first: the cluster must be able to spare the member.
    if not staged.get("starts_first"):
        spare = [step("silence", entry, state="made"), *hook(entry, "gate", "gate before", phase=BEFORE), *drain]
        return [LOCK, *([] if together else spare), start, *gate, *watch, *undrain]

    # A rollback: the bad release leaves the traffic as soon as the old one is healthy, and stops once that has lasted.
    if way in (OLDER, BACK) and drain:
        first_answer = hook(entry, "gate", "first answer", **after, once=True)
        return [LOCK, start, *first_answer, *drain, *gate, retire(entry), *undrain]

    # Start first. The canary is watched with its full load, while the old release can still take over.
    smoke_test = hook(entry, "trial", "gate after", **after) if way == FORWARD else []
    starting = [start]
    # A killed run has left a release that serves in the slot which is needed now.
    if way == FORWARD and entry["role"] == ROLE and (slot := staged.get("slot_to_drain")):
        starting = [*hook(entry, "drain", slot=slot), start, *hook(entry, "undrain", slot=slot, old_only=True)]
    return [LOCK, *starting, *gate, *smoke_test, *drain, *watch, retire(entry), *undrain]


def cluster_steps(entry: Values, configure: t.Sequence[Step], once: bool) -> list[Step]:
    """After the last member."""
    return [LOCK, *configure, *hook(entry, "gate", phase=FINAL, once=once)]


def host_steps(entries: t.Sequence[Values]) -> list[Step]:
    """The steps of all tiers of a host around its maintenance. Every tier agrees before the first one is drained."""
    early, before, drain, undrain, after = [], [], [], [], []
    for entry in entries:
        # A job may take half an hour, and what the gates say has to be true when the host goes.
        if entry["update"]["drain_first"]:
            early += hook(entry, "drain", "drain", phase=AFTER)
        else:
            drain += hook(entry, "drain", "drain", phase=AFTER)
        before += hook(entry, "gate", "gate before", phase=BEFORE)
        undrain += hook(entry, "undrain", "undrain", hurried=True)
        timed = entry["gate"]["start_time"] or entry["gate"]["not_before"]
        after += hook(entry, "gate", "gate after", phase=AFTER, since="reboot" if timed else "")
    quiet = [Step("silence", state="made", seconds=3600), *backups("held", entries)]
    # The undrain precedes the gates, as a drain may have stopped what has to answer.
    return [LOCK, *early, *quiet, *before, *drain, Step("work", step="work"), *undrain, *after]
