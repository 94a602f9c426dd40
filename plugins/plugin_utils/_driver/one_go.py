# SPDX-License-Identifier: GPL-3.0-or-later
"""site.yml in a single task, for hosts that are set up. It does what `corrente deploy` does, and compares more."""

from __future__ import annotations

import contextlib
import typing as t

from ansible import context

from .._base import short_output
from .._base.values import plain
from .._rollout.model import Values
from .._rollout.run import record
from .._state import run
from .._validation.placeholders import placeholder_report
from . import drill, inspection, records, transfer
from .action import Result, RolloutAction
from .connections import InTask
from .driver import Driver
from .errors import HasErrors, NotPushed, Unsuited
from .playbook_display import display_of, show_report
from .site import Site

# These options of ansible-playbook are about plays and tasks.
OPTIONS = ("check", "diff", "subset", "skip_tags", "start_at_task", "step")


def is_possible() -> bool:
    given = context.CLIARGS
    return not any(given.get(name) for name in OPTIONS) and set(given.get("tags") or ()) <= {"all"}


def inspect(site: Site) -> inspection.Inspected:
    """Raises Unsuited and HasErrors."""
    if not site.context().flag("validate_online", True):
        raise Unsuited("validate_online is off")
    if any(site.value("backup_escrow_recipient", host=host) for host in site.inventory.groups.get("backup", ())):
        raise Unsuited("the escrow has to be checked")
    try:
        return inspection.inspect(site, lambda: None, lenient=False)
    except (Unsuited, HasErrors):
        # The plays that follow need not check the inventory again.
        run.note("checked", site.checked)
        raise


def deploy(action: RolloutAction, invocation: Values) -> Result:
    """Returns the variable `rollout`. Without the key `run`, nothing was done, and the plays that follow take over."""
    if placeholder_report(action.inputs.raw):
        return {}
    with contextlib.ExitStack() as stack:
        controller = stack.enter_context(InTask(action))
        try:
            try:
                site = stack.enter_context(Site(controller, {}))
                inspected = inspect(site)
            except (Unsuited, HasErrors):
                raise
            except Exception:
                inspection.blame_inventory(controller)
                raise
        except (Unsuited, HasErrors) as reason:
            action._display.v(f"The hosts are checked task by task, because {reason}.")
            return {}
        run.note("concluded", True)
        if short_output.is_on():
            display_of(site).findings(inspected.findings, "`corrente doctor`")
        else:
            controller.echo(f"\n{inspected.report}\n")
        return roll_out(site, invocation)


def roll_out(site: Site, invocation: Values) -> Result:
    driver = Driver(site, display_of(site), invocation)
    driver.engine.compares_all = True
    with contextlib.closing(driver.probe):
        site.use_tunnel()
        try:
            transfer.push(site, site.controller.echo)
        except NotPushed as error:
            return {"failed": True, "msg": f"Nothing was changed. {error}"}
        driver.run(driver.engine.deploy())
    ending = records.ending_of(driver)
    record.save(site.run.record)
    result: dict[str, t.Any] = {**plain(site.run.record.rollout), "changed": driver.has_changed}
    if site.run.record.rollout and not site.run.record.admitted.get("refusal"):
        show_report(driver)
        records.publish(driver, ending)
    if ending["findings"]:
        return {**result, "failed": True, "msg": ending["findings"]}
    records.record_converged(site)
    drill.renew_recipes(driver)
    return result
