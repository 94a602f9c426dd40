# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the probe asks during a rollout, how often, and what may fail. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry, described

RATE = 5.0  # requests a second of a kind
# Requests a second of all applications together. With the other kinds that stays below the default of edge_request_rate.
HTTP_RATE = 20.0
# Kinds of the client that are no tier's name. An application of that name gets a row of its own.
RESERVED = ("api_read", "api_write", "websocket", "s3")


def survives_restart(entry: Entry) -> bool:
    """Whoever runs a tier on one host has accepted its outage, unless a new release starts beside the old one."""
    return len(entry["hosts"]) > 1 or bool(entry["update"]["slots"] or entry["remote"])


def probe_plan(catalog: t.Mapping[str, Entry], rates: t.Mapping[str, t.Any], budget: t.Mapping[str, t.Mapping[str, float]]) -> dict[str, t.Any]:
    """``rates`` and ``budget`` are the inventory's. What users meet first comes first."""
    tiers = described(catalog)
    edges = [entry for entry in catalog.values() if entry["kind"] == "edge"]
    asking = [entry for entry in catalog.values() if entry["probe"]["requests"] and edges]
    plan: dict[str, t.Any] = {"rates": {}, "budget": {}, "http": {}, "roles": []}

    def add(kind: str, rate: float, through: list[Entry], allowed: t.Mapping[str, float]) -> None:
        plan["rates"][kind] = float(rates.get(kind, rate))
        plan["budget"][kind] = {**(allowed if all(map(survives_restart, through)) else {}), **budget.get(kind, {})}

    for entry in asking:
        kind = entry["name"] + "_http" * (entry["name"] in RESERVED or bool(entry["probe"]["kinds"]))
        plan["http"][kind] = list(entry["probe"]["requests"])
        add(kind, min(RATE, HTTP_RATE / len(asking)), [entry, *edges], {"failed": 0})
    for entry in reversed(list(catalog.values())):
        kinds = [row for row in entry["probe"]["kinds"] if all(name in tiers for name in row["through"])]
        for row in kinds:
            add(row["name"], RATE, [entry, *(tiers[name] for name in (*row["through"], *row["also_through"]) if name in tiers)], row["budget"])
        plan["roles"] += [entry["path"]] if kinds else []
    return plan
