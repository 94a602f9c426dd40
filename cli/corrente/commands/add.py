# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb add."""

from __future__ import annotations

import os
import re

import click

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import read_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import read_yaml
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import (
    answers,
    extras,
    files,
    layout,
    typed,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.files import SOPS_FILE
from corrente.data_service import NewService
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.project import Project, pass_project
from corrente.secret_store import opened
from corrente.text import printable

GUIDES = {"workflows": "docs/guides/github-actions.md", "awx": "docs/awx.md"}


def collection_source(given: dict[str, str | None]) -> dict[str, str]:
    """The options, with the defaults and the checks of `init`."""
    defaults, found = read_yaml(os.path.join(ROLES, "init", "defaults", "main.yml")), {}
    for key, value in given.items():
        found[key] = defaults[f"init_{key}"] if value is None else value
        pattern, accepted = answers.TEXTS[key]
        if not re.fullmatch(pattern, found[key], re.ASCII):
            # A URL can have a password.
            shown = "not accepted" if key == "collection_url" else repr(value)
            raise Failure(f"--{key.replace('_', '-')} is {shown}.", f"Accepted is {accepted}.")
    return found


def add_files(project: Project, extra: str, source: dict[str, str]) -> None:
    values = {
        **source,
        "architecture": Inventory(project, secrets=False).value("registry_architecture", "amd64"),
        "secret_store": "sops" if any(project.root.glob(f"inventories/*/{SOPS_FILE}")) else "vault",
        "packages": extras.python_packages(),
    }
    written, kept = 0, []
    for item in extras.files_of([extra], values):
        path = str(project.root / item.path)
        try:
            if not os.path.lexists(path):
                files.create(path, item)
                written += 1
            elif read_file(path) != item.content:
                kept.append(item.path)
        except OSError as error:
            raise Failure(f"{path} cannot be written: {error.strerror}.", "Fix that, and run this again.") from None
    click.echo(f"Files written: {written}.")
    if kept:
        click.echo(f"These files were there with other content, and are unchanged: {', '.join(kept)}.")
    click.echo(f"Next, see {GUIDES[extra]}.")


def add_service(project: Project, service: str, app: str | None, hosts: list[str]) -> None:
    with opened(project) as store:
        names = list(store.inventory.view().own_applications())
        new = NewService(store, service)
        new.add_tiers(hosts)
        is_only = len(names) == len(store.inventory.applications()) == 1
        if app is not None or is_only:
            new.connect(names[0] if app is None else app)
        new.apply()
    for line in new.said:
        click.echo(printable(line))
    if app is None and names and not is_only:
        click.echo(f"To let an application use it, run {project.command(f'add {service} APP')}.")
    deploy = project.command("deploy")
    click.echo(f"Commit the inventory, and run {deploy}." if new.said else f"The inventory has {service} already.")


@click.command()
@click.argument("what")
@click.argument("app", required=False)
@click.option("--hosts", metavar="NAMES", help="The service's hosts, separated by commas. Default: as in `init`.")
@click.option("--collection-url", metavar="URL", help="The Git repository from which CI or AWX installs the platform.")
@click.option("--collection-version", metavar="REF", help="Its tag, branch or commit. Default: main.")
@pass_project
def add_command(project: Project, what: str, app: str | None, hosts: str | None, **source: str | None) -> None:
    """Add a data service to the inventory, or files for CI or AWX to the project. It deploys nothing.

    WHAT is postgresql, mongodb, redis, neo4j or minio, which APP then uses. With one application, APP may be left out.
    Other services that the applications name in `uses` are added too.
    Or WHAT is workflows, for GitHub Actions, or awx. No file of those is replaced.

    \b
      corrente add postgresql
      corrente add redis shop --hosts node1,node2,node3
      corrente add workflows
    """
    service = typed.SERVICE_NAMES.get(what.lower(), what.lower())
    if what in extras.EXTRAS:
        if app is not None or hosts is not None:
            raise Failure(f"APP and --hosts are for data services, and WHAT is {what}.", "Leave them out.")
        add_files(project, what, collection_source(source))
    elif service not in layout.SERVICES:
        accepted = f"Accepted is one of {', '.join([*layout.SERVICES, *extras.EXTRAS])}."
        raise Failure(
            f"WHAT is {what!r}.",
            f"{accepted} For other servers, see docs/guides/deploy-an-application.md#stateful-images.",
        )
    elif any(value is not None for value in source.values()):
        raise Failure(f"The --collection options are for workflows and awx, and WHAT is {what}.", "Leave them out.")
    elif hosts is not None and not typed.words(hosts):
        raise Failure(f"--hosts is {hosts!r}.", "Accepted are names from hosts.yml, separated by commas.")
    else:
        add_service(project, service, app, typed.words(hosts))
