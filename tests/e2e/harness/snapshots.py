# SPDX-License-Identifier: GPL-3.0-or-later
"""A platform's snapshot: the controller's files, and the disks of each host (tests/images/lab-host/lab-snapshot)."""

from __future__ import annotations

import concurrent.futures
import dataclasses
import hashlib
import json
import pathlib
import subprocess
import tempfile
import typing as t

from harness import lab_hosts, support

# What every deployed platform is made of.
PRODUCT = ("cli", "images", "playbooks", "plugins", "programs", "roles", "tests/images")


def fingerprint(*sources: str) -> str:
    """A hash of these paths of the checkout as they are, without documentation."""
    listed = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", *sources]
    names = subprocess.run(listed, cwd=support.REPO, capture_output=True, check=True).stdout.decode().split("\0")
    digest = hashlib.sha256()
    for name in sorted(names):
        if (support.REPO / name).is_file() and not name.endswith(".md"):
            digest.update(name.encode() + (support.REPO / name).read_bytes())
    return digest.hexdigest()


def ask_host(container: str, request: str) -> None:
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(request)
        file.flush()
        lab_hosts.docker("cp", file.name, f"{container}:/lab-snapshot-request")
    done = subprocess.run(["docker", "start", "--attach", container], capture_output=True, text=True, timeout=900)
    assert done.returncode == 0, f"{request} failed on {container}: {done.stderr[-2000:]}"


@dataclasses.dataclass(frozen=True)
class Snapshot:
    """``files`` is the controller's folder. The paths below it that ``unsaved`` has are left alone."""

    files: pathlib.Path
    hosts: t.Collection[str]
    unsaved: t.Sequence[str] = ("reports", ".platform/reports", ".platform/images")

    @property
    def folder(self) -> pathlib.Path:
        return support.REPO / ".lab" / "snapshots" / self.files.name

    def version(self) -> str:
        """What `save` was given. Empty if these hosts have no complete snapshot."""
        file = self.folder / "record.json"
        record = json.loads(file.read_text()) if file.exists() else {}
        return record["version"] if record.get("hosts") == lab_hosts.ids(self.hosts) else ""

    def ask_hosts(self, request: str) -> None:
        with concurrent.futures.ThreadPoolExecutor(len(self.hosts)) as pool:
            list(pool.map(lambda container: ask_host(container, request), lab_hosts.ids(self.hosts).values()))

    def copy_files(self, source: pathlib.Path, target: pathlib.Path) -> None:
        """Files of the repository are left alone, since a developer may have edited them."""
        self.files.mkdir(parents=True, exist_ok=True)
        tracked = subprocess.run(["git", "ls-files"], cwd=self.files, capture_output=True, text=True).stdout.split()
        excluded = [f"--exclude=/{path}" for path in (*self.unsaved, *tracked)]
        options = ["--archive", "--hard-links", "--modify-window=-1", "--delete", *excluded]
        subprocess.run(["rsync", *options, f"{source}/", target], check=True)

    def save(self, version: str) -> None:
        """The hosts are off afterwards."""
        self.folder.mkdir(parents=True, exist_ok=True)
        (self.folder / "record.json").unlink(missing_ok=True)
        lab_hosts.shut_down(self.hosts)
        self.ask_hosts("save")
        self.copy_files(self.files, self.folder / "files")
        (self.folder / "record.new").write_text(json.dumps({"version": version, "hosts": lab_hosts.ids(self.hosts)}))
        (self.folder / "record.new").rename(self.folder / "record.json")

    def restore(self) -> None:
        """The hosts are off afterwards."""
        lab_hosts.cut_power(self.hosts)
        self.ask_hosts("restore")
        self.copy_files(self.folder / "files", self.files)
