# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the packages of extensions to PostgreSQL's image, as a layer on top of the locked one."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import pathlib
import shutil
import tarfile
import tempfile
import typing as t

from ...module_utils._images.building import new_tag, run
from ...module_utils._images.layouts import Stored, for_architecture
from .._apps.build import Build
from .._apps.image import Access, ImageError
from .._postgresql import extensions
from . import builders, images
from .images_fetch import DOCKERFILES, Show, Source, store_local

NAME = "postgresql"
LIST = ("/usr/share/postgresql", "/usr/lib/postgresql", "-name", "*.control", "-printf", r"%f\n")


def write_archive(layout: str, architecture: str, tag: str, archive: str) -> None:
    """For `docker load`."""
    stored = Stored(f"oci:{layout}")
    manifest = for_architecture(json.loads(stored.read(stored.digest)), architecture, stored.read)
    # Docker before 23 cannot read zstd.
    if any(layer["mediaType"].endswith("zstd") for layer in manifest["layers"]) and shutil.which("skopeo"):
        choice = ("--override-os=linux", f"--override-arch={architecture}")
        run(["skopeo", "copy", *choice, f"oci:{layout}:image", f"docker-archive:{archive}:{tag}"])
        return
    files = [stored.file(each["digest"]) for each in (manifest["config"], *manifest["layers"])]
    config, *layers = (file.name for file in files)
    listing = pathlib.Path(archive).with_name("manifest.json")
    listing.write_text(json.dumps([{"Config": config, "Layers": layers, "RepoTags": [tag]}]), encoding="utf-8")
    with tarfile.open(archive, "w") as written:
        for file in {*files, listing}:
            written.add(file, file.name)


@dataclasses.dataclass(frozen=True)
class Extender:
    """``inventory`` is a directory. The methods take the image's entry of the lock file."""

    asked: t.Collection[str]
    stated: extensions.Additions
    inventory: str
    destination: images.Destination
    show: Show
    access: Access = dataclasses.field(default_factory=Access)

    def additions(self, locked: images.Entry) -> extensions.Additions:
        return extensions.additions_for(self.asked, self.stated, locked.get("added", {}))

    def layout_of(self, digest: str) -> str:
        return images.layout_of(self.inventory, NAME, digest)

    def is_due(self, locked: images.Entry) -> bool:
        return bool(self.additions(locked) != locked.get("added", {}))

    def needs_source(self, locked: images.Entry) -> bool:
        """A layer cannot remove a package, and another machine may have built the locked image."""
        had, wanted = extensions.packages_of(locked.get("added", {})), extensions.packages_of(self.additions(locked))
        return had != wanted and not (had < wanted and os.path.isdir(self.layout_of(locked["digest"])))

    def extended(self, entry: images.Entry, locked: images.Entry) -> images.Entry:
        """``entry`` is the ``locked`` one, or that of a new image from the source. Raises ImageError."""
        additions = self.additions(locked)
        found = {key: value for key, value in entry.items() if key != "added"}
        if missing := extensions.packages_of(additions) - extensions.packages_of(entry.get("added", {})):
            try:
                found["digest"] = self.build(entry["digest"], additions)
            except builders.NeedsDocker:
                raise
            except ImageError as error:
                raise ImageError(
                    f"{', '.join(sorted(missing))} cannot be added to the image {NAME}: {error}. "
                    f"{extensions.VARIABLE} accepts packages of Debian 13. The lock file is unchanged."
                ) from None
        return {**found, "added": additions} if additions else found

    def docker(self, *words: str) -> list[str]:
        return builders.docker_command(self.destination, *words)

    @contextlib.contextmanager
    def loaded(self, digest: str) -> t.Iterator[str]:
        """Yields a tag that the image has meanwhile in the Docker that builds."""
        tag, layout = new_tag(NAME), self.layout_of(digest)
        show = Source(NAME, "", show=self.show).showing("Loading")
        with tempfile.TemporaryDirectory(dir=os.path.dirname(layout), prefix=".new-") as folder:
            write_archive(layout, self.destination.architecture, tag, f"{folder}/image.tar")
            run(self.docker("load"), show, given=f"{folder}/image.tar")
        try:
            yield tag
        finally:
            with contextlib.suppress(ImageError):
                run(self.docker("rmi", "--no-prune", tag))

    def build(self, digest: str, additions: extensions.Additions) -> str:
        """Returns the new digest, or the given one if that image has all extensions."""
        files: list[str] = []
        with self.loaded(digest) as tag:
            run(self.docker("run", "--rm", "--network=none", "--entrypoint=find", tag, *LIST), files.append)
            packages = extensions.packages_of(additions, [file.removesuffix(".control") for file in files])
            if not packages:
                return digest
            arguments = {"BASE": tag, "PACKAGES": " ".join(sorted(packages))}
            layer = Build(os.path.join(DOCKERFILES, NAME), "Dockerfile.extensions", args=arguments)
            store = os.path.join(self.inventory, images.STORE)
            return store_local(Source(NAME, "build:", layer, show=self.show), store, "", self.destination, self.access)
