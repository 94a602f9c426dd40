# SPDX-License-Identifier: GPL-3.0-or-later
"""What `corrente grow` says before it begins, and when it has ended."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import LOCAL_VIP
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import rolled
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.growth import STANDBYS, Growth
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.typed import Login
from corrente.inventory import Inventory
from corrente.losses import losses

BALANCER_GUIDE = "docs/guides/add-or-remove-a-host.md#the-sites-address"


def plan(growth: Growth, catalog: t.Mapping[str, t.Any], logins: t.Sequence[Login], address: str) -> list[str]:
    spread: list[str] = []
    single: list[str] = []
    for name, entry in rolled(catalog).items():
        if name not in growth.staying and not entry["remote"]:
            (spread if entry["group"] in growth.joins else single).append(name)
    lines = [f"{name} will be {login.host}." for name, login in zip(growth.new, logins, strict=True)]
    lines.append(f"They also run: {', '.join(spread)}.")
    lines += [f"{growth.joins[group][0]} gets a standby for {group}." for group in STANDBYS if group in growth.joins]
    for name, cause in growth.staying.items():
        lines.append(f"{name} stays on {growth.old}, because {cause}. It is down while {growth.old} is.")
    if growth.staying:
        lines.append("To spread an application with a volume, keep its files in S3, or give the volume per_host: true.")
    if single:
        lines.append(f"These stay on {growth.old} too: {', '.join(single)}.")
    lines.append(f"The site gets the address {address}." if address else "The site answers on each host's own address.")
    return [*lines, "Its present address keeps serving. Writes wait for some seconds when a primary moves."]


def next_steps(inventory: Inventory) -> list[str]:
    domain, shared = inventory.value("platform_domain"), inventory.value("platform_vip")
    edges = [inventory.value("ansible_host", host, host) for host in inventory.groups.get("edge", ())]
    steps = ["Commit and push the inventory."]
    if edges and shared == LOCAL_VIP:
        steps.append(
            f"Give {domain}, and your other names, an A record for each of {', '.join(edges)}. Or make these the "
            f"targets of a TCP load balancer: {BALANCER_GUIDE}."
        )
    elif edges:
        steps.append(f"Point {domain}, and your other names, at {shared}.")
        steps.append("When the old DNS records have expired, remove the edge's line from host_firewall_extra_rules.")
    return [f"  {number}. {step}" for number, step in enumerate(steps, 1)]


def result(inventory: Inventory) -> list[str]:
    lines = ["The platform has three hosts. The loss of one would stop:"]
    lines += [f"  {host}: {'; '.join(stopped) or 'nothing'}" for host, stopped in losses(inventory).items()]
    return [*lines, "Next:", *next_steps(inventory)]
