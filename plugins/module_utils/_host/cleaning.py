# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes the images that no release needs, from the engine and from the registry. Private to this collection."""

from __future__ import annotations

import contextlib
import json
import pathlib
import re
import shutil
import subprocess
import time
import typing as t

from .._base import docker, files
from .._base.addresses import listens
from .._base.files import Json
from .._base.times import wait_until
from .._release.on_disk import Releases
from . import unused_images
from .deployments import directory_of
from .unused_images import Stored

CONFIG, UNIT = "/etc/docker/registry/config.yml", "docker-registry.service"
START_SECONDS = 30


def updated_needs(root: str, tiers: t.Mapping[str, list[str] | None], spared: t.Iterable[str]) -> Json:
    """The images of each tier's releases on all hosts. For a tier with None, what an earlier run has said counts."""
    file = pathlib.Path(directory_of(root), "images.json")
    before = files.read_json(file, {"tiers": {}, "spared": []})
    known = {name: before["tiers"].get(name) if images is None else images for name, images in tiers.items()}
    needs = {"tiers": known, "spared": sorted({*before["spared"], *spared})}
    if needs != before:
        try:
            files.write_json(file, needs)
        except OSError:
            # On a full disk. An old record would call newer images unused.
            file.unlink(missing_ok=True)
    return needs


def kept_here(root: str) -> list[str]:
    found = []
    for folder in pathlib.Path(root).glob("*/releases"):
        for images in Releases(root, folder.parent.name).images().values():
            found += images
    return found


def clean_engine(kept: t.Collection[str], spared: t.Container[str]) -> list[str]:
    """The engine refuses to remove an image that a container uses."""
    unused = unused_images.in_engine(json.loads(docker.engine_answer("/images/json") or "[]"), kept, spared)
    return [reference for reference in unused if docker.run("image", "rm", reference).code == 0]


class Registry:
    """Its files, as https://distribution.github.io/distribution/about/garbage-collection/ describes them."""

    def __init__(self, config: str = CONFIG) -> None:
        self.config = config
        self.settings = dict(re.findall(r"(?m)^ +(rootdirectory|addr): *(\S.*)$", files.text_of(config)))
        self.repositories = pathlib.Path(self.settings.get("rootdirectory", ""), "docker/registry/v2/repositories")

    def images(self) -> list[Stored]:
        tags: dict[tuple[str, str], list[pathlib.Path]] = {}
        for link in self.repositories.glob("*/_manifests/tags/*/current/link") if self.settings else ():
            tags.setdefault((link.parents[4].name, link.read_text(encoding="ascii")), []).append(link)
        found = []
        for (name, digest), links in tags.items():
            found.append(Stored(name, digest, [link.parents[1].name for link in links], links[0].stat().st_mtime))
        return found

    def remove(self, images: t.Sequence[Stored]) -> None:
        """The server must not run. The tags go last, so that the next run repeats an interrupted removal."""
        for image in images:
            revision = self.repositories / image.name / "_manifests/revisions" / image.digest.replace(":", "/")
            shutil.rmtree(revision, ignore_errors=True)
        run("docker-registry", "garbage-collect", self.config)
        for image in images:
            shutil.rmtree(self.repositories / image.name / "_manifests/tags" / image.tags[0])

    @contextlib.contextmanager
    def stopped(self) -> t.Iterator[None]:
        """The collector would remove the layers of a push that is under way."""
        run("systemctl", "stop", UNIT)
        try:
            yield
        finally:
            run("systemctl", "start", UNIT)
            host, _colon, port = self.settings["addr"].rpartition(":")
            wait_until(lambda: listens(host, int(port), 1), START_SECONDS, 0.02)


def run(*words: str) -> None:
    done = subprocess.run(words, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, check=False)
    if done.returncode:
        raise OSError(f"{' '.join(words)} has failed: {done.stderr.decode(errors='replace').strip()[-500:]}")


def clean_registry(kept: t.Iterable[str], spared: t.Container[str]) -> list[str]:
    registry, needed = Registry(), set(map(unused_images.digest_of, kept))
    unused = unused_images.in_registry(registry.images(), needed, spared, time.time())
    if unused:
        with registry.stopped():
            registry.remove(unused)
    return [f"{image.name}@{image.digest}" for image in unused]
