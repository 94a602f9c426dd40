# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb import."""

from __future__ import annotations

import os
import pathlib

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import load, misfits, services
from corrente import yaml_tree
from corrente.compose import reader, stores, translation
from corrente.compose.model import Stack, Target
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.project import Project, common_options, pass_project
from corrente.secret_store import opened
from corrente.user_text import printable

FILE = click.Path(exists=True, dir_okay=False, path_type=pathlib.Path)


def target_of(inventory: Inventory, hosts: str) -> Target:
    if not inventory.groups.get(hosts):
        groups = ", ".join(name for name, members in inventory.groups.items() if members)
        raise Failure(f"The inventory has no hosts in a group {hosts!r}.", f"Accepted for --hosts is one of {groups}.")
    tiers = [source.name for source in load.sources_of(inventory.view()) if not source.descriptor.get("example")]
    domain, at_root = inventory.value("platform_domain", ""), ""
    for name, entry in inventory.catalog.items():
        if any(route["path"] == "/" and route["host"] in ("", domain) for route in entry["routes"]):
            at_root = name
    reserved = {*tiers, *misfits.RESERVED, *stores.KINDS}
    return Target(inventory.project.root, hosts, services.providers_of(inventory.catalog), reserved, at_root)


def report(stack: Stack) -> None:
    lines = []
    for service in stack.services:
        became = f"the application {service.app}" if service.app else f"the platform's {service.kind}"
        lines.append(f"{service.name}: {became if service.app or service.kind else 'no application'}")
        if secrets := service.entry.get("secrets"):
            lines.append(f"  - Encrypted: {', '.join(secrets)}.")
        lines += [f"  - {note}" for note in service.notes]
    for line in [*lines, "", *stack.notes]:
        click.echo(printable(line))


@click.group()
@common_options
def import_command() -> None:
    """Import applications from another tool's file.

    \b
      corrente import compose docker-compose.yml
    """


@import_command.command("compose")
@click.argument("file", type=FILE)
@click.option("--env-file", type=FILE, help="The values for ${NAME}. Default: .env beside FILE.")
@click.option("--hosts", metavar="GROUP", default="app", show_default=True, help="Where the applications run.")
@click.option("--profile", metavar="NAME", multiple=True, help="Also import the services of this profile.")
@click.option("--skip", metavar="SERVICE", multiple=True, help="Leave this service out.")
@click.option("--replace", is_flag=True, help="Replace the entries that have the same names.")
@click.option("--dry-run", is_flag=True, help="Show the entries, and change nothing.")
@pass_project
def compose_command(
    project: Project,
    file: pathlib.Path,
    env_file: pathlib.Path | None,
    hosts: str,
    profile: tuple[str, ...],
    skip: tuple[str, ...],
    replace: bool,
    dry_run: bool,
) -> None:
    """Write the services of a Compose file into platform_apps, and list what could not be translated.

    PostgreSQL, MongoDB, Redis, Neo4j and MinIO become `uses`. Values that look secret are encrypted.

    \b
      corrente import compose docker-compose.yml --dry-run
      corrente import compose compose.yaml --env-file .env.production --skip adminer
    """
    stack = reader.read(file.absolute(), env_file, os.environ)
    with opened(project) as store:
        translation.translate(stack, target_of(store.inventory, hosts), skip, profile)
        if not stack.apps:
            report(stack)
            raise Failure(f"No service of {file} becomes an application.", "Nothing was changed.")
        entries = {service.app: store.hidden(service.app, [], service.entry) for service in stack.apps}
        there = {name.replace("-", "_"): name for name in store.inventory.applications()}
        for app, entry in entries.items():
            twin = there.get(app.replace("-", "_"))
            if twin and (twin != app or not (replace or dry_run)):
                advice = "Rename the service, or use --skip. --replace replaces an entry of the same name."
                raise Failure(f"platform_apps already has {twin}.", advice)
            store.entries.set(app, [], entry)
        if not dry_run:
            store.save()
    if dry_run:
        click.echo("platform_apps:" + yaml_tree.block(yaml_tree.tagged(entries), "\n") + "\n")
    report(stack)
    done = f"Wrote {os.path.relpath(store.entries.path)}. Check it and the notes, and run {project.command('deploy')}."
    click.echo("Nothing was changed." if dry_run else done)
