# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the files of an image in an OCI layout, without running it."""

from __future__ import annotations

import hashlib
import json
import pathlib
import posixpath
import tarfile
import typing as t
import zlib

from ...module_utils._images.errors import ImageError
from ...module_utils._images.layouts import Stored, blocks_of

WHITEOUT, OPAQUE = ".wh.", ".wh..wh..opq"
LINK = "link "
MOST_LINKS = 8
# By path: a hash of the content, or LINK and a symbolic link's target. It is empty for an empty file.
Files = dict[str, str]


def is_below(path: str, folders: t.Iterable[str]) -> bool:
    """Whether it is one of the ``folders``, or inside one."""
    return any(f"{path}/".startswith(f"{folder.rstrip('/')}/") for folder in folders)


class Image:
    """Raises ImageError."""

    def __init__(self, layout: pathlib.Path) -> None:
        self.stored = Stored(f"oci:{layout}")
        manifest = json.loads(self.stored.read(self.stored.manifests[0]["digest"]))
        config = json.loads(self.stored.read(manifest["config"]["digest"]))
        self.layers: list[str] = [layer["digest"] for layer in manifest["layers"]]
        self.volumes: list[str] = list((config.get("config") or {}).get("Volumes") or ())

    def files(self, hashed: t.Collection[str], first: int = 0) -> Files:
        """Those of the layers from ``first`` on. Outside the ``hashed`` folders, a file's size stands for its hash."""
        found: Files = {}
        for digest in self.layers[first:]:
            try:
                added, removed = layer_files(self.stored.file(digest), hashed)
            except (tarfile.TarError, OSError, EOFError, zlib.error) as error:
                raise ImageError(f"a layer of the image cannot be read ({type(error).__name__})") from None
            if removed:
                prefixes = tuple(f"{path.rstrip('/')}/" for path in removed)
                found = {path: content for path, content in found.items() if not f"{path}/".startswith(prefixes)}
            found.update(added)
        return found


def layer_files(file: pathlib.Path, hashed: t.Collection[str]) -> tuple[Files, list[str]]:
    """The files that a layer adds, and the paths that it removes from those before it."""
    added, removed = {}, []
    with tarfile.open(file, "r:*") as layer:
        for member in layer:
            path = posixpath.normpath(posixpath.join("/", member.name))
            folder, name = posixpath.split(path)
            if name.startswith(WHITEOUT):
                removed.append(folder if name == OPAQUE else posixpath.join(folder, name.removeprefix(WHITEOUT)))
            elif member.issym():
                added[path] = LINK + posixpath.normpath(posixpath.join(folder, member.linkname))
            elif member.islnk():
                added[path] = added.get(posixpath.normpath(posixpath.join("/", member.linkname)), "")
            elif member.isfile() and member.size and is_below(path, hashed):
                content = hashlib.sha256()
                for block in blocks_of(t.cast(t.IO[bytes], layer.extractfile(member))):
                    content.update(block)
                added[path] = content.hexdigest()
            elif member.isfile():
                added[path] = str(member.size or "")
    return added, removed


def resolved(path: str, files: t.Mapping[str, str]) -> str:
    """Follows the symbolic links among its directories."""
    found = "/"
    for name in path.split("/"):
        found = posixpath.normpath(posixpath.join(found, name))
        for _step in range(MOST_LINKS):
            if files.get(found, "").startswith(LINK):
                found = files[found].removeprefix(LINK)
    return found
