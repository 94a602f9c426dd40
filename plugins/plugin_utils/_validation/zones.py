# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which host is in which zone.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import listing, quantity, show


def zones_of(hosts: Hosts, members: t.Iterable[str]) -> dict[str, list[str]]:
    zones: dict[str, list[str]] = {}
    for host in members:
        zone = hosts.get(host, {}).get("platform_zone")
        if zone:
            zones.setdefault(str(zone), []).append(host)
    return zones


def several_zones(hosts: Hosts) -> bool:
    return len(zones_of(hosts, hosts)) > 1


def check_zones(findings: Findings, hosts: Hosts) -> None:
    without = [host for host, values in hosts.items() if values.get("platform_zone") in (None, "")]
    with_zone = [host for host in hosts if host not in without]
    if with_zone and without:
        findings.add(
            "ZONE_MISSING",
            f"{listing(without)} have no zone, but {quantity(len(with_zone), 'other host')} do; nothing can be said about the loss of a zone.",
            without,
            variable="platform_zone",
            value="undefined",
            accepted="a zone for every host, or for none",
            fix="Set platform_zone for the hosts named.",
        )
    for host in with_zone:
        values = hosts[host]
        accepted = values.get("platform_zones") or []
        if isinstance(accepted, (list, tuple)) and accepted and values["platform_zone"] not in [str(item) for item in accepted]:
            names = [str(item) for item in accepted]
            findings.add(
                "ZONE_UNKNOWN",
                f"{host} is in zone {show(values['platform_zone'])}, which is not among platform_zones.",
                host,
                variable="platform_zone",
                value=show(values["platform_zone"]),
                accepted="one of " + ", ".join(names),
                fix=f"Correct platform_zone of {host}, or add the zone to platform_zones.",
            )
