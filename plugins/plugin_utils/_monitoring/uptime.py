# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The request by which each application's uptime is measured. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry


def request_of(entry: Entry) -> dict[str, t.Any] | None:
    """Its public health path, or else the first request of its probe. A status of `below` or more is a failure."""
    if entry["kind"] != "application" or not entry["routes"] or not entry["backend"]:
        return None
    if entry["backend"]["through"]:
        return {"host": "", "path": entry["backend"]["through"], "below": 300}
    return next(({key: request[key] for key in ("host", "path", "below")} for request in entry["probe"]["requests"]), None)


def targets(catalog: t.Mapping[str, Entry], domain: str, objective: float, objectives: t.Mapping[str, t.Any]) -> dict[str, dict[str, t.Any]]:
    return {
        name: {**request, "host": request["host"] or domain, "objective": float(objectives.get(name, objective))}
        for name, entry in catalog.items()
        if (request := request_of(entry))
    }
