# SPDX-License-Identifier: GPL-3.0-or-later
"""The directory and the networks of one copy, and how it is removed."""

from __future__ import annotations

import concurrent.futures
import contextlib
import json
import pathlib
import secrets
import shutil
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ..backup_base.containers import LABEL, Scratch, docker
from ..backup_base.settings import Failure, Json, Settings, read, usable, write
from .recipe import PASSWORD, Recipe, secret_of

BOOT = pathlib.Path("/proc/sys/kernel/random/boot_id")
# The group of applications, as on their hosts.
UID = 10100
# Whatever else the host runs gets processors and memory first.
CPU_SHARES, OOM_SCORE = 256, 800


class Servers(Scratch):
    """Servers of a copy. Their files stay as long as they do, so they need no second set of them."""

    def __init__(self, key: pathlib.Path, network: str, password: str) -> None:
        super().__init__(key, network)
        self.password, self.stays = password, False

    def start(self, name: str, image: str, *command: str, options: t.Sequence[str] = (), entrypoint: str = "") -> str:
        modest = [*options, f"--cpu-shares={CPU_SHARES}", f"--oom-score-adj={OOM_SCORE}"]
        return super().start(name, image, *command, options=modest, entrypoint=entrypoint)


class Place:
    """The application is in the network `inner`, in which this host has no address. Its stores are in `outer`."""

    def __init__(self, settings: Settings, name: str) -> None:
        self.settings, self.name, self.seed = settings, name, secrets.token_hex(32)
        self.home = settings.directory / "copies" / name
        self.lock = settings.directory / "copy-locks" / name
        self.entrance = settings.directory / "previews" / f"{name}.sock"
        self.inner, self.outer = f"copy-{name}-app", f"copy-{name}-stores"
        self.password = secret_of(self.seed, PASSWORD)
        # Servers with the data of all applications have a password that the application does not get.
        self.shared = Servers(self.home / "admin-key", self.outer, secrets.token_hex(24))
        self.own = Servers(self.home / "key", self.outer, self.password)
        self.beside = Servers(self.home / "key", self.inner, self.password)

    def record(self) -> Json:
        return read(self.home / "copy.json") or {}

    def note(self, **facts: object) -> None:
        write(self.home / "copy.json", json.dumps({**self.record(), **facts}))

    def is_open(self) -> bool:
        """A preview has an entrance. A restored service stays as long as the restored files do."""
        mark = self.record().get("stays_with")
        return self.entrance.exists() or bool(mark and pathlib.Path(mark).exists())

    def create(self, recipes: t.Sequence[Recipe]) -> None:
        """The directory comes first, because it tells a later run that there is something to remove."""
        self.home.parent.mkdir(mode=0o700, exist_ok=True)
        self.note(boot=BOOT.read_text(), root=recipes[0].root, images=[each.image for each in recipes])
        for servers in (self.shared, self.own):
            write(servers.key, servers.password)
        create = ["network", "create", "--internal", "--ipv6=false", f"--label={LABEL}=copy"]
        docker(*create, self.outer)
        docker(*create, "--opt=com.docker.network.bridge.inhibit_ipv4=true", self.inner)

    def remove(self) -> None:
        self.entrance.unlink(missing_ok=True)
        if not self.home.exists():
            return
        self.beside.remove()
        self.own.remove()
        remove_images(self.record())
        shutil.rmtree(self.home)


def remove_images(record: Json) -> None:
    """Those of releases on this host stay, and Docker keeps those that a container uses."""
    unused = set(record.get("images", ()))
    for release in pathlib.Path(record["root"]).glob("*/releases/*/.record") if unused else ():
        unused.difference_update((read(release) or {}).get("images", ()))
    for image in unused:
        with contextlib.suppress(Failure):
            docker("rmi", image)


@contextlib.contextmanager
def made(settings: Settings, name: str, recipes: t.Sequence[Recipe]) -> t.Iterator[Place]:
    """It replaces a copy of that name. It is removed afterwards, unless it is open."""
    place, recipes = Place(settings, name), [*recipes, *recipes[0].companions, *recipes[0].frontends]
    with locked(place.lock), concurrent.futures.ThreadPoolExecutor() as pool:
        place.remove()
        try:
            place.create(recipes)
            # While the data are restored. An error shows when the image is used.
            for image in {each.image for each in recipes}:
                pool.submit(docker, "pull", "--quiet", image)
            yield place
        finally:
            pool.shutdown()
            if not place.is_open():
                place.remove()


def present(settings: Settings) -> list[Place]:
    return [Place(settings, home.name) for home in sorted(settings.directory.glob("copies/*"))]


def has_room(folder: pathlib.Path) -> bool:
    disk = shutil.disk_usage(folder)
    return usable(disk.total, disk.free) > 0


def is_over(record: Json, now: float, boot: str) -> bool:
    """A restart of the host has ended its servers."""
    return bool(record.get("expires", 0) <= now or record.get("boot") != boot)


def sweep(settings: Settings) -> None:
    """Remove what has expired or was left by a killed run. On a full disk, backups matter more than previews."""
    for place in present(settings):
        with locked(place.lock, wait=False) as is_idle:
            is_open = place.is_open() and not is_over(place.record(), time.time(), BOOT.read_text())
            if is_idle and not (is_open and has_room(settings.directory)):
                place.remove()
