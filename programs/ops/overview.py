# SPDX-License-Identifier: GPL-3.0-or-later
"""The host's problems, and the history of its releases."""

from __future__ import annotations

import pathlib

from ...plugins.module_utils._base import certificate_series
from ...plugins.module_utils._base.files import Json, read_json
from ...plugins.module_utils._desired import stored
from ...plugins.module_utils._host import conditions
from ...plugins.module_utils._host.deployments import Deployments
from ...plugins.module_utils._release.on_disk import Releases


def root() -> str:
    """A viewer may name no path."""
    return str(read_json(f"{certificate_series.STATE}/settings.json", {}).get("root", "/srv/platform"))


def problems(backup_place: int) -> Json:
    return conditions.report(root(), backup_place)


def history() -> Json:
    members: dict[str, list[Json]] = {}
    for link in pathlib.Path(root()).glob("*/current"):
        releases = Releases(root(), link.parent.name)
        images, current = releases.images(), releases.link("current")
        if stored.Fence(root(), releases.tier).cause():
            current = ""
        for each in releases.kept():
            release = each["release"]
            kept = {"set": each["set"], "images": images.get(release, []), "current": release == current}
            members.setdefault(releases.tier, []).append(kept)
    return {"runs": Deployments(root()).history(), "members": members}
