# SPDX-License-Identifier: GPL-3.0-or-later
"""The tier through which the edge reaches previews. Pure."""

from __future__ import annotations

import os
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.readers import HOST_NAME, OWN_PATH
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Groups, Source

NAME = "preview_proxy"
PORT = 8441
DOMAIN = re.compile(rf"(?=.*\.){HOST_NAME}")


def descriptor_of(domain: str) -> dict[str, t.Any]:
    return {
        "title": "the proxy of previews",
        "kind": "application",
        "order": 59,
        "group": "backup",
        "images": ["frontend|nginx"],
        "memory_mib": 32,
        "ports": [{"port": PORT, "purpose": "previews", "from": ["self", "edge", "ops", "containers"], "tls": True}],
        "certificate": {},
        "gate": {"scope": "member"},
        "routes": [{"host": f"*.{domain}", "path": "/", "websocket": True}],
        "backend": {"port": PORT, "health": f"{OWN_PATH}/ready", "timeout_seconds": 60, "retry": False},
    }


def sources_of(domain: str, roles: str, groups: Groups) -> list[Source]:
    """None without platform_preview_domain. Validation reports one that is wrong."""
    if not DOMAIN.fullmatch(domain):
        return []
    role, hosts = f"novacorrente.platform.{NAME}", tuple(groups.get("backup", ())[:1])
    return [Source(NAME, role, os.path.join(roles, NAME), descriptor_of(domain), ("main", "gate"), hosts=hosts)]
