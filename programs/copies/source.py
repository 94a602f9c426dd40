# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the data of a copy come from: the newest backups, or what a drill has restored."""

from __future__ import annotations

import dataclasses
import pathlib
import shutil
import time
import typing as t

from ...plugins.module_utils._base.times import iso
from ..backup import jobs, restore
from ..backup_base.order import TOLERANCE
from ..backup_base.settings import Failure, Json, read
from .gateway import Way
from .locks import Watcher
from .place import Place


class Served(t.NamedTuple):
    """A store that runs. One without a `way` is in the application's own network."""

    way: Way | None
    watcher: Watcher | None = None


@dataclasses.dataclass
class Source:
    place: Place
    drilled: t.Mapping[str, restore.Restored] = dataclasses.field(default_factory=dict)
    chosen: dict[str, restore.Copies] = dataclasses.field(default_factory=dict)
    notes: list[str] = dataclasses.field(default_factory=list)

    def config(self, driver: str) -> Json:
        if driver not in self.place.settings.tiers:
            raise Failure("UNKNOWN", f"The backup host knows nothing of {driver}. Run site.yml.")
        return self.place.settings.tiers[driver]

    def choose(self, driver: str, released: float) -> None:
        """A backup from before the running release would lack its migration, so a new one is made."""
        settings = self.place.settings
        try:
            copies, unread, *_more = restore.find(settings, driver, None)
        except Failure:
            copies, unread = [], ()
        if not copies or not released <= copies[0][1].end <= time.time() + TOLERANCE:
            jobs.back_up(settings, driver, defers=True)
            copies, unread, *_more = restore.find(settings, driver, None)
        self.notes += [f"Of {driver}, {problem}" for problem in unread]
        if copies[0][1].end < released:
            self.notes.append(f"The backup of {driver} ({iso(copies[0][1].end)}) is older than the running release.")
        self.chosen[driver] = copies

    def size(self) -> int:
        return sum(copies[0][1].size for copies in self.chosen.values())

    def moment(self) -> str:
        """Of the oldest data."""
        return iso(min(copies[0][1].end for copies in self.chosen.values())) if self.chosen else ""

    def fetch(self, driver: str) -> tuple[pathlib.Path, Json]:
        """A directory that a server may change, and its manifest."""
        home = self.place.home / driver
        restore.fetch(self.chosen[driver], home)
        manifest = read(home / "manifest.json")
        if manifest is None:
            raise Failure("TRUNCATED", f"The newest backup of {driver} has no manifest.")
        jobs.system_of(self.place.settings, driver).check(home, manifest)
        return home, manifest

    def files(self, driver: str) -> tuple[pathlib.Path, Json]:
        """The same, only to be read."""
        if driver not in self.drilled:
            return self.fetch(driver)
        return self.drilled[driver].home, read(self.drilled[driver].home / "manifest.json") or {}

    def discard(self, driver: str) -> None:
        shutil.rmtree(self.place.home / driver, ignore_errors=True)
