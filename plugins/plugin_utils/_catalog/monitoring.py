# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Prometheus scrapes and checks, and the alerting rules of the tiers. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.ports import port_number, with_agents

Address = t.Callable[[str], str]
Target = dict[str, t.Any]
# Jobs that the role prometheus has whatever the tiers are.
OWN_JOBS = ("prometheus", "alertmanager", "members", "hosts")


def slots_of(entry: Entry) -> dict[int, str]:
    """Names of the slots by their port. Only one of them runs between rollouts."""
    return {int(port): slot for slot, port in entry["update"]["slots"].items() if port}


def trust_of(entry: Entry) -> str:
    """The module of the blackbox exporter that accepts the tier's certificate."""
    return "plain" if not entry["certificate"] else "edge" if entry["certificate"]["domain"] else "member"


def checks_of(entry: Entry, address: Address, variables: t.Mapping[str, t.Any]) -> list[Target]:
    """Targets of the blackbox exporter."""
    slots, backend = slots_of(entry), entry["backend"]
    found = []
    if remote := entry["remote"]:
        for at in (*remote["addresses"], *remote["names"]):
            labels = {"tier": entry["name"], "member": f"{remote['name']}-{at}", "__param_module": "health" if backend else "member"}
            found.append({"targets": [f"https://{at}:{remote['port']}{backend['health']}" if backend else f"{at}:{remote['port']}"], "labels": labels})
    for number, port in {port_number(port, variables): port for port in entry["ports"] if port["monitored"]}.items():
        module, form = trust_of(entry) if port["tls"] else "plain", "{0}:{1}"
        # A proxy in front of an application finishes the handshake also where the application is down.
        if number in slots and module == "member" and backend and backend["mode"] == "http":
            module, form = "health", "https://{0}:{1}{2}"
        for host in entry["hosts"]:
            labels = {"tier": entry["name"], "member": host, "__param_module": module, **({"slot": slots[number]} if number in slots else {})}
            found.append({"targets": [form.format(address(host), number, backend and backend["health"])], "labels": labels})
    return found


def scraped_of(entry: Entry, address: Address, variables: t.Mapping[str, t.Any]) -> list[Target]:
    """Targets with the tier's own metrics. `instance` names the slot too, as HAProxy does."""
    given = entry["metrics"]["port"]
    ports = {given: ""} if given else slots_of(entry) or {port_number(port, variables): "" for port in entry["ports"][:1]}
    return [
        {
            "targets": [f"{address(host)}:{port}"],
            "labels": {"tier": entry["name"], "member": host, **({"instance": f"{host}-{slot}", "slot": slot} if slot else {"instance": host})},
        }
        for port, slot in ports.items()
        for host in entry["hosts"]
    ] + [
        {"targets": [f"{address(host)}:{port}"], "labels": {"tier": entry["name"], "member": host, "instance": host, "port": str(port)}}
        for port in entry["metrics"]["further_ports"]
        for host in entry["hosts"]
    ]


def on_demand(catalog: t.Mapping[str, Entry], address: Address, variables: t.Mapping[str, t.Any]) -> list[str]:
    """The addresses and ports of servers that a request may have to start."""
    found = []
    for entry in catalog.values():
        for port in entry["ports"]:
            if port["on_demand"]:
                found += [f"{address(host)}:{port_number(port, variables)}" for host in entry["hosts"]]
    return found


def monitoring(catalog: t.Mapping[str, Entry], hosts: t.Sequence[str], address: Address, variables: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    measured = [entry for entry in catalog.values() if entry["metrics"]]
    taken = {*OWN_JOBS, *(entry["metrics"]["job"] for entry in measured)}
    checks = [check for entry in with_agents(catalog, hosts).values() for check in checks_of(entry, address, variables)]
    checked = {check["labels"]["tier"] for check in checks}
    return {
        "checks": checks,
        "on_demand": on_demand(catalog, address, variables),
        "jobs": [
            {
                "name": entry["metrics"]["job"] or "tier_" * (entry["name"] in taken) + entry["name"],
                "path": entry["metrics"]["path"],
                "trust": trust_of(entry),
                "targets": scraped_of(entry, address, variables),
            }
            for entry in measured
        ],
        "scraped_only": [entry["name"] for entry in measured if entry["name"] not in checked],
        "rule_groups": [{"name": name, "interval": "15s", "rules": list(entry["alerts"])} for name, entry in catalog.items() if entry["alerts"]],
    }
