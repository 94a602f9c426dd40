# SPDX-License-Identifier: GPL-3.0-or-later
"""The pipeline example on three hosts, in an inventory that `corrente init` writes: the demo, and its bare form."""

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

from harness import lab_hosts, lab_images, support

IMAGES = ("haproxy", "keepalived", "frontend", "api", "pipeline", "minio", "mongodb", "neo4j", "redis")
# The groups that the example's entries name.
GROUPS = ("api", "worker", "scheduler")
# What init has decided, and the nine hosts' settings must not replace.
FROM_INIT = ("platform_name", "platform_domain", "platform_vip", "platform_zones")
HEADER = "---\n# Written by make demo: what hosts need that are containers on one machine, and the lab's images.\n"
# Under load the demo fills two cores, and a rollout gets next to nothing of them.
WITHOUT_EXTRAS = {
    "platform_observability": False,
    "platform_ssh_tunnel": False,
    "platform_health_check_factor": 2,
    "backup_schedules": {},
}


@dataclasses.dataclass(frozen=True)
class Example:
    """``hosts`` has the last number of each address. ``settings`` replace those of init and of the lab."""

    inventory: pathlib.Path
    hosts: t.Mapping[str, int]
    vip: str
    settings: t.Mapping[str, t.Any] = dataclasses.field(default_factory=dict)

    def corrente(self, *words: str, folder: pathlib.Path = support.REPO, **variables: str) -> None:
        password = {"PLATFORM_VAULT_PASSWORD_FILE": str(support.REPO / ".lab/vault-password")}
        command = [str(support.REPO / "tools/corrente"), "-e", self.inventory.name, *words]
        environment = {**os.environ, **password, **variables}
        subprocess.run(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, check=True)

    def init(self, access: dict[str, t.Any]) -> None:
        """The checkout is a project already, so only the inventory is kept. ``access`` is what start_hosts returns."""
        logins = [f"{access['vars']['ansible_user']}@{access['hosts'][name]['ansible_host']}" for name in self.hosts]
        answers = {"init_vip": self.vip, "init_name": support.LAB, "init_lock_images": False}
        options = [f"--hosts={','.join(logins)}", "--domain=platform.lab.test", "--services=mongodb,redis,neo4j,minio"]
        # The example's entries replace the application that init writes.
        options += ["--image=example", "--answers=answers.yml"]
        with tempfile.TemporaryDirectory() as project:
            write_files(pathlib.Path(project), {"answers.yml": answers})
            key = {"ANSIBLE_PRIVATE_KEY_FILE": access["vars"]["ansible_ssh_private_key_file"], "HOME": project}
            self.corrente("init", *options, folder=pathlib.Path(project), **key)
            shutil.rmtree(self.inventory, ignore_errors=True)
            shutil.move(f"{project}/inventories/{self.inventory.name}", self.inventory)
        shutil.copy(support.REPO / "examples/pipeline/apps.yml", self.inventory / "group_vars/all")
        groups = {group: {"hosts": dict.fromkeys(list(self.hosts)[:2])} for group in GROUPS}
        write_files(self.inventory, {"example.yml": yaml.safe_dump({"all": {"children": groups}})})
        # Tests find a host's container by its name, and init numbers the hosts.
        for file in (self.inventory / "hosts.yml", self.inventory / "group_vars/all/main.yml"):
            for number, name in enumerate(self.hosts, 1):
                file.write_text(file.read_text().replace(f"node{number}", name))

    def overrides(self, access: dict[str, t.Any], images: dict[str, str]) -> dict[str, t.Any]:
        settings = {**access["vars"], "registry_sources": images}
        for name in ("all/lab.yml", "api.yml", "neo4j.yml"):
            settings.update(yaml.safe_load((support.LAB_INVENTORY / "group_vars" / name).read_text()))
        if not images.keys() >= set(lab_images.STORES):
            settings.update(platform_central_logs=False, platform_traces=False)
        return {name: value for name, value in {**settings, **self.settings}.items() if name not in FROM_INIT}

    def start_hosts(self) -> dict[str, t.Any]:
        """Returns how they are reached."""
        folder = support.REPO / ".lab" / f"{self.inventory.name}-hosts"
        lab_hosts.add(self.hosts, folder)
        return dict(yaml.safe_load((folder / "generated.yml").read_text())["all"])

    def converge(self) -> None:
        """Make what is missing, and deploy."""
        observed = self.settings.get("platform_observability", True) and os.environ.get("LAB_STORES") != "no"
        images = lab_images.sources(*IMAGES, *(lab_images.STORES if observed else ()))
        access, hosts = self.start_hosts(), lab_hosts.ids(self.hosts)
        # Written last. It names the containers for which the inventory was made.
        made_for = self.inventory / ".hosts.json"
        if not made_for.exists() or json.loads(made_for.read_text()) != hosts:
            self.init(access)
            made_for.write_text(json.dumps(hosts))
        overrides = HEADER + yaml.safe_dump(self.overrides(access, images))
        write_files(self.inventory, {"group_vars/all/overrides.yml": overrides})
        self.corrente("deploy")


DEMO = Example(support.DEMO_INVENTORY, lab_hosts.DEMO, "198.18.0.200")
BARE = Example(support.REPO / "inventories" / "bare", lab_hosts.BARE, "198.18.0.204", WITHOUT_EXTRAS)
