# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts try a new virtual address before a deployment, and what their outcome means. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ...module_utils._host.address_test import IN_USE, NOT_DELIVERED
from .._base.addresses import LOCAL_VIP
from .._base.values import Values
from .findings import Findings
from .vip_advice import WAYS


def peer_of(host: str, checked: Values, answers: Values) -> str:
    """The edge host that ``host`` connects to. Empty if it need not try the address.

    ``checked`` is the result of the inventory's validation, and ``answers`` has the preflight of each host.
    """
    edges: list[str] = [name for name, summary in checked["hosts"].items() if "edge" in summary]
    if checked["error_count"] or host not in edges or len(edges) == 1:
        return ""
    wanted = checked["hosts"][host]["edge"]
    if wanted["balanced"] or wanted["vip"] in ("", LOCAL_VIP):
        return ""
    for name in edges:
        now = answers[name].get("edge")
        # An edge host that has not answered may hold the address.
        if not now or now["virtual_address"] == wanted["vip"]:
            return ""
    return next(name for name in edges if name != host)


def ssh_port(summary: Values) -> int:
    connection = summary["connection"]
    return int(connection.get("ansible_ssh_port") or connection.get("ansible_port") or 22)


def findings_of(host: str, virtual: str, outcome: str) -> list[dict[str, t.Any]]:
    """The findings for an ``outcome`` of the module address_test."""
    findings = Findings()
    fields = {"variable": "platform_vip", "value": virtual, "accepted": "an address that each edge host can hold"}
    if outcome == IN_USE:
        message = f"Another machine answers at {virtual}, so the edge hosts cannot take that address."
        fix = "If it is your load balancer, set edge_load_balancer_networks too. If not, choose another address."
        findings.add("VIP_IN_USE", message, host, fix=fix, **fields)
    elif outcome == NOT_DELIVERED:
        message = f"The network does not let the host hold {virtual}, as is usual with rented servers."
        findings.add("VIP_NOT_DELIVERED", message, host, fix=WAYS, **fields)
    return [finding.as_dict() for finding in findings.sorted()]
