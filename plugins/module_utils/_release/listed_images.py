# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images of all releases on a host."""

from __future__ import annotations

import glob
import os

from .._base.tree import read_file
from .on_disk import Releases

# The images from which services have their programs, see start_from_image.sh of the role logsearch.
SERVICES = "/opt/platform-*/current/.image"


def releases_below(root: str) -> dict[str, Releases]:
    """Of the tiers that have a current release."""
    tiers = os.listdir(root) if os.path.isdir(root) else []
    return {tier: Releases(root, tier) for tier in tiers if os.path.islink(os.path.join(root, tier, "current"))}


def current_images(releases: Releases) -> list[str]:
    return list(releases.recorded(releases.here().release).get("images", []))


def images_below(root: str) -> tuple[set[str], set[str]]:
    """Those of the current releases, and of the last known good ones."""
    current: set[str] = set()
    good: set[str] = set()
    for releases in releases_below(root).values():
        current.update(current_images(releases))
        for entry in releases.known_good():
            good.update(releases.recorded(entry["release"]).get("images", []))
    for path in glob.glob(SERVICES):
        current.add((read_file(path) or b"").decode())
    return current, good
