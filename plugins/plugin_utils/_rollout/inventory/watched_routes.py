# SPDX-License-Identifier: GPL-3.0-or-later
"""Extends the probe's plan to every route that is served before or after a rollout. Pure."""

from __future__ import annotations

import copy
import typing as t

from ..._apps.ownership import Running, Values, Wanted, successor_of
from ..._catalog.probes import RESERVED

Request = dict[str, t.Any]
# Requests a second for an application that only the hosts know.
RATE = 2.0


def place_of(request: Request) -> tuple[str, str]:
    return request["host"], request["path"]


def route_of(request: Request) -> tuple[str, str, str | None]:
    return request["tier"], request["host"], request.get("route")


def rows_of(old: t.Sequence[Request], new: t.Sequence[Request]) -> tuple[list[Request], list[Request]]:
    """What is asked all the time, and what only at the end.

    A request has the one that it replaces as `before`. One that is `leaving` is asked while its application answers.
    For a `strict` one, an answer of the edge itself does not count.
    """
    served, staying = {place_of(each): each for each in old}, {place_of(each) for each in new}
    gone = [each for each in old if place_of(each) not in staying]
    rows, late = [], []
    for request in new:
        before = served.get(place_of(request)) or (gone.pop(0) if gone else None)
        if before is None and route_of(request) in map(route_of, old):
            # Only the probe's page is new.
            rows.append(request)
        elif before is None:
            late.append({**request, "strict": True})
        elif (place_of(before), before["tier"]) == (place_of(request), request["tier"]):
            rows.append(request)
        else:
            rows.append({**request, "strict": True, "before": {**before, "strict": True}})
    return rows + [{**request, "strict": True, "leaving": True} for request in gone], late


def add_kind(plan: dict[str, t.Any], name: str) -> str:
    kind = name + "_http" * (name in RESERVED or name in plan["rates"])
    plan["rates"][kind], plan["budget"][kind], plan["limits"][kind] = RATE, {"failed": 0}, {}
    plan["through"][kind] = [name, *plan["edges"]]
    return kind


def extended(
    given: Values,
    running: Running,
    wanted: Wanted,
    held: t.Collection[str],
    stranded: t.Collection[str] = (),
) -> dict[str, t.Any]:
    """``given`` is the result of the filter probe_plan. It stays as it is for an application without a record.

    The old release of a ``stranded`` application loses a store, so its routes are asked only at the end.
    """
    unwatched = {*held, *stranded}
    plan = {**copy.deepcopy(dict(given)), "afterwards": []}
    kinds = {rows[0]["tier"]: kind for kind, rows in plan["http"].items()}
    records = {name: record for apps in running.values() for name, record in apps.items() if "routes" in record}
    # The edge's certificate has the old domain at first, and the new one at the end.
    plan["any_name"] = len({record["domain"] for record in (*records.values(), *wanted.values())}) > 1
    old = {name: list(record["routes"]) for name, record in records.items()}
    for name in [name for name in old if name not in wanted]:
        if successor := successor_of(records[name], running, wanted):
            old.setdefault(successor, []).extend(old.pop(name))
    for kind in [kind for kind, asked in plan["session_kinds"].items() if asked["app"] in unwatched]:
        for table in ("session_kinds", "rates", "budget", "limits", "through"):
            del plan[table][kind]
    at_edge = {name: record["routes"] for name, record in wanted.items() if not record.get("at_gateway")}
    for name in dict.fromkeys([*kinds, *old, *plan["new"]]) if plan["edges"] else ():
        if name in stranded and name not in held:
            plan["afterwards"] += rows_of((), at_edge.get(name, ()))[1]
        if name in unwatched:
            for table in ("http", "rates", "budget", "limits", "through"):
                plan[table].pop(kinds.get(name), None)
            continue
        if name not in old and name not in plan["new"]:
            continue
        rows, late = rows_of(old.get(name, ()), at_edge.get(name, ()))
        plan["afterwards"] += late
        if rows:
            plan["http"][kinds.get(name) or add_kind(plan, name)] = rows
            plan["new"] = [each for each in plan["new"] if each != name]
    return plan
