# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a release that running servers can load: its containers mount ``loaded/``, where the link ``config`` names a copy of that part.

One rename replaces all files, so a server that starts after a power cut never reads a mix of two releases. Private to this collection.
"""

from __future__ import annotations

import dataclasses
import os
import shutil
import typing as t

from .._base.files import set_link
from .._base.tree import ROOT, TreeFile, tree_differences, tree_id, write_tree
from .on_disk import Releases

CONFIG = "config"


def is_reloadable(path: str, reloadable: t.Iterable[str]) -> bool:
    return any(path.startswith(f"{CONFIG}/{name}/") for name in reloadable)


def release_name(files: t.Sequence[TreeFile], owner: str, reloadable: t.Sequence[str]) -> str:
    """The hash of all files. With ``reloadable`` directories, a hash of the other files and a dash come before it."""
    whole = tree_id(files, [owner])
    if not reloadable:
        return whole
    fixed = [item for item in files if not is_reloadable(item.path, reloadable)]
    return f"{tree_id(fixed, [owner])[:10]}-{whole[:10]}"


class LoadedConfiguration:
    def __init__(self, releases: Releases) -> None:
        self.releases = releases
        self.folder = os.path.join(releases.base, "loaded")
        self.link = os.path.join(self.folder, CONFIG)

    def release(self) -> str:
        return os.readlink(self.link) if os.path.islink(self.link) else ""

    def files(self, release: str) -> list[TreeFile]:
        reloadable = self.releases.recorded(release).get("reloadable", [])
        found = [item for item in self.releases.files(release) if is_reloadable(item.path, reloadable)] if reloadable else []
        return [dataclasses.replace(item, path=os.path.relpath(item.path, CONFIG)) for item in found]

    def differs(self, release: str) -> bool:
        """Whether the servers find other files than those of this release."""
        files = self.files(release)
        return bool(files) and (self.release() != release or bool(tree_differences(self.link, files, ROOT)))

    def load(self, release: str) -> None:
        write_tree(os.path.join(self.folder, release), self.files(release), ROOT)
        set_link(self.link, release, self.link + ".new")

    def prune(self) -> None:
        """Remove the copies that no server reads any more."""
        for name in os.listdir(self.folder) if self.release() else ():
            if name not in (CONFIG, self.release()):
                shutil.rmtree(os.path.join(self.folder, name), ignore_errors=True)
