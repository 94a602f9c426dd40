# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications in a small inventory, for tests of the pure parts."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import AppProblem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources

GROUPS = {"edge": ["e1"], "app": ["a2", "a1"], "api": ["a1"], "other": ["o1"], **dict.fromkeys(["minio", "redis", "mongodb", "neo4j"], ["d1", "d2"])}
BASE = {"image": "registry.example.org/team/backend:1.4.2", "hosts": "app"}
DOMAIN = "example.org"


def catalog_with(apps: t.Mapping[str, t.Any], without: t.Container[str] = (), images: t.Container[str] = ("api",)) -> tuple[Catalog, list[AppProblem]]:
    """Each application has BASE's keys unless it says otherwise."""
    groups = {name: hosts for name, hosts in GROUPS.items() if name not in without}
    given = {name: {**BASE, **keys} if isinstance(keys, dict) else keys for name, keys in apps.items()}
    return with_applications(own_sources(), given, "roles/app", groups, images, DOMAIN)
