# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import dataclasses

from ..calls.kinds import Drain, Undrain
from ..steps import steps
from .member import Calls, Hook, Member, configure, gate

# Clients keep their connections for hours. An open request has this long, and closing an idle connection costs nothing.
DRAIN_SECONDS = 10


def at_edges(member: Member, call: Drain | Undrain) -> Calls:
    """Makes the call on each edge host. One that cannot be reached finds out by its own checks."""
    run, dry = member.context.run, member.at.step.dry
    hosts = run.present("edge") if "edge" in run.catalog else []
    return member.make(*(dataclasses.replace(call, host=host, dry=dry, secret=True) for host in hosts))


def drain(member: Member) -> Calls:
    why = f"a rollout of {member.host}"
    return at_edges(member, Drain(root=member.root, servers=[f"s3/{member.host}"], timeout=DRAIN_SECONDS, why=why))


def undrain(member: Member) -> Calls:
    """Returns the member to service. A lost one does not come up, and must not keep the rollout from its end."""
    step = member.at.step
    is_hurried = isinstance(step, steps.Undrain) and step.hurried
    return at_edges(member, Undrain(root=member.root, servers=[f"s3/{member.host}"], wait_up=not is_hurried))


HOOKS: dict[str, Hook] = {
    "gate": gate("minio_gate", on_controller=True),
    "drain": drain,
    "undrain": undrain,
    "settle": configure("minio_settings", on_controller=True),
}
