# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ....module_utils._gate.contract import FAIL, FORCED, PREFLIGHT
from ..calls.requests import ask
from ..desired.adoption import images_of
from ..steps import steps
from ..steps.context import settings_of
from .member import Calls, Hook, Member, configure, gate


def gate_with_extensions(member: Member) -> Calls:
    """Asks the gate. Before a rollback it first checks that the old image has the extensions that are in use."""
    run, step = member.context.run, member.at.step
    if run.back_to and isinstance(step, steps.Gate) and step.phase == PREFLIGHT:
        members = [run.staged(member.tier, host) for host in run.present(member.tier)]
        old = {image for told in members for image in images_of(told, told.get("release", ""))}
        own = run.staged(member.tier, member.host)
        for image in sorted(old.difference(images_of(own, own.get("current", "")))):
            arguments = {**member.options("image"), "image": image, "extensions": []}
            answer = yield from ask(member.call("_postgresql_image", arguments))
            if missing := t.cast(list[str], answer.result.get("missing")):
                text = f"The old image lacks extensions that the databases use: {', '.join(missing)}."
                reason = {"code": "PG_EXTENSION_MISSING", "key": "PG_EXTENSION_MISSING", "verdict": FAIL, "text": text}
                return {"verdict": FAIL, "reasons": [reason]}
    return (yield from gate("postgresql_gate")(member))


def drain(member: Member) -> Calls:
    """Moves the primary role and the clients to other members."""
    arguments = {
        "cluster": member.value("__postgresql_cluster"),
        "member": member.host,
        "root": member.root,
        "pause_timeout": member.value("postgresql_pause_timeout"),
        "drain_timeout": member.value("postgresql_drain_timeout"),
        "force": settings_of(member.context)["rollout_policy"] == FORCED,
    }
    return member.make(member.call("postgresql_drain", arguments))


def undrain(member: Member) -> Calls:
    arguments = {"cluster": member.value("__postgresql_cluster"), "member": member.host, "state": "ready"}
    return member.make(member.call("postgresql_drain", arguments))


def configure_new(member: Member) -> Calls:
    """Applies what a member needs before it restarts: its new logins, and the parameters that it takes from etcd."""
    arguments = {
        "cluster": member.value("__postgresql_cluster"),
        "config": member.value("__postgresql_config")["shared"],
        "users": member.value("__postgresql_users"),
        "sync_timeout": member.value("postgresql_sync_timeout"),
        # The rollout may be what brings the primary back.
        "required": False,
    }
    return member.make(member.call("postgresql_settings", arguments))


HOOKS: dict[str, Hook] = {
    "gate": gate_with_extensions,
    "drain": drain,
    "undrain": undrain,
    "settle": configure("postgresql_settings"),
    "settle_new": configure_new,
}
