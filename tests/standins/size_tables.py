# SPDX-License-Identifier: GPL-3.0-or-later
"""The tables of docs/reference/versions.md, and the platforms of one host that they describe."""

from __future__ import annotations

import typing as t

from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import sizes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources

ASCENDING = sizes.SIZES[::-1]
WEB = {"image": "shop:1", "hosts": "app", "port": 8080, "routes": ["/"]}


def table(name: str) -> list[list[str]]:
    text = (REPOSITORY / "docs/reference/versions.md").read_text().partition(f"<!-- {name} -->\n")[2].partition("\n\n")[0]
    return [[cell.strip() for cell in line.strip("|").split("|")] for line in text.splitlines()[2:]]


def groups_with(services: t.Sequence[str]) -> dict[str, list[str]]:
    return {name: ["node1"] for name in ("edge", "app", "registry", *services, *(["backup"] if services else []))}


def catalog(groups: dict[str, list[str]], stated: dict[str, t.Any], apps: dict[str, t.Any] | None = None) -> t.Any:
    found, problems = tier.with_applications(own_sources(), apps or {"web": WEB}, "", groups, {}, "")
    assert not problems
    return sizes.fitted(found, lambda host: stated.get(host, {}), 384)


def memory(mib: int, **more: t.Any) -> dict[str, dict[str, t.Any]]:
    return {"node1": {"platform_host_memory_mib": mib, **more}}
