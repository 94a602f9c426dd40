# SPDX-License-Identifier: GPL-3.0-or-later
"""A platform on hosts of a test's own, with the lab's settings and secrets. The lab's hosts are left alone, and need not run."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import pathlib
import shutil
import typing as t

import yaml

from harness import app_images, lab_hosts, lab_images, rollouts, support

LAB = support.LAB_INVENTORY / "group_vars"
HOSTS = {"small1": 61, "small2": 62, "small3": 63, "small4": 64}
EDGE = {"edge": ["small1", "small2"], "app": ["small1", "small2"], "registry": ["small3"], "ops": ["small3"]}
HTTPBIN = {"hosts": "app", "port": 8080, "health": "/get", "probe": ["/get"], "routes": ["/"]}


def address(number: int) -> str:
    """An address in the lab's network."""
    return f"198.18.0.{number}"


def secret(name: str) -> str:
    """One that the lab's vault lacks. It stays the same while the lab does."""
    lab_hosts.prepare()
    return hashlib.sha256(name.encode() + (support.REPO / ".lab" / "vault-password").read_bytes()).hexdigest()[:40]


@dataclasses.dataclass(frozen=True)
class Platform:
    """``hosts`` and ``vip`` have the last number of each address. ``images`` names an image of app_images for each application, and for further tiers."""

    name: str
    groups: t.Mapping[str, list[str]]
    hosts: t.Mapping[str, int] = dataclasses.field(default_factory=lambda: HOSTS)
    vip: int = 103
    images: t.Mapping[str, str] = dataclasses.field(default_factory=lambda: {"httpbin": "go-httpbin:2.18.3"})
    apps: t.Mapping[str, t.Mapping[str, t.Any]] = dataclasses.field(default_factory=lambda: {"httpbin": HTTPBIN})
    # Images of the platform that no group is named after.
    more_images: t.Sequence[str] = ()

    @property
    def inventory(self) -> pathlib.Path:
        return support.REPO / ".lab" / f"e2e-{self.name}"

    def settings(self) -> dict[str, t.Any]:
        settings = yaml.safe_load((LAB / "all" / "lab.yml").read_text())
        needed = {*filter(lab_images.is_known, self.groups), *self.more_images}
        if "edge" in self.groups:
            needed |= {"haproxy", "keepalived", *([] if "nginx" in self.images else ["frontend"])}
        images = lab_images.entries(*(needed - self.images.keys()))
        for name, image in self.images.items():
            layout = app_images.layout(image)
            digest = json.loads((layout / "index.json").read_text())["manifests"][0]["digest"]
            images.append({"name": name, "tag": "1", "digest": digest, "source": f"oci:{layout}:image"})
        # The registry is made by the same run, so it cannot resolve a tag beforehand.
        registry = f"{address(self.hosts[self.groups['registry'][0]])}:5000"
        references = {image["name"]: f"{registry}/{image['name']}@{image['digest']}" for image in images}
        settings["backup_schedules"] = {tier: when for tier, when in settings["backup_schedules"].items() if tier in self.groups}
        # Even an empty value would override the applications that deployment.py passes in an inventory file.
        if self.apps:
            settings["platform_apps"] = {name: {"image": references.pop(name), **app} for name, app in self.apps.items()}
        return settings | {
            "platform_name": f"{support.LAB}-{self.name}",
            "platform_vip": address(self.vip),
            "edge_virtual_router_id": self.vip,
            "platform_zones": [],
            "platform_canary_seconds": 5,
            "platform_images": references,
            "registry_images": images,
        }

    def write(self, variables: t.Mapping[str, t.Any]) -> str:
        """The inventory's files. Returns its variables."""
        shared, text = self.inventory / "group_vars" / "all", yaml.safe_dump({**self.settings(), **variables})
        shared.mkdir(parents=True, exist_ok=True)
        for file in LAB.glob("*.yml"):
            if file.stem in self.groups:
                shutil.copy(file, shared.parent)
        (shared / "main.yml").write_text(text)
        children = {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in self.groups.items()}
        (self.inventory / "hosts.yml").write_text(yaml.safe_dump({"all": {"children": children}}))
        return text

    def change(self, **variables: t.Any) -> None:
        file = self.inventory / "group_vars" / "all" / "main.yml"
        file.write_text(yaml.safe_dump({**yaml.safe_load(file.read_text()), **variables}))
        (self.inventory / ".deployed").unlink(missing_ok=True)

    def remove(self) -> None:
        lab_hosts.remove(self.hosts)
        shutil.rmtree(self.inventory, ignore_errors=True)

    def create(self, **variables: t.Any) -> str:
        """Start empty hosts, or with E2E_KEEP=1 those that are there, and write the inventory. Returns its variables."""
        used = {name: number for name, number in self.hosts.items() if any(name in hosts for hosts in self.groups.values())}
        lab_hosts.shut_down_shared()
        if not (support.KEEP and (self.inventory / "generated.yml").exists() and len(lab_hosts.ids(used)) == len(used)):
            self.remove()
        lab_hosts.add(used, self.inventory)
        return self.write(variables)

    @contextlib.contextmanager
    def running(self, **variables: t.Any) -> t.Iterator[None]:
        """All helpers work on this platform meanwhile. With E2E_KEEP=1 it stays, and the next run goes on with it."""
        deployed = self.inventory / ".deployed"
        try:
            written = self.create(**variables)
            with support.using(self.inventory):
                if not deployed.exists() or deployed.read_text() != written:
                    support.succeed(f"{self.name}-platform", timeout=rollouts.ALL_TIERS)
                    deployed.write_text(written)
                yield
        finally:
            if not support.KEEP:
                self.remove()
