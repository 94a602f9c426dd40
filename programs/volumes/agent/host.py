# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's settings, and where the volumes of this host are stored."""

from __future__ import annotations

import dataclasses
import json
import os
import pathlib
import re
import shutil
import subprocess

from ....plugins.module_utils._desired import holds
from ...backup_base.settings import Json, Problem, usable

FILE = "/etc/platform-volumes/settings.json"
NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]*")
HELD = pathlib.Path(holds.HELD)


@dataclasses.dataclass(frozen=True)
class Volume:
    """`options` is its entry in platform_apps, and is empty if only the image declares it."""

    root: pathlib.Path
    app: str
    name: str
    options: Json
    # The application's name, if it is not the one under which its data are stored.
    renamed: str = ""

    @property
    def member(self) -> str:
        return self.renamed or self.app

    def __str__(self) -> str:
        return f"{self.app}/{self.name}"

    @property
    def live(self) -> pathlib.Path:
        return self.root / self.app / "data" / self.name

    @property
    def work(self) -> pathlib.Path:
        """No container mounts it."""
        return self.live.parent / ".backup" / self.name

    @property
    def incoming(self) -> pathlib.Path:
        return self.work / "incoming"

    @property
    def replaced(self) -> pathlib.Path:
        return self.work / "replaced"

    @property
    def known(self) -> pathlib.Path:
        """Exists if this is the volume that the backups are of, and not a new one on a rebuilt host."""
        return self.work / "known"

    def make_work(self) -> None:
        self.live.parent.mkdir(0o755, parents=True, exist_ok=True)
        self.work.parent.mkdir(0o700, exist_ok=True)
        self.work.mkdir(0o700, exist_ok=True)

    def mark_known(self) -> None:
        self.make_work()
        self.known.touch()
        flush(self.work)

    def demand_disk(self) -> None:
        """The module release has recorded the disk of each volume. Raises Problem."""
        file = self.root / self.member / "mounts.json"
        mount = json.loads(file.read_bytes()).get(str(self.live), "/") if file.exists() else "/"
        if not os.path.ismount(mount):
            raise Problem("GONE", f"{self.live} has a disk of its own, and nothing is mounted on {mount}.")


@dataclasses.dataclass(frozen=True)
class Host:
    """`apps` has the key `volumes` of each application. A client's certificate has `client_name` and one of `clients`."""

    root: str
    state: str
    ca_file: str
    certificate: str
    client_name: str
    clients: list[str]
    password_digest: str
    apps: dict[str, dict[str, Json]]
    # The application of each name in `apps`, which is a data name.
    members: dict[str, str] = dataclasses.field(default_factory=dict)
    # The longest pause in seconds, of those that are stateful.
    pauses: dict[str, float] = dataclasses.field(default_factory=dict)

    def member(self, app: str) -> pathlib.Path:
        return pathlib.Path(self.root, self.members.get(app, app))

    @classmethod
    def load(cls, path: str) -> Host:
        return cls(**json.loads(pathlib.Path(path).read_bytes()))

    def volume(self, name: str) -> Volume:
        """By `application/volume`. Raises Problem."""
        app, _slash, own = name.partition("/")
        if app not in self.apps or not NAME.fullmatch(own):
            accepted = f"APPLICATION/VOLUME, with one of {', '.join(self.apps)}"
            raise Problem("NOT_THERE", f"This host has no volume {name!r}. Accepted is {accepted}.")
        return Volume(pathlib.Path(self.root), app, own, self.apps[app].get(own, {}), self.member(app).name)

    def volumes(self) -> list[Volume]:
        """From the disk, which also has those that images declare and those that no release mounts any more."""
        found = []
        for app in self.apps:
            for path in sorted(pathlib.Path(self.root, app, "data").glob("*")):
                if NAME.fullmatch(path.name) and not path.is_file():
                    found.append(self.volume(f"{app}/{path.name}"))
        return found


def run(*words: str | pathlib.Path) -> str:
    """What the command prints. Raises Problem."""
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, errors="replace", check=False)
    if done.returncode:
        raise Problem("FAILED", f"{words[0]} {words[1]}: {done.stderr.strip()[-600:]}")
    return done.stdout


def remove(path: pathlib.Path) -> None:
    if path.exists():
        run("rm", "-rf", "--one-file-system", path)


def flush(path: pathlib.Path) -> None:
    run("sync", path)


def demand_space(folder: pathlib.Path, needed: int, purpose: str) -> None:
    """A tenth of the disk, or 2 GiB if that is less, stays free for the applications. Raises Problem."""
    disk = shutil.disk_usage(folder)
    spare = usable(disk.total, disk.free)
    if needed > spare:
        raise Problem("FULL", f"{purpose} needs {needed >> 20} MiB in {folder}, which can spare {spare >> 20} MiB.")
