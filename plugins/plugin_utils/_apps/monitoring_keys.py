# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads an application's keys `alerts`, `dashboard` and `metrics_port`, and makes their sections of its tier. Pure."""

from __future__ import annotations

import re
import typing as t

from .._base import readers as v
from .._base.problem import Problem
from .target import Fault, Values

# The host's exporter has series of these names, or the platform's rules would take them for the platform's own.
RELAYED = r"(?!(go|node|platform|probe|process|promhttp|python|scrape)_|(up|ALERTS)$)[A-Za-z0-9_]+"
QUOTED_OR_COMMENT = re.compile(r""""(\\.|[^"\\])*"|'(\\.|[^'\\])*'|`[^`]*`|#.*""")
EMPTY_BRACKETS = re.compile(r"\(\)|\[\]|\{\}")

LABEL_NAME = v.matching(r"(?!__)[A-Za-z_]\w*", "a name of letters, digits and _, not beginning with __")
DURATION = v.matching(r"0|(?=.)(\d+y)?(\d+w)?(\d+d)?(\d+h)?(\d+m)?(\d+s)?(\d+ms)?", "a duration such as 5m or 1h30m")
SEVERITY = v.one_of("critical", "warning", "info")
TITLE = v.matching(r"(?s).*\S.*", "a text that is not empty")
NEEDS = v.list_of(v.matching(r"[\w-]+", "the name of a tier, an application or a switch"))


def query(value: t.Any) -> str:
    """Checks quotes and brackets only. Prometheus checks the rest."""
    found = v.text(value)
    marks = re.sub(r"""[^][(){}"'`]""", "", QUOTED_OR_COMMENT.sub("", found))
    while EMPTY_BRACKETS.search(marks):
        marks = EMPTY_BRACKETS.sub("", marks)
    if marks or not found.strip():
        problem = "has a bracket or quote without its partner" if marks else "is empty"
        raise Problem("", value, problem, "a PromQL expression")
    return found


def template(value: t.Any) -> str:
    found = v.text(value)
    if "}}" not in found.rpartition("{{")[2] and "{{" in found:
        raise Problem("", value, "has {{ without }}", "a text, or a template such as {{ $labels.member }}")
    return found


TEXTS = v.dict_of(LABEL_NAME, template)
RULE = v.record(
    alert=(v.matching(r"[A-Za-z_]\w*", "a name of letters, digits and _, such as QueueLong"), v.REQUIRED),
    expr=(query, v.REQUIRED),
    labels=(TEXTS, {}),
    annotations=(TEXTS, {}),
    **{"for": (DURATION, "")},
)
PANEL = v.record(
    title=(TITLE, v.REQUIRED),
    query=(query, v.REQUIRED),
    legend=(v.text, ""),
    unit=(v.matching(r"\S+", "a unit of Grafana, such as s or bytes"), "short"),
    type=(v.one_of("timeseries", "stat"), "timeseries"),
    needs=(NEEDS, []),
    empty=(v.text, ""),
)
DASHBOARD = v.record(title=(TITLE, v.REQUIRED), panels=(v.list_of(PANEL), v.REQUIRED), needs=(NEEDS, []))


def rule(value: t.Any) -> Values:
    found = RULE(value)
    if "severity" in found["labels"]:
        v.part(".labels.severity", SEVERITY, found["labels"]["severity"])
    return {key: given for key, given in found.items() if given}


def rules_of(app: t.Mapping[str, t.Any]) -> list[Values]:
    """The application's own rules, with the labels by which alerts are routed and silenced."""
    defaults = {"severity": "warning", "tier": app["name"]}
    return [{**each, "labels": {**defaults, **each.get("labels", {})}} for each in app["alerts"]]


def collector_of(app: t.Mapping[str, t.Any]) -> Values | None:
    if not app["metrics_port"]:
        return None
    ports = {app["name"]: app["metrics_port"]}
    return {"driver": "relay", "ports": ports, "service": "app", "replicas": app["replicas"], "keep": RELAYED}


def faults(app: Values) -> t.Iterator[Fault]:
    if app["metrics_port"] and any(app[key] for key in ("port", "ports", "schedule", "once")):
        accepted = "no port, ports, schedule or once. A web application has the key metrics"
        yield "metrics_port", app["metrics_port"], "is for workers", accepted
