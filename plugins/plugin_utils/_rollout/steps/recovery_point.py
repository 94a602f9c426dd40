# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the backup host make a recovery point, waits for it, and stops the rollout if there is none. Pure."""

from __future__ import annotations

from ..._base import hosts_off
from ..calls.answers import ProgramAnswer
from ..calls.kinds import BackupCommand, Say
from ..calls.requests import Asks, Call, ask
from ..model import Result
from ..turns import points
from . import calls, results
from .context import Context, Settings, corrente, settings_of

# Seconds between two lines about a slow point, and seconds that a run waits for a point that it can do without.
INTERVAL, BRIEFLY = 15, 30
# How often a request is repeated after its connection has failed. The host may be up.
RETRIES = 1


def make(app: str, context: Context) -> Asks[Result]:
    """Returns the step's result. Data that have no backups by the inventory's choice only get a warning."""
    run, settings = context.run, settings_of(context)
    hosts = hosts_off.acting(settings["groups"].get("backup", ()))
    if not hosts:
        return {"notes": [points.note(app, None)]}
    has_new_code = any(points.has_new_code(run, each) for each in run.record.sharing[app]["apps"])
    # Failing backups must not hold up a rotation of secrets, whose release repeats migrations that have run.
    is_required = not context.flag("recovery_point_skip") and (has_new_code or not context.flag("__keeps_code"))
    limit = float(settings["rollout_recovery_point_seconds"])
    options = {"seconds": limit if is_required else min(limit, BRIEFLY), "required": is_required, "interval": INTERVAL}
    command = points.command("make", point=points.before_rollout(run, app), **options)
    made = yield from wait_for(app, BackupCommand(command, host=hosts[0]), calls.lock(run, "renewed"))
    if not isinstance(made, ProgramAnswer):
        return made
    # A new backup host gets its program after the members.
    if is_required and points.has_failed(made) and (has_new_code or not made.lacks_program):
        return {"failed": True, "lacks_point": True, "msg": refusal(made, settings)}
    return {"notes": [points.note(app, made)], "has_point": not points.fault_of(made)}


def wait_for(app: str, request: Call, lock: Call) -> Asks[ProgramAnswer | Result]:
    """Repeats the request until it has its last answer. Returns that, or the failure of a check of the ``lock``."""
    losses = 0
    while True:
        made = ProgramAnswer((yield request))
        losses = losses + 1 if made.lost else 0
        if work := made.printed.get("working"):
            yield Say(lines=[f"{app}: making the recovery point, {work}"])
        elif not 0 < losses <= RETRIES:
            return made
        held = yield from ask(lock)
        if held.failed or held.refused:
            return results.unconfirmed(lock, held)


def refusal(made: ProgramAnswer, settings: Settings) -> str:
    """Says why the rollout stops, and how to go on."""
    status, skip = corrente(settings, ["status"]), corrente(settings, ["deploy", "--skip-recovery-point"])
    return (
        f"No recovery point could be made, so the release was not migrated or started: {points.fault_of(made)}\n"
        f"Fix the backups, and deploy again. `{status}` shows their state.\n"
        f"To go on without a way to undo the migration, run `{skip}`, or give the playbook -e recovery_point_skip=true."
    )
