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
# A descriptor may name these kinds, but only an application's probe_session can send them.
OF_A_SESSION = ("api_read", "api_write", "websocket", "neo4j")
# Requests a second of all sessions together.
SESSION_RATE = 15.0
SESSION_BUDGETS = {
    "read": {"failed": 0, "gap": 0},
    "write": {"failed": 0, "gap": 2},
    "websocket": {"failed": 0, "gap": 2},
}
# The names that inventories have for these kinds in probe_rates and probe_budget.
RELEASED_NAMES = {"api_websocket": "websocket"}


def survives_restart(entry: Entry, planned: t.Mapping[str, t.Any]) -> bool:
    """Whoever runs a tier on one host has accepted its outage, unless a new release starts beside the old one."""
    # An application has slots even if it stops first.
    starts_first = entry["update"]["slots"] and planned.get(entry["name"], {}).get("starts_first", True)
    return len(entry["hosts"]) > 1 or bool(starts_first or entry["remote"])


def is_new(planned: t.Mapping[str, t.Any]) -> bool:
    """Whether no member of a tier runs yet. Its routes may still lead to another application."""
    return bool(planned.get("new")) and len(planned["new"]) == len(planned["members"])


def used_by(entry: Entry, tiers: t.Mapping[str, Entry]) -> list[Entry]:
    return [tiers[name] for name in entry["uses"] if name in tiers]


def session_kinds(sessions: t.Mapping[str, t.Any]) -> dict[str, dict[str, str]]:
    """The application and the part of its session, by kind. What is written is read too."""
    found = {}
    for app, session in sessions.items():
        write = session.get("write")
        parts = {"read": session.get("reads") or write, "write": write, "websocket": session.get("websocket")}
        for part in (part for part, given in parts.items() if given):
            kind = f"{app}_{part}"
            found[RELEASED_NAMES.get(kind, kind)] = {"app": app, "part": part}
    return found


def probe_plan(
    catalog: t.Mapping[str, Entry],
    rates: t.Mapping[str, t.Any],
    budget: t.Mapping[str, t.Mapping[str, float]],
    planned: t.Mapping[str, t.Any],
    sessions: t.Mapping[str, t.Any] | None = None,
    reaches_tcp: bool = True,
) -> dict[str, t.Any]:
    """What users meet first comes first.

    ``rates`` and ``budget`` are the inventory's, and ``planned`` has the tiers of the rollout's plan. ``sessions`` has
    probe_session by application. The result tells only which parts they have. Unless the probe ``reaches_tcp``
    backends of the edge, their tiers get no requests.
    """
    tiers = described(catalog)
    edges = [entry for entry in catalog.values() if entry["kind"] == "edge"]
    routed = [entry for entry in catalog.values() if entry["probe"]["requests"] and edges]
    new = [entry["name"] for entry in routed if is_new(planned.get(entry["name"], {}))]
    asking = [entry for entry in routed if entry["name"] not in new]
    plan: dict[str, t.Any] = {"rates": {}, "budget": {}, "limits": {}, "through": {}, "http": {}, "roles": [], "new": new}
    plan["edges"] = [entry["name"] for entry in edges]
    running = {app: each for app, each in (sessions or {}).items() if edges and not is_new(planned.get(app, {}))}
    logged_in = session_kinds(running)
    plan["session_kinds"] = dict(logged_in)
    writers = {each["app"] for each in logged_in.values() if each["part"] == "write"}

    def can_send(row: t.Mapping[str, t.Any]) -> bool:
        if row["name"] in OF_A_SESSION and not row["writes_through"]:
            return False
        return all(name in catalog for name in row["through"]) and row["writes_through"] in ("", *writers)

    def add(kind: str, rate: float, through: list[Entry], allowed: t.Mapping[str, float], even_announced: bool) -> None:
        plan["rates"][kind] = float(rates.get(kind, rate))
        plan["budget"][kind] = {**allowed, **budget.get(kind, {})}
        plan["limits"][kind] = {**(allowed if even_announced else {}), **budget.get(kind, {})}
        plan["through"][kind] = [entry["name"] for entry in through]

    for entry in asking:
        kind = entry["name"] + "_http" * (entry["name"] in (*RESERVED, *logged_in) or bool(entry["probe"]["kinds"]))
        plan["http"][kind] = [{**request, "tier": entry["name"]} for request in entry["probe"]["requests"]]
        add(kind, min(RATE, HTTP_RATE / len(asking)), [entry, *edges, *used_by(entry, tiers)], {"failed": 0}, even_announced=False)
    for kind, asked in logged_in.items():
        entry = catalog[asked["app"]]
        through = [entry, *edges, *used_by(entry, catalog)]
        serves = all(survives_restart(each, planned) for each in through)
        add(kind, min(RATE, SESSION_RATE / len(logged_in)), through, SESSION_BUDGETS[asked["part"]], serves)
    for entry in reversed(list(catalog.values())):
        if not reaches_tcp and (entry["backend"] or {}).get("mode") == "tcp":
            continue
        kinds = [row for row in entry["probe"]["kinds"] if can_send(row)]
        for row in kinds:
            names = (*row["through"], *row["also_through"], row["writes_through"])
            through = [entry, *(catalog[name] for name in names if name in catalog)]
            add(row["name"], RATE, through, row["budget"], all(survives_restart(each, planned) for each in through))
            if row["writes_through"]:
                plan["session_kinds"][row["name"]] = {"app": row["writes_through"], "part": ""}
        plan["roles"] += [entry["path"]] if kinds else []
    return plan
