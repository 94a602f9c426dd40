# SPDX-License-Identifier: GPL-3.0-or-later
"""The key `singleton` of an application, and the schedulers that need it. Pure."""

from __future__ import annotations

import re
import typing as t

from ...module_utils._desired.singletons import FOLDER
from .target import Fault

SCRIPT = "/.platform/singleton.sh"
MOUNTS = [f"./config/singleton.sh:{SCRIPT}:ro", f"../../{FOLDER}:/.platform/singleton:ro"]
# Commands that start each task once for each copy of themselves.
SCHEDULERS = re.compile(
    r"\bcelery\b.*\s(beat|-B|--beat)\b|\b(celerybeat|crond?|supercronic|rqscheduler|clockwork|run_huey|schedule:\w+)\b"
    r"|\b(airflow |runap|run_?)scheduler\b"
)


def implied(app: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Returns the values of other keys that follow from it."""
    return {"strategy": "stop_first", "replicas": 1} if app["singleton"] else {}


def faults(app: t.Mapping[str, t.Any], stated: t.Container[str]) -> t.Iterator[Fault]:
    """Yields the keys that contradict it."""
    if not app["singleton"]:
        return
    if "strategy" in stated and app["strategy"] != "stop_first":
        yield "strategy", app["strategy"], "would run two releases of a singleton", "stop_first"
    if "replicas" in stated and app["replicas"] > 1:
        yield "replicas", app["replicas"], "does not fit a singleton", "1"
    if "smoke_test" in stated:
        yield "smoke_test", None, "needs the old release to keep running", "one of smoke_test and singleton"
    if app["kubernetes"] and app["kubernetes"]["autoscale"]:
        yield "kubernetes.autoscale", None, "does not fit a singleton", "one of autoscale and singleton"
    for key in ("stateful", "once"):
        if app[key]:
            yield "singleton", True, f"does not fit {key}", f"one of singleton and {key}"
    if (app["port"] or app["ports"]) and not app["kubernetes"] and not app["stateful"]:
        accepted = "an entry without port and ports. A server that must run once has stateful: true"
        yield "singleton", True, "is for workers and jobs", accepted


def is_needed(app: t.Mapping[str, t.Any], host_count: int) -> bool:
    """Returns whether the application's command is a known scheduler, of which two could run."""
    has_one_container = app["strategy"] == "stop_first" and app["replicas"] == host_count == 1 and not app["kubernetes"]
    runs_once = app["singleton"] or app["stateful"] or app["once"] or app["schedule"] or has_one_container
    words = [*(app["entrypoint"] or ()), *(app["command"] or ())]
    return not runs_once and bool(SCHEDULERS.search(" ".join(words)))
