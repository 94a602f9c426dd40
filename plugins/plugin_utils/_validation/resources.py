# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ports and memory that the tiers of a host take there.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sizes import in_mib
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tiers


def ports_of(host: str, values: Values, tiers: Tiers, own: bool = False) -> list[dict[str, t.Any]]:
    """Ports that the platform's tiers take on a host (with C(own): on its own address)."""
    return [
        {
            "port": port.on(values),
            "tier": name,
            "purpose": port.purpose,
            "variable": port.variable if port.variable and port.variable in values else "",
            "processes": list(tier.processes),
            "units": list(tier.units),
        }
        for name, tier in tiers.items()
        if host in tier.hosts
        for port in tier.ports
        if not (own and port.virtual)
    ]


def check_ports(findings: Findings, hosts: Hosts, tiers: Tiers) -> None:
    for host, values in hosts.items():
        taken: dict[int, dict[str, t.Any]] = {}
        for port in ports_of(host, values, tiers, own=True):
            other = taken.setdefault(port["port"], port)
            if other is port:
                continue
            names = [item["variable"] for item in (other, port) if item["variable"]]
            findings.add(
                "PORT_CONFLICT",
                f"{other['tier']} ({other['purpose']}) and {port['tier']} ({port['purpose']}) both want port {port['port']} on one host.",
                host,
                variable=" or ".join(names) or f"group {tiers[port['tier']].group}",
                value=str(port["port"]),
                accepted="a port of its own for each tier on a host",
                fix=f"Move one of the tiers to other hosts{', or set ' + ' or '.join(names) + ' to a free port' if names else ''}.",
            )


def memory_of(values: Values, tiers: Tiers) -> dict[str, int]:
    """Memory limits of the members on a host in MiB, by variable, or by tier where its descriptor has the number."""
    limits = {name: tier.memory_mib for name, tier in tiers.items() if tier.memory_mib}
    for tier in tiers.values():
        for name in tier.memory:
            if amount := in_mib(name, values.get(name)):
                limits[name] = amount
    return limits
