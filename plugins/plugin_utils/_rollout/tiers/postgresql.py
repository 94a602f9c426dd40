# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ....module_utils._gate.contract import FORCED
from ..steps.context import settings_of
from .member import Calls, Hook, Member, configure, gate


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
    "gate": gate("postgresql_gate"),
    "drain": drain,
    "undrain": undrain,
    "settle": configure("postgresql_settings"),
    "settle_new": configure_new,
}
