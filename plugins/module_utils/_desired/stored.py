# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""This host's copy of the record of what should run, and the fence that follows from it.

Private to this collection.
"""

from __future__ import annotations

import pathlib
import time
import typing as t

from .._base import files, locks
from .._base.files import Json
from .._release.on_disk import Releases
from .model import Desired
from .reconcile import why_fenced

ADVICE = "`corrente deploy` brings it up to date."
STARTED = "started.json"


def path_of(root: str) -> pathlib.Path:
    return pathlib.Path(root, "journal", "desired.json")


def read_or_empty(path: pathlib.Path) -> Json:
    """A damaged file must not stop a rollout. Another host's copy replaces it."""
    try:
        return files.read_json(path, {})
    except ValueError:
        return {}


def read(root: str) -> Json:
    return read_or_empty(path_of(root))


def newest(*copies: t.Mapping[str, t.Any]) -> Json:
    found = max(copies, key=lambda copy: copy.get("generation", 0))
    return dict(found)


def store(root: str, copy: t.Mapping[str, t.Any]) -> bool:
    """Keeps a copy if it is newer, and returns whether it was. The caller may hold the lock of the directory."""
    path = path_of(root)
    with locks.locked(path.with_suffix(".lock")):
        is_newer = bool(copy.get("generation", 0) > read(root).get("generation", 0))
        if is_newer:
            files.write_json(path, dict(copy))
    return is_newer


def host_name(root: str) -> str:
    """Returns this host's name in the record."""
    return str(read_or_empty(path_of(root).with_name("host.json")).get("name", ""))


def set_host_name(root: str, name: str) -> None:
    if host_name(root) != name:
        files.write_json(path_of(root).with_name("host.json"), {"name": name})


def started(releases: Releases) -> dict[str, float]:
    """Returns by release the generation at which a run last started it."""
    return read_or_empty(pathlib.Path(releases.base, STARTED))


class Fence:
    """Keeps one member from running the releases that the record does not allow."""

    def __init__(self, root: str, tier: str, desired: Desired | None = None, host: str = "") -> None:
        """By default it reads the record and the host's name."""
        self.releases, self.host = Releases(root, tier), host or host_name(root)
        self.app = (desired or Desired.of(read(root))).apps.get(tier)

    def cause(self, release: str | None = None) -> str:
        """Returns why a release must not run, or nothing. By default it is about the current one."""
        if self.app is None:
            return ""
        release = self.releases.link("current") if release is None else release
        return why_fenced(self.app, self.host, release, started(self.releases).get(release, 0))

    def lift(self, release: str, generation: float | None) -> None:
        """Allows a release until the record changes again. Call it first, so that the healer leaves it running."""
        self.write(release, generation or max(time.time(), self.app.changed if self.app else 0))

    def resume(self, release: str) -> None:
        self.write(release, 0)

    def write(self, release: str, generation: float) -> None:
        known = {**started(self.releases), release: generation}
        kept = {name: known[name] for name in known if pathlib.Path(self.releases.path(name)).is_dir()}
        files.write_json(pathlib.Path(self.releases.base, STARTED), kept)


def fenced(root: str, desired: Desired | None = None, host: str = "") -> dict[str, str]:
    """Returns by application why its current release must not run on this host."""
    desired = desired or Desired.of(read(root))
    causes = {name: Fence(root, name, desired, host).cause() for name in sorted(desired.apps)}
    return {name: cause for name, cause in causes.items() if cause}
