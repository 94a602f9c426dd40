# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds a data service to an inventory: its group, settings, secrets and images, and its use by an application."""

from __future__ import annotations

import contextlib
import functools
import os
import pathlib
import stat
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, read_file, write_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import layout, missing, new_service
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.deployed_secrets import required_secrets
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.images import LOCK_FILE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files
from corrente import images, playbooks, presets
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.secret_store import Store
from corrente.settings_files import SettingsFiles

APP_SECRET = "platform_app_secret"
BY_HAND = "Add the service by hand: docs/guides/deploy-an-application.md#add-a-database-later."
UNDONE = "The service was not added, and the inventory is as it was."


class NewService:
    """Nothing is written before `apply`. ``said`` has a sentence for each change."""

    def __init__(self, store: Store, service: str) -> None:
        self.store, self.inventory, self.project = store, store.inventory, store.inventory.project
        self.service = service
        self.catalog = missing.whole_catalog(self.inventory.view())
        self.stated = self.inventory.hostvars.raw_get(self.inventory.groups["all"][0])
        self.settings = SettingsFiles(self.inventory, BY_HAND)
        self.changes_entry = False
        self.said: list[str] = []

    def check_hosts(self, hosts: t.Sequence[str]) -> None:
        known, members = self.inventory.groups["all"], self.inventory.groups.get(self.service)
        if not set(hosts) <= set(known) or len(set(hosts)) < len(hosts):
            raise Failure(f"--hosts is {','.join(hosts)!r}.", f"Accepted are any of {', '.join(known)}, each once.")
        if hosts and members and set(hosts) != set(members):
            cause = f"--hosts is {','.join(hosts)!r}, but the group {self.service} has {', '.join(members)}."
            raise Failure(cause, "Leave out --hosts. To change members, see docs/guides/add-or-remove-a-host.md.")

    def add_tiers(self, hosts: t.Sequence[str]) -> None:
        """Adds the service, and each other one that an application names, without which nothing would validate."""
        self.check_hosts(hosts)
        uses = [self.inventory.application(app, "uses").get("uses") for app in self.inventory.applications()]
        wanted = dict.fromkeys([self.service, *new_service.lacking(uses, self.catalog)])
        stated = {name: self.inventory.value(name) for name in new_service.VARIABLES if name in self.stated}
        groups: dict[str, t.Sequence[str]] = dict(self.inventory.groups)
        tiers: list[str] = []
        for service in (each for each in wanted if each not in self.catalog):
            addition = new_service.plan(service, groups, stated, hosts if service == self.service else ())
            self.write_down(addition)
            groups.update(addition.groups)
            tiers += [service, *addition.groups]
        if tiers:
            self.add_secrets(tiers)

    def write_down(self, addition: new_service.Addition) -> None:
        for name, item in addition.items.items():
            file, keys = self.settings.place_of(name)
            file.append(keys, item)
            self.said.append(f"Added {item} to {name}, since no member can be spared.")
        for group, members in addition.groups.items():
            file = self.settings.file_at(self.project.directory / "hosts.yml")
            if not file.names("all", "children"):
                raise Failure(f"The groups do not come from all.children in {file.path}.", BY_HAND)
            file.set(["all", "children", group, "hosts"], {host: {} for host in members})
            self.said.append(f"Added the group {group} with {', '.join(members)}.")

    def add_secrets(self, tiers: t.Collection[str]) -> None:
        """Only those that nothing needed before. Any other that is missing was lost, and must not get a new value."""
        new = unplaced(source for source in own_sources() if source.name in tiers)
        names = required_secrets({**self.catalog, **new}) - required_secrets(self.catalog)
        if not any(self.inventory.application(app, "uses") for app in self.inventory.applications()):
            names.add(APP_SECRET)
        for host in self.inventory.groups["all"]:
            names.difference_update(self.inventory.hostvars.raw_get(host))
        for name in sorted(names):
            self.store.changes[name] = files.random_secret()
        if names:
            self.said.append(f"Created {', '.join(sorted(names))} in {os.path.relpath(self.store.file.path)}.")

    def connect(self, app: str) -> None:
        """A variable that the application has keeps its value, which may name a database with its data."""
        name, entries = layout.SERVICES[self.service][0], self.store.entries
        entry = self.inventory.application(app, "uses", "env", "secrets")
        uses = entry.get("uses", [])
        if name in ([uses] if isinstance(uses, str) else uses):
            return
        presets.refuse_edit(self.inventory, app, ["uses"])
        if not entries.is_dictionary(app):
            raise Failure(f"The entry of {app} is not written out in {entries.path}.", BY_HAND)
        if entries.is_dictionary(app, "uses"):
            entries.set(app, ["uses", name], {})
        elif isinstance(uses, str) and entries.written(app, "uses") == uses:
            entries.set(app, ["uses"], [uses, name])
        else:
            entries.append(app, ["uses"], name)
        self.changes_entry = True
        variables = new_service.variables_of(self.service)
        if taken := [each for each in variables if each in entry.get("env", ()) or each in entry.get("secrets", ())]:
            lines = ", ".join(f"{variable}: {value}" for variable, value in variables.items())
            self.said.append(f"{app} uses {name}, but keeps its own {', '.join(taken)}. To switch, set in env: {lines}")
            return
        for variable, value in variables.items():
            entries.set(app, ["env", variable], value)
        self.said.append(f"{app} uses {name}, and gets {', '.join(variables)}.")

    def apply(self) -> None:
        """In an order that another run can finish after a kill: secrets, settings, groups, the entry, and images."""
        paths = [*self.settings.files, self.project.directory / LOCK_FILE]
        paths += [pathlib.Path(self.store.file.path)] if self.store.changes else []
        paths += [self.store.entries.path] if self.changes_entry else []
        with undone_on_error(paths):
            if self.store.changes:
                self.store.file.update(self.store.changes)
            self.settings.save()
            if self.changes_entry:
                self.store.entries.save()
            self.lock_images()
            playbooks.play(self.project, "validate", quiet=True, advice=UNDONE, validate_online=False)

    def lock_images(self) -> None:
        inventory = Inventory(self.project)
        if self.service not in missing.whole_catalog(inventory.view()):
            raise Failure(f"Another setting of the inventory keeps {self.service} off.", f"{UNDONE} {BY_HAND}")
        # An inventory may name all images itself.
        if inventory.value("platform_images") and not (self.project.directory / LOCK_FILE).exists():
            return
        announce = functools.cache(lambda: click.echo("Locking the images. A build takes some minutes.", err=True))
        try:
            # With the service's name, no application is built again.
            has_changed = images.lock(inventory, [], self.service, [], announce)
        except Failure as failure:
            raise Failure(failure.message, UNDONE, failure.status) from None
        if has_changed:
            self.said.append(f"Locked the images in {os.path.relpath(self.project.directory / LOCK_FILE)}.")


@contextlib.contextmanager
def undone_on_error(paths: t.Iterable[pathlib.Path]) -> t.Iterator[None]:
    before = {path.resolve(): read_file(str(path)) for path in paths}
    try:
        yield
    except BaseException:
        for path, content in before.items():
            if content is None:
                path.unlink(missing_ok=True)
            elif read_file(str(path)) != content:
                mode = stat.S_IMODE(path.stat().st_mode)
                write_file(str(path), TreeFile(path.name, content, f"{mode:04o}"), None)
        raise
