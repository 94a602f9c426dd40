# SPDX-License-Identifier: GPL-3.0-or-later
"""Rolls a tier back over SSH, and reads what the inventory has to say afterwards."""

from __future__ import annotations

import shlex
import typing as t

import yaml

from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import PROXY
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.site import Site
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Plan
from corrente.direct import ending
from corrente.direct.children import Children
from corrente.direct.driving import DirectRun
from corrente.errors import Failure

# Seconds for which the probe watches a release that fails already, before the rollback begins.
PATIENCE = 3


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
    options = {"rollout_only": app, "rollback_to": to, "rollback_reminder": False, "probe_patience": PATIENCE}
    with DirectRun(children, f"rollback {app}", options) as run:
        left = None
        try:
            run.drive("rollback")
            if not run.is_handed_over:
                ending.end(run.driver, "", "Rolled back")
        except Failure as failure:
            if app not in run.record.announced or run.record.desired.apps[app].set != run.site.run.good_set(app):
                raise
            left = failure
        return settings_of(run.site, app) if app in children.inventory.applications() else [], left


def plan(children: Children, app: str) -> Plan:
    """Returns what a deployment of the tier would change."""
    with DirectRun(children, f"plan {app}", {"rollout_only": app, "plan_only": True}) as run:
        run.drive("plan", quiet=True)
        if run.record.problems:
            raise Failure("\n".join(run.record.problems))
        return run.site.run.plan
