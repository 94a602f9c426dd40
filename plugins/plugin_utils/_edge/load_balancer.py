# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The firewall of an edge host behind an external load balancer. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.firewall import Rule

# These are also in the templates of the role edge.
HEALTH_PORT = 8480
PROXY_PORTS = (8880, 8443)
# A backend in mode tcp is published this far above its own port, which a member on the same host may have.
TCP_OFFSET = 400


def behind_load_balancer(firewall: t.Mapping[str, t.Any], networks: t.Sequence[str], proxy_protocol: bool) -> dict[str, t.Any]:
    """What the descriptors open on the virtual address is opened on the host's own. Only edge hosts have VRRP peers, so others stay as they are."""
    if not networks or not firewall["vrrp"]:
        return dict(firewall)
    own = {"protocol": "tcp", "any": False, "containers": False, "to": "own"}
    rules: list[Rule] = []
    for rule in firewall["rules"]:
        if rule["to"] != "vip":
            rules.append(rule)
        elif not rule["any"]:
            # A load balancer may keep the client's address, or use its own.
            rules.append({**rule, "to": "own", "ports": [port + TCP_OFFSET for port in rule["ports"]], "sources": sorted({*rule["sources"], *networks})})
        elif proxy_protocol:
            # Whoever reaches these ports can claim any address.
            rules.append({**rule, **own, "ports": list(PROXY_PORTS), "sources": sorted(set(networks))})
        else:
            # Some load balancers do not rewrite the destination.
            rules.append({**rule, "to": ""})
    rules.append({**own, "name": "edge_health", "ports": [HEALTH_PORT], "sources": sorted({*networks, *firewall["vrrp"]})})
    return {**firewall, "rules": rules, "vrrp": []}
