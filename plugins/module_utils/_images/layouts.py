# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Images in directories, as the OCI image layout has them."""

from __future__ import annotations

import hashlib
import json
import os
import pathlib
import re
import shutil
import typing as t

from .._base.files import Json, replaced, write_json
from .errors import ImageError

OCI = "application/vnd.oci.image"
TAG = "org.opencontainers.image.ref.name"
BLOCK = 1 << 20


def digest_of(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def blocks_of(stream: t.IO[bytes]) -> t.Iterator[bytes]:
    while block := stream.read(BLOCK):
        yield block


def blob_of(layout: pathlib.Path, digest: str) -> pathlib.Path:
    if not re.fullmatch(r"sha\d+:[0-9a-f]+", digest):
        raise ValueError(f"{digest!r} is no digest")
    return layout.joinpath("blobs", *digest.split(":"))


def add_blob(layout: pathlib.Path, blocks: t.Iterable[bytes], durable: bool = True) -> Json:
    """Returns its digest and its size."""
    hashed, unnamed = hashlib.sha256(), layout / "blobs/sha256/unnamed"
    with replaced(unnamed, durable) as stream:
        for block in blocks:
            hashed.update(block)
            stream.write(block)
        size = stream.tell()
    unnamed.replace(unnamed.with_name(hashed.hexdigest()))
    return {"digest": f"sha256:{hashed.hexdigest()}", "size": size}


def link_blob(layout: pathlib.Path, digest: str, file: pathlib.Path) -> None:
    target = blob_of(layout, digest)
    target.parent.mkdir(parents=True, exist_ok=True)
    try:
        os.link(file.resolve(), target)
    except FileExistsError:
        pass
    except OSError:
        with file.open("rb") as stream, replaced(target) as copy:
            shutil.copyfileobj(stream, copy, BLOCK)


def write_index(layout: pathlib.Path, manifest: Json) -> None:
    """Gives the image the tag `image`."""
    write_json(layout / "oci-layout", {"imageLayoutVersion": "1.0.0"})
    write_json(layout / "index.json", {"schemaVersion": 2, "manifests": [{**manifest, "annotations": {TAG: "image"}}]})


def for_architecture(manifest: Json, architecture: str, read: t.Callable[[str], bytes]) -> Json:
    """The manifest of an index's Linux image. That of a single image is returned as it is."""
    if "manifests" not in manifest:
        return manifest
    for entry in manifest["manifests"]:
        platform = entry.get("platform") or {"os": "linux", "architecture": architecture}
        if (platform.get("os"), platform.get("architecture")) == ("linux", architecture):
            return for_architecture(json.loads(read(entry["digest"])), architecture, read)
    raise ImageError(f"it has no image for linux/{architecture}")


class Stored:
    """``source`` is `oci:DIRECTORY[:TAG]`. Raises ImageError.

    ``manifests`` and ``blobs`` have the descriptors of all its platforms. An index comes after its images.
    """

    def __init__(self, source: str) -> None:
        directory, _colon, tag = source[len("oci:") :].partition(":")
        self.directory = pathlib.Path(directory)
        self.manifests: list[Json] = []
        self.blobs: dict[str, Json] = {}
        try:
            listed = json.loads((self.directory / "index.json").read_bytes())["manifests"]
            named = [entry for entry in listed if tag in ("", entry.get("annotations", {}).get(TAG))]
            if not named or (len(named) > 1 and not tag):
                raise ImageError(f"{source} names {len(named)} images. Accepted is a directory and one of its tags")
            self.collect(named[0])
        except (OSError, ValueError, LookupError, TypeError) as error:
            raise ImageError(f"the OCI layout at {directory} cannot be read ({error})") from None
        self.digest: str = named[0]["digest"]

    def collect(self, descriptor: Json) -> None:
        manifest = json.loads(self.read(descriptor["digest"]))
        for entry in manifest.get("manifests", ()):
            self.collect(entry)
        for entry in [manifest["config"], *manifest["layers"]] if "config" in manifest else ():
            # A layer of Windows is downloaded from its own address.
            if not entry.get("urls"):
                if self.file(entry["digest"]).stat().st_size != entry["size"]:
                    raise ValueError(f"{entry['digest']} is incomplete")
                self.blobs[entry["digest"]] = entry
        self.manifests.append(descriptor)

    def file(self, digest: str) -> pathlib.Path:
        return blob_of(self.directory, digest)

    def read(self, digest: str) -> bytes:
        return self.file(digest).read_bytes()

    def manifest(self) -> Json:
        return dict(json.loads(self.read(self.digest)))

    def contents(self) -> Json:
        """Returns what containers get of a single image: its files and settings, without when and how it was built."""
        config = json.loads(self.read(self.manifest()["config"]["digest"]))
        # The old builder writes the ID of the step before into `Image`.
        settings = {**config.get("config", {}), "Image": ""}
        return {**{key: config.get(key) for key in ("os", "architecture", "variant", "rootfs")}, "config": settings}

    def copy_to(self, layout: pathlib.Path) -> None:
        for descriptor in [*self.blobs.values(), *self.manifests]:
            link_blob(layout, descriptor["digest"], self.file(descriptor["digest"]))
        write_index(layout, self.manifests[-1])
