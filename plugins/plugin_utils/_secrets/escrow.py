# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The two archives in an escrow file, each a tar file in base64. The same files always give the same text.

Private to this collection.
"""

from __future__ import annotations

import base64
import fnmatch
import io
import pathlib
import tarfile
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._state.local import ESCROW

# A larger file is no part of an inventory.
LARGEST_BYTES = 1024**2


def entries(folder: pathlib.Path, wanted: t.Callable[[pathlib.Path], bool]) -> t.Iterator[pathlib.Path]:
    for path in sorted(folder.iterdir()):
        if wanted(path):
            yield path
            if path.is_dir() and not path.is_symlink():
                yield from entries(path, wanted)


def without_owner_and_time(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    entry.mtime = entry.uid = entry.gid = 0
    entry.uname = entry.gname = ""
    return entry


def packed(root: pathlib.Path, paths: t.Iterable[pathlib.Path]) -> str:
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as archive:
        for path in paths:
            archive.add(path, f"./{path.relative_to(root)}", recursive=False, filter=without_owner_and_time)
    return base64.b64encode(stream.getvalue()).decode()


def pki_archive(directory: str) -> str:
    """The CA's directory without earlier escrow files. Raises OSError."""
    root = pathlib.Path(directory)
    # A dry run has not created the CA.
    if not root.exists():
        return packed(root, [])
    return packed(root, entries(root, lambda path: not fnmatch.fnmatch(path.name, ESCROW)))


def inventory_archive(directory: str) -> str:
    """The inventory's files without what runs write beside them. Raises OSError."""
    root = pathlib.Path(directory)

    def wanted(path: pathlib.Path) -> bool:
        if path.name.startswith(".") or path.is_symlink() or path in (root / "pki", root / "reports"):
            return False
        return path.suffix != ".age" and path.name != "verified_backup.json"

    files = [path for path in entries(root, wanted) if path.is_file() and path.stat().st_size < LARGEST_BYTES]
    return packed(root, files)
