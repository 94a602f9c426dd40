# SPDX-License-Identifier: GPL-3.0-or-later
"""The processes of a direct run: an SSH session for each host, and the programs of the probe.

This file imports nothing of the engine, so that they can start while the command imports that.
"""

from __future__ import annotations

import contextlib
import functools
import os
import threading
import typing as t

import click
from ansible import constants
from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import image
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import REGISTRY_VARIABLES, access_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.images import source_for
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import run_directory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.status_line import STATUS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import managed_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import roll_call
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.controller import Controller
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.session import Session
from corrente import survey
from corrente.inventory import Inventory
from corrente.text import inert

# As many as validation asks for at once.
EARLY_TAGS = 8


class Children(Controller[Inventory]):
    def __init__(self, inventory: Inventory) -> None:
        super().__init__(inventory, os.getpid())
        self.project = inventory.project

    @functools.cached_property
    def obstacle(self) -> str:
        """Says why only Ansible's driver can reach all that a run needs. Empty if plain SSH does."""
        inventory = self.inventory
        # A wrong value can raise anything. The run meets it again, and reports it.
        with contextlib.suppress(Exception):
            for host in managed_hosts(inventory.catalog, inventory.groups):
                value = functools.partial(inventory.value, host=host)
                is_ssh = value("ansible_connection", "ssh").rpartition(".")[2] in ("ssh", "smart")
                is_sudo = value("ansible_become_method", "sudo").rpartition(".")[2] == "sudo"
                if not (is_ssh and is_sudo and boolean(value("platform_module_cache", True), strict=False)):
                    return f"{host} is not reached by SSH, sudo and the module cache"
        return ""

    def needs_playbook(self) -> str:
        """Says why a run has to begin in a playbook. Empty if it need not."""
        value = self.inventory.value
        with contextlib.suppress(Exception):
            if value("platform_kubernetes"):
                return "applications run on Kubernetes"
            if value("platform_inventory_source"):
                return "platform_inventory_source is set"
            if value("probe_host", "localhost") != "localhost":
                return "the probe runs on probe_host"
        return self.obstacle

    def silent(self) -> list[str]:
        """Returns the hosts whose session has not begun. A login may need a password, which only Ansible asks for."""
        return [host for host in hosts_off.present(self.sessions) if self.session(host).command("true").get("lost")]

    def find_hosts_off(self) -> None:
        """Leaves it to the playbook if that has to reach the hosts."""
        if not self.obstacle:
            roll_call.find_hosts_off(self)

    def connect(self, host: str) -> Session:
        value = functools.partial(self.inventory.value, host=host)
        python = value("ansible_python_interpreter") or vars(constants)["INTERPRETER_PYTHON"]
        python = "/usr/bin/python3" if python.startswith("auto") else python
        return Session.by_ssh(survey.host_of(self.inventory, host).ssh, python, cwd=self.project.root)

    def connect_locally(self, environment: t.Mapping[str, str]) -> Session:
        return Session.here(environment)

    def variables(self, host: str) -> t.Mapping[str, t.Any]:
        return {**self.inventory.hostvars.raw_get(host), "hostvars": self.inventory.hostvars}

    def echo(self, text: str) -> None:
        STATUS.clear()
        click.echo(inert(text))

    def warn(self, text: str) -> None:
        STATUS.clear()
        click.echo(inert(text), err=True)

    def start_early(self, rolled_back: str = "", probes: bool = True) -> None:
        """Starts what a deployment, or the rollback of that application, will probably need. It changes nothing."""
        inventory = self.inventory
        # A wrong value can raise anything. The run meets it again, and reports it.
        with contextlib.suppress(Exception):
            if self.needs_playbook() or not inventory.has_authority():
                return
            if probes:
                self.program("client", inventory.value("probe_python", ""))
            managed = list(managed_hosts(inventory.catalog, inventory.groups))
            for host in inventory.catalog[rolled_back]["hosts"] if rolled_back else managed:
                self.session(host).preload("release")
            # With several registries, it is not yet known which one answers.
            is_early = not rolled_back and len(inventory.groups.get("registry", ())) < 2
            for name in inventory.applications()[:EARLY_TAGS] if is_early else ():
                self.look_up_tag(name)

    def look_up_tag(self, app: str) -> None:
        """Validation then finds the answer, or waits for it."""
        inventory, host = self.inventory, self.inventory.catalog[app]["hosts"][0]
        reference = inventory.application(app, "image")["image"]
        parsed = image.image_of(reference)
        if parsed.digest:
            return
        # The run may still push such a tag.
        for registry in inventory.groups.get("registry", ()):
            if source_for(parsed, inventory.value("registry_images", [], registry)):
                return

        def resolve(access: image.Access) -> None:
            with contextlib.suppress(image.ImageError, OSError, ValueError):
                image.resolve(reference, access, run_directory())

        access = access_of({name: inventory.value(name, "", host) for name in REGISTRY_VARIABLES})
        threading.Thread(target=resolve, args=[access], daemon=True).start()
