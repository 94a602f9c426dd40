# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a container is healthy: by its own check, by the state of its process, and by what its proxy or its port says."""

from __future__ import annotations

import contextlib
import json
import pathlib
import typing as t

from ...plugins.module_utils._base import port_check, web
from ...plugins.module_utils._base.files import Json
from .engine import PROJECT, SERVICE, label
from .healing import Seen

PROXY, PROXY_PORT, READY = "proxy", "8443/tcp", "/.platform/ready"


def stopped_processes(proc: str = "/proc") -> dict[int, int]:
    """The parent of each process that a signal has stopped."""
    found = {}
    for path in pathlib.Path(proc).glob("[0-9]*/stat"):
        with contextlib.suppress(OSError, ValueError):
            state, parent = path.read_bytes().rpartition(b")")[2].split()[:2]
            if state == b"T":
                found[int(path.parent.name)] = int(parent)
    return found


def proxy_answers(containers: t.Iterable[Json]) -> dict[str, Json]:
    """Returns what each application's proxy says of its containers and their answers, by Compose project."""
    found = {}
    for container in containers:
        published = (container["NetworkSettings"]["Ports"] or {}).get(PROXY_PORT)
        if label(container, SERVICE) == PROXY and published:
            # A proxy that does not answer has a health check of its own.
            with contextlib.suppress(*web.FAILURES, KeyError):
                address, port = published[0]["HostIp"], int(published[0]["HostPort"])
                answer = web.fetch(address, port, READY, web.unverified(), accepted=(200, 503))
                found[label(container, PROJECT)] = json.loads(answer)
    return found


def proxy_verdicts(answers: t.Mapping[str, Json]) -> dict[tuple[str, str], bool]:
    """Returns whether an application's containers pass the health check of its proxy, by project and service."""
    found = {}
    for project, answer in answers.items():
        with contextlib.suppress(KeyError):
            for name, replica in answer["replicas"].items():
                found[project, name] = bool(replica["health"]["passed"])
    return found


def seen_of(container: Json, stopped: t.Mapping[int, int], answers: bool = True) -> Seen:
    """`answers` is the result of a check from outside. A container that somebody has paused or stopped is left alone."""
    state = container["State"]
    health = state.get("Health") or {"Status": "healthy", "FailingStreak": 0}
    running = state["Status"] == "running"
    frozen = state["Pid"] in stopped or (bool(container["HostConfig"].get("Init")) and state["Pid"] in stopped.values())
    if port_check.url_of(container) and (health["Status"] != "starting" or health["FailingStreak"]):
        # The engine's last result may be minutes old, and must not get a container restarted that has recovered.
        return Seen(container["Id"], state["StartedAt"], running, answers and not frozen)
    if health["Status"] == "starting" and not frozen:
        return Seen(container["Id"], state["StartedAt"], running, None)
    dead = frozen or not answers or health["Status"] == "unhealthy"
    return Seen(container["Id"], state["StartedAt"], running, not dead and not health["FailingStreak"], confirmed=dead)
