# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the backup hosts how a drill starts the releases that a deployment has made."""

from __future__ import annotations

import json
import typing as t

from ansible.template import Templar

from .._base import hosts_off
from .._copies import drills
from .._copies.inventory import Original
from .session import Answer
from .site import Site


def renewal(site: Site) -> t.Callable[[], Answer]:
    """Its work only warns, because the release has succeeded."""
    inventory = site.inventory
    hosts = hosts_off.present(inventory.groups.get("backup", ()))
    if not hosts:
        return dict

    def original_of(name: str) -> Original:
        host = min(inventory.catalog[name]["hosts"])
        return Original(name, host, inventory.hostvars, inventory.loader, Templar(inventory.loader))

    unchanged, names = site.run.record.unchanged.tiers, list(site.context().deployed.applications.outlines)
    entries, warnings = drills.entries_of(names, original_of, inventory.catalog, unchanged)
    request = json.dumps({"do": "drill", "applications": entries})
    sessions = {host: site.session(host) for host in hosts}

    def renew() -> Answer:
        for host, session in sessions.items():
            answer = session.module("_app_copy", {"do": "drill", "request": request})
            if answer.get("failed"):
                cause = f"{host} does not answer." if answer.get("lost") else answer["msg"]
                warnings.append(drills.not_renewed(cause))
        return {"warnings": warnings}

    return renew
