# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Leaves an image in the engine of the host that has built it, so that its pull downloads and unpacks no layer.

The image has no tag. After its pull it is like any other, and goes with its last release. A record, a file with the
image's ID, lets a later build remove one that was never pulled.
"""

from __future__ import annotations

import pathlib
import time

from .._base import docker
from .._base.files import text_of

# The image of another name may still wait for its rollout.
WAITING_SECONDS = 86400


def is_useful() -> bool:
    """The image store of containerd names an image by its manifest, so the pulled one would be a second image."""
    return docker.run("info", "--format={{.Driver}}", timeout=60).out.strip() == "overlay2"


def remove(record: pathlib.Path) -> None:
    """Removes its image too, unless that was pulled or tagged, or a container uses it."""
    if image := text_of(str(record)).strip():
        names = docker.run("image", "inspect", "--format={{.RepoTags}}{{.RepoDigests}}", image, timeout=60)
        if names.out.strip() == "[][]":
            docker.run("rmi", "--no-prune", image, timeout=300)
    record.unlink(missing_ok=True)


def new_record(records: str, name: str) -> pathlib.Path:
    """Where the build writes the ID. Removes what earlier builds have left."""
    folder = pathlib.Path(records)
    folder.mkdir(exist_ok=True)
    for record in list(folder.iterdir()):
        if record.name == name or time.time() - record.stat().st_mtime > WAITING_SECONDS:
            remove(record)
    return folder / name
