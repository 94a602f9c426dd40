# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's system on three hosts as c6f5911d deploys it: from its inventories/staging and small.yml."""

from __future__ import annotations

import dataclasses
import pathlib
import shutil
import typing as t

import yaml
from plays import write_files

from harness import lab_hosts, lab_images, released, rollouts, support
from harness.snapshots import Snapshot

COMMIT = "c6f5911d"
IMAGES = ("haproxy", "keepalived", "frontend", "api", "pipeline", "minio", "mongodb", "neo4j", "redis")
ENTRIES = "group_vars/all/apps.yml"
# The nine hosts' settings must not replace these.
OF_THE_RELEASE = ("platform_name", "platform_domain", "platform_zones")
SAMPLES = support.REPO / "examples/pipeline"


@dataclasses.dataclass(frozen=True)
class ReleasedSystem:
    """``vip`` is the last number of the virtual address, and the hosts have the next three."""

    name: str
    vip: int
    on_roles: bool

    @property
    def inventory(self) -> pathlib.Path:
        return support.REPO / ".lab" / f"e2e-{self.name}"

    @property
    def hosts(self) -> dict[str, int]:
        return {f"{self.name}{number}": self.vip + number for number in (1, 2, 3)}

    @property
    def snapshot(self) -> Snapshot:
        return Snapshot(self.inventory, self.hosts)

    def layout(self, checkout: pathlib.Path) -> dict[str, t.Any]:
        text = (checkout / "inventories/small.yml").read_text().replace("node", self.name)
        found = yaml.safe_load(text)
        for host in found["all"]["hosts"].values():
            del host["ansible_host"]
        if self.on_roles:
            found["all"]["children"]["neo4j"]["hosts"][f"{self.name}3"] = {}
        return dict(found)

    def settings(self) -> dict[str, t.Any]:
        images, registry = lab_images.entries(*IMAGES), f"198.18.0.{self.vip + 3}:5000"
        lab = yaml.safe_load((support.LAB_INVENTORY / "group_vars/all/lab.yml").read_text())
        return {
            **{name: value for name, value in lab.items() if name not in OF_THE_RELEASE},
            "platform_vip": f"198.18.0.{self.vip}",
            "platform_observability": False,
            "platform_images": {each["name"]: f"{registry}/{each['name']}@{each['digest']}" for each in images},
            "registry_images": images,
        }

    def write(self, checkout: pathlib.Path, variables: t.Mapping[str, t.Any]) -> None:
        shutil.copytree(checkout / "inventories/staging", self.inventory, dirs_exist_ok=True)
        tables = yaml.safe_load((SAMPLES / "source/pipeline/sources.example.yml").read_text())["tables"]
        sources = sorted((SAMPLES / "tables").glob("*.csv"))
        own = {**self.settings(), **variables, "worker_tables": tables}
        entries = self.inventory / ENTRIES
        if self.on_roles:
            entries.unlink()
        else:
            comment = "    # Add the tables' source files here.\n    files:\n"
            added = "".join(f"      /sources/{file.name}: \"{{{{ lookup('file', '{file}') }}}}\"\n" for file in sources)
            entries.write_text(entries.read_text().replace(comment, comment + added))
        own["worker_source_files"] = [{"path": f"sources/{file.name}", "src": str(file)} for file in sources]
        (self.inventory / "group_vars/all/images.yml").unlink()
        files = {"hosts.yml": self.layout(checkout), "group_vars/all/own.yml": own}
        # A group's file wins over own.yml, so a variable that it has is changed there.
        for file in self.inventory.glob("group_vars/*.yml"):
            stated = yaml.safe_load(file.read_text())
            if changed := {name: variables[name] for name in variables if name in stated}:
                files[f"group_vars/{file.name}"] = {**stated, **changed}
        write_files(self.inventory, {name: yaml.safe_dump(content) for name, content in files.items()})

    def install(self, variables: t.Mapping[str, t.Any]) -> None:
        """Deploys with the release, fills the tables, and takes a snapshot."""
        self.remove()
        checkout = released.check_out(COMMIT)
        (checkout / ".lab").symlink_to(support.REPO / ".lab")
        lab_hosts.add(self.hosts, self.inventory)
        self.write(checkout, variables)
        where = {"inventory": self.inventory, "checkout": checkout, "timeout": rollouts.ALL_TIERS}
        support.succeed(f"{self.name}-released", **where)
        support.succeed(f"{self.name}-released-pipeline", playbook="playbooks/run_pipeline.yml", **where)
        self.snapshot.save(COMMIT)

    def remove(self) -> None:
        lab_hosts.remove(self.hosts)
        shutil.rmtree(self.inventory, ignore_errors=True)
