# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb import."""

from __future__ import annotations

import os
import pathlib

import click

from corrente.compose import importing, reader
from corrente.compose.model import Choices
from corrente.project import Project, common_options, pass_project

FILE = click.Path(exists=True, dir_okay=False, path_type=pathlib.Path)


@click.group()
@common_options
def import_command() -> None:
    """Import applications from another tool's file.

    \b
      corrente import compose docker-compose.yml
    """


@import_command.command("compose")
@click.argument("files", metavar="FILE...", nargs=-1, required=True, type=FILE)
@click.option("--env-file", type=FILE, help="The values for ${NAME}. Default: .env beside the first FILE.")
@click.option("--hosts", metavar="GROUP", default="app", show_default=True, help="Where the applications run.")
@click.option("--profile", metavar="NAME", multiple=True, help="Also import the services of this profile.")
@click.option("--skip", metavar="SERVICE", multiple=True, help="Leave this service out.")
@click.option("--keep", metavar="SERVICE", multiple=True, help="Run this database from its own image.")
@click.option(
    "--to-platform", metavar="SERVICE", multiple=True, help="Replace this database, even if that needs edits."
)
@click.option("--replace", is_flag=True, help="Replace the entries that have the same names.")
@click.option("--no-build", is_flag=True, hidden=True, expose_value=False)
@click.option("--dry-run", is_flag=True, help="Show the entries, and change nothing.")
@pass_project
def compose_command(
    project: Project,
    files: tuple[pathlib.Path, ...],
    env_file: pathlib.Path | None,
    hosts: str,
    profile: tuple[str, ...],
    skip: tuple[str, ...],
    keep: tuple[str, ...],
    to_platform: tuple[str, ...],
    replace: bool,
    dry_run: bool,
) -> None:
    """Write the services of a Compose file into platform_apps, and list what could not be translated.

    Several files are merged in their order, as by `docker compose -f a.yml -f b.yml`.
    PostgreSQL, MongoDB, Redis, Neo4j and MinIO become `uses`, and other databases stateful applications.
    Values that look secret are encrypted.

    \b
      corrente import compose docker-compose.yml --dry-run
      corrente import compose compose.yaml compose.prod.yaml --env-file .env.production --skip adminer
    """
    stack = reader.read(files[0].absolute(), env_file, os.environ, files[1:])
    importing.write(project, stack, Choices(skip, profile, keep, to_platform), hosts, replace, dry_run)
