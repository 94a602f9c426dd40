# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb secrets."""

from __future__ import annotations

import os
import re
import sys
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import rotation
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import secret_owners
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secret_templates import names_in
from corrente import presets
from corrente.app_argument import several_option
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.project import Project, common_options, pass_project
from corrente.secret_names import OWN_TEMPLATES, ROTATION_STATE, Names
from corrente.secret_store import Store, application_of, deployment_of, opened, users_of
from corrente.text import printable
from corrente.user_text import read_stream


def names_of(store: Store) -> Names:
    inventory, given = store.inventory, set()
    if len(apps := inventory.applications()) == 1:
        entry = inventory.view().application(apps[0], ())
        for key in ("env", "secrets"):
            if isinstance(entry, t.Mapping) and isinstance(entry.get(key), t.Mapping):
                given.update(entry[key])
    variables = secret_owners.platform_variables(inventory.catalog)
    return Names(variables, secret_owners.reserved_secrets(), store.stored, users_of(inventory), given)


def is_defined(store: Store, name: str) -> bool:
    inventory = store.inventory
    return name in store.stored or any(name in inventory.hostvars.raw_get(host) for host in inventory.groups["all"])


def refuse_rotated(store: Store, name: str) -> None:
    """A secret that is missing may be set, unless the hosts use a value that is derived in its place."""
    own = name.removeprefix("vault_")
    is_in_use = is_defined(store, name) or own in store.stored or own == rotation.SEED
    if own in rotation.KNOWN and is_in_use:
        command = store.inventory.project.command(f"playbook rotate_secrets -e rotate_secrets={own}")
        raise Failure(f"{name} is a secret of the platform, and its hosts use it.", f"Change it with {command}.")
    if (own in rotation.REFUSED and is_in_use) or own in ROTATION_STATE:
        reason = rotation.REFUSED.get(own, "the playbook rotate_secrets sets it")
        raise Failure(f"This command does not change {name}: {reason}.")


def applications_for(store: Store, names: Names, name: str, apps: tuple[str, ...]) -> list[str]:
    """Empty if ``name`` is a variable of the inventory."""
    if apps:
        return [application_of(store.inventory, app) for app in dict.fromkeys(apps)]
    refuse_rotated(store, name)
    if names.is_for_inventory(name):
        return []
    return [application_of(store.inventory, None, OWN_TEMPLATES)]


def app_first(
    project: Project, first: str, apps: tuple[str, ...], rest: list[str]
) -> tuple[str, tuple[str, ...], list[str]]:
    """Returns NAME, the applications and the further words. The first word is APP only if there is such an entry."""
    if rest and first in Inventory(project).applications():
        return rest[0], (first, *apps), rest[1:]
    return first, apps, rest


def read_value(name: str) -> str:
    if os.isatty(0):
        return str(click.prompt(f"Value of {name}", hide_input=True, confirmation_prompt=True, err=True))
    value = read_stream(sys.stdin.buffer, "Standard input")
    if line := re.fullmatch(r"([^\r\n]*)\r?\n", value):
        value = line[1]
    if not value:
        raise Failure("Standard input is empty.", "Pipe the value in, or run this in a terminal.")
    return value


def set_variable(store: Store, name: str, value: str) -> None:
    if name not in store.stored and name in store.inventory.hostvars.raw_get(store.inventory.groups["all"][0]):
        advice = "Remove it there, or set the variable to which it refers."
        raise Failure(f"Another file of the inventory defines {name}.", advice)
    if isinstance(store.stored.get(name), (dict, list)):
        raise Failure(f"{name} has several values.", f"Edit {store.file.path} with ansible-vault or sops.")
    if store.would_template(value):
        advice = "Set it with --app, or store it in base64 and use the filter b64decode."
        raise Failure("Ansible would take this value in a SOPS file for a template.", advice)
    if store.stored.get(name) != value:
        store.file.update({name: value})


def say_next(store: Store, apps: list[str]) -> None:
    click.echo(f"Run {deployment_of(store.inventory, apps)} to roll it out.")


@click.group()
@common_options
def secrets_command() -> None:
    """Set, remove and list the secrets in the inventory's vault or SOPS file. No value is ever shown.

    \b
      corrente secrets set SECRET_KEY --app shop
      corrente secrets list
    """


# Click's own errors would quote a value that was given as an argument.
@secrets_command.command("set", context_settings={"allow_extra_args": True, "ignore_unknown_options": True})
@click.argument("name", metavar="[APP] NAME")
@several_option
@pass_project
def set_command(project: Project, name: str, apps: tuple[str, ...]) -> None:
    """Store a secret. The value comes from a hidden prompt or from standard input.

    NAME decides whose secret it is. A variable of the platform is stored for the platform, and a NAME that begins
    with vault_ for your own templates. A NAME in capitals becomes a variable of an application. A single line of
    standard input loses its line break.

    \b
      corrente secrets set SECRET_KEY --app shop --app worker
      corrente secrets set SIGNING_KEY < key.pem
      corrente secrets set backup_s3_secret_key
    """
    name, apps, rest = app_first(project, name, apps, click.get_current_context().args)
    if "=" in name or rest:
        cause = "Only a name and the options in --help are accepted. A value would stay in the shell's history."
        raise Failure(cause, f"Run {project.command('secrets set NAME')}, and type the value or pipe it in.")
    if not (name.isascii() and name.isidentifier()):
        raise Failure(f"{name!r} is no name.", "Accepted are letters, digits and underscores, with no digit first.")
    with opened(project) as store:
        names = names_of(store)
        chosen = applications_for(store, names, name, apps)
    if chosen:
        names.check_for_application(name)
    else:
        names.check_single_value(name)
    value = read_value(name)
    with opened(project) as store:
        for app in chosen:
            store.set_secret(app, name, value)
        if chosen:
            store.save()
        else:
            set_variable(store, name, value)
        users, affected = users_of(store.inventory), set(chosen)
        for variable in store.changes or [name]:
            affected.update(users.get(variable, ()))
    owners = ["the platform"] if not chosen and names.is_platforms(name) else sorted(affected)
    click.echo(f"Stored {name} in {os.path.relpath(store.file.path)}, for {', '.join(owners) or 'the inventory'}.")
    say_next(store, chosen if affected == set(chosen) else [])


@secrets_command.command("unset", context_settings={"allow_extra_args": True})
@click.argument("name", metavar="[APP] NAME")
@several_option
@pass_project
def unset_command(project: Project, name: str, apps: tuple[str, ...]) -> None:
    """Remove a secret from an application. Its value is deleted unless something else refers to it.

    \b
      corrente secrets unset OLD_TOKEN --app shop
    """
    name, apps, rest = app_first(project, name, apps, click.get_current_context().args)
    if rest:
        raise click.UsageError("Accepted is one name, after the name of an application.")
    listing = f"Run {project.command('secrets list')}."
    with opened(project) as store:
        names = names_of(store)
        chosen = applications_for(store, names, name, apps)
        released = set() if chosen else {name}
        for app in chosen:
            presets.refuse_edit(store.inventory, app, ["secrets", name])
            if name not in store.entries.names(app, "secrets"):
                raise Failure(f"{app} has no secret {name!r}.", listing)
            named = names_in(store.entries.written(app, "secrets", name) or "") & set(store.stored)
            released.update(each for each in named if not names.is_platforms(each.removeprefix("vault_")))
            store.entries.unset(app, ["secrets", name])
        if chosen:
            store.save()
        elif name not in store.stored:
            raise Failure(f"There is no secret {name!r}.", f"{listing} For an application's secret, add --app.")
        users = users_of(Inventory(project))
        if not chosen and name in users:
            raise Failure(f"{name} is used by {', '.join(sorted(users[name]))}.", "Remove it there first.")
        if unused := released - set(users):
            store.file.update(dict.fromkeys(unused))
    click.echo(f"Removed {name} from {', '.join(chosen) or 'the inventory'}.")
    say_next(store, chosen)


@secrets_command.command("list")
@click.argument("app", required=False)
@pass_project
def list_command(project: Project, app: str | None) -> None:
    """List the names of the secrets, and what uses each. With APP, the names under which it gets them.

    \b
      corrente secrets list
      corrente secrets list --app shop
    """
    with opened(project) as store:
        if app is not None:
            rows = dict.fromkeys(store.inventory.application(app, "secrets").get("secrets", ()), "")
        else:
            users, names, rows = users_of(store.inventory), names_of(store), {}
            for name in store.stored:
                used = ", ".join(sorted(users.get(name, ()))) or "-"
                rows[name] = "the platform" if names.is_platforms(name.removeprefix("vault_")) else used
    width = max(map(len, rows), default=0)
    for name in sorted(rows):
        click.echo(printable(f"{name:{width}}  {rows[name]}").rstrip())
