# SPDX-License-Identifier: GPL-3.0-or-later
"""Switches a maintenance page over SSH, without a deployment."""

from __future__ import annotations

import os

import click

from corrente.direct import defects
from corrente.direct.children import Children
from corrente.edits import Entries
from corrente.errors import Failure, Stale
from corrente.inventory import Inventory


def apply(inventory: Inventory, entries: Entries, app: str, is_on: bool) -> bool:
    """Writes the edit, and switches the running edge. Returns False if only a deployment can. Raises Failure."""
    project, verb = inventory.project, f"maintenance {app} {'on' if is_on else 'off'}"
    file = os.path.relpath(entries.path, project.root)
    edge = next((entry for entry in inventory.catalog.values() if entry["kind"] == "edge"), None)
    with defects.reported(project.command("deploy --full")), Children(inventory) as children:
        needs_playbook = children.obstacle or inventory.value("platform_inventory_source")
        # Without the CA, the platform may never have been deployed.
        if needs_playbook or not edge or not inventory.has_authority():
            return False
        for host in edge["hosts"]:
            children.session(host).preload("_rollout_lock")
        from corrente.direct.driving import DirectRun

        children.find_hosts_off()
        if children.silent():
            return False
        entries.save()
        with DirectRun(children, verb, {"rollout_only": edge["name"], "deploy_app": app, "__page_is_on": is_on}) as run:
            try:
                run.drive("maintenance page")
            finally:
                if not run.record.result:
                    entries.restore()
    if refusal := run.record.admitted.get("refusal"):
        raise Stale(refusal)
    if findings := run.record.findings:
        again = f"{file} keeps the change. Fix the cause, and run {project.command(verb)} again."
        raise Failure("\n".join(findings), again if run.record.result else f"{file} is as it was.", 2)
    if run.record.result["lacking"]:
        return False
    click.echo(f"The change is in {file}. Commit it.")
    return True
