# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Grafana's dashboards, from the short definitions in the role prometheus and of each tier and application.

Private to this collection.
"""

from __future__ import annotations

import glob
import os
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import read_yaml
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry, described
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES

Json = dict[str, t.Any]
SOURCE = {"type": "prometheus", "uid": "${source}"}
# Without `current`, Grafana takes the first Prometheus by name, even if another is its default.
CURRENT = {"text": "Platform", "value": "platform"}
VARIABLE = {"name": "source", "label": "Prometheus", "type": "datasource", "query": "prometheus", "current": CURRENT}
# `needs` names a switch or a tier. `empty` says why a healthy platform may have no data for the panel.
PANEL_KEYS = {"title", "query", "legend", "unit", "type", "needs", "empty"}
# Columns of 24, and rows.
WIDTH, HEIGHT = 12, 8


def read(path: str, needs: t.Sequence[str]) -> Json:
    given = read_yaml(path)
    panels = given.get("panels") if isinstance(given, dict) and given.get("title") else None
    if not isinstance(panels, list) or not all(isinstance(panel, dict) and {"title", "query"} <= panel.keys() <= PANEL_KEYS for panel in panels):
        raise ValueError(f"{path} is no dashboard. Accepted are a title and panels, each with title and query, and any of {', '.join(sorted(PANEL_KEYS))}.")
    return with_needs(given, needs)


def with_needs(given: Json, needs: t.Sequence[str]) -> Json:
    """Each panel gets all that it needs."""
    panels = given["panels"]
    return {**given, "panels": [{**panel, "needs": [*needs, *given.get("needs", ()), *panel.get("needs", ())]} for panel in panels]}


def definitions(catalog: t.Mapping[str, Entry], switches: t.Collection[str]) -> dict[str, Json]:
    """By name, with the panels that this platform has data for. `switches` are those that are on."""
    shared = sorted(glob.glob(os.path.join(glob.escape(ROLES), "prometheus", "files", "dashboards", "*.yml")))
    found = {os.path.basename(path).removesuffix(".yml"): read(path, ()) for path in shared}
    with_roles = described(catalog)
    for name, entry in catalog.items():
        needs = ["platform_service_metrics"] if entry["collector"] else []
        if entry["dashboard"]:
            found[f"tier-{name}"] = with_needs(entry["dashboard"], needs)
        elif name in with_roles and os.path.isfile(path := os.path.join(entry["path"], "meta", "dashboard.yml")):
            found[f"tier-{name}"] = read(path, needs)
    present = {*switches, *catalog}
    kept = {name: {**each, "panels": [panel for panel in each["panels"] if present.issuperset(panel["needs"])]} for name, each in found.items()}
    return {name: each for name, each in kept.items() if each["panels"]}


def panel_of(number: int, panel: Json) -> Json:
    kind = panel.get("type", "timeseries")
    instant = {"instant": True, "range": False} if kind == "stat" else {}
    return {
        "id": number + 1,
        "type": kind,
        "title": panel["title"],
        "description": panel.get("empty", ""),
        "datasource": SOURCE,
        "gridPos": {"x": number % 2 * WIDTH, "y": number // 2 * HEIGHT, "w": WIDTH, "h": HEIGHT},
        "fieldConfig": {
            "defaults": {"unit": panel.get("unit", "short"), **({"decimals": 3} if kind == "stat" and panel.get("unit") == "percentunit" else {})},
            "overrides": [],
        },
        "options": {"textMode": "value_and_name", "colorMode": "none", "graphMode": "none"} if kind == "stat" else {},
        "targets": [
            {"refId": "A", "datasource": SOURCE, "expr": panel["query"], "legendFormat": re.sub(r"\{(\w+)\}", r"{{\1}}", panel.get("legend", "")), **instant}
        ],
    }


def dashboard_of(name: str, definition: Json) -> Json:
    rollouts = {
        "name": "Rollouts",
        "enable": True,
        "iconColor": "orange",
        "datasource": SOURCE,
        "expr": "max by (run, outcome, text) (platform_rollout_started_timestamp_seconds) * 1000",
        "useValueForTime": True,
        "step": "60s",
        "titleFormat": "Rollout {{run}}: {{outcome}}",
        "textFormat": "{{text}}",
    }
    return {
        "uid": f"platform-{name}"[:40],
        "title": definition["title"],
        "tags": ["platform"],
        "schemaVersion": 39,
        "editable": False,
        "refresh": "1m",
        "time": {"from": "now-6h", "to": "now"},
        "links": [{"type": "dashboards", "title": "Platform", "tags": ["platform"], "asDropdown": True, "keepTime": True, "includeVars": True}],
        "templating": {"list": [VARIABLE]},
        "annotations": {"list": [rollouts]},
        "panels": [panel_of(number, panel) for number, panel in enumerate(definition["panels"])],
    }
