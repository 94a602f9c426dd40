# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment and a rollback by the direct driver. If one needs a playbook, it raises Unsuited before any change."""

from __future__ import annotations

import contextlib
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Plan, Values
from corrente import playbooks
from corrente.direct import ending, inspection, transfer
from corrente.direct.display import Display
from corrente.direct.driver import Driver
from corrente.direct.site import Site
from corrente.errors import Failure
from corrente.installation import STARTED
from corrente.inventory import Inventory


def driver_of(site: Site, verb: str) -> Driver:
    return Driver(site, site.engine(), Display(site.run, STARTED), verb)


def update_escrow(site: Site) -> None:
    """Only a playbook writes it, so that comes after the release."""
    if any(site.value("backup_escrow_recipient", host=host) for host in site.inventory.groups.get("backup", ())):
        advice = f"The release has succeeded. Run {site.project.command('playbook escrow')}."
        playbooks.play(site.project, "escrow", quiet=True, advice=advice)


def deploy(inventory: Inventory, options: Values, advice: str, validated: t.Callable[[], None]) -> None:
    """``options`` are those of site.yml. ``validated`` is called once validation has passed. Raises Failure."""
    with Site(inventory, options) as site, transfer.remembered_images(site):
        findings = inspection.inspect(site, validated)
        driver = driver_of(site, "deploy")
        driver.display.findings(findings, site.project.command("doctor"))
        site.use_tunnel()
        with contextlib.closing(driver.probe):
            if site.run.catalog.keys() - site.run.record.unchanged.tiers:
                driver.load_probe()
                transfer.push(site)
            driver.run(driver.engine.deploy())
        ending.end(driver, advice)
        update_escrow(site)


@contextlib.contextmanager
def open_site(inventory: Inventory, app: str) -> t.Iterator[Site]:
    """For a run of one application, which is not validated."""
    with Site(inventory, {"rollout_only": app}) as site:
        inspection.check_settings(site)
        inspection.check_tiers(site, site.context().tiers)
        yield site


def roll_back(inventory: Inventory, app: str, before: t.Callable[[], object]) -> None:
    """``before`` is called last before the first change. Raises Failure."""
    with open_site(inventory, app) as site:
        driver = driver_of(site, f"rollback {app}")
        for host in (driver.engine.keeper, *driver.engine.hosts):
            site.session(host).preload("rollout_lock", "release", "app_gate", "haproxy_server")
        with contextlib.closing(driver.probe):
            driver.load_probe()
            inspection.check_authority(site)
            inspection.check_sessions(site)
            site.use_tunnel()
            before()
            driver.run(driver.engine.roll_back())
        ending.end(driver, "")
        update_escrow(site)


def plan(inventory: Inventory, app: str) -> Plan:
    """What a deployment of the application would change. Raises Failure."""
    with open_site(inventory, app) as site, transfer.remembered_images(site):
        site.run.dry = True
        driver = driver_of(site, "plan")
        for host in driver.engine.hosts:
            site.session(host)
        inspection.check_sessions(site)
        found = driver.run(driver.engine.compare())
        if site.run.record.problems:
            raise Failure("\n".join(site.run.record.problems))
        return found
