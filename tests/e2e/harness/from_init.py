# SPDX-License-Identifier: GPL-3.0-or-later
"""A platform on three hosts, in an inventory of this checkout that `corrente init` writes."""

from __future__ import annotations

import dataclasses
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import typing as t

import yaml
from plays import write_files

from harness import lab_hosts, support

# What init has decided, and the nine hosts' settings must not replace.
FROM_INIT = ("platform_name", "platform_domain", "platform_vip", "platform_zones")
HEADER = "---\n# Written by make demo: what hosts need that are containers on one machine, and the lab's images.\n"


def lab_settings(*files: str) -> dict[str, t.Any]:
    """From these files of the nine hosts' group_vars."""
    settings = {}
    for name in files:
        settings.update(yaml.safe_load((support.LAB_INVENTORY / "group_vars" / name).read_text()))
    return {name: value for name, value in settings.items() if name not in FROM_INIT}


@dataclasses.dataclass(frozen=True)
class Platform:
    """``hosts`` has the last number of each address. The entries in ``apps`` name ``groups``, of two hosts each."""

    inventory: pathlib.Path
    hosts: t.Mapping[str, int]
    vip: str
    services: str
    apps: pathlib.Path
    groups: t.Sequence[str]

    def corrente(self, *words: str, folder: pathlib.Path = support.REPO, **variables: str) -> None:
        password = {"PLATFORM_VAULT_PASSWORD_FILE": str(support.REPO / ".lab/vault-password")}
        command = [str(support.REPO / "tools/corrente"), "-e", self.inventory.name, *words]
        environment = {**os.environ, **password, **variables}
        subprocess.run(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, check=True)

    def init(self, access: dict[str, t.Any]) -> None:
        """The checkout is a project already, so only the inventory is kept. ``access`` is what start_hosts returns."""
        logins = [f"{access['vars']['ansible_user']}@{access['hosts'][name]['ansible_host']}" for name in self.hosts]
        answers = {"init_vip": self.vip, "init_name": support.LAB, "init_lock_images": False}
        options = [f"--hosts={','.join(logins)}", "--domain=platform.lab.test", f"--services={self.services}"]
        # The entries replace the application that init writes.
        options += ["--image=example", "--answers=answers.yml"]
        with tempfile.TemporaryDirectory() as project:
            write_files(pathlib.Path(project), {"answers.yml": answers})
            key = {"ANSIBLE_PRIVATE_KEY_FILE": access["vars"]["ansible_ssh_private_key_file"], "HOME": project}
            self.corrente("init", *options, folder=pathlib.Path(project), **key)
            shutil.rmtree(self.inventory, ignore_errors=True)
            shutil.move(f"{project}/inventories/{self.inventory.name}", self.inventory)
        self.copy_apps()
        groups = {group: {"hosts": dict.fromkeys(list(self.hosts)[:2])} for group in self.groups}
        write_files(self.inventory, {"example.yml": yaml.safe_dump({"all": {"children": groups}})})
        # Tests find a host's container by its name, and init numbers the hosts.
        for file in (self.inventory / "hosts.yml", self.inventory / "group_vars/all/main.yml"):
            for number, name in enumerate(self.hosts, 1):
                file.write_text(file.read_text().replace(f"node{number}", name))

    def copy_apps(self) -> None:
        shutil.copy(self.apps, self.inventory / "group_vars/all/apps.yml")

    def start_hosts(self) -> dict[str, t.Any]:
        """Returns how they are reached."""
        folder = support.REPO / ".lab" / f"{self.inventory.name}-hosts"
        lab_hosts.add(self.hosts, folder)
        return dict(yaml.safe_load((folder / "generated.yml").read_text())["all"])

    def converge(self, settings: t.Mapping[str, t.Any]) -> None:
        """Make what is missing, and deploy. The ``settings`` replace those of init."""
        access, hosts = self.start_hosts(), lab_hosts.ids(self.hosts)
        # Written last. It names the containers for which the inventory was made.
        made_for = self.inventory / ".hosts.json"
        if not made_for.exists() or json.loads(made_for.read_text()) != hosts:
            self.init(access)
            made_for.write_text(json.dumps(hosts))
        overrides = HEADER + yaml.safe_dump({**access["vars"], **settings})
        write_files(self.inventory, {"group_vars/all/overrides.yml": overrides})
        self.corrente("deploy")
