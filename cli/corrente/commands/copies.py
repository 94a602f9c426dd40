# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs that run an image on a copy of the data: test-release and preview."""

from __future__ import annotations

import json
import pathlib
import re
import tempfile
import typing as t

import click

from corrente import copy_image, playbooks, text
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.project import Project, common_options, pass_project

COLUMNS = ("name", "app", "url", "expires", "image")
tag_option = click.option("--tag", metavar="TAG", help="Use this tag of the application's image.")
image_option = click.option("--image", metavar="IMAGE", help="Use this image.")
json_option = click.option("--json", "as_json", is_flag=True, help="Print only JSON.")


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
    inventory = project.read()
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


def checked_name(_context: click.Context, _parameter: click.Parameter, name: str) -> str:
    """The playbook checks it too, but only after the build."""
    if not re.fullmatch(r"[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?", name):
        raise click.BadParameter(f"It is {name!r}. Accepted are up to 32 small letters, digits and inner hyphens.")
    return name


def previewed_app(inventory: Inventory, app: str | None) -> str:
    if not inventory.value("platform_preview_domain"):
        raise Failure(
            "Previews are off.", f"Set platform_preview_domain, and run {inventory.project.command('deploy')}."
        )
    masked = []
    for name in [app] if app else inventory.applications():
        copies = inventory.application(name, "copies").get("copies")
        if isinstance(copies, dict) and copies.get("mask"):
            masked.append(name)
    if not masked:
        raise Failure("A preview needs a masking command.", f"Set platform_apps.{app or '<name>'}.copies.mask.")
    if len(masked) > 1:
        raise Failure("Several applications have copies.mask.", f"Accepted for --app is one of {', '.join(masked)}.")
    return masked[0]


def previews_after(project: Project, action: str, quiet: bool, **variables: t.Any) -> list[dict[str, t.Any]]:
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "previews.json")
        playbooks.play(project, "preview", quiet=quiet, preview_action=action, preview_file=str(file), **variables)
        return list(json.loads(file.read_bytes())["previews"])


def show(previews: list[dict[str, t.Any]], as_json: bool) -> None:
    if as_json:
        click.echo(json.dumps({"previews": previews}, indent=2))
        return
    rows = [[column.upper() for column in COLUMNS]]
    for preview in previews:
        rows.append([preview[column] for column in COLUMNS])
    click.echo(text.table(rows) if previews else "There is no preview.")


@preview_command.command("up")
@click.argument("name", callback=checked_name)
@click.option("--app", metavar="APP", help="Needed if several applications have copies.mask.")
@tag_option
@image_option
@click.option("--hours", metavar="N", type=click.FloatRange(0, min_open=True), help="The time until it expires.")
@json_option
@pass_project
def up_command(
    project: Project, name: str, app: str | None, tag: str | None, image: str | None, hours: float | None, as_json: bool
) -> None:
    """Start a preview, or replace the one of that name.

    The image is the inventory's, or with `build` that of the working tree.
    """
    inventory = project.read()
    app = previewed_app(inventory, app)
    with tempfile.TemporaryDirectory(prefix="corrente-preview-") as store:
        choice = copy_image.named(inventory, app, tag, image) or copy_image.built(inventory, app, store)
        variables = {"preview_name": name, "preview_app": app, "preview_image": choice.image, **choice.variables}
        if hours:
            variables["preview_hours"] = hours
        previews = previews_after(project, "up", quiet=as_json, **variables)
    show([each for each in previews if each["name"] == name], as_json)


@preview_command.command("down")
@click.argument("name", callback=checked_name)
@json_option
@pass_project
def down_command(project: Project, name: str, as_json: bool) -> None:
    """Remove a preview and its data, and list the others."""
    show(previews_after(project, "down", quiet=True, preview_name=name), as_json)


@preview_command.command("list")
@json_option
@pass_project
def list_command(project: Project, as_json: bool) -> None:
    """List the previews."""
    show(previews_after(project, "list", quiet=True), as_json)
