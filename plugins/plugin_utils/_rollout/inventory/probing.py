# SPDX-License-Identifier: GPL-3.0-or-later
"""What the programs of the role probe are given. ``inputs`` has the variables of that role."""

from __future__ import annotations

import typing as t

from ..._base.values import plain
from ..._edge import site_address
from . import watched_routes
from .inputs import Inputs


def plan_of(inputs: Inputs) -> dict[str, t.Any]:
    deployed, plan = inputs.deployed, plain(inputs.variables["__probe_plan"])
    if deployed.validated is None:
        return dict(plan)
    wanted = plain(deployed.validated)
    return watched_routes.extended(plan, deployed.running, wanted, deployed.held, deployed.stranded())


def config_of(inputs: Inputs, plan: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """For client.py. It has passwords."""
    variables = inputs.variables
    own = {**variables["__probe_systems"], "directory": variables["__probe_directory"], **variables["__probe_client"]}
    return {**plan, **plain(own), "is_public": is_public(inputs, own["address"])}


def is_public(inputs: Inputs, address: str) -> bool:
    """Whether it is an edge host's own address, at which both SSH and visitors arrive."""
    vip = inputs.variables["platform_vip"]
    edges = site_address.edges_of(inputs.catalog, inputs.groups, inputs.raw["hostvars"], vip)
    return any(edge.is_open and address == edge.public for edge in edges)


def waiting_in(answer: t.Mapping[str, t.Any]) -> list[str]:
    """A line about the requests that have not succeeded yet, or none. ``answer`` is that of client.py."""
    waiting = [f"{kind} ({cause})" for kind, cause in answer["waiting"].items()]
    return [f"Measured from its first success on: {', '.join(waiting)}."] if waiting else []
