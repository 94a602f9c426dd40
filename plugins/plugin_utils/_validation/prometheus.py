# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alert channels, the on-call rotation and uptime objectives. Addresses and keys are secrets, and are never shown.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.local_files import is_time_zone
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import channels
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.receivers import KINDS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.rota import moment_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.uptime import request_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.mail import check_mail
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show

# Alertmanager takes some of these for templates, so none may have braces.
URL = (r"https?://[^\s{}/?#]+([/?][^\s{}#]*)?", "an http:// or https:// URL without spaces, braces and #")
KEY = (r"[\w.~+/=-]+", "letters, digits and . ~ + / = _ -")
FORMS = {"chat": URL, "ntfy": URL, "webhook": URL, "pagerduty_url": URL, "pagerduty": KEY, "ntfy_token": KEY}
MOMENT = "a date and a time, such as 2026-01-05 09:00"


def rows(values: Values, name: str) -> list[t.Mapping[str, t.Any]]:
    """A wrong type has a finding of its own."""
    given = values.get(name)
    return [row for row in given if isinstance(row, t.Mapping)] if isinstance(given, list) else []


def destination_problems(values: Values, variable: str) -> t.Iterator[Problem]:
    names = [str(row.get("name")) for row in rows(values, variable)]
    for number, row in enumerate(rows(values, variable)):
        path = f"{variable}[{number}]"
        if not re.fullmatch(r"\w[\w.-]*", names[number]) or names[number] in names[:number]:
            yield Problem(f"{path}.name", show(names[number]), "", "a name of letters, digits and . _ - that no other entry has")
        if not any(row.get(kind) for kind in KINDS):
            yield Problem(path, "without a destination", "", f"at least one of {', '.join(KINDS)}")
        for key, (pattern, accepted) in FORMS.items():
            if row.get(key) and not re.fullmatch(pattern, str(row[key])):
                yield Problem(f"{path}.{key}", show(row[key], True), "", accepted)
        for address in row["email"] if isinstance(row.get("email"), list) else [row["email"]] if row.get("email") else []:
            if not re.fullmatch(r"[\w.+'=-]+@[\w.-]+", str(address)):
                yield Problem(f"{path}.email", show(address), "", "e-mail addresses without a display name")
        if row.get("email") and not values.get("platform_alert_smtp_host"):
            yield Problem("platform_alert_smtp_host", "empty", "", f"a mail server, as {path} has an e-mail address")


def rota_problems(values: Values) -> t.Iterator[Problem]:
    zone = str(values.get("prometheus_oncall_time_zone"))
    people = [str(row.get("name")) for row in rows(values, "prometheus_oncall_people")]
    overrides = rows(values, "prometheus_oncall_overrides")
    given = {"prometheus_oncall_start": values.get("prometheus_oncall_start")} if people else {}
    given |= {f"prometheus_oncall_overrides[{number}].{key}": row.get(key) for number, row in enumerate(overrides) for key in ("from", "until")}
    moments = {}
    for path, value in given.items():
        try:
            moments[path] = moment_of(value, zone if is_time_zone(zone) else "UTC")
        except ValueError:
            yield Problem(path, show(str(value)), "", MOMENT)
    for number, row in enumerate(overrides):
        path = f"prometheus_oncall_overrides[{number}]"
        if row.get("person") not in people:
            yield Problem(f"{path}.person", show(row.get("person")), "", f"a name in prometheus_oncall_people ({', '.join(people) or 'which is empty'})")
        if {f"{path}.from", f"{path}.until"} <= moments.keys() and moments[f"{path}.until"] <= moments[f"{path}.from"]:
            yield Problem(f"{path}.until", show(str(row["until"])), "", "a time after that of `from`")
    minutes = values.get("prometheus_oncall_escalation_minutes")
    if isinstance(minutes, list) and all(isinstance(each, int | float) for each in minutes) and minutes != sorted(set(minutes)):
        yield Problem("prometheus_oncall_escalation_minutes", show(minutes), "", "minutes since the alert began, each more than the one before")


def problems(values: Values) -> t.Iterator[Problem]:
    yield from destination_problems(values, "prometheus_channels")
    yield from destination_problems(values, "prometheus_oncall_people")
    yield from rota_problems(values)
    heartbeat = values.get("prometheus_heartbeat_url")
    if heartbeat and not re.fullmatch(URL[0], str(heartbeat)):
        yield Problem("prometheus_heartbeat_url", show(heartbeat, True), "", URL[1])
    objectives = values.get("prometheus_uptime_objectives")
    for name, objective in objectives.items() if isinstance(objectives, t.Mapping) else ():
        if isinstance(objective, bool) or not isinstance(objective, int | float):
            yield Problem(f"prometheus_uptime_objectives.{name}", show(objective), "", "a number without a percent sign, such as 99.5")


def check_prometheus(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    check_mail(findings, {host: hosts[host] for host in members}, has_alertmanager=True)
    for host in members:
        if not channels.has_channel(hosts[host]):
            fields = {"variable": "prometheus_channels", "value": "empty", "accepted": "at least one channel"}
            findings.add("ALERTS_NO_CHANNEL", channels.NO_CHANNEL, host, fix=channels.FIX, **fields)
        for problem in problems(hosts[host]):
            variable, value, accepted = problem.variable, problem.value, problem.accepted
            findings.add("VARIABLE_VALUE", f"{variable} is {value}.", host, variable=variable, value=value, accepted=accepted, fix=f"Change {variable}.")


def check_monitored_names(findings: Findings, hosts: Hosts, catalog: t.Mapping[str, Entry]) -> None:
    """The variables that name tiers and applications."""
    known = {"healing_excluded": list(catalog), "prometheus_uptime_objectives": [name for name, entry in catalog.items() if request_of(entry)]}
    for host, values in hosts.items():
        for variable, names in known.items():
            given = values.get(variable)
            if unknown := [str(name) for name in given if name not in names] if isinstance(given, list | t.Mapping) else []:
                fields = {"variable": variable, "value": show(unknown), "accepted": ", ".join(names) or "no name", "fix": f"Correct {variable}."}
                findings.add("VARIABLE_VALUE", f"{variable} names {', '.join(unknown)}, which the platform does not monitor.", host, **fields)
