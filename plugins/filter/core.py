# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the public filters for the addresses of hosts. Each is documented in the YAML file of its name."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.addresses import join
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import addresses as dns
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import addresses


def ipv4(address: t.Any) -> str:
    return dns.ipv4(str(address))


def members(hosts: t.Any, hostvars: t.Any, port: int, *others: int) -> list[dict[str, t.Any]]:
    found = []
    for host, address in zip(hosts, addresses(hosts, hostvars), strict=True):
        member: dict[str, t.Any] = {"name": str(host), "address": join(address, port)}
        found.append({**member, "others": [join(address, other) for other in others]} if others else member)
    return found


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"addresses": addresses, "ipv4": ipv4, "members": members}
