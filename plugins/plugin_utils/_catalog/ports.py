# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ports of the tiers, including those of the agents that run on every host. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Entry, Source, entry_of


def port_number(port: t.Mapping[str, t.Any], variables: t.Mapping[str, t.Any]) -> int:
    """The port in the value (a number, or ``host:port``) of the row's variable, or else the row's own."""
    given = str(variables.get(port["variable"], "")).rpartition(":")[2]
    return int(given if given.isdecimal() else port["port"])


def with_agents(catalog: t.Mapping[str, Entry], hosts: t.Sequence[str]) -> Catalog:
    """The catalog, and each tier's agent as a service on all ``hosts``."""
    found = dict(catalog)
    for name, entry in catalog.items():
        if agent := entry["agent"]:
            port = {"port": agent["port"], "purpose": agent["purpose"], "from": agent["from"] or [name], "to": "own", "tls": True, "monitored": True}
            descriptor = {
                "kind": "service",
                "ports": [port] if agent["port"] else [],
                "certificate": {"usages": agent["usages"]},
                "validation": {"processes": entry["validation"]["processes"]},
            }
            source = Source(agent["name"], entry["role"], entry["path"], descriptor, hosts=tuple(hosts))
            found[agent["name"]] = {**entry_of(source, {}), "clients": []}
    return found
