# SPDX-License-Identifier: GPL-3.0-or-later
"""The containers of the platform on this host."""

from __future__ import annotations

import json
import typing as t

from ...plugins.module_utils._base import port_check
from ...plugins.module_utils._desired import stored
from ...plugins.module_utils._host import applications, serving
from ...plugins.module_utils._release.model import LABEL_PROJECT
from ..ops_base.session import docker
from .overview import root

TIER, SERVICE = "novacorrente.tier", "com.docker.compose.service"
HEALTH = "novacorrente.health"
PROXY = "proxy"


class Container(t.TypedDict):
    id: str
    tier: str
    service: str
    release: str
    image: str
    # The engine's state, or the health of a running container.
    state: str
    # Why an application does not serve although its containers run.
    problem: str
    started: str
    restarts: int
    health_path: str


def members(tier: str = "") -> list[Container]:
    """Without a tier, as for `corrente status`, it also asks applications, and what the engine checks rarely."""
    ids = docker("ps", "--all", "--quiet", f"--filter=label={TIER}{'=' if tier else ''}{tier}").split()
    found = []
    # A rollout may remove one meanwhile.
    listed = json.loads(docker("container", "inspect", *ids, check=False)) if ids else []
    listed = [each for each in listed if each["Config"]["Labels"].get("com.docker.compose.oneoff") != "True"]
    faults = {} if tier else serving.faults(root(), listed)
    fenced = stored.fenced(root())
    for each in listed:
        labels, state = each["Config"]["Labels"], each["State"]
        health = (state.get("Health") or {}).get("Status", "healthy")
        if not tier:
            health = port_check.health_of(each) or health
        fault = faults.get(labels.get(LABEL_PROJECT))
        container = Container(
            id=each["Id"],
            tier=labels[TIER],
            service=labels.get(SERVICE, ""),
            release=labels.get("novacorrente.release", ""),
            image=each["Config"]["Image"],
            state=(fault.state if fault else health) if state["Status"] == "running" else state["Status"],
            problem=fault.text if fault else "",
            started=state["StartedAt"],
            restarts=each["RestartCount"],
            health_path=labels.get(HEALTH, ""),
        )
        if container["tier"] in fenced and state["Status"] != "running":
            container["state"] = "behind"
            container["problem"] = f"{labels[TIER]} {fenced[labels[TIER]]}, so it is stopped. {stored.ADVICE}"
        found.append(container)
    return found


def former() -> dict[str, t.Any]:
    """The data that no application has any more."""
    return applications.former()
