# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of inventories/prod on hosts of the lab, with the lab's addresses and images laid over it."""

from __future__ import annotations

import dataclasses
import json
import pathlib
import shutil
import subprocess
import typing as t

import yaml

from harness import lab_hosts, lab_images, support

PROD = support.REPO / "inventories" / "prod"
DOMAIN = "platform.lab.test"
# Ansible reads this folder in the order of the names, so the overlay wins over main.yml.
OVERLAY = "group_vars/all/overlay.yml"
HEADER = "---\n# Written by the lab: how its hosts are reached, its images, and what hosts need that are containers.\n"
# These belong to the owner's platform, even if they are committed.
OWNERS = {"vault.yml", "images.lock.yml", "pki", ".platform", "reports"}
IMAGES = {
    "edge": ("haproxy", "keepalived", "nginx"),
    "frontend": ("frontend", "haproxy"),
    "api": ("api", "haproxy"),
    "worker": ("pipeline",),
    "scheduler": ("pipeline",),
    "minio": ("minio",),
    "mongodb": ("mongodb",),
    "neo4j": ("neo4j",),
    "postgresql": ("postgresql",),
    "redis": ("redis",),
}
# Servers on the Prometheus hosts, by the variable that turns them on.
STORES = {"platform_central_logs": ("logsearch",), "platform_traces": ("tracestore", "tracereceiver")}
# A container may not raise the limit that it was given.
CONTAINER_LIMITS = {"mongodb_open_files": 16384, "neo4j_open_files": 16384}


def tracked_files() -> list[pathlib.Path]:
    """Relative to inventories/prod."""
    listing = subprocess.run(["git", "ls-files"], cwd=PROD, capture_output=True, text=True, check=True).stdout
    files = [pathlib.Path(line) for line in listing.splitlines()]
    return [file for file in files if not OWNERS.intersection(file.parts)]


def images_for(groups: t.Collection[str], settings: t.Mapping[str, t.Any]) -> set[str]:
    names: set[str] = set()
    for group in groups:
        names.update(IMAGES.get(group, ()))
    for variable, servers in STORES.items():
        if "prometheus" in groups and settings.get(variable, settings.get("platform_observability", True)):
            names.update(servers)
    return names


@dataclasses.dataclass(frozen=True)
class ProdCopy:
    """``hosts`` and ``vip`` have the last number of each address. Without ``groups``, hosts and groups are prod's.

    ``inventory`` must be two levels below the repository, where its variables find the sample tables.
    """

    inventory: pathlib.Path
    hosts: t.Mapping[str, int]
    vip: int
    groups: t.Mapping[str, list[str]] | None = None

    @property
    def access_folder(self) -> pathlib.Path:
        """The role lab writes the hosts' addresses and keys here."""
        return support.REPO / ".lab" / f"{self.inventory.name}-hosts"

    def environment(self) -> dict[str, str]:
        return {"PLATFORM_VAULT_PASSWORD_FILE": str(support.VAULT_PASSWORD)}

    def create(self, settings: t.Mapping[str, t.Any] | None = None) -> None:
        """Start the hosts and write the inventory. Entries of ``registry_sources`` in ``settings`` join the lab's."""
        settings = settings or {}
        lab_hosts.add(self.hosts, self.access_folder)
        access = yaml.safe_load((self.access_folder / "generated.yml").read_text())["all"]
        self.copy_files()
        answered = self.answered({name: access["hosts"][name]["ansible_host"] for name in self.hosts})
        (self.inventory / "hosts.yml").write_text(yaml.safe_dump({"all": answered}, sort_keys=False))

        login = {name: value for name, value in access["vars"].items() if name.startswith("ansible_")}
        sources = lab_images.sources(*images_for(answered["children"], settings))
        overlay = {**login, **CONTAINER_LIMITS, "edge_virtual_router_id": self.vip, **settings}
        overlay["registry_sources"] = {**sources, **settings.get("registry_sources", {})}
        (self.inventory / OVERLAY).write_text(HEADER + yaml.safe_dump(overlay))

    def copy_files(self) -> None:
        """The copy's vault, CA and lock file stay as long as the hosts are the same containers."""
        made_for, containers = self.inventory / ".hosts.json", lab_hosts.ids(self.hosts)
        if not made_for.exists() or json.loads(made_for.read_text()) != containers:
            shutil.rmtree(self.inventory, ignore_errors=True)
        for file in tracked_files():
            (self.inventory / file).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(PROD / file, self.inventory / file)
        made_for.write_text(json.dumps(containers))

    def answered(self, addresses: t.Mapping[str, str]) -> dict[str, t.Any]:
        """The group `all` of prod's hosts.yml, with the answers that an owner gives."""
        text = (PROD / "hosts.yml").read_text()
        for number, name in enumerate(addresses, 1) if self.groups is None else ():
            text = text.replace(f"node{number}", name)
        prod = yaml.safe_load(text)["all"]
        hosts = {name: {"ansible_host": address} for name, address in addresses.items()}
        if self.groups is None:
            children = prod["children"]
            for name, variables in prod["hosts"].items():
                hosts[name]["platform_zone"] = variables["platform_zone"]
        else:
            children = {}
            for group, members in self.groups.items():
                children[group] = {"hosts": {name: {} for name in members}}
        network = next(iter(addresses.values())).rpartition(".")[0]
        answers = {"platform_vip": f"{network}.{self.vip}", "platform_domain": DOMAIN, "tls_acme_terms_agreed": False}
        return {"hosts": hosts, "vars": {**prod["vars"], **answers}, "children": children}

    def remove(self) -> None:
        lab_hosts.remove(self.hosts)
        shutil.rmtree(self.inventory, ignore_errors=True)
        shutil.rmtree(self.access_folder, ignore_errors=True)
