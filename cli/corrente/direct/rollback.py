# SPDX-License-Identifier: GPL-3.0-or-later
"""A rollback by the direct driver. If it needs a playbook, Unsuited is raised before any change."""

from __future__ import annotations

import contextlib
import shlex
import typing as t

import yaml

from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import PROXY
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import limits
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.driver import Driver
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.errors import Unsuited
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.site import Site
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import selected
from corrente.direct import ending
from corrente.direct.children import Children
from corrente.direct.driving import driver_for
from corrente.errors import Failure

# Seconds for which the probe watches a release that fails already, before the rollback begins.
PATIENCE = 3


@contextlib.contextmanager
def one_tier(children: Children, app: str) -> t.Iterator[Driver]:
    if app not in selected(children.inventory.catalog):
        raise Unsuited(f"{app} has no releases")
    with driver_for(children, {"rollout_only": app, "probe_patience": PATIENCE}, f"rollback {app}") as driver:
        site = driver.site
        limits.check_settings(site)
        limits.check_tiers(site, site.context().tiers)
        for host in (driver.engine.keeper, *driver.engine.hosts):
            site.session(host).preload("rollout_lock", "release", "app_gate")
        yield driver


def settings_in(compose_file: str) -> dict[str, t.Any]:
    """What a release runs with, as the verb `release` of platform-run has it."""
    services = yaml.safe_load(compose_file)["services"]
    own = services["app"]
    return {
        "image": own["image"],
        "env": {name: value.replace("$$", "$") for name, value in own.get("environment", {}).items()},
        "replicas": len(services.keys() - {PROXY}),
        "memory_mib": int(own["mem_limit"].removesuffix("m")),
        "cpus": own["cpus"],
    }


def settings_of(site: Site, app: str) -> list[dict[str, t.Any]]:
    """Those of a member's release before the rollback and after it. Empty if they cannot be read."""
    for host in site.run.plan["tiers"][app]["roll"] + site.run.plan["tiers"][app]["new"]:
        staged, found = site.run.staged(app, host), []
        folder = f"{site.value('platform_root', host=host)}/{app}/releases"
        # After an interrupted switch, the link `previous` names what ran last.
        for release in (staged["current"] or "../previous", staged["release"]):
            answer = site.session(host).command(shlex.join(["cat", f"{folder}/{release}/compose.yml"]))
            found += [] if answer.get("failed") else [settings_in(answer["stdout"])]
        if len(found) == 2:
            return found
    return []


def roll_back(children: Children, app: str, to: str) -> tuple[list[dict[str, t.Any]], Failure | None]:
    """Returns what settings_of does, and what is left to do after the rollback. Raises Failure if that has failed."""
    with one_tier(children, app) as driver:
        site = driver.site
        with contextlib.closing(driver.probe):
            site.use_tunnel()
            limits.check_authority(site, limits.ask_authority(site))
            limits.check_sessions(site)
            # It has the results of release tests, and need not answer.
            for host in hosts_off.acting(site.inventory.groups.get("backup", [])):
                site.session(host)
            driver.run(driver.engine.roll_back(to))
        left = None
        try:
            ending.end(driver, "", "Rolled back")
        except Failure as failure:
            if app not in site.run.record.announced or site.run.desired.apps[app].set != site.run.good_set(app):
                raise
            left = failure
        return settings_of(site, app) if app in children.inventory.applications() else [], left


def plan(children: Children, app: str) -> Plan:
    """What a deployment of the application would change."""
    # The release of a service also depends on what validation finds on its hosts.
    if app not in children.inventory.applications():
        raise Unsuited(f"{app} is no application")
    with one_tier(children, app) as driver:
        run = driver.site.run
        run.dry = True
        limits.check_sessions(driver.site)
        found = driver.run(driver.engine.compare())
        if run.record.problems:
            raise Failure("\n".join(run.record.problems))
        return found
