# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the user numbers of the people's accounts, by which the firewall confines them."""

from __future__ import annotations

import grp
import pwd
import re

from .._base.files import text_of

GROUP = "platform-people"


def uids_of(name: str, uid: int, subordinate: str) -> list[str]:
    """``subordinate`` is the content of /etc/subuid, whose numbers an account can use in a user namespace."""
    ranges = re.findall(rf"(?m)^(?:{re.escape(name)}|{uid}):(\d+):([1-9]\d*)$", subordinate)
    return [str(uid), *(f"{first}-{int(first) + int(count) - 1}" for first, count in ranges)]


def uids() -> dict[str, list[str]]:
    members = [name for group in grp.getgrall() if group.gr_name == GROUP for name in group.gr_mem]
    users, subordinate = [user for user in pwd.getpwall() if user.pw_name in members], text_of("/etc/subuid")
    return {user.pw_name: uids_of(user.pw_name, user.pw_uid, subordinate) for user in users}
