# SPDX-License-Identifier: GPL-3.0-or-later
"""Says where an application answers, and which version it has."""

from __future__ import annotations

from corrente.inventory import Inventory


def version_of(image: str) -> str:
    """Its tag, or else the beginning of its digest."""
    name, _at, digest = image.partition("@")
    return name.rpartition("/")[2].partition(":")[2] or digest.partition(":")[2][:12]


def addresses_of(inventory: Inventory, app: str) -> list[str]:
    """The URL of its first route that visitors can open, or nothing."""
    for route in inventory.catalog[app]["routes"]:
        if not (route["hidden"] or route["redirect"] or route["host"].startswith("*")):
            return [f"https://{route['host'] or inventory.value('platform_domain')}{route['path']}"]
    return []


def deployed(inventory: Inventory, only: str = "") -> list[str]:
    """A line for each application, or for ``only`` one."""
    lines = []
    for app in inventory.applications():
        if only in ("", app) and app in inventory.catalog:
            version = version_of(inventory.application(app, "image").get("image", "")) or "latest"
            lines.append(" ".join([f"  {app} {version}", *addresses_of(inventory, app)]))
    return lines
