# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses an inventory that relies on the off mode of a switch that is now always on."""

from __future__ import annotations

import typing as t

from .._apps.load import Inventory
from .findings import Findings

# Projects set these to true, which is accepted and has no effect. Each has the step for one that had it off.
ALWAYS_ON = {
    "platform_alert_routing": "Remove it. Alerts still go to platform_alert_email_to and platform_alert_webhook_url.",
    "platform_derive_settings": "Remove it. To keep what it did, set platform_light_idle: false, "
    "platform_state_hosts: [] and rollout_accept_outages: [], unless the inventory sets them.",
    "platform_postgresql": "Remove it. The group postgresql gets PostgreSQL, so rename one with your own servers.",
}


def check_former_switches(findings: Findings, inventory: Inventory, hosts: t.Sequence[str]) -> None:
    """Reports each switch of ALWAYS_ON that a host sets to anything but true."""
    for name, fix in ALWAYS_ON.items():
        if off := [host for host in hosts if inventory.stated_flag(host, name) is False]:
            message = f"{name} can no longer be turned off."
            findings.add("VARIABLE_REMOVED", message, off, variable=name, value="false", accepted="true", fix=fix)
