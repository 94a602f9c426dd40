# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb grow. Each of its edits leaves a valid inventory, so it can be interrupted at any point."""

from __future__ import annotations

import json
import shlex
import typing as t

import click
import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import Applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import LOCAL_VIP
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.own_address import RULE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import growth, machines, typed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.typed import Login
from corrente import changes, growth_text, new_servers, playbooks, survey
from corrente.confirmation import confirm
from corrente.edits import Entries
from corrente.errors import Failure
from corrente.hosts_file import MAIN_FILE, HostsFile, place_of
from corrente.inventory import Inventory
from corrente.project import Project, pass_project
from corrente.remote import Remote
from corrente.text import inert
from corrente.yaml_file import YamlFile

NEW_HOSTS = 2
GUIDE = "docs/guides/add-or-remove-a-host.md"


class Grow:
    def __init__(self, project: Project, logins: t.Sequence[Login], address: str) -> None:
        self.project, self.logins, self.address = project, logins, address
        self.inventory = Inventory(project)
        self.file = HostsFile(self.inventory)
        self.old = self.file.names[0]
        self.own_address = str(self.inventory.value("platform_address", host=self.old))
        self.main = YamlFile(project.directory / MAIN_FILE)

    def has_begun(self) -> bool:
        """Whether hosts.yml has the new hosts already. Raises Failure if it has others."""
        known = [place_of(self.file.login_of(name)) for name in self.file.names]
        wanted = [place_of(login) for login in self.logins]
        if known[0] in wanted:
            raise Failure(f"{known[0]} is the platform's own host.", "Name two other servers.")
        if known[1:] and sorted(known[1:]) != sorted(wanted):
            raise Failure(f"The platform has the hosts {', '.join(known)}. Accepted is one host.", f"See {GUIDE}.")
        if self.inventory.value("move_from", "", self.old):
            raise Failure("A move has not ended.", f"Run {self.project.command('move --finish')} first.")
        return bool(known[1:])

    def on_old_host(self, command: str) -> str:
        remote = Remote(self.project, survey.host_of(self.inventory, self.old))
        done = remote.call([*remote.ssh("-T"), shlex.join(["sudo", "-n", "sh", "-c", command])])
        if done.returncode:
            raise Failure(f"{self.old}: {done.stderr.decode(errors='replace').strip()}", "Nothing was changed.")
        return done.stdout.decode().strip().rpartition("\n")[2]

    def check_address(self) -> None:
        stated = self.inventory.value("platform_vip")
        if self.address in ("", stated):
            return
        cause, accepted = f"--address is {self.address!r}", f"Accepted is a free address near {self.own_address}."
        if stated != LOCAL_VIP:
            raise Failure(f"{cause}, and platform_vip is {stated} already.", "Leave out --address.")
        if not typed.is_usable(self.address) or not machines.same_network(self.address, self.own_address, 22):
            raise Failure(f"{cause}.", accepted)
        # Whoever has the address answers the host's question for it, whatever its firewall admits.
        ask = f"timeout 2 bash -c 'echo >/dev/udp/{self.address}/9; sleep 1'; ip -json neighbour show {self.address}"
        is_answered = any("lladdr" in each for each in json.loads(self.on_old_host(ask) or "[]"))
        if is_answered or self.address in (self.own_address, *(login.host for login in self.logins)):
            raise Failure(f"{cause}, which is in use.", accepted)

    def staying(self) -> dict[str, str]:
        view = self.inventory.view(self.old)
        apps, found = Applications(view.variables, view.templar), {}
        wanted = {name: apps.wanted(name, None) for name in apps.outlines}
        for name in (name for name in wanted if wanted[name]["hosts"]):
            file = shlex.quote(f"{self.inventory.value('platform_root', host=self.old)}/{name}/live/app.json")
            running = json.loads(self.on_old_host(f"tr -d '\\n' <{file}"))
            if cause := growth.why_it_stays(apps.outline(name), running, wanted):
                found[name] = cause
        return found

    def edited_hosts(self, planned: growth.Growth) -> YamlFile:
        """Without the entries of the new hosts."""
        hosts = YamlFile(self.file.path)
        for group, names in planned.joins.items():
            if self.old not in hosts.names("all", "children", group, "hosts"):
                cause = f"The hosts of the group {group} do not come from all.children in {hosts.path}."
                raise Failure(cause, f"Write them there as `corrente init` does, or add the hosts by hand: {GUIDE}.")
            for name in names:
                hosts.set(["all", "children", group, "hosts", name], {})
        return hosts

    def pinned_entries(self, planned: growth.Growth) -> Entries | None:
        if not planned.pinned:
            return None
        entries = Entries(self.inventory)
        for name in planned.pinned:
            entries.set(name, ["hosts"], planned.own_group)
        return entries

    def begin(self, is_sure: bool) -> None:
        inventory = self.inventory
        self.file.document()
        if "platform_domain" not in self.main.names():
            raise Failure(
                f"{self.main.path} does not have the platform's settings.", f"Add the hosts by hand: {GUIDE}."
            )
        click.echo(f"Checking {self.old}")
        changes.check_deployed(self.project)
        names = growth.free_names([*inventory.groups["all"], *inventory.groups], NEW_HOSTS)
        planned = growth.plan(self.old, names, inventory.groups, inventory.catalog, self.staying())
        self.edited_hosts(planned)
        entries = self.pinned_entries(planned)
        text = "\n".join(growth_text.plan(planned, inventory.catalog, self.logins, self.address))
        if is_sure:
            click.echo(inert(text))
        else:
            confirm(inert(text), inventory.value("platform_name"))

        servers = new_servers.prepare(self.file, self.logins, near=self.own_address)
        if entries:
            pinning = YamlFile(self.file.path)
            pinning.set(["all", "children", planned.own_group], {"hosts": {self.old: {}}})
            pinning.save()
            entries.save()
        hosts = self.edited_hosts(planned)
        for name, server in zip(names, servers, strict=True):
            hosts.set(["all", "hosts", name], {key: value for key, value in server.items() if value is not None})
        hosts.save()

    def set_address(self) -> None:
        """The old address stays open until the user removes that rule."""
        if self.address in ("", self.inventory.value("platform_vip")):
            return
        rules = yaml.load(self.main.document.text, UnrenderedLoader).get("host_firewall_extra_rules") or []
        self.main.set(["host_firewall_extra_rules"], rules if RULE in rules else [*rules, RULE])
        self.main.set(["platform_vip"], self.address)
        self.main.save()


class UnrenderedLoader(yaml.SafeLoader):
    """Reads a value with one of Ansible's tags, such as !vault, as its text."""


UnrenderedLoader.add_multi_constructor("!", lambda _loader, _tag, node: node.value)


@click.command()
@click.argument("servers", metavar="HOST HOST", nargs=-1)
@click.option("--address", default="", help="A free address in the hosts' network, which moves to an edge that works.")
@click.option("-y", "--yes", is_flag=True, help="Do not ask.")
@pass_project
def grow_command(project: Project, servers: tuple[str, ...], address: str, yes: bool) -> None:
    """Take a one-host platform to three hosts while it serves. After an interruption, run it again.

    Each HOST is an empty server, as in `corrente init`. It shows its plan first, and edits the inventory.

    \b
      corrente grow root@203.0.113.12 root@203.0.113.13
      corrente grow root@192.0.2.12 root@192.0.2.13 --address 192.0.2.10
    """
    try:
        logins = typed.logins(list(servers))
    except ValueError as error:
        raise Failure(f"HOST is {' '.join(servers)!r}.", f"Accepted is {error}.") from None
    if len(logins) != NEW_HOSTS:
        raise Failure(
            f"HOST is {' '.join(servers)!r}.", "Accepted are two servers, since a failover needs three hosts."
        )
    grow = Grow(project, logins, address)
    has_begun = grow.has_begun()
    grow.check_address()
    if not has_begun:
        grow.begin(yes)
    grow.set_address()
    again = project.command(shlex.join(["grow", *servers, *(["--address", address] if address else [])]))
    playbooks.play(project, "grow", advice=f"The inventory keeps the new hosts. Fix the cause, and run {again} again.")
    click.echo(inert("\n".join(growth_text.result(Inventory(project)))))
