# SPDX-License-Identifier: GPL-3.0-or-later
"""The ways to the site, which each finding on the value of platform_vip names."""

from __future__ import annotations

from .findings import Findings

WAYS = (
    "There are three ways to the site (inventories/README.md#the-way-to-the-site). "
    "1: On rented servers, use your provider's load balancer: set platform_vip to its address, with "
    "edge_load_balancer_networks and edge_proxy_protocol (docs/guides/domains.md#a-load-balancer). "
    "2: In your own network, set platform_vip to a free address beside those of the edge hosts. "
    "3: For one DNS record for each edge host, remove platform_vip."
)
# These are about a way that was chosen, or about the name. They have advice of their own.
SPECIFIC = ("VIP_LOCAL", "VIP_CHANGED", "VARIABLE_UNKNOWN")


def name_the_ways(findings: Findings) -> None:
    """Adds them to the findings of checks that know no single variable."""
    for finding in findings.sorted():
        if finding.variable != "platform_vip" or finding.code in SPECIFIC or WAYS in (finding.fix or ""):
            continue
        finding.fix = WAYS if finding.code == "VARIABLE_MISSING" else f"{finding.fix} {WAYS}"
