# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration of Alertmanager. Pure.

Each level of escalation is a route that waits longer before its first message. A silence acknowledges an alert, as it stops the later levels.

Private to this collection.
"""

from __future__ import annotations

import json
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import rota
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.channels import destinations
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.receivers import ACKNOWLEDGE, Values, receiver

Route = dict[str, t.Any]
HEARTBEAT = "Watchdog"
TEST = "TestAlert"
TEST_TIMING = {"group_by": ["alertname", "run"], "group_wait": "0s", "group_interval": "10s"}
# An alert without a known severity counts as a warning, so that none is dropped.
SEVERITIES = {"critical": 'severity="critical"', "warning": 'severity!~"critical|info"', "info": 'severity="info"'}
# What users of a tier notice when one that it uses is down.
SYMPTOMS = "ApplicationFailing|ErrorBudgetBurning|HealingBlocked"


def rota_of(oncall: Values) -> rota.Rota:
    zone = oncall["time_zone"]
    overrides = [rota.Override(each["person"], rota.moment_of(each["from"], zone), rota.moment_of(each["until"], zone)) for each in oncall["overrides"]]
    return rota.Rota([person["name"] for person in oncall["people"]], rota.moment_of(oncall["start"], zone), oncall["shift_days"], overrides)


def paging(oncall: Values, year: int) -> tuple[list[Route], list[dict[str, t.Any]], list[dict[str, t.Any]]]:
    """The routes, receivers and time intervals of the rota."""
    people = {person["name"]: person for person in oncall["people"]}
    waits = ["30s", *(f"{round(minutes * 60)}s" for minutes in oncall["escalation_minutes"])]
    levels, receivers, intervals = [], [], []
    for (level, person), times in rota.schedule(rota_of(oncall), len(waits), year).items():
        # Alertmanager remembers by receiver what it has sent, so each level needs its own.
        name = f"on-call-{level + 1}-{person}"
        levels.append({"receiver": name, "group_wait": waits[level], "active_time_intervals": [name], "continue": True})
        receivers.append(receiver(name, people[person], urgent=True, prefix="Not acknowledged: " if level else "", footer=ACKNOWLEDGE))
        intervals.append({"name": name, "time_intervals": times})
    paged = [[SEVERITIES["critical"]]]
    if oncall["alerts"]:
        paged.append(['severity!="critical"', "alertname=~" + json.dumps("|".join(map(re.escape, oncall["alerts"])))])
    routes = [{"matchers": matchers, "group_interval": "1m", "repeat_interval": "1h", "continue": True, "routes": levels} for matchers in paged]
    return routes, receivers, intervals


def inhibitions(catalog: t.Mapping[str, Entry]) -> list[dict[str, t.Any]]:
    rules = [
        {"source_matchers": ['severity="critical"'], "target_matchers": ['severity="warning"'], "equal": ["alertname", "tier", "member"]},
        {"source_matchers": ['alertname="TierDown"'], "target_matchers": [f'alertname=~"MemberDown|CollectorFailing|{SYMPTOMS}"'], "equal": ["tier"]},
        {"source_matchers": ['alertname="HostDown"'], "target_matchers": ['alertname!="HostDown"'], "equal": ["member"]},
    ]
    for name, entry in catalog.items():
        if entry["clients"]:
            targets = [f'alertname=~"{SYMPTOMS}"', f'tier=~"{"|".join(entry["clients"])}"']
            rules.append({"source_matchers": ['alertname="TierDown"', f'tier="{name}"'], "target_matchers": targets})
    return rules


def configuration(catalog: t.Mapping[str, Entry], channels: t.Sequence[Values], oncall: Values, heartbeat: str, year: int) -> dict[str, t.Any]:
    """All but the section `global`."""
    routes: list[Route] = [
        {"matchers": [f'alertname="{HEARTBEAT}"'], "receiver": "heartbeat", "group_wait": "0s", "group_interval": "1m", "repeat_interval": "50s"}
    ]
    receivers: list[dict[str, t.Any]] = [
        {"name": "nobody"},
        {"name": "heartbeat", "webhook_configs": [{"url": heartbeat, "send_resolved": False}] * bool(heartbeat)},
    ]
    intervals: list[dict[str, t.Any]] = []
    for label, given in destinations(channels, oncall["people"]).items():
        name = f"test/{label}"
        routes.append({"matchers": [f'alertname="{TEST}"', f'to="{label}"'], "receiver": name, **TEST_TIMING})
        receivers.append(receiver(name, given, urgent=given in oncall["people"]))
    for channel in channels:
        for severity in dict.fromkeys(channel.get("severities") or ("critical", "warning")):
            name = f"{channel['name']}/{severity}"
            routes.append({"matchers": [SEVERITIES[severity]], "receiver": name, "continue": True})
            receivers.append(receiver(name, channel, urgent=severity == "critical"))
    if oncall["people"]:
        pages, people, intervals = paging(oncall, year)
        routes, receivers = [*routes, *pages], [*receivers, *people]
    root = {"receiver": "nobody", "group_by": ["alertname", "tier"], "group_wait": "30s", "group_interval": "5m", "repeat_interval": "12h"}
    return {"route": {**root, "routes": routes}, "receivers": receivers, "time_intervals": intervals, "inhibit_rules": inhibitions(catalog)}
