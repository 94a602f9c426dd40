# SPDX-License-Identifier: GPL-3.0-or-later
"""The service that lets the backup host reach the volumes of applications. Pure.

It runs beside every application, because an image can declare a volume that the inventory does not name.
"""

from __future__ import annotations

import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Groups, Source

NAME = "volume_backup"
DRIVER = "volumes"
DESCRIPTOR = {
    "title": "the backup of volumes",
    "kind": "service",
    "order": 3,
    "packages": ["rsync"],
    "ports": [{"port": 6364, "purpose": "backups and restores of volumes", "from": ["backup"]}],
    "certificate": {},
    # It listens on the port, and starts the agent for each connection.
    "validation": {"processes": ["systemd"]},
    "backup": {
        "driver": DRIVER,
        "parts": "names",
        "login": [{"key": "password", "variable": "__platform_volume_password"}],
    },
}


def source_of(apps: t.Iterable[Source], roles: str, groups: Groups) -> Source:
    """``roles`` is the directory of the collection's roles. Without the group backup it has no hosts."""
    hosts: set[str] = set()
    for app in apps:
        if groups.get("backup") and "remote" not in app.descriptor:
            hosts.update(app.hosts or ())
    return Source(NAME, f"novacorrente.platform.{NAME}", os.path.join(roles, NAME), DESCRIPTOR, hosts=tuple(sorted(hosts)))
