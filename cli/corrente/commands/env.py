# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb env."""

from __future__ import annotations

import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import references
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secret_owners import reserved_secrets
from corrente import dotenv, variables
from corrente.errors import Failure
from corrente.project import Project, common_options, pass_project
from corrente.secret_store import Store, application_of, check_variable, opened
from corrente.user_text import read_stream


def import_variable(store: Store, app: str, name: str, value: str, secret: bool) -> str:
    """Returns the heading under which the variable is reported."""
    entries = store.entries
    before = entries.written(app, "env", name) or entries.written(app, "secrets", name) or ""
    if references.names_in(before, references.NAMED):
        return "Not imported, because the platform fills them in"
    if secret or entries.has(app, "secrets", name) or variables.looks_secret(name, value):
        store.set_secret(app, name, value)
        return "Encrypted, in secrets"
    check_variable("env", name, value)
    entries.set(app, ["env", name], variables.for_env(value))
    return "In plain text, in env"


@click.group()
@common_options
def env_command() -> None:
    """Import an application's variables.

    \b
      corrente env import .env.production --app shop
    """


@env_command.command("import")
@click.argument("app", required=False)
@click.argument("file", type=click.File("rb"))
@click.option("--all-secret", is_flag=True, help="Encrypt every value, not only those that look secret.")
@click.option("--dry-run", is_flag=True, help="Show where each variable would go, and change nothing.")
@pass_project
def import_command(project: Project, file: t.BinaryIO, app: str | None, all_secret: bool, dry_run: bool) -> None:
    """Add the NAME=value lines of FILE to an application. Values that look secret are encrypted.

    \b
      corrente env import .env.production --app shop
      heroku config --shell | corrente env import - --all-secret
    """
    lines = dotenv.parse(read_stream(file, file.name, comments=True), file.name)
    if all(line.value is None for line in lines):
        raise Failure(f"{file.name} is empty, or has only lines without `=`.", "Accepted is NAME=value on each line.")
    report: dict[str, list[str]] = {}
    # Such a line may be the rest of a secret, so it is not quoted.
    if alone := [str(line.number) for line in lines if line.value is None]:
        report["Skipped, because they have no `=`, the lines"] = alone
    named = {line.name: line for line in lines if line.value is not None}
    for name in sorted(reserved_secrets().intersection(named)):
        report.setdefault("Not imported, because they are secrets of the platform (use `secrets set`)", []).append(name)
        del named[name]
    with opened(project) as store:
        app = application_of(store.inventory, app)
        with store.entries.batch():
            for name, line in named.items():
                value = line.template.replace("$$", "$")
                report.setdefault(import_variable(store, app, name, value, all_secret), []).append(name)
                if value != line.value:
                    report.setdefault("With $$ read as $, as Compose does (single quotes keep both)", []).append(name)
                if line.drops_comment:
                    report.setdefault("Without the comment after #, which Compose would keep", []).append(name)
                if "$" in line.template.replace("$$", ""):
                    report.setdefault("With a $ that is kept as text", []).append(name)
        if not dry_run:
            store.save()
    for heading, names in sorted(report.items()):
        click.echo(f"{heading}: {', '.join(names)}")
    done = f"Check that no secret is in plain text, and run {project.command(f'deploy {app}')}."
    click.echo("Nothing was changed." if dry_run else done)
