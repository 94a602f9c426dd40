# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente backups` and `corrente restore`."""

from __future__ import annotations

import contextlib
import time
import typing as t

import click
from ansible.errors import AnsibleError
from ansible.template import trust_as_template

from ansible_collections.novacorrente.platform.plugins.module_utils._base import moments
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import app_restore
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.options import Options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.sharing import Group
from corrente import playbooks, recovery, shared_data, text
from corrente.cache import layout_of
from corrente.confirmation import confirm
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.layout import Host
from corrente.project import Project, pass_project
from corrente.remote import RUN, first_answer

PLAN = "lookup('novacorrente.platform._backups', 'restore', tiers=restore_tiers, only=restore_only)"


def backup_hosts(project: Project) -> list[Host]:
    layout = layout_of(project)
    if "backup" not in layout.tiers:
        advice = f"Add a host to the group backup, and run {project.command('deploy')}."
        raise Failure(f"The inventory {project.environment} has no backups.", advice)
    return list(layout.members("backup"))


def names_in(words: t.Iterable[str]) -> list[str]:
    return [name for name in ",".join(words).split(",") if name]


def stores_of(project: Project) -> moments.Stores:
    return dict(first_answer(project, backup_hosts(project), lambda one: one.ask(RUN, "recovery_points"))[1])


def group_of(project: Project, groups: t.Mapping[str, Group], app: str) -> Group:
    try:
        return app_restore.group_of(groups, app)
    except moments.Unreachable as cause:
        raise Failure(in_options(str(cause)), f"Run {project.command('backups')}.") from None


def in_options(message: str) -> str:
    """Names the command's options in place of the playbook's."""
    message = message.replace("restore_tier", "TIERS").replace("restore_only", "--only")
    return message.replace("restore_app (--app)", "--app")


@click.command()
@click.argument("tiers", nargs=-1)
@click.option("--app", metavar="NAME", help="List only the times to which this application can return.")
@click.option("--now", is_flag=True, help="Make a backup first.")
@click.option("--all", "everything", is_flag=True, help="List the older recovery points too.")
@click.option("--json", "as_json", is_flag=True, help="Print all of them as JSON.")
@pass_project
def backups_command(project: Project, tiers: tuple[str, ...], app: str | None, now: bool, **flags: bool) -> None:
    """List the times to which each store and each application can be restored, in UTC.

    \b
      corrente backups
      corrente backups postgresql --now
      corrente backups --app shop
    """
    names, stores, as_json = names_in(tiers), stores_of(project), flags["as_json"]
    if app is not None and names:
        raise Failure("--app does not go with TIERS.", "Name an application, or stores.")
    for name in names:
        if name not in stores:
            raise Failure(f"There is no backup of {name!r}.", f"Accepted is any of {', '.join(stores)}.")
    if now:
        advice = "docs/runbooks/alerts.md#backupfailing says what to do about each cause."
        playbooks.play(project, "backup", quiet=as_json, advice=advice, **({"tier": ",".join(names)} if names else {}))
        stores = stores_of(project)
    groups = []
    if app is not None or not (names or as_json):
        sharing = shared_data.groups_of(Inventory(project, secrets=False), stores)
        for group in shared_data.distinct(sharing) if app is None else [group_of(project, sharing, app)]:
            groups.append(recovery.summary_of_group(stores, group["apps"], group["data"]))
    summary = recovery.summary_of({name: stores[name] for name in names or stores}) if app is None else {}
    if as_json:
        click.echo(text.as_json(summary if app is None else groups[0], indent=2))
    else:
        lines = [
            *recovery.lines_of(summary, flags["everything"]),
            *recovery.lines_of_groups(groups, flags["everything"]),
        ]
        click.echo(text.inert("\n".join(lines)))


def check_options(names: t.Sequence[str], options: Options) -> None:
    if bool(names) == bool(options.app):
        raise Failure("Name either TIERS or --app.", "--app NAME takes all stores of an application to the same time.")
    if bool(options.to) == bool(options.point):
        raise Failure("Name either --to or --point.", "Accepted for --to is a time in UTC, or newest.")
    if options.app and (options.only or options.online):
        raise Failure("--app does not go with --only or --online.", "Name TIERS to restore a part, or while it runs.")


def about_application(project: Project, inventory: Inventory, options: Options) -> tuple[list[str], str]:
    """Returns what the restore does, and the time that leads the playbook to the same moment."""
    stores = stores_of(project)
    group = group_of(project, shared_data.groups_of(inventory, stores), options.app)
    if options.point:
        return [f"This returns the data of {', '.join(group['apps'])} to the point {options.point}."], ""
    try:
        choice = app_restore.by_time(group, stores, options.moment, time.time())
    except moments.Unreachable as cause:
        raise Failure(f"Nothing was changed. {cause}", f"Run {project.command('backups')}.") from None
    return choice.lines, choice.point["name"] if options.moment is None else options.to


def about_stores(project: Project, inventory: Inventory, options: Options) -> list[str]:
    asked = {**inventory.view().variables, "restore_tiers": options.tiers, "restore_only": options.only}
    templar = inventory.view().templar.copy_with_new_env(available_variables=asked)
    if problems := templar.evaluate_expression(trust_as_template(PLAN))["problems"]:
        raise Failure(in_options(" ".join(problems)), f"Run {project.command('backups')}.")
    what = f"{options.only or 'all data'} in {', '.join(options.tiers)} of {project.environment}"
    source = "the newest backup" if options.to == "newest" else f"the data of {options.to or options.point}"
    return [f"This replaces {what} with {source}."]


def warnings_of(project: Project, inventory: Inventory, options: Options) -> list[str]:
    """Returns whose stores would disagree after a restore by stores. No failure here may hold up a restore."""
    found: list[str] = []
    with contextlib.suppress(Failure, AnsibleError):
        stores, now = stores_of(project), time.time()
        for group in shared_data.distinct(shared_data.groups_of(inventory, stores)):
            if cause := app_restore.disagreement(group, stores, options.tiers, options.only, options.moment, now):
                better = project.command(f"restore --app {group['apps'][0]} --to {options.to}")
                found.append(f"Warning: {cause} {better} takes them all to the same time.")
    return found


@click.command()
@click.argument("tiers", nargs=-1)
@click.option("--app", metavar="NAME", help="In place of TIERS: take all stores of this application to the same time.")
@click.option("--to", metavar="TIME", help="A time in UTC, or newest, which may have the damage too.")
@click.option("--point", metavar="NAME", help="In place of --to: the undo that a restore has printed.")
@click.option("--only", metavar="NAMES", help="Databases, database.collection, a bucket, a key pattern or app/volume.")
@click.option("--no-safety-copy", is_flag=True, help="Do not back up the data that is replaced.")
@click.option("--accept-damage", is_flag=True, help="Restore even if the check finds damage in the backup.")
@click.option("--online", is_flag=True, help="Do not stop the applications that use the data.")
@click.option("--json", "as_json", is_flag=True, help="Print the report as JSON instead of sentences.")
@click.option("-y", "--yes", is_flag=True, help="Do not ask.")
@pass_project
def restore_command(project: Project, tiers: tuple[str, ...], only: str | None, **given: t.Any) -> None:
    """Replace live data with a backup. `corrente backups` lists the applications, tiers and times.

    \b
      corrente restore --app shop --to 2026-12-17T14:30:00Z
      corrente restore postgresql --only shop --to 2026-12-17T14:30:00Z
      corrente restore mongodb redis --to newest
    """
    project.announce("Preparing a restore of", None)
    if only is not None and not names_in([only]):
        raise Failure(f"--only is {only!r}.", "Name what to restore, or leave the option out to restore everything.")
    options = Options(
        tier=",".join(names_in(tiers)),
        app=given["app"] or "",
        to="" if given["to"] is None else recovery.moment_of(given["to"]),
        point=given["point"] or "",
        only=only or "",
        online=given["online"],
    )
    check_options(options.tiers, options)
    backup_hosts(project)
    inventory, to = Inventory(project), options.to
    if options.app:
        lines, to = about_application(project, inventory, options)
    else:
        lines = about_stores(project, inventory, options)
        for warning in warnings_of(project, inventory, options) if options.to else ():
            click.echo(text.inert(warning), err=True)
    platform = inventory.value("platform_name")
    if not given["yes"]:
        safety = "is NOT" if given["no_safety_copy"] else "is"
        held = "" if options.online else " The applications that use it are stopped meanwhile."
        confirm(text.inert("\n".join(lines)) + f" The live data {safety} backed up first.{held}", platform)
    selection = {"restore_app": options.app} if options.app else {"restore_tier": options.tier}
    target: dict[str, t.Any] = {"restore_point": options.point} if options.point else {"restore_to": to}
    playbooks.play(
        project,
        "restore",
        **{**selection, **target},
        restore_only=options.only,
        restore_safety_copy=not given["no_safety_copy"],
        restore_accept_damage=given["accept_damage"],
        restore_online=options.online,
        restore_json=given["as_json"],
        restore_confirm=platform,
    )
