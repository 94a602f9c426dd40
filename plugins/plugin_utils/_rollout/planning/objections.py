# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what the record of what should run has against a planned rollout. Pure."""

from __future__ import annotations

import typing as t

from ....module_utils._desired import reconcile
from ....module_utils._release.model import image_name
from ..desired import intent
from ..lock.checkout import JOB, OVERWRITE
from ..run.state import Run

HELD = (
    "is held, because a restore of its data has not ended. If a restore, import, rollback or recovery was interrupted, "
    "run it again. To start it on the data as they are, run site.yml -e resume_apps=all."
)


def against_rollback(run: Run) -> list[str]:
    """Returns why a rollback is refused. It cannot end a hold, and what it starts might meet the wrong data."""
    held = set(run.held(()))
    for each in run.desired.operations:
        if reconcile.is_unfinished(each, run.record.observed):
            held.update(each.apps)
    found = [f"{name} is held until the restore of its data has ended." for name in run.plan["tiers"] if name in held]
    return found or list(filter(None, [run.rollout["refusal"]]))


def unobserved(run: Run) -> list[str]:
    """Names the unchecked hosts. A deployment needs a member's holds, and the first record needs its releases."""
    found = []
    for name, planned in run.plan["tiers"].items():
        is_needed = not run.back_to or name not in run.record.written.apps
        if intent.is_recorded(run.catalog[name]) and is_needed and (planned["new"] or planned["roll"]):
            hosts = [host for host in run.present(name) if run.staged(name, host) and host not in run.record.observed]
            found += [f"What runs on {host} could not be checked. Run this again." for host in hosts]
    return list(dict.fromkeys(found))


def against(run: Run, origin: str, resumed: t.Collection[str], overwrites: bool) -> list[str]:
    """Returns why the plan must be refused. ``origin`` is this checkout's."""
    if "refusal" in run.rollout:
        return unobserved(run) or against_rollback(run)
    changing = [name for name, planned in run.plan["tiers"].items() if planned["new"] or planned["roll"]]
    found = unobserved(run) + [f"{name} {HELD}" for name in run.held(resumed) if name in changing]
    for name in changing:
        for host in set(run.desired.replaced.get(name, ())).intersection(run.catalog[name]["hosts"]):
            advice = f"Run `git pull`, or give the group {name} the host of that recovery."
            found.append(f"{name} on {host} {reconcile.REPLACED}. {advice}")
    for name in () if overwrites or run.apart else changing:
        # Each job of CI or AWX has a new clone, which has not seen a rollback by another job.
        if withdrawn := intent.withdrawn_again(run, name, "" if origin == JOB else origin):
            image = "".join(map(image_name, withdrawn.images[:1]))
            cause = f"{name} was rolled back from {image} ({withdrawn.name}), and this checkout would bring that back"
            found.append(f"{cause}. Run `git pull`, or name another release. {OVERWRITE}")
    return found
