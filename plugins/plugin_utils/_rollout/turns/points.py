# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when a rollout makes a recovery point, and what it asks of the backup host. Pure."""

from __future__ import annotations

import dataclasses
import json
import shlex
import typing as t

from ....module_utils._base.points import Point
from ....module_utils._release.model import CHANGED, NEW
from ..._apps.tier import ROLE
from ..._backup.sharing import in_words
from ..calls.answers import ProgramAnswer
from ..desired import intent
from ..desired.adoption import images_of
from ..model import CHORE, Turn
from ..run.state import Run
from ..steps.steps import Lock, RecoveryPoint
from .migrations import is_expansion
from .parallel import Turns

# Other turns go on if the lock host cannot be reached. A migration cannot be undone, so it needs an answer.
LOCK = Lock(vital=True)


def migrating_members(run: Run, tier: str) -> list[str]:
    """Returns the members whose new release may need a migration. One that only catches up with the others does not."""
    planned, app = run.plan["tiers"][tier], run.desired.apps.get(tier)
    if run.catalog[tier]["role"] == ROLE and intent.is_catching_up(run, tier):
        return []
    found = []
    for host in [*planned["new"], *planned["roll"]]:
        staged = run.staged(tier, host)
        # A rollback with data that was killed has left the newer release current, on data that lack its migration.
        known = [staged.get("current"), *([app.current.releases.get(host)] if app and app.current else [])]
        is_other = staged["state"] in (NEW, CHANGED) and any(staged.get("release") != each for each in known)
        if is_other and not staged.get("only_scales"):
            found.append(host)
    return found


def has_new_code(run: Run, name: str) -> bool:
    """Tells whether an application gets another image. One that has only moved to another registry is the same."""
    app = run.desired.apps.get(name)
    for host in migrating_members(run, name) if name in run.plan["tiers"] else ():
        staged = run.staged(name, host)
        new, old = (images_of(staged, release) for release in (staged["release"], staged["current"]))
        old = app.current.images if app and app.current else old
        if not new or not old or new[0].rpartition("@")[2] != old[0].rpartition("@")[2]:
            return True
    return False


def may_migrate(run: Run, name: str) -> bool:
    """Tells whether the release has a command that migrates, or another image, which may migrate when it starts."""
    has_command = bool({"migrate", "after_deploy"} & set(run.catalog[name]["hooks"]))
    return bool(has_command and migrating_members(run, name)) or has_new_code(run, name)


def sets_of(run: Run, apps: t.Iterable[str]) -> dict[str, str]:
    """Returns the set that should run, by application. One in a cluster has its own list."""
    found = {}
    for name in apps:
        if name in run.desired.apps:
            found[name] = run.desired.apps[name].set
        else:
            proven = [run.staged(name, host).get("proven") for host in run.present(name)]
            found[name] = max((each[0]["set"] for each in proven if each), default="")
    return {name: one for name, one in found.items() if one}


def before_rollout(run: Run, app: str) -> Point:
    """Returns the controller's part of the point that this run makes for an application."""
    group, name = run.record.sharing[app], run.rollout.get("run", "")
    attempts = [run.desired.apps[each].attempt for each in group["apps"] if each in run.desired.apps]
    point = Point(name=name, apps=group["apps"], data=group["data"], sets=sets_of(run, group["apps"]), coming={})
    if attempts:
        point["first"] = min(filter(None, [name, *attempts]))
    for each in point["sets"]:
        point["coming"][each] = next((run.staged(each, host).get("release", "") for host in run.present(each)), "")
    return point


def attempting(run: Run) -> set[str]:
    """Returns the applications that get a point. A first release has none."""
    due = {app for app in run.record.sharing if app in run.plan["tiers"] and not (run.dry or run.back_to or run.apart)}
    return {app for app in due if may_migrate(run, app) and sets_of(run, run.record.sharing[app]["apps"])}


def with_points(run: Run, planned: t.Iterable[Turns]) -> list[Turns]:
    """Adds the recovery points. Applications that share data get one, before the first of them may migrate."""
    due = attempting(run)
    found = []
    for together in planned:
        kept = []
        for turn in together:
            point = [LOCK, RecoveryPoint(tier=turn.tier)] if turn.tier in due else []
            due -= set(run.record.sharing[turn.tier]["apps"] if point else ())
            # In the migration's own turn, only its check of the lock comes between the two.
            is_joined = is_expansion(turn)
            if point and not is_joined:
                found.append([Turn(CHORE, turn.tier, turn.hosts[:1], [*point, LOCK])])
            kept.append(dataclasses.replace(turn, steps=[*point, *turn.steps]) if is_joined else turn)
        found.append(kept)
    return found


def cost_of_return(apps: t.Sequence[str]) -> str:
    """Says what a rollback with data costs, wherever one is advised."""
    return f"That stops {', '.join(apps)} meanwhile, and sets aside all that was written since the migration."


def command(do: str, **request: object) -> str:
    return shlex.join(["platform-backup", "point", f"--request={json.dumps({'do': do, **request})}"])


def fault_of(answer: ProgramAnswer | None) -> str:
    """Returns why no point was made. ``answer`` is None without a backup host."""
    if answer is None:
        return "the inventory has no group backup"
    point, problem = answer.point, answer.printed.get("problem")
    return problem or "; ".join(point["problems"]) or ("" if point["data"] else "they have no backups")


def has_failed(answer: ProgramAnswer) -> bool:
    """Tells whether a point was to be made, and is not there."""
    return bool(answer.printed.get("problem") or answer.point["problems"])


def note(app: str, answer: ProgramAnswer | None) -> str:
    """Returns the line about the point, for a rollout that goes on."""
    if (cause := fault_of(answer)) or answer is None:
        return f"Warning: {app} has no recovery point, so a rollback cannot bring back its data: {cause.rstrip('.')}."
    point = answer.point
    made = f"{app}: recovery point {point['name']} of {in_words(point['data'])}"
    if len(point["data"]) > 1 and (loose := [tier for tier in point.get("loose", ()) if tier in point["data"]]):
        cause = "; ".join(point["notes"]) or "the copy has taken longer than backup_max_pause"
        return f"{made}. It is not exact for {', '.join(loose)}: {cause.rstrip('.')}."
    return made
