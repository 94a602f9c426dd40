# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells whether an address is in one of some networks."""

from __future__ import annotations

DOCUMENTATION = "{name: _in_networks, short_description: Private, description: It may change.}"

import ipaddress
import typing as t

from ansible.errors import AnsibleFilterError


def in_networks(address: str, networks: t.Sequence[str]) -> bool:
    try:
        wanted = ipaddress.ip_address(str(address).partition("%")[0])
    except ValueError as exc:
        raise AnsibleFilterError(f"in_networks: {address!r} is not an IP address.") from exc
    for text in networks:
        try:
            network = ipaddress.ip_network(str(text), strict=False)
        except ValueError as exc:
            raise AnsibleFilterError(f"in_networks: {text!r} is not a network; expected one such as '192.0.2.0/24'.") from exc
        if wanted.version == network.version and wanted in network:
            return True
    return False


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"_in_networks": in_networks}
