# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys of an application that serves others: `ports`, `aliases`, `stateful` and `once`. Pure."""

from __future__ import annotations

import typing as t

from .._base import readers as v
from .target import Fault

ALIAS = v.matching(
    r"(?!localhost$|[\d.]+$|.*\.invalid$)[a-z0-9][a-z0-9_.-]{0,62}",
    "a host name of small letters, digits and ._-",
)
STATEFUL = v.record(max_pause_seconds=(v.number(1, 600), 10))
# Keys of a web application that also fit one without HTTP.
WITHOUT_HTTP = ("health", "health_port", "aliases", "tcp_ports", "drain_seconds", "host_port")


def ports(value: t.Any) -> list[int]:
    return list(dict.fromkeys(v.list_of(v.port)(value)))


def stateful(value: t.Any) -> dict[str, int]:
    """Empty if it is not."""
    if isinstance(value, t.Mapping):
        return dict(STATEFUL(value))
    return dict(STATEFUL({})) if v.boolean(value) else {}


def implied(app: t.Mapping[str, t.Any], stated: t.Container[str]) -> dict[str, t.Any]:
    """The values of other keys that follow from these."""
    found: dict[str, t.Any] = {}
    if app["ports"] and not app["port"]:
        found.update(port=app["ports"][0], protocol="tcp")
    if app["stateful"]:
        # Pools never close their connections, and new ones wait during the drain.
        defaults = {"strategy": "stop_first", "drain_seconds": 5, "stop_seconds": 120}
        found.update({key: value for key, value in defaults.items() if key not in stated})
    return found


def faults(app: t.Mapping[str, t.Any], stated: t.Container[str]) -> t.Iterator[Fault]:
    if app["stateful"] and "strategy" in stated and app["strategy"] != "stop_first":
        yield "strategy", app["strategy"], "would run two releases on the same data", "stop_first with stateful"
    for key in ("stateful", "once"):
        if app[key] and app["replicas"] > 1 and not app["kubernetes"]:
            yield "replicas", app["replicas"], f"does not fit {key}", "1"
    for key in ("ports", "stateful", "once"):
        if app[key] and app["schedule"]:
            yield key, None, "does not fit a scheduled job", f"one of {key} and schedule"
    for key in ("port", "ports", "stateful", "before_deploy", "health_command"):
        if app["once"] and app[key]:
            yield key, None, "does not fit a command that runs once", f"one of {key} and once"
    for key in ("ports", "health_port", "aliases", "stateful", "once", "allow_root"):
        if app["kubernetes"] and app[key]:
            yield key, None, "is for applications on hosts", f"an application without {key}, or one that runs on hosts"
    shown = [route for route in app["routes"] if not route["hidden"]]
    for route in shown:
        shared = any(each["host"] == route["host"] and each["port"] != route["port"] for each in shown)
        if route["port"] and (shared or not route["host"] or "*" in route["host"] or app["kubernetes"]):
            accepted = "a host name without * for each port, in an application that runs on hosts"
            yield "routes", route["host"] + route["path"], "has a port that its requests cannot be told by", accepted
