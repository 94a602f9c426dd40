# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Docker engine of this host."""

from __future__ import annotations

import json
import re

CONTAINERD_CONFIG = "/etc/containerd/config.toml"


def engine_directories(info: str, containerd_config: str) -> list[str]:
    """Where the engine stores its data, from its answer to GET /info. The image store of containerd, the default from Docker 29, is not below data-root."""
    try:
        told = json.loads(info)
        found = [str(told["DockerRootDir"])]
    except (ValueError, KeyError, TypeError):
        return []
    if ["driver-type", "io.containerd.snapshotter.v1"] in (told.get("DriverStatus") or ()):
        # Tables of plugins have keys of the same name.
        top = re.split(r"(?m)^\s*\[", containerd_config)[0]
        root = re.search(r"""(?m)^\s*root\s*=\s*["'](/[^"']*)""", top)
        found.append(root[1] if root else "/var/lib/containerd")
    return found
