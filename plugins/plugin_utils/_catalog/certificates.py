# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which certificates the tiers need, and which of them a host gets. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry, Groups
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.ports import port_number, with_agents

Table = dict[str, dict[str, t.Any]]


def route_hosts(catalog: t.Mapping[str, Entry]) -> list[str]:
    return sorted({route["host"] for entry in catalog.values() for route in entry["routes"] if route["host"]})


def certificate_table(catalog: t.Mapping[str, Entry], domain: str, vip: str, variables: t.Mapping[str, t.Any], internal: str = "") -> Table:
    """What the descriptors ask for, in the form of tls_tiers."""
    return {
        name: {
            "names": list(dict.fromkeys([domain, *route_hosts(catalog)])) if wanted["domain"] else list((entry["remote"] or {}).get("names", ())),
            "addresses": list(filter(None, [vip, internal])) if wanted["virtual_address"] else list((entry["remote"] or {}).get("addresses", ())),
            "usages": list(wanted["usages"]),
            "ports": sorted({port_number(port, variables) for port in entry["ports"] if port["tls"]}),
        }
        for name, entry in with_agents(catalog, ()).items()
        if (wanted := entry["certificate"])
    }


def host_leaves(catalog: t.Mapping[str, Entry], table: Table, groups: Groups, host: str, address: str, domain: str) -> Table:
    """The certificates of a host by tier. A name in ``table`` is that of a tier, or else of a group."""
    tiers = with_agents(catalog, groups["all"])
    leaves = {}
    for name, leaf in table.items():
        entry = tiers.get(name)
        if host not in (entry["hosts"] if entry else groups.get(name, ())):
            continue
        routed = route_hosts(catalog) if entry and entry["certificate"] and entry["certificate"]["domain"] else []
        leaves[name] = {
            "names": list(dict.fromkeys([host, f"{name}.{domain}", "localhost", *leaf.get("names", ()), *routed])),
            "addresses": list(dict.fromkeys([address, "127.0.0.1", *leaf.get("addresses", ())])),
            "usages": list(leaf.get("usages", ["serverAuth"])),
            "ports": list(leaf.get("ports", ())),
            # No client depends on an agent, so its certificate can wait while the CA's key is lost.
            "may_wait": name in tiers and name not in catalog,
            # Nobody knows how to reload what no descriptor describes.
            "reserve": entry is not None,
            "restart": bool(entry and (entry.get("update") or {}).get("renewal") == "restart"),
        }
    return leaves
