# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb env."""

from __future__ import annotations

import shlex
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import references
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secret_owners import reserved_secrets
from corrente import env_files, presets, variables
from corrente.app_argument import several_option
from corrente.errors import Failure
from corrente.project import Project, common_options, pass_project
from corrente.secret_store import Store, application_of, check_variable, deployment_of, opened
from corrente.user_text import read_stream

# The exit status of an import that has left values for the user to set.
INCOMPLETE = 3


def import_variable(store: Store, app: str, name: str, value: str, secret: bool) -> str:
    """Returns the heading under which the variable is reported."""
    written = store.written(app, "env", name) or store.written(app, "secrets", name) or ""
    if references.names_in(written, references.NAMED):
        return "Not imported, because the platform fills them in"
    if secret or store.owner_of(app, "secrets", name):
        store.set_secret(app, name, value)
        return "Encrypted, in secrets"
    check_variable("env", name, value)
    store.entries.set(app, ["env", name], variables.for_env(value))
    return "In plain text, in env"


def applications_in(store: Store, words: list[str], apps: t.Sequence[str]) -> list[str]:
    """Takes APP off the ``words``, and returns it with those of --app."""
    if words[1:] and words[0] in store.inventory.applications():
        apps = [words.pop(0), *apps]
    named = [application_of(store.inventory, app) for app in dict.fromkeys(apps)]
    return named or [application_of(store.inventory, None)]


@click.group()
@common_options
def env_command() -> None:
    """Set, remove and import an application's variables. `corrente deploy` rolls them out.

    \b
      corrente env set shop LOG_LEVEL=debug
      corrente env unset shop LOG_LEVEL
      corrente env import shop .env.production
    """


@env_command.command("set")
@click.argument("given", metavar="[APP] NAME=VALUE...", nargs=-1, required=True)
@several_option
@click.option("--plain", is_flag=True, help="Accept values that look secret.")
@pass_project
def set_command(project: Project, given: tuple[str, ...], apps: tuple[str, ...], plain: bool) -> None:
    """Write plain variables into an application's entry. For a secret, use `corrente secrets set`.

    A reference to a service that the application uses is filled in. All other text stays as it is.

    \b
      corrente env set shop LOG_LEVEL=debug 'DATABASE_URL=${postgresql.url}'
    """
    words = list(given)
    with opened(project) as store:
        chosen = applications_in(store, words, apps)
        # No message quotes a word without `=`, which may be a value.
        if not all("=" in word for word in words):
            known = ", ".join(store.inventory.applications())
            raise Failure("An argument is neither NAME=VALUE nor an application.", f"platform_apps has: {known}.")
        values = {name: value for name, _sign, value in (word.partition("=") for word in words)}
        for app in chosen:
            for name, value in values.items():
                check_variable("env", name, value)
                advice = f"Run {project.command(f'secrets set {app} {name}')}"
                if owner := store.owner_of(app, "secrets", name):
                    removal = project.command(f"secrets unset {owner} {name}")
                    raise Failure(f"{name} is a secret of {app}.", f"{advice}, or remove it with {removal}.")
                if not plain and variables.looks_secret(name, store.without_references(app, value)):
                    cause = f"{name} looks secret, and `env` is plain text in Git. Nothing was changed."
                    raise Failure(cause, f"{advice}. If it is no secret, add --plain.")
                store.entries.set(app, ["env", name], store.for_env(app, name, value))
        store.save()
        deploy = deployment_of(store.inventory, chosen)
    click.echo(f"Set {', '.join(values)} for {', '.join(chosen)}.\nRun {deploy} to roll it out.")


@env_command.command("unset")
@click.argument("given", metavar="[APP] NAME...", nargs=-1, required=True)
@several_option
@pass_project
def unset_command(project: Project, given: tuple[str, ...], apps: tuple[str, ...]) -> None:
    """Remove plain variables from an application's entry.

    \b
      corrente env unset shop LOG_LEVEL
    """
    words = list(given)
    with opened(project) as store:
        chosen, names = applications_in(store, words, apps), list(dict.fromkeys(words))
        for app in chosen:
            for name in names:
                presets.refuse_edit(store.inventory, app, ["env", name])
                if owner := store.owner_of(app, "secrets", name):
                    advice = f"Run {project.command(f'secrets unset {owner} {name}')}."
                    raise Failure(f"{name} is a secret of {owner}.", advice)
                if not (owner := store.owner_of(app, "env", name)):
                    there = ", ".join(store.entries.names(app, "env")) or "none"
                    raise Failure(f"The entry of {app} has no variable {name!r}.", f"It has: {there}.")
                if owner != app:
                    advice = f"Remove it there, or empty it with {project.command(f'env set {app} {name}=')}."
                    raise Failure(f"{app} takes {name} from {owner}.", advice)
                store.entries.unset(app, ["env", name])
        store.save()
        deploy = deployment_of(store.inventory, chosen)
    click.echo(f"Removed {', '.join(names)} from {', '.join(chosen)}.\nRun {deploy} to roll it out.")


@env_command.command("import")
@click.argument("app", required=False)
@click.argument("file", type=click.File("rb"))
@click.option("--plain", metavar="NAMES", multiple=True, help="Do not encrypt these, separated by commas.")
@click.option("--all-secret", is_flag=True, help="Encrypt plainly harmless values too.")
@click.option("--dotenv", "is_dotenv", is_flag=True, help="Read FILE as Compose does, even if it looks like an export.")
@click.option("--dry-run", is_flag=True, help="Show where each variable would go, and change nothing.")
@pass_project
def import_command(project: Project, file: t.BinaryIO, app: str | None, plain: tuple[str, ...], **flags: bool) -> None:
    """Add the variables of a .env file, or of an export of Heroku or Dokku, to an application.

    Each value is encrypted, unless it is plainly harmless, such as a port or a log level.

    \b
      corrente env import shop .env.production
      heroku config --json | corrente env import shop -
      dokku config:export shop | corrente env import shop -
    """
    found = env_files.read(read_stream(file, file.name, comments=True), file.name, flags["is_dotenv"])
    if not (found.values or found.pointers):
        raise Failure(f"{file.name} is empty, or has only lines without `=`.", "Accepted is NAME=value on each line.")
    open_names = {name for names in plain for name in names.split(",")}
    if unknown := sorted(open_names - found.values.keys()):
        raise Failure(f"--plain names {', '.join(unknown)}.", f"Accepted are variables with a value in {file.name}.")
    harmless = {name for name, value in found.values.items() if variables.is_harmless(name, value)}
    shown = open_names if flags["all_secret"] else open_names | harmless
    for name in sorted(reserved_secrets().intersection(found.values)):
        found.remark("Not imported, because they are secrets of the platform (use `secrets set`)", name)
        del found.values[name]
    hidden = {name for name in found.values.keys() - open_names if not {name, *found.sources.get(name, ())} <= shown}
    if unfit := sorted(name for name in hidden if not (name.isascii() and name.isidentifier())):
        accepted = "Accepted are letters, digits and underscores, with no digit first."
        advice = f"For what is no secret, add --plain {shlex.quote(','.join(unfit))}."
        raise Failure(f"{', '.join(map(repr, unfit))} cannot be in secrets.", f"{accepted} {advice}")
    with opened(project) as store:
        app = application_of(store.inventory, app)
        with store.entries.batch():
            for name, value in found.values.items():
                found.remark(import_variable(store, app, name, value, name in hidden), name)
        if not flags["dry_run"]:
            store.save()
        deploy = deployment_of(store.inventory, [app])
    for heading, names in sorted(found.remarks.items()):
        click.echo(f"{heading}: {', '.join(names)}")
    click.echo("Nothing was changed." if flags["dry_run"] else f"Run {deploy} to roll it out.")
    if found.pointers:
        cause = f"Not imported, because the file only says where their values come from: {', '.join(found.pointers)}."
        advice = f"Give each its value with {project.command(f'secrets set {app} {found.pointers[0]}')}."
        raise Failure(cause, f"{advice} If that text is the value, put it into single quotes.", INCOMPLETE)
