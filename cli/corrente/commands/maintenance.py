# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb maintenance."""

from __future__ import annotations

import sys

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import maintenance
from corrente import changes
from corrente.direct import page_switch
from corrente.edits import Entries
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.project import Project, pass_project


def links_of(inventory: Inventory, app: str) -> list[str]:
    if app not in inventory.catalog:
        raise Failure(f"The entry of {app} is not valid.", f"Run {inventory.project.command('playbook validate')}.")
    domain, secret = inventory.value("platform_domain"), str(inventory.value("platform_app_secret"))
    links = maintenance.links(app, inventory.catalog[app]["routes"], domain, secret)
    if not links:
        advice = "Accepted is an application with routes, unless it is behind a cluster's gateway."
        raise Failure(f"The edge passes no requests to {app}, so it cannot show a maintenance page.", advice)
    return links


@click.command()
@click.argument("app")
@click.argument("action", type=click.Choice(["on", "off", "link"]))
@pass_project
def maintenance_command(project: Project, app: str, action: str) -> None:
    """Answer an application's visitors with a 503 page. It keeps running, and you can deploy it.

    You still reach it from platform_operations_networks, or after opening the secret link that `link` prints.

    \b
      corrente maintenance shop on
      corrente maintenance shop link
      corrente maintenance shop off
    """
    if action != "link":
        project.announce(f"Switching {action} the maintenance page of", app)
    inventory = Inventory(project)
    inventory.application(app)
    links = "" if action == "off" else "\n".join(links_of(inventory, app))
    if action == "link":
        click.echo(links)
        return
    entries = Entries(inventory)
    if action == "on":
        entries.set(app, ["maintenance"], True)
    else:
        entries.unset(app, ["maintenance"])
    # Also if the file has it already: the run that wrote it may have failed.
    if not page_switch.apply(inventory, entries, app, action == "on"):
        # The page is for incidents, and must not wait for a decision that validation asks for.
        changes.apply(project, entries, app, __validate_as_deployed=action == "on")
    if action == "off":
        click.echo(f"Visitors reach {app} again.")
        return
    click.echo(f"Visitors of {app} get the maintenance page until {project.command(f'maintenance {app} off')}.")
    # Any other output may be a log.
    if sys.stdout.isatty():
        click.echo(f"To pass it, open this secret link:\n{links}")
    else:
        click.echo(f"To pass it, open the link from {project.command(f'maintenance {app} link')}.")
