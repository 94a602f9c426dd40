# SPDX-License-Identifier: GPL-3.0-or-later
"""The members of a one-host platform, apart from its edge: their data, and the order in which they stop and start."""

from __future__ import annotations

import contextlib
import functools
import glob
import graphlib
import importlib
import math
import os
import pathlib
import time
import typing as t

from ...plugins.module_utils._base import docker
from ...plugins.module_utils._base.files import Json
from ...plugins.module_utils._base.parallel import together
from ...plugins.module_utils._base.times import wait_until
from ...plugins.module_utils._host.applications import record_of
from ...plugins.module_utils._release.data_directories import DataDirectories, data_in
from ...plugins.module_utils._release.engine import Engine
from ...plugins.module_utils._release.kept_files import KeptFiles
from ...plugins.module_utils._release.model import PROXY, Place
from ...plugins.module_utils._release.on_disk import Releases
from .records import Platform
from .system import MoveError

BASE_SECONDS = 15


def waves(uses: t.Mapping[str, t.Sequence[str]]) -> list[list[str]]:
    """Each tier comes after those that it uses. Tiers that use each other come last, together."""
    sorter = graphlib.TopologicalSorter({name: uses.keys() & used for name, used in uses.items()})
    with contextlib.suppress(graphlib.CycleError):
        sorter.prepare()
    found = []
    while ready := sorter.get_ready():
        found.append(sorted(ready))
        sorter.done(*ready)
    rest = sorted(uses.keys() - {name for wave in found for name in wave})
    return [*found, rest] if rest else found


def outermost(paths: t.Iterable[str]) -> list[str]:
    """Without those that are inside another one, unless a link leads out of that."""
    real = {path: os.path.realpath(path) for path in sorted(paths) if os.path.isdir(path)}
    return [path for path in real if not any(real[path].startswith(f"{other}/") for other in real.values())]


class Members:
    def __init__(self, platform: Platform) -> None:
        self.root = platform.root
        self.waves = waves({name: used for name, used in platform.uses.items() if name != platform.edge})
        self.releases = {name: Releases(self.root, name) for wave in self.waves for name in wave}
        self.engines = {name: Engine(releases, False) for name, releases in self.releases.items()}

    def data(self) -> list[str]:
        """With the saved copies, and also of applications that were removed."""
        found = []
        for base in glob.glob(f"{glob.escape(self.root)}/*"):
            found += [f"{base}/{name}" for name in (*data_in(base), "assets")]
            found += [each["directory"] for each in KeptFiles(base).whole().values()]
        for releases in self.releases.values():
            found += DataDirectories(releases.base).known_mounts()
        return outermost(found)

    def current(self) -> dict[str, str]:
        """The release of each member on this host, also of one that the inventory does not have."""
        return {link.parent.name: link.readlink().name for link in pathlib.Path(self.root).glob("*/current")}

    def contents(self, staged: bool) -> dict[str, Json]:
        """What has to be equal on both servers. The releases are not, since they have the address."""
        found = {}
        for name, releases in self.releases.items():
            images = releases.recorded(releases.staged() if staged else releases.link("current")).get("images", [])
            found[name] = {
                "images": sorted(image.rpartition("@")[2] for image in images),
                "data": record_of(releases.base).get("data"),
                "directories": sorted(DataDirectories(releases.base).known_mounts()),
            }
        return found

    def faulty(self) -> list[str]:
        found = []
        for name, engine in self.engines.items():
            containers = engine.containers()
            if not containers or not all(c.is_healthy for c in containers) or engine.releases.switch.rollback_target():
                found.append(name)
        return found

    def writers(self) -> list[str]:
        """The running containers that can write to the data."""
        data, found = [f"{path}/" for path in self.data()], []
        for each in docker.inspect_labelled("com.docker.compose.project"):
            sources = [f"{mount['Source']}/" for mount in each["Mounts"] if mount["RW"]]
            if each["State"]["Running"] and any(source.startswith(tuple(data)) for source in sources):
                found.append(each["Name"].lstrip("/"))
        return found

    def stop(self) -> None:
        for wave in reversed(self.waves):
            together({name: functools.partial(self.stop_member, name) for name in wave})

    def stop_member(self, name: str) -> None:
        """The services that the others need until their end stop last."""
        engine, last = self.engines[name], getattr(self.driver_of(name), "BASE", (PROXY,))
        containers = engine.containers()
        for is_last in (False, True):
            if now := [each for each in containers if (each.service in last) == is_last]:
                engine.stop(now)
        engine.keep_files(containers)

    def remove(self) -> None:
        """The releases and the data stay."""
        for engine in self.engines.values():
            engine.remove_all()

    def place_of(self, name: str, staged: bool) -> Place:
        releases = self.releases[name]
        return Place(releases.staged(), releases.slot(releases.staged())) if staged else releases.here()

    def create(self) -> None:
        """The containers of the staged releases, so that they start sooner."""
        for name, engine in self.engines.items():
            code, _out, err = engine.compose(self.place_of(name, staged=True), ["up", "--no-start", "--remove-orphans"])
            if code:
                raise MoveError(f"The containers of {name} cannot be created: {err.strip()}")

    def start(self, address: str, deadline: float, staged: bool) -> None:
        for wave in self.waves:
            together({name: functools.partial(self.start_member, name, address, deadline, staged) for name in wave})

    def start_member(self, name: str, address: str, deadline: float, staged: bool) -> None:
        place, releases, driver = self.place_of(name, staged), self.releases[name], self.driver_of(name)
        if base := getattr(driver, "BASE", ()):
            # The start of all services reports what fails here.
            self.engines[name].compose(place, ["up", "--detach", *base])
            limit = min(deadline - time.monotonic(), BASE_SECONDS)
            wait_until(lambda: driver.prepare_base(releases.base, address), limit)
        self.engines[name].start(place, [], math.ceil(deadline - time.monotonic()))
        releases.make_current(place)
        if driver and not wait_until(lambda: driver.takes_writes(releases.base, address), deadline - time.monotonic()):
            raise MoveError(f"{name} has started, and takes no writes.")

    def driver_of(self, name: str) -> t.Any:
        """A store has one if healthy containers do not yet mean that it serves. An application may have its name."""
        has_driver = (pathlib.Path(__file__).parents[1] / name / "moved.py").exists()
        if not has_driver or os.path.exists(f"{self.releases[name].base}/live/app.json"):
            return None
        return importlib.import_module(f"..{name}.moved", __package__)
