# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a new build reuse the compressed layers of earlier ones. Compressing them again takes longer than most builds.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import pathlib
import shutil
import tarfile
import typing as t

OCI = "application/vnd.oci.image"
GZIP_MAGIC, ZSTD_MAGIC = b"\x1f\x8b", b"\x28\xb5\x2f\xfd"


class Layer(t.NamedTuple):
    descriptor: dict[str, t.Any]
    file: pathlib.Path


def blob_of(layout: pathlib.Path, digest: str) -> pathlib.Path:
    return layout.joinpath("blobs", *digest.split(":"))


def known_layers(layouts: t.Iterable[pathlib.Path]) -> dict[str, Layer]:
    """The layers of some OCI layouts, by the digest of their content before compression."""
    found = {}
    for layout in layouts:
        # One that is damaged, or has several images, is of no use here.
        with contextlib.suppress(OSError, ValueError, LookupError):
            index = json.loads((layout / "index.json").read_bytes())
            manifest = json.loads(blob_of(layout, index["manifests"][0]["digest"]).read_bytes())
            config = json.loads(blob_of(layout, manifest["config"]["digest"]).read_bytes())
            for content, descriptor in zip(config["rootfs"]["diff_ids"], manifest["layers"], strict=True):
                if (file := blob_of(layout, descriptor["digest"])).stat().st_size == descriptor["size"]:
                    found[content] = Layer(descriptor, file)
    return found


def add_blob(layout: pathlib.Path, kind: str, content: bytes) -> dict[str, t.Any]:
    digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
    blob_of(layout, digest).write_bytes(content)
    return {"mediaType": f"{OCI}.{kind}", "digest": digest, "size": len(content)}


def write_layout(archive: str, known: t.Mapping[str, Layer], layout: pathlib.Path) -> bool:
    """Writes the image of `docker save` with the ``known`` layers in place of its own. skopeo compresses the others.

    Returns False if that gains nothing: no layer is known, or the archive's own are compressed.
    """
    with tarfile.open(archive) as saved:

        def opened(name: str) -> t.IO[bytes]:
            return t.cast(t.IO[bytes], saved.extractfile(name))

        listed = json.load(opened("manifest.json"))[0]
        config = opened(listed["Config"]).read()
        contents = json.loads(config)["rootfs"]["diff_ids"]
        is_compressed = any(opened(name).read(4).startswith((GZIP_MAGIC, ZSTD_MAGIC)) for name in listed["Layers"])
        if is_compressed or not known.keys() & contents:
            return False
        (layout / "blobs/sha256").mkdir(parents=True)
        layers = []
        for content, name in zip(contents, listed["Layers"], strict=True):
            if content in known:
                layers.append(known[content].descriptor)
                with contextlib.suppress(FileExistsError):
                    os.symlink(known[content].file.resolve(), blob_of(layout, layers[-1]["digest"]))
                continue
            with blob_of(layout, content).open("wb") as stream:
                shutil.copyfileobj(opened(name), stream)
                layers.append({"mediaType": f"{OCI}.layer.v1.tar", "digest": content, "size": stream.tell()})

    manifest = {"schemaVersion": 2, "mediaType": f"{OCI}.manifest.v1+json", "layers": layers}
    manifest["config"] = add_blob(layout, "config.v1+json", config)
    described = add_blob(layout, "manifest.v1+json", json.dumps(manifest).encode())
    (layout / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": [described]}))
    (layout / "oci-layout").write_text(json.dumps({"imageLayoutVersion": "1.0.0"}))
    return True
