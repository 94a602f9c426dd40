# SPDX-License-Identifier: GPL-3.0-or-later
"""A platform's snapshot: its inventory, and its hosts' disks, which each host keeps (tests/images/lab-host/lab-snapshot)."""

from __future__ import annotations

import concurrent.futures
import dataclasses
import json
import pathlib
import subprocess
import tempfile
import typing as t

from harness import lab_hosts, support


def ask_host(container: str, request: str) -> None:
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(request)
        file.flush()
        lab_hosts.docker("cp", file.name, f"{container}:/lab-snapshot-request")
    done = subprocess.run(["docker", "start", "--attach", container], capture_output=True, text=True, timeout=900)
    assert done.returncode == 0, f"{request} failed on {container}: {done.stderr[-2000:]}"


@dataclasses.dataclass(frozen=True)
class Snapshot:
    inventory: pathlib.Path
    hosts: t.Collection[str]

    @property
    def folder(self) -> pathlib.Path:
        return support.REPO / ".lab" / "snapshots" / self.inventory.name

    def version(self) -> str:
        """What `save` was given. Empty if these hosts have no complete snapshot."""
        file = self.folder / "record.json"
        record = json.loads(file.read_text()) if file.exists() else {}
        return record["version"] if record.get("hosts") == lab_hosts.ids(self.hosts) else ""

    def ask_hosts(self, request: str) -> None:
        with concurrent.futures.ThreadPoolExecutor(len(self.hosts)) as pool:
            list(pool.map(lambda container: ask_host(container, request), lab_hosts.ids(self.hosts).values()))

    def copy_inventory(self, source: pathlib.Path, target: pathlib.Path) -> None:
        """Files of the repository are left alone, since a developer may have edited them."""
        tracked = subprocess.run(["git", "ls-files"], cwd=self.inventory, capture_output=True, text=True).stdout.split()
        excluded = [f"--exclude=/{path}" for path in ("reports", ".platform/images", *tracked)]
        subprocess.run(["rsync", "--archive", "--checksum", "--delete", *excluded, f"{source}/", target], check=True)

    def save(self, version: str) -> None:
        """The hosts are off afterwards."""
        self.folder.mkdir(parents=True, exist_ok=True)
        (self.folder / "record.json").unlink(missing_ok=True)
        lab_hosts.shut_down(self.hosts)
        self.ask_hosts("save")
        self.copy_inventory(self.inventory, self.folder / "inventory")
        (self.folder / "record.new").write_text(json.dumps({"version": version, "hosts": lab_hosts.ids(self.hosts)}))
        (self.folder / "record.new").rename(self.folder / "record.json")

    def restore(self) -> None:
        """The hosts are off afterwards."""
        if running := lab_hosts.ids(self.hosts, every=False):
            lab_hosts.docker("kill", *running.values())
            lab_hosts.docker("wait", *running.values())
        self.ask_hosts("restore")
        self.copy_inventory(self.folder / "inventory", self.inventory)
