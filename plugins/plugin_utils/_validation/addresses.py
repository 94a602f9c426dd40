# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Addresses of the hosts, the virtual address, and the networks of operators and containers.

Private to this collection.
"""

from __future__ import annotations

import collections
import functools
import ipaddress
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import LOCAL_VIP
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.vip_advice import WAYS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import listing, show

SSH_ADDRESS = re.compile(r"(?:ssh://)?(?:(?P<user>[\w.-]+)@)?(?P<host>[\w.-]+|\[[\w:]+\])(?::(?P<port>\d+))?")
OPEN_TO_ALL = "Remove that network: it opens the databases to everybody. If the controller's address changes, set platform_ssh_tunnel: true."


def as_address(value: t.Any) -> ipaddress.IPv4Address | None:
    """An IPv4 address: tiers, firewall and virtual address are made for these only."""
    try:
        return ipaddress.IPv4Address(str(value)) if isinstance(value, str) else None
    except ValueError:
        return None


def check_ssh_addresses(findings: Findings, raw: Hosts) -> bool:
    """Reports an ansible_host with a login or a port, which SSH takes for a part of the name. Returns whether any has.

    Many defaults follow from it, so they would each get a finding.
    """
    found = False
    for host, values in raw.items():
        parts = SSH_ADDRESS.fullmatch(str(values.get("ansible_host", "")))
        if parts and parts["host"] != parts[0]:
            given = {f"ansible_{key}": part.strip("[]") for key, part in parts.groupdict().items() if part}
            fix = f"Write {', '.join(f'{name}: {part}' for name, part in given.items())}."
            fields = {"variable": "ansible_host", "value": show(parts[0]), "accepted": "only an address or a DNS name"}
            findings.add("ADDRESS_INVALID", f"ansible_host of {host} is no address.", host, fix=fix, **fields)
            found = True
    return found


def check_addresses(findings: Findings, hosts: Hosts, edges: t.Container[str]) -> None:
    """``edges`` are the hosts that share the virtual address."""
    owners: dict[t.Any, list[str]] = collections.defaultdict(list)
    for host, values in hosts.items():
        if "platform_address" not in values:
            continue
        address = as_address(values["platform_address"])
        if address is None or address.is_unspecified or address.is_multicast or address.is_loopback:
            findings.add(
                "ADDRESS_INVALID",
                f"The address of {host} is {show(values['platform_address'])}.",
                host,
                variable="platform_address",
                value=show(values["platform_address"]),
                accepted="an IPv4 address of the host that the other hosts reach, or a DNS name with exactly one such address",
                fix=f"Set ansible_host of {host} to its IP address, or platform_address where the controller reaches it under another one.",
            )
        else:
            owners[address].append(host)
    for address, names in owners.items():
        if len(names) > 1:
            findings.add(
                "ADDRESS_DUPLICATE",
                f"{listing(names)} have the same address {address}.",
                names,
                variable="platform_address",
                value=str(address),
                accepted="an address of its own for each host",
                fix="Correct ansible_host or platform_address of one of them.",
            )
    _check_vip(findings, hosts, edges, owners)
    _check_networks(findings, hosts, owners)


def _check_vip(findings: Findings, hosts: Hosts, edges: t.Container[str], owners: t.Mapping[t.Any, list[str]]) -> None:
    for host, values in hosts.items():
        if values.get("platform_s3_address") and as_address(values["platform_s3_address"]) is None:
            shown, fix = show(values["platform_s3_address"]), "Set platform_s3_address to the internal address of the load balancer."
            findings.add("ADDRESS_INVALID", f"platform_s3_address is {shown}.", host, variable="platform_s3_address", accepted="an IPv4 address", fix=fix)
        if values.get("platform_vip") is None or not (values["platform_vip"] or host in edges):
            continue
        vip = as_address(values["platform_vip"])
        fields = {"variable": "platform_vip", "value": show(values["platform_vip"]), "fix": WAYS}
        if vip is None or vip.is_unspecified or vip.is_multicast or vip.is_loopback:
            findings.add("ADDRESS_INVALID", f"platform_vip is {fields['value']}.", host, accepted="an IPv4 address", **fields)
            continue
        if vip in owners:
            findings.add(
                "VIP_IS_HOST_ADDRESS",
                f"platform_vip {vip} is the address of {listing(owners[vip])}.",
                owners[vip],
                accepted="an address that no host has",
                **fields,
            )
        if host in edges and not values.get("edge_load_balancer_networks"):
            address = as_address(values.get("platform_address"))
            if address is not None and not _near(vip, address) and str(vip) != LOCAL_VIP:
                findings.add(
                    "VIP_OTHER_NETWORK",
                    f"platform_vip {vip} seems to be outside the edge hosts' network, where they cannot hold it.",
                    host,
                    accepted="an address in the network of these hosts, or that of a load balancer",
                    **fields,
                )


def _near(one: t.Any, other: t.Any) -> bool:
    return other in ipaddress.ip_network(f"{one}/22", strict=False)


def _check_networks(findings: Findings, hosts: Hosts, owners: t.Mapping[t.Any, list[str]]) -> None:
    # Most hosts have the same pool.
    within = functools.cache(lambda pool: [f"{address} ({listing(names)})" for address, names in owners.items() if address in pool])
    for host, values in hosts.items():
        operations = values.get("platform_operations_networks")
        networks = []
        if isinstance(operations, (list, tuple)):
            if not operations and not values.get("platform_ssh_tunnel"):
                findings.add(
                    "OPERATIONS_NETWORKS_EMPTY",
                    "platform_operations_networks is empty: nobody reaches consoles and metrics.",
                    host,
                    variable="platform_operations_networks",
                    value="[]",
                    accepted="networks such as 192.0.2.0/27",
                    fix="Set platform_ssh_tunnel: true, or list the networks of the operators and of the controller.",
                )
            for item in operations:
                networks.append(("platform_operations_networks", item, _network(findings, host, "platform_operations_networks", item)))
        if not values.get("platform_container_networks"):
            continue
        text = values["platform_container_networks"]
        pool = _network(findings, host, "platform_container_networks", text)
        if pool is None:
            continue
        used = list(within(pool))
        vip = as_address(values.get("platform_vip"))
        if vip is not None and vip.version == pool.version and vip in pool:
            used.append(f"{vip} (platform_vip)")
        used += [f"{item} ({name})" for name, item, network in networks if network is not None and network.version == pool.version and network.overlaps(pool)]
        if used:
            everybody = any(network is not None and network.prefixlen == 0 for _name, _item, network in networks)
            findings.add(
                "NETWORK_OVERLAP",
                f"The containers' pool {pool} overlaps with {listing(used)}; what is there could not be reached from a container.",
                host,
                variable="platform_operations_networks" if everybody else "platform_container_networks",
                value=show(operations if everybody else text),
                accepted="networks that leave the pool free",
                fix=OPEN_TO_ALL if everybody else f"Set platform_container_networks to a private network other than {pool} that nobody else uses.",
            )


def _network(findings: Findings, host: str, name: str, value: t.Any) -> t.Any:
    try:
        return ipaddress.ip_network(str(value), strict=True)
    except ValueError:
        pass
    try:
        guess = str(ipaddress.ip_network(str(value), strict=False))
    except ValueError:
        guess = ""
    findings.add(
        "NETWORK_INVALID",
        f"{name}: {show(value)} is not a network" + (": it has bits set behind its prefix." if guess else "."),
        host,
        variable=name,
        value=show(value),
        accepted=guess or "CIDR form, for example 192.0.2.0/24",
        fix=f"Write {guess}." if guess else f"Correct {name}.",
    )
    return None
