# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a new volume with the files that an image has at its path, as Docker does it for a named one.

Private to this collection.
"""

from __future__ import annotations

import os
import posixpath
import shutil
import tarfile

from .._base.files import sync_directory
from .._base.tree import Owner

# Whatever user an image has, it is in the owner's group.
MODE = 0o2770


def place_of(name: str, folder: str) -> str:
    """Where an entry of `docker cp`'s archive goes. Empty for one that would leave the folder, also by a link."""
    top, _slash, below = posixpath.normpath(name).partition("/")
    path = os.path.join(folder, below)
    parent = os.path.dirname(path)
    inside = below and top != ".." and os.path.realpath(parent) == parent and os.path.isdir(parent)
    return path if inside else ""


def unpack_entry(archive: tarfile.TarFile, item: tarfile.TarInfo, path: str, folder: str) -> bool:
    """Devices and pipes are left out."""
    if item.isdir():
        os.mkdir(path)
    elif item.issym():
        os.symlink(item.linkname, path)
    elif item.islnk() and place_of(item.linkname, folder):
        os.link(place_of(item.linkname, folder), path, follow_symlinks=False)
    elif item.isreg() and (source := archive.extractfile(item)):
        with open(path, "xb") as stream:
            shutil.copyfileobj(source, stream)
    else:
        return False
    return True


def unpack(archive: tarfile.TarFile, folder: str, owner: Owner, root: Owner) -> None:
    """What belongs to the image's root is given to ``root``, the user that takes its place."""
    for number, item in enumerate(archive):
        if number == 0 and item.isdir() and item.uid:
            os.chown(folder, item.uid, owner.gid)
        path = place_of(item.name, folder)
        if path and not os.path.lexists(path) and unpack_entry(archive, item, path, folder):
            os.chown(path, item.uid or root.uid, item.gid or root.gid, follow_symlinks=False)
            if not os.path.islink(path):
                os.chmod(path, item.mode & 0o1777)
                os.utime(path, (item.mtime, item.mtime))


class NewVolume:
    """It is filled under another name, so that it is there as a whole or not at all.

    A program that goes from root to a user of its own leaves the group. In an open volume it has the image's rights.
    """

    def __init__(self, directory: str, owner: Owner, is_open: bool = False) -> None:
        parent, name = os.path.split(directory)
        os.makedirs(parent, 0o755, exist_ok=True)
        # It keeps the host's other users out of an open volume.
        if is_open:
            os.chmod(parent, 0o700)
        self.directory, self.owner = directory, owner
        self.others = 0o007 if is_open else 0
        self.partial = os.path.join(os.path.realpath(parent), f".partial-{name}")
        shutil.rmtree(self.partial, ignore_errors=True)
        os.mkdir(self.partial, 0o700)
        self.mode = 0o755
        os.chown(self.partial, owner.uid, owner.gid)

    def fill(self, archive: tarfile.TarFile, as_root: bool) -> None:
        unpack(archive, self.partial, self.owner, Owner(0, 0) if as_root else self.owner)
        self.mode = next((item.mode for item in archive.getmembers()[:1] if item.isdir()), self.mode)

    def finish(self) -> None:
        os.chmod(self.partial, MODE | self.mode & self.others)
        if os.listdir(self.partial):
            os.sync()
        os.rename(self.partial, self.directory)
        sync_directory(os.path.dirname(self.directory))
