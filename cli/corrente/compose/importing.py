# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes a translated Compose file into the project, and reports what has become of it."""

from __future__ import annotations

import dataclasses
import functools
import os
import pathlib
import re
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, write_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import image, load, misfits, services
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import MAX_APPLICATIONS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import growth, image_checks
from corrente import yaml_tree
from corrente.compose import accounting, apoc, report, stores, translation
from corrente.compose.model import Choices, Stack, Target
from corrente.edits import Entries
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.project import Project
from corrente.secret_store import opened
from corrente.settings_files import SettingsFiles
from corrente.text import printable

FILES = ("compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml")
# The image of the entry that `init` writes before the import.
PLACEHOLDER = "to-be-imported"


@functools.cache
def exposed(reference: str) -> t.Sequence[int]:
    """Empty if the registry does not tell them. The service then has a note."""
    click.echo(printable(f"Asking the registry for the ports of {reference}."), err=True)
    try:
        return image.inspect(image.image_of(reference), image.Access()).ports
    except image.ImageError:
        return ()


def services_for(stack: Stack, root: pathlib.Path, choices: Choices) -> list[str]:
    """The data services that a new project needs. Raises Failure if the file cannot be imported."""
    found = translation.translate(stack, Target(root, "app", (), stores.KINDS), choices)
    return sorted({stores.KINDS[each.kind].group for each in found.services if each.kind})


def target_of(inventory: Inventory, hosts: str, placeholders: t.Collection[str] = ()) -> Target:
    if not inventory.groups.get(hosts):
        groups = ", ".join(name for name, members in inventory.groups.items() if members)
        raise Failure(f"The inventory has no hosts in a group {hosts!r}.", f"Accepted for --hosts is one of {groups}.")
    tiers = [source.name for source in load.sources_of(inventory.view()) if not source.descriptor.get("example")]
    domain, at_root = inventory.value("platform_domain", ""), ""
    for name, entry in inventory.catalog.items():
        if any(route["path"] == "/" and route["host"] in ("", domain) for route in entry["routes"]):
            at_root = name
    reserved = {*tiers, *misfits.RESERVED, *stores.KINDS}
    ports, offered = set(misfits.EDGE_PORTS), services.providers_of(inventory.catalog)
    for entry in inventory.catalog.values():
        if set(entry["hosts"]) & set(inventory.groups.get("edge", ())):
            # A port that is open to everyone may be that of an entry that is replaced.
            ports.update(each["port"] for each in entry["ports"] if "any" not in each["from"])
    project, versions = inventory.project, {"mongodb": str(inventory.value("mongodb_version", role="mongodb"))}
    count = len(inventory.groups[hosts])
    target = Target(
        project.root, hosts, offered, reserved, at_root, ports, exposed, domain, count, versions, project.command
    )
    own = {name for name, entry in inventory.catalog.items() if not entry["example"]} - set(placeholders)
    users = {service: own.intersection(entry["clients"]) for service, entry in offered.items()}
    # Stateful applications run on that host too.
    return dataclasses.replace(target, users=users, one_host=growth.group_of(min(inventory.groups[hosts])))


def write_report(project: Project, given: Stack, stack: Stack) -> pathlib.Path:
    """Ansible does not read a file with this end as an inventory."""
    source = os.path.relpath(given.file, project.root)
    file = project.directory / f"import-{'-'.join(re.findall(r'[A-Za-z0-9]+', os.path.splitext(source)[0]))[-80:]}.md"
    sources = " and ".join(os.path.relpath(each, project.root) for each in (given.file, *given.later))
    text = report.for_file(stack, accounting.account(given, stack), sources)
    write_file(str(file), TreeFile(file.name, text.encode(), "0644"), None)
    return file


def placeholders_in(entries: Entries, names: t.Iterable[str]) -> list[str]:
    return [name for name in names if f"'{PLACEHOLDER}'" in (entries.written(name, "image") or "")]


def switch_on_apoc(project: Project) -> list[pathlib.Path]:
    """Returns the files that have changed."""
    inventory = Inventory(project)
    settings = SettingsFiles(inventory, f"The entries are written. Set {apoc.SETTING} to true yourself.")
    if inventory.value(apoc.SETTING) is not True:
        file, keys = settings.place_of(apoc.SETTING)
        file.set(keys, True)
    settings.save()
    return list(settings.files)


def add_group(inventory: Inventory, group: str, host: str) -> list[pathlib.Path]:
    """Returns the files that have changed."""
    advice = f"The entries are written. Add the group {group} with the host {host} yourself."
    settings = SettingsFiles(inventory, advice)
    file = settings.file_at(inventory.project.directory / "hosts.yml")
    if not file.names("all", "children"):
        raise Failure(f"The groups do not come from all.children in {file.path}.", advice)
    file.set(["all", "children", group, "hosts"], {host: {}})
    settings.save()
    return list(settings.files)


def write(project: Project, given: Stack, choices: Choices, hosts: str, replace: bool, dry_run: bool) -> None:
    with opened(project) as store:
        names = store.inventory.applications()
        placeholders = placeholders_in(store.entries, names)
        target = target_of(store.inventory, hosts, placeholders)
        if target.at_root in placeholders:
            target = dataclasses.replace(target, at_root="")
        stack = translation.translate(given, target, choices)
        if not stack.apps:
            click.echo(report.for_terminal(stack, accounting.account(given, stack)))
            raise Failure("No service of the file becomes an application.", "Nothing was changed.")
        entries = {service.app: store.hidden(service.app, [], service.entry) for service in stack.apps}
        there = {name.replace("-", "_"): name for name in names if name not in placeholders}
        for app in entries:
            twin = there.get(app.replace("-", "_"))
            if twin and (twin != app or not (replace or dry_run)):
                advice = "Rename the service, or use --skip. --replace replaces an entry of the same name."
                raise Failure(f"platform_apps already has {twin}.", advice)
        if (count := len({*there.values(), *entries})) > MAX_APPLICATIONS:
            advice = f"Accepted are at most {MAX_APPLICATIONS}. Leave services out with --skip."
            raise Failure(f"platform_apps would have {count} applications.", advice)
        with store.entries.batch():
            for app, entry in entries.items():
                store.entries.set(app, [], entry)
            for name in set(placeholders) - set(entries):
                store.entries.unset(name, [])
        if not dry_run:
            store.save()
    if dry_run:
        click.echo(report.for_terminal(stack, accounting.account(given, stack)))
        click.echo("platform_apps:" + yaml_tree.block(yaml_tree.tagged(entries), "\n") + "\n\nNothing was changed.")
        return
    # After the entries, which may be in the same file.
    groups, settings = store.inventory.groups, []
    if target.one_host not in groups and any(each.entry["hosts"] == target.one_host for each in stack.apps):
        settings += add_group(store.inventory, target.one_host, min(groups[hosts]))
    settings += switch_on_apoc(project) if apoc.is_needed(stack) else []
    image_checks.store_unchecked(str(project.directory), {each.app: each.source_mounts for each in stack.apps})
    files = " and ".join(map(os.path.relpath, [store.entries.path, *settings, write_report(project, given, stack)]))
    click.echo(report.for_terminal(stack))
    click.echo(f"Wrote {files}. Check them, and run {project.command('deploy')}.")
