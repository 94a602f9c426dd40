# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from .member import Calls, Hook, Member, configure, gate_options


def gate(member: Member) -> Calls:
    arguments = {**gate_options(member), "changed_before": list(member.at.turn.seen)}
    return member.make(member.gate("mongodb_gate", arguments))


def drain(member: Member) -> Calls:
    """Makes another member the primary. There is nothing to undo later."""
    cluster = member.options("gate")
    arguments = {name: cluster[name] for name in ("members", "ca_file", "key_file")}
    return member.make(member.call("mongodb_step_down", {**arguments, "member": member.host, "root": member.root}))


HOOKS: dict[str, Hook] = {"gate": gate, "drain": drain, "settle": configure("mongodb_settings")}
