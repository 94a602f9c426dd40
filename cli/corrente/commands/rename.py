# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb rename."""

from __future__ import annotations

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from corrente import changes, presets
from corrente.builds import lock_images
from corrente.edits import Entries
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.project import Project, pass_project


@click.command()
@click.argument("app")
@click.argument("name")
@pass_project
def rename_command(project: Project, app: str, name: str) -> None:
    """Give an application another name while it serves. It keeps its databases, keys, buckets, volumes and accounts.

    It writes the name and `data_name` into the inventory, and deploys that.

    \b
      corrente rename web shop
    """
    project.announce("Renaming", app)
    inventory = Inventory(project)
    stored_as = inventory.application(app, "data_name").get("data_name") or app
    if name in inventory.applications() or not spec.NAME.fullmatch(name):
        accepted = "at most 32 small letters, digits, - and _, beginning with a letter, that no application has"
        raise Failure(f"The new name is {name!r}.", f"Accepted are {accepted}.")
    presets.refuse_edit(inventory, app, ["data_name"])
    entries, changed = Entries(inventory), [name]
    for other in inventory.applications():
        if entries.written(other, "extends") == app:
            entries.set(other, ["extends"], name)
        for volume in entries.names(other, "volumes"):
            if entries.written(other, "volumes", volume, "from") == app:
                entries.set(other, ["volumes", volume, "from"], name)
                changed.append(other)
    if stored_as == name:
        entries.unset(app, ["data_name"])
    else:
        entries.set(app, ["data_name"], stored_as)
    entries.rename(app, name)

    def build() -> None:
        """The lock file may have the image of a release that has failed."""
        for each in dict.fromkeys(changed):
            lock_images(Inventory(project), each, rebuild=False)

    changes.apply(project, entries, name, build)
