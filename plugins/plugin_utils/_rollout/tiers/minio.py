# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ..model import Values
from ..steps import steps
from .member import Calls, Hook, Member, configure, gate

# Clients keep their connections for hours. An open request has this long, and closing an idle connection costs nothing.
DRAIN_SECONDS = 10


def at_edges(member: Member, arguments: Values) -> Calls:
    """An edge host that cannot be reached finds out by its own checks."""
    run = member.context.run
    arguments = {**arguments, "servers": [f"s3/{member.host}"], "root": member.root}
    hosts = run.present("edge") if "edge" in run.catalog else []
    return member.make(*(member.call("haproxy_server", arguments, host) for host in hosts))


def drain(member: Member) -> Calls:
    return at_edges(member, {"state": "drained", "timeout": DRAIN_SECONDS, "why": f"a rollout of {member.host}"})


def undrain(member: Member) -> Calls:
    """A member that is lost does not come up, and must not keep the rollout from its end."""
    step = member.at.step
    is_hurried = isinstance(step, steps.Undrain) and step.hurried
    return at_edges(member, {"state": "ready", "wait_up": False} if is_hurried else {"state": "ready"})


HOOKS: dict[str, Hook] = {
    "gate": gate("minio_gate", on_controller=True),
    "drain": drain,
    "undrain": undrain,
    "settle": configure("minio_settings", on_controller=True),
}
