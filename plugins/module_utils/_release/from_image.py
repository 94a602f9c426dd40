# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a release needs from the files of its image: the first content of volumes, a name for its user, and its assets.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import tarfile
import tempfile
import typing as t

from .._base import docker
from .._base.tree import ROOT, Owner, TreeError, TreeFile, read_file, write_file
from . import overlay
from .assets import Store, assets_in, assets_of, candidates_in
from .engine import Engine
from .kept_files import KeptFiles
from .on_disk import FROM_IMAGE, Releases
from .volumes import NewVolume

USER_NAMES = ("app", "platform-app")
# How `docker cp` says that there is no such path. It has no exit code for that.
ABSENT = ("Could not find the file", "No such container:path", "not a directory")


class Volume(t.TypedDict):
    directory: str
    path: str


class Wanted(t.TypedDict):
    """The option from_image of the module release."""

    image: str
    volumes: list[Volume]
    as_root: bool
    open_volumes: bool
    user: str
    assets: bool


def with_entry(text: str, number: str, rest: str) -> str:
    """passwd or group with a line for the number, unless it has one. ``rest`` is what follows the number."""
    rows = [line.split(":") for line in text.splitlines()]
    if any(row[2:3] == [number] for row in rows):
        return text
    name = next(name for name in (*USER_NAMES, f"app{number}") if all(row[0] != name for row in rows))
    return "".join(f"{line}\n" for line in [*text.splitlines(), f"{name}:x:{number}:{rest}"])


class FromImage:
    def __init__(self, wanted: Wanted, releases: Releases, engine: Engine, owner: Owner) -> None:
        self.wanted, self.releases, self.engine, self.owner = wanted, releases, engine, owner
        self.assets, self.kept = Store(releases.base), KeptFiles(releases.base)

    def directories(self) -> dict[str, str]:
        """The path in the container by each volume's directory on the host."""
        return {os.path.join(self.releases.root, each["directory"]): each["path"] for each in self.wanted["volumes"]}

    def provide(self, release: str) -> bool:
        """Makes what is missing. Returns whether anything was."""
        image, users = self.wanted["image"], os.path.join(self.releases.path(release), FROM_IMAGE)
        volumes = {directory: path for directory, path in self.directories().items() if not os.path.exists(directory)}
        needs_user = bool(self.wanted["user"]) and not os.path.exists(os.path.join(users, "passwd"))
        needs_assets = self.wanted["assets"] and not self.assets.has(image)
        reads_user = needs_user and not self.copy_user(users) and not self.user_from_layers(users)
        reads_assets = needs_assets and not self.assets_from_layers(image)
        if volumes or reads_user or reads_assets:
            with self.container_of(image) as container:
                for directory, path in volumes.items():
                    self.make_volume(directory, path, self.holder_of(path) or container)
                if reads_user:
                    self.name_user(users, self.text_of(container, "/etc/passwd"), self.text_of(container, "/etc/group"))
                if reads_assets:
                    self.take_assets(image, container)
        self.kept.hand_over({path: directory for directory, path in self.directories().items()})
        self.prune_assets()
        return bool(volumes or needs_user or needs_assets)

    def holder_of(self, path: str) -> str:
        """The running container that has an anonymous volume at the path, as releases before format 3 got for an image's VOLUME."""
        for container in self.engine.containers():
            if container.slot == self.releases.here().slot:
                _code, out, _err = docker.run("inspect", "--type", "container", "--format", "{{json .Mounts}}", container.name)
                if any(mount["Type"] == "volume" and mount["Destination"] == path for mount in json.loads(out or "null") or ()):
                    return container.name
        return ""

    def make_volume(self, directory: str, path: str, container: str) -> None:
        volume = NewVolume(directory, self.owner, self.wanted["open_volumes"])
        # First, since they may be newer versions of the image's files.
        self.kept.fill(path, volume.partial, self.directories().values())
        with self.archive(["cp", "--follow-link", f"{container}:{path}", "-"]) as archive:
            if archive:
                volume.fill(archive, self.wanted["as_root"])
        volume.finish()

    @property
    def user_source(self) -> str:
        return f"{self.wanted['image']} {self.wanted['user']} {self.owner.gid}\n"

    def copy_user(self, folder: str) -> bool:
        """Takes the files of the current release, if they were made from the same image for the same user."""
        current = os.path.join(self.releases.path(self.releases.here().release), FROM_IMAGE)
        files = {name: read_file(os.path.join(current, name)) or b"" for name in ("source", "group", "passwd")}
        if files["source"] != self.user_source.encode() or not all(files.values()):
            return False
        for name, content in files.items():
            write_file(os.path.join(folder, name), TreeFile(name, content, "0444"), ROOT)
        return True

    def user_from_layers(self, folder: str) -> bool:
        """False if that needs a container."""
        try:
            layers = overlay.layers_of(self.wanted["image"])
            passwd, group = overlay.text_in_etc(layers, "passwd"), overlay.text_in_etc(layers, "group")
        except (overlay.NeedsContainer, OSError):
            return False
        self.name_user(folder, passwd, group)
        return True

    def name_user(self, folder: str, passwd: str, group: str) -> None:
        uid, _colon, gid = self.wanted["user"].partition(":")
        group = with_entry(group or "root:x:0:\n", gid, "")
        passwd = with_entry(passwd or "root:x:0:0::/root:/bin/sh\n", uid, f"{gid}::/tmp:/bin/sh")
        group = with_entry(group, str(self.owner.gid), "")
        for name, text in (("source", self.user_source), ("group", group), ("passwd", passwd)):
            write_file(os.path.join(folder, name), TreeFile(name, text.encode("utf-8", "surrogateescape"), "0444"), ROOT)

    def text_of(self, container: str, path: str) -> str:
        with self.archive(["cp", "--follow-link", f"{container}:{path}", "-"]) as archive:
            item = archive.next() if archive else None
            stream = archive.extractfile(item) if archive and item and item.isreg() else None
            return stream.read().decode("utf-8", "surrogateescape") if stream else ""

    def assets_from_layers(self, image: str) -> bool:
        """False if that needs a container."""
        try:
            candidates = candidates_in(overlay.layers_of(image))
        except (overlay.NeedsContainer, OSError):
            return False
        self.assets.add(image, assets_of(candidates))
        return True

    def take_assets(self, image: str, container: str) -> None:
        # After `docker export`, Docker 26 never frees the layers of the container's image.
        with self.archive(["cp", f"{container}:/", "-"]) as archive:
            if archive:
                self.assets.add(image, assets_in(archive, self.assets.folder))

    def prune_assets(self) -> None:
        """Those of the releases on this host are kept. The one that runs may be from before there was a store."""
        if not self.wanted["assets"]:
            self.assets.keep_only([])
            return
        for image in self.releases.recorded(self.releases.here().release).get("images", [])[:1]:
            if not self.assets.has(image) and self.engine.images_there([image]) and not self.assets_from_layers(image):
                with self.container_of(image) as container:
                    self.take_assets(image, container)
        self.assets.keep_only(image for name in os.listdir(self.releases.folder) for image in self.releases.recorded(name).get("images", []))

    @contextlib.contextmanager
    def container_of(self, image: str) -> t.Iterator[str]:
        """One that is never started. Its name is fixed, so that the next run removes what a killed one has left."""
        name = f"{self.releases.tier}.image"
        words = ["create", "--name", name, "--network", "none", "--pull", "never", "--entrypoint", "none", image]
        code, _out, err = docker.run(*words)
        if code != 0:
            docker.run("rm", "--volumes", name)
            code, _out, err = docker.run(*words)
        if code != 0:
            raise TreeError(f"from_image: the files of {image} cannot be read: {err.strip()}")
        try:
            yield name
        finally:
            docker.run("rm", "--volumes", name)

    @contextlib.contextmanager
    def archive(self, words: list[str]) -> t.Iterator[tarfile.TarFile | None]:
        """What a command of the engine writes, as a stream. None if the path that it was asked for does not exist."""
        with tempfile.TemporaryFile() as errors:
            with docker.start(*words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors) as process:
                stream = t.cast(t.Any, process.stdout)
                try:
                    with tarfile.open(fileobj=stream, mode="r|") if stream.peek(1) else contextlib.nullcontext() as archive:
                        yield archive
                except tarfile.TarError as error:
                    raise TreeError(f"from_image: docker {words[0]} gave no whole archive: {error}") from error
                while stream.read(1 << 20):
                    pass
            errors.seek(0)
            said = errors.read().decode("utf-8", "replace").strip()
        if process.returncode != 0 and not any(phrase in said for phrase in ABSENT):
            raise TreeError(f"from_image: docker {' '.join(words)} failed: {said[-500:]}")
