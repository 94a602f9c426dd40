# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb remove."""

from __future__ import annotations

import pathlib

import click

from corrente import playbooks
from corrente.cache import layout_of
from corrente.confirmation import confirm
from corrente.inventory import Inventory
from corrente.project import Project, pass_project

STAYS = "Docker, other containers, the accounts and the settings of SSH stay. The platform's firewall does not."


def backups_elsewhere(inventory: Inventory) -> list[str]:
    """Each backup_directory that is not the platform's own, and is therefore not deleted, as HOST:PATH."""
    found = []
    for host in inventory.groups.get("backup", ()):
        directory = inventory.value("backup_directory", host=host, role="backup")
        if not pathlib.PurePosixPath(directory).is_relative_to(f"{inventory.value('platform_root', host=host)}/backup"):
            found.append(f"{host}:{directory}")
    return found


@click.command()
@click.option("--delete-data", is_flag=True, help="Also delete the data, and the backups on the hosts.")
@click.option("-y", "--yes", is_flag=True, help="Do not ask.")
@pass_project
def remove_command(project: Project, delete_data: bool, yes: bool) -> None:
    """Take the whole platform off its hosts. Data and backups stay, and `corrente deploy` finds them again.

    To remove one application, delete its entry in platform_apps, deploy, and confirm.

    \b
      corrente remove
      corrente -e staging remove --delete-data
    """
    inventory = Inventory(project)
    name, hosts = inventory.value("platform_name"), ", ".join(layout_of(project).hosts)
    kept = ", ".join(backups_elsewhere(inventory))
    if not yes:
        data = "ALL DATA and the backups on these hosts are DELETED." if delete_data else "Data and backups stay."
        if delete_data and kept:
            data = f"ALL DATA are DELETED. Of the backups on these hosts, only those in {kept} stay."
        confirm(
            f"This ends the site of {project.environment}, and takes the platform off {hosts}. {data} {STAYS}", name
        )
    advice = "Repeat the command to remove what is left."
    playbooks.play(project, "remove", advice=advice, remove_confirm=name, remove_data=delete_data)
    if delete_data:
        click.echo(f"Removed from {hosts}, with the data. Backups in a bucket or on another server were not touched.")
        if kept:
            click.echo(f"The backups in {kept} were kept. If you do not need them, delete them yourself.")
    else:
        click.echo(f"Removed from {hosts}. Data and backups were kept, and {project.command('deploy')} finds them.")
