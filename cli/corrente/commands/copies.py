# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs that run an image on a copy of the data: test-release and preview."""

from __future__ import annotations

import json
import pathlib
import tempfile
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies import frontends, previews
from corrente import app_argument, copy_image, playbooks
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.project import Project, common_options, pass_project

SETTINGS = [f"platform_preview_{name}" for name in ("domain", "limit", "hours", "logins")]
tag_option = click.option("--tag", metavar="TAG", help="Use this tag of the application's image.")
image_option = click.option("--image", metavar="IMAGE", help="Use this image.")
json_option = click.option("--json", "as_json", is_flag=True, help="Print only the list of previews, as JSON.")


@click.command()
@click.argument("app")
@tag_option
@image_option
@pass_project
def test_release_command(project: Project, app: str, tag: str | None, image: str | None) -> None:
    """Test a release, its migration and its rollback on a copy of the newest backup. It deploys nothing.

    The image is the inventory's, or with `build` that of the working tree.

    \b
      corrente test-release shop
      corrente test-release shop --tag 1.4.3
    """
    project.announce("Testing a release of", app)
    inventory = Inventory(project)
    choice = copy_image.named(inventory, app, tag, image) or copy_image.built(inventory, app)
    variables = {"test_release_app": app, "test_release_image": choice.image, **choice.variables}
    playbooks.play(project, "test_release", advice="Nothing was deployed.", **variables)


@click.group()
@common_options
def preview_command() -> None:
    """Run an image at its own host name, behind a login, on a masked copy of the data.

    \b
      corrente preview up new-cart
      corrente preview list
      corrente preview down new-cart
    """


def checked_apps(inventory: Inventory, app: str | None, options: previews.Values) -> list[str]:
    """Returns the application of a preview, and its frontends. The playbook's checks come only after the build."""
    apps = {name: copy_image.entry_of(inventory, name, "copies", *frontends.KEYS) for name in inventory.applications()}
    try:
        settings = previews.settings_of({name: inventory.value(name) for name in SETTINGS})
        previews.option(options, "NAME", previews.NAME)
        previews.option(options, "--hours", previews.HOURS, settings.hours)
        return previews.chosen(apps, app or "", inventory.value("platform_domain", ""))
    except Problem as problem:
        raise Failure(str(problem).replace("preview_app", "APP", 1), "Nothing was changed.") from None


def play(project: Project, action: str, as_json: bool, **variables: t.Any) -> None:
    """Ends with the list of previews. Only `up` takes long enough to show its progress."""
    quiet = as_json or action != "up"
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "previews.json")
        playbooks.play(project, "preview", quiet=quiet, preview_action=action, preview_file=str(file), **variables)
        answer = json.loads(file.read_bytes())
    if quiet:
        click.echo(json.dumps(answer, indent=2) if as_json else "\n".join(previews.table(answer["previews"])))


@preview_command.command("up")
@click.argument("app", required=False)
@click.argument("name")
@tag_option
@image_option
@click.option("--hours", metavar="N", type=float, help="The time until it expires. Default: platform_preview_hours.")
@json_option
@pass_project
def up_command(
    project: Project, name: str, app: str | None, tag: str | None, image: str | None, hours: float | None, as_json: bool
) -> None:
    """Start a preview, or replace the one of that name.

    APP is needed if several applications have copies.mask. Its frontends join the preview. Each image is the
    inventory's, or with `build` that of the working tree. --tag and --image choose that of APP.
    """
    inventory = Inventory(project)
    known, is_option = inventory.applications(), click.get_current_context().meta.get(app_argument.OPTION)
    if app is not None and not is_option and app not in known and name in known:
        app, name = name, app
    names = checked_apps(inventory, app, {"NAME": name, "--hours": hours})
    app = app or names[0]
    with tempfile.TemporaryDirectory(prefix="corrente-preview-") as store:
        choice = copy_image.named(inventory, app, tag, image) or copy_image.built(inventory, app, store)
        others = {other: copy_image.built(inventory, other, store) for other in names if other != app}
        variables: dict[str, t.Any] = {"preview_name": name, "preview_app": app, "preview_image": choice.image}
        variables["preview_images"] = {other: each.image for other, each in others.items()}
        variables.update(copy_image.variables_of([choice, *others.values()]))
        if hours:
            variables["preview_hours"] = hours
        play(project, "up", as_json, **variables)


@preview_command.command("down")
@click.argument("name")
@json_option
@pass_project
def down_command(project: Project, name: str, as_json: bool) -> None:
    """Remove a preview and its data, and list the others."""
    play(project, "down", as_json, preview_name=name)


@preview_command.command("list")
@json_option
@pass_project
def list_command(project: Project, as_json: bool) -> None:
    """List the previews."""
    play(project, "list", as_json)
