# SPDX-License-Identifier: GPL-3.0-or-later
"""What cannot work with the local virtual address.

Private to this collection.
"""

from __future__ import annotations

from .._base.addresses import LOCAL_VIP
from .._base.values import Hosts
from .._catalog.catalog import Catalog, edge_hosts
from .._catalog.sources import COLLECTION
from .findings import Findings
from .wording import listing

FREE = "a free address in the network of the edge hosts"


def check_local_vip(findings: Findings, hosts: Hosts, catalog: Catalog) -> None:
    edges = edge_hosts(catalog)
    values = hosts.get(edges[0], {}) if edges else {}
    if values.get("platform_vip") != LOCAL_VIP:
        return

    def refuse(cause: str, concerned: list[str], accepted: str, otherwise: str) -> None:
        message = f"platform_vip is the local virtual address, which only an edge host itself reaches. {cause}"
        fix = f"Set platform_vip to {accepted}, or {otherwise}."
        fields = {"variable": "platform_vip", "value": LOCAL_VIP, "accepted": accepted}
        findings.add("VIP_LOCAL", message, concerned, fix=fix, **fields)

    if values.get("edge_load_balancer_networks"):
        cause = "The edge is behind a load balancer."
        refuse(cause, edges, "the address of the load balancer", "remove edge_load_balancer_networks")
    if len(edges) == 1:
        return
    if values.get("edge_vip6"):
        refuse("All edge hosts would hold edge_vip6 at once.", edges, FREE, "remove edge_vip6")
    for entry in catalog.values():
        if (entry["backend"] or {}).get("mode") != "tcp":
            continue
        for name in entry["clients"]:
            client = catalog.get(name)
            # Applications and the collection's own tiers connect to the members directly.
            if client is None or client["role"].startswith(f"{COLLECTION}."):
                continue
            if outside := [host for host in client["hosts"] if host not in edges]:
                cause = f"{name} uses {entry['title']} from {listing(outside)}."
                refuse(cause, outside, FREE, f"add {listing(outside)} to the group edge")
