# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications in a small inventory, for tests of the pure parts."""

from __future__ import annotations

import typing as t

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory, survey
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import AppProblem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog

GROUPS = {"edge": ["e1"], "app": ["a2", "a1"], "api": ["a1"], "other": ["o1"], **dict.fromkeys(["minio", "redis", "mongodb", "neo4j"], ["d1", "d2"])}
BASE = {"image": "registry.example.org/team/backend:1.4.2", "hosts": "app"}
DOMAIN = "example.org"
LOADER = DataLoader()


def surveyed(groups: t.Mapping[str, t.Sequence[str]], **variables: t.Any) -> tuple[Catalog, list[AppProblem]]:
    """The catalog of these groups with the presets that they turn on. All hosts have the ``variables``."""
    hosts = list(dict.fromkeys(host for members in groups.values() for host in members))
    shared = {"groups": {"all": hosts, **groups}, "platform_domain": DOMAIN, **variables}
    hostvars = {host: {**shared, "inventory_hostname": host} for host in hosts}
    own = {**shared, "hostvars": hostvars}
    return survey(Inventory(own, Templar(loader=LOADER, variables=own)))


def catalog_with(apps: t.Mapping[str, t.Any], without: t.Container[str] = (), images: t.Iterable[str] = ("api",)) -> tuple[Catalog, list[AppProblem]]:
    """Each application has BASE's keys unless it says otherwise."""
    groups = {name: hosts for name, hosts in GROUPS.items() if name not in without}
    given = {name: {**BASE, **keys} if isinstance(keys, dict) else keys for name, keys in apps.items()}
    return surveyed(groups, platform_apps=given, platform_images=dict.fromkeys(images, "image"))
