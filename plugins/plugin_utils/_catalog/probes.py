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


def is_new(planned: t.Mapping[str, t.Any]) -> bool:
    """Whether no member of a tier runs yet. Its routes may still lead to another application."""
    return bool(planned.get("new")) and len(planned["new"]) == len(planned["members"])


def used_by(entry: Entry, tiers: t.Mapping[str, Entry]) -> list[Entry]:
    return [tiers[name] for name in entry["uses"] if name in tiers]


def probe_plan(
    catalog: t.Mapping[str, Entry], rates: t.Mapping[str, t.Any], budget: t.Mapping[str, t.Mapping[str, float]], planned: t.Mapping[str, t.Any]
) -> dict[str, t.Any]:
    """``rates`` and ``budget`` are the inventory's, ``planned`` has the tiers of the rollout's plan. What users meet first comes first."""
    tiers = described(catalog)
    edges = [entry for entry in catalog.values() if entry["kind"] == "edge"]
    routed = [entry for entry in catalog.values() if entry["probe"]["requests"] and edges]
    new = [entry["name"] for entry in routed if is_new(planned.get(entry["name"], {}))]
    asking = [entry for entry in routed if entry["name"] not in new]
    plan: dict[str, t.Any] = {"rates": {}, "budget": {}, "limits": {}, "through": {}, "http": {}, "roles": [], "new": new}
    plan["edges"] = [entry["name"] for entry in edges]

    def add(kind: str, rate: float, through: list[Entry], allowed: t.Mapping[str, float], even_announced: bool) -> None:
        plan["rates"][kind] = float(rates.get(kind, rate))
        plan["budget"][kind] = {**allowed, **budget.get(kind, {})}
        plan["limits"][kind] = {**(allowed if even_announced else {}), **budget.get(kind, {})}
        plan["through"][kind] = [entry["name"] for entry in through]

    for entry in asking:
        kind = entry["name"] + "_http" * (entry["name"] in RESERVED or bool(entry["probe"]["kinds"]))
        plan["http"][kind] = [{**request, "tier": entry["name"]} for request in entry["probe"]["requests"]]
        add(kind, min(RATE, HTTP_RATE / len(asking)), [entry, *edges, *used_by(entry, tiers)], {"failed": 0}, even_announced=False)
    for entry in reversed(list(catalog.values())):
        kinds = [row for row in entry["probe"]["kinds"] if all(name in tiers for name in row["through"])]
        for row in kinds:
            through = [entry, *(tiers[name] for name in (*row["through"], *row["also_through"]) if name in tiers)]
            add(row["name"], RATE, through, row["budget"], even_announced=all(map(survives_restart, through)))
        plan["roles"] += [entry["path"]] if kinds else []
    return plan
