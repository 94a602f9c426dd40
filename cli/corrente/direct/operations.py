# SPDX-License-Identifier: GPL-3.0-or-later
"""`plan` and `restart` without a playbook. Both raise Failure, and Unsuited before any change."""

from __future__ import annotations

import contextlib
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.status_line import STATUS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import inspection
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.driver import Driver
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.errors import Unsuited
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import selected
from corrente.direct import ending
from corrente.direct.children import Children
from corrente.direct.deployment import errors_explained
from corrente.direct.driving import driver_for
from corrente.errors import Failure, Invalid


def narrow(driver: Driver, tier: str) -> None:
    """After the inspection, since validation makes no fingerprints for a run of one tier."""
    site = driver.site
    for host in site.hosts:
        site.register(host, rollout_only=tier)
    driver.engine = site.engine()
    # The run leaves out the other tiers, so it must not record them as converged.
    site.run.record.unchanged.record = {}


@contextlib.contextmanager
def inspected(children: Children, tier: str, options: Values, verb: str, dry: bool) -> t.Iterator[Driver]:
    """A driver for one ``tier``, or for all."""
    with contextlib.ExitStack() as stack:
        try:
            with errors_explained(children):
                if tier and not selected(children.inventory.catalog, tier):
                    raise Unsuited(f"{tier} has no releases")
                driver = stack.enter_context(driver_for(children, options, verb))
                driver.site.run.dry = dry
                STATUS.show("Checking the inventory and the hosts")
                found = inspection.inspect(driver.site, lambda: None, lenient=True)
        except Invalid:
            # The playbooks check less: an error that concerns another tier does not stop them.
            raise Unsuited("validation has found errors") from None
        if not dry:
            driver.display.findings(found.findings, children.project.command("doctor"))
        if tier:
            narrow(driver, tier)
        driver.site.use_tunnel()
        STATUS.show("Comparing the releases")
        yield driver


def plan(children: Children, tier: str) -> None:
    """It takes no lock."""
    with inspected(children, tier, {}, "plan", dry=True) as driver:
        found = driver.run(driver.engine.compare())
        children.echo("\n".join(found["table"]))
        if problems := driver.site.run.problems():
            raise Failure("\n".join(problems), "", 2)


def restart(children: Children, tier: str) -> None:
    with inspected(children, tier, {"platform_restart": tier}, f"restart {tier}", dry=False) as driver:
        with contextlib.closing(driver.probe):
            driver.run(driver.engine.deploy())
        ending.end(driver, "", "Restarted")
