# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb recover."""

from __future__ import annotations

import shlex
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import stores
from corrente import builds, new_servers, playbooks, recovery, store_recovery, summary
from corrente.confirmation import confirm
from corrente.direct.children import Children
from corrente.errors import Failure
from corrente.hosts_file import HostsFile, logins_in, place_of
from corrente.inventory import Inventory
from corrente.project import Project, pass_project


def check_lost(file: HostsFile, may_go_on: bool) -> None:
    """A recovery would replace the data of a site that runs, or write to its bucket. Its own earlier run goes on."""
    inventory, command = file.inventory, file.inventory.project.command
    members = {
        host: f"ls -d {shlex.quote(inventory.value('platform_root', host=host))}/*/current" for host in file.names
    }
    with Children(inventory) as children:
        alive = store_recovery.having(children, members)
        record = store_recovery.record_of(children) if alive and may_go_on else {}
    if not alive or stores.is_of_whole_site(record):
        return
    servers = ", ".join(file.login_of(host).host for host in alive)
    advice = (
        f"{command('restore')} brings back data, and {command('move')} changes the server. To give it up, turn it off."
    )
    if missing := ",".join(name for name, since in record.items() if since is None):
        advice = (
            f"Another playbook has not finished restoring {missing}. Run that one again: minio_grow after a growth, "
            f"or else {command(f'playbook disaster_recovery -e restore_tier={missing}')}."
        )
    raise Failure(f"{servers} answers and has a platform, so nothing was restored.", advice)


@click.command()
@click.argument("servers", required=False)
@click.option("--store", metavar="NAME", help="Recover only this store, whose one host is off, on another host.")
@click.option("--on", metavar="HOST", help="That other host. Default: the one with the least to run.")
@click.option("--to", default="newest", metavar="TIME", help="A time in UTC. Default: newest.")
@click.option("--together", is_flag=True, help="Return all stores to one time. That loses up to 15 minutes more.")
@click.option("-y", "--yes", is_flag=True, help="Do not ask.")
@pass_project
def recover_command(
    project: Project, servers: str | None, store: str | None, on: str | None, to: str, together: bool, yes: bool
) -> None:
    """Build a lost site on empty SERVERS, and restore its data. After an interruption, run it again.

    It needs the project, the vault's password and the bucket with the backups. Images that were lost are built
    again. SERVERS has one login for each host, separated by commas. Default: those in hosts.yml.

    \b
      corrente recover root@203.0.113.9
      corrente recover --store neo4j
    """
    moment, file = recovery.moment_of(to), HostsFile(Inventory(project))
    if not file.inventory.groups.get("backup"):
        advice = f"Put the new server into hosts.yml, and run {project.command('deploy')}."
        raise Failure(f"The inventory {project.environment} has no backups.", advice)
    if (store and (servers or together)) or (on and not store):
        raise click.UsageError("--on needs --store, and that takes neither SERVERS nor --together.")
    if store:
        store_recovery.recover(file, store, on or "", moment, yes)
        return
    before = [file.login_of(name) for name in file.names]
    logins = before if servers is None else logins_in(servers, "SERVERS", len(before))
    places, platform = list(map(place_of, logins)), file.inventory.value("platform_name")
    check_lost(file, may_go_on=places == list(map(place_of, before)))
    if not yes:
        source = "the newest backup" if moment == "newest" else f"the data of {moment}"
        source = f"the last common time of all stores in {source}" if together else source
        confirm(f"This builds the site on {', '.join(places)} from {source}. The lost servers must stay off.", platform)
    if servers:
        # A server that was installed again at the same address has another key.
        for login in before:
            file.forget_key(login)
        entries = new_servers.prepare(file, logins, locks_images=True)
        file.write([{**entry, "move_from": None, "move_via": None} for entry in entries])
        file = HostsFile(Inventory(project))
        check_lost(file, may_go_on=True)
    inventory = builds.lock_images(file.inventory, None, rebuild=False, overwrite=True)
    had_authority, advice = inventory.has_authority(), "Fix it, and run the same command again."
    options: dict[str, t.Any] = {"restore_confirm": platform, "restore_to": moment, "restore_together": together}
    playbooks.play(project, "disaster_recovery", advice=advice, **options)
    click.echo("\n".join(["Recovered.", *summary.deployed(inventory, "")]))
    click.echo(
        f"Commit and push the inventory, and point your DNS names at the edge. {project.command('doctor')} checks them."
    )
    if not had_authority:
        click.echo(f"The private CA is new. Clients that trust it need {inventory.value('platform_pki_dir')}/ca.crt.")
