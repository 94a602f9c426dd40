# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the archive of `docker save` into an OCI layout.

It reuses the compressed layers of earlier builds. Compressing them again takes longer than most builds.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import itertools
import json
import os
import pathlib
import struct
import tarfile
import typing as t
import zlib

from .._base.files import Json
from .errors import ImageError
from .layouts import OCI, Stored, add_blob, blocks_of, link_blob, write_index

GZIP_MAGIC, ZSTD_MAGIC = b"\x1f\x8b", b"\x28\xb5\x2f\xfd"
# Without a time and a name, so that equal layers get one digest.
GZIP_HEADER = GZIP_MAGIC + b"\x08\x00\x00\x00\x00\x00\x00\xff"
LAST_BLOCK = b"\x03\x00"
LEVEL = 3
LAYER = f"{OCI}.layer.v1.tar"


class Layer(t.NamedTuple):
    descriptor: Json
    file: pathlib.Path


def known_layers(layouts: t.Iterable[pathlib.Path]) -> dict[str, Layer]:
    """The layers of some OCI layouts, by the digest of their content before compression."""
    found = {}
    for layout in layouts:
        # One that is damaged, or has several images, is of no use here.
        with contextlib.suppress(ImageError, OSError, ValueError, LookupError):
            stored = Stored(f"oci:{layout}")
            manifest = stored.manifest()
            config = json.loads(stored.read(manifest["config"]["digest"]))
            for content, descriptor in zip(config["rootfs"]["diff_ids"], manifest["layers"]):
                # Docker before 23 cannot read zstd.
                if descriptor["mediaType"] == f"{LAYER}+gzip":
                    found[content] = Layer(descriptor, stored.file(descriptor["digest"]))
    return found


def deflated(block: bytes) -> bytes:
    compressor = zlib.compressobj(LEVEL, wbits=-zlib.MAX_WBITS)
    return compressor.compress(block) + compressor.flush(zlib.Z_SYNC_FLUSH)


def compressed(blocks: t.Iterator[bytes]) -> t.Iterator[bytes]:
    """One gzip stream, whose blocks are compressed on all processors."""
    checksum, size, count = 0, 0, os.cpu_count() or 1
    yield GZIP_HEADER
    with concurrent.futures.ThreadPoolExecutor(count) as pool:
        while batch := list(itertools.islice(blocks, 4 * count)):
            results = pool.map(deflated, batch)
            for block in batch:
                checksum, size = zlib.crc32(block, checksum), size + len(block)
            yield from results
    yield LAST_BLOCK + struct.pack("<II", checksum, size % 2**32)


def add_layer(layout: pathlib.Path, stream: t.IO[bytes]) -> Json:
    """An engine with containerd's image store saves its layers compressed."""
    magic = stream.read(4)
    stream.seek(0)
    blocks = blocks_of(stream) if magic.startswith((GZIP_MAGIC, ZSTD_MAGIC)) else compressed(blocks_of(stream))
    return {"mediaType": f"{LAYER}+{'zstd' if magic == ZSTD_MAGIC else 'gzip'}", **add_blob(layout, blocks)}


def omitted(archive: str, known: t.Container[str]) -> list[str]:
    """The layers that `pack` needs and the archive lacks, by the digest of their content."""
    with tarfile.open(archive) as saved:
        listed = json.load(t.cast(t.IO[bytes], saved.extractfile("manifest.json")))[0]
        config = json.load(t.cast(t.IO[bytes], saved.extractfile(listed["Config"])))
        files = set(saved.getnames())
    contents = config["rootfs"].get("diff_ids") or []
    present = {content for content, name in zip(contents, listed["Layers"] or ()) if name in files}
    return [content for content in contents if content not in present and content not in known]


def pack(archive: str, known: t.Mapping[str, Json], layout: pathlib.Path) -> Json:
    """Writes all blobs but the ``known`` layers, and returns the manifest."""
    with tarfile.open(archive) as saved:

        def opened(name: str) -> t.IO[bytes]:
            return t.cast(t.IO[bytes], saved.extractfile(name))

        listed = json.load(opened("manifest.json"))[0]
        config, layers = opened(listed["Config"]).read(), []
        for content, name in zip(json.loads(config)["rootfs"].get("diff_ids") or (), listed["Layers"] or ()):
            layers.append(known.get(content) or add_layer(layout, opened(name)))
    described = {"mediaType": f"{OCI}.config.v1+json", **add_blob(layout, [config])}
    return {"schemaVersion": 2, "mediaType": f"{OCI}.manifest.v1+json", "config": described, "layers": layers}


def complete(manifest: Json, known: t.Mapping[str, Layer], layout: pathlib.Path) -> None:
    """Adds what `pack` has left out."""
    for layer in known.values():
        if layer.descriptor in manifest["layers"]:
            link_blob(layout, layer.descriptor["digest"], layer.file)
    content = json.dumps(manifest, sort_keys=True).encode()
    write_index(layout, {"mediaType": manifest["mediaType"], **add_blob(layout, [content])})
