# SPDX-License-Identifier: GPL-3.0-or-later
"""Recovers a store on another host while its only one is off, and reads how far a recovery has come."""

from __future__ import annotations

import contextlib
import json
import os
import shlex
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.inventory import Stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, on_host
from corrente import playbooks
from corrente.confirmation import confirm
from corrente.direct.children import Children
from corrente.errors import Failure
from corrente.hosts_file import HostsFile


def having(children: Children, tests: dict[str, str]) -> list[str]:
    """The hosts that answer, and on which their shell command succeeds."""
    if children.obstacle:
        cause = f"This command does not work, because {children.obstacle}."
        raise Failure(cause, "Run the playbook disaster_recovery.")
    sessions = {host: children.session(host) for host in tests}
    return [host for host, session in sessions.items() if not session.command(tests[host]).get("failed")]


def record_of(children: Children) -> dict[str, t.Any]:
    """That of a recovery, a rebuild or a growth that has not ended. Empty if there is none."""
    (host,) = hosts_off.acting(children.inventory.groups["backup"])
    path = f"{children.inventory.value('backup_directory', host=host, role='backup')}/recovery.json"
    with contextlib.suppress(ValueError, TypeError):
        return dict(json.loads(children.session(host).command(f"cat {shlex.quote(path)}").get("stdout", "")))
    return {}


def only_host(backups: stores.Backups, store: str) -> str:
    """Raises Failure unless the store has one member and a backup of its own."""
    movable = [name for name, backup in backups.items() if stores.is_movable(backup)]
    if store not in movable:
        accepted = f"Accepted is a store with one member and its own backup: {', '.join(movable) or 'there is none'}."
        raise Failure(f"--store is {store!r}.", accepted)
    return str(backups[store]["hosts"][0])


def new_host(catalog: Catalog, present: t.Sequence[str], asked: str) -> str:
    """Returns the host that was asked for, or else the one with the fewest tiers. Raises Failure."""
    if asked and asked not in present:
        raise Failure(f"--on is {asked!r}.", f"Accepted is a host that answers: {', '.join(present)}.")
    return asked or min(present, key=lambda host: len(on_host(catalog, host)))


def with_member(children: Children, store: str, hosts: t.Iterable[str]) -> list[str]:
    """Returns those of the hosts that have a release of the store."""
    roots = {host: children.inventory.value("platform_root", host=host) for host in hosts}
    return having(children, {host: shlex.join(["test", "-e", f"{roots[host]}/{store}/current"]) for host in roots})


def check_lost(children: Children, store: str, host: str, present: t.Sequence[str]) -> None:
    """Raises Failure if the backups are off too, or if another checkout has recovered the store already."""
    if hosts_off.acting(children.inventory.groups["backup"]) == [host]:
        raise Failure(
            f"{host} is the only backup host too.",
            "Start it, or replace it: docs/runbooks/lost-hosts.md#replace-a-host.",
        )
    for other in with_member(children, store, present):
        if having(children, {other: f"docker ps --quiet --filter label=novacorrente.tier={store} | grep -q ."}):
            advice = f"Run `git pull`, or put {other} into the group {store} in place of {host}."
            raise Failure(f"{store} runs on {other} already, so nothing was changed.", advice)


def check_unfinished(children: Children, store: str, host: str) -> None:
    """Raises Failure if the store's host serves it. A recovery that has put the store there goes on."""
    if host not in having(children, {host: "true"}):
        advice = "It needs three deployed hosts with self-healing, of which only one is off."
        raise Failure(f"{host} does not answer, and a run cannot go on without it.", advice)
    if with_member(children, store, [host]) and store not in record_of(children):
        advice = f"{children.project.command(f'restore {store}')} brings back its data there."
        raise Failure(f"{host} answers and has {store}, so nothing was changed.", advice)


def recover(file: HostsFile, store: str, asked: str, moment: str, yes: bool) -> None:
    """Edits hosts.yml, and runs the recovery of one tier. Raises Failure."""
    inventory, project = file.inventory, file.inventory.project
    view, platform = inventory.view(), inventory.value("platform_name")
    host, edited = only_host(Stores(view.variables, view.templar).backups, store), None
    with Children(inventory) as children:
        children.find_hosts_off()
        if host not in hosts_off.names():
            check_unfinished(children, store, host)
        else:
            check_lost(children, store, host, hosts_off.present(file.names))
            old, host = host, new_host(inventory.catalog, hosts_off.present(file.names), asked)
            edited = file.with_member(store, old, host)
    if not yes:
        source = "its newest backup" if moment == "newest" else f"its data of {moment}"
        effects = "Later writes are lost. Its applications show the maintenance page meanwhile."
        confirm(f"This brings {store} up on {host}, from {source}. {effects}", platform)
    if edited:
        edited.save()
    options = {"restore_tier": store, "restore_confirm": platform, "restore_to": moment}
    playbooks.play(project, "disaster_recovery", advice="Fix it, and run the same command again.", **options)
    click.echo(f"{store} runs on {host}. Commit and push {os.path.relpath(file.path, project.root)}.")
    click.echo(f"When the old host is back, run {project.command('deploy')}. Its member stays stopped.")
