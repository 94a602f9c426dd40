# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from .member import Calls, Hook, Member, gate

# An application's proxy needs two checks to notice a new master, 2.2 s at most.
NOTICE_SECONDS = 2.7


def drain(member: Member) -> Calls:
    """Makes other members the masters of the cache and of the queue. There is nothing to undo later."""
    cluster = member.options("gate")
    arguments = {
        "member": member.host,
        "masters": [{"name": each["name"], "members": each["members"]} for each in cluster["masters"]],
        "sentinels": cluster["sentinels"],
        "password_file": f"{member.value('redis_root')}/current/secrets/admin_password",
        "ca_file": f"{member.value('redis_root')}/live/tls/ca.crt",
        "notice": NOTICE_SECONDS if member.value("__redis_has_applications") else 0,
        "root": member.root,
    }
    return member.make(member.call("redis_failover", arguments))


HOOKS: dict[str, Hook] = {"gate": gate("redis_gate"), "drain": drain}
