# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host has noted about a move of its platform (docs/guides/add-or-remove-a-host.md#how-a-move-works). Private to this collection."""

from __future__ import annotations

import pathlib

from .._base.files import Json, read_json

STATE = pathlib.Path("/var/lib/platform-move")
LEAVING, ARRIVING = STATE / "leaving.json", STATE / "arriving.json"
# The phases of the server that the platform leaves. From MOVED on, its data are never used again.
COPYING, SWITCHING, MOVED, FORWARDING = "copying", "switching", "moved", "forwarding"
# The phases of the server at which it arrives.
WAITING, STARTED, OPEN = "waiting", "started", "open"


def objection_of(leaving: Json, arriving: Json) -> str:
    if arriving.get("phase") in (WAITING, STARTED):
        return (
            f"The platform is still on {arriving['source']}, and its move to this server has not ended. "
            "`corrente move` goes on with it, and `corrente move --back` cancels it."
        )
    if leaving.get("phase") == SWITCHING:
        return f"The platform is being switched to {leaving['host']}. Wait until that has ended."
    if leaving.get("phase") in (MOVED, FORWARDING):
        return f"The platform has moved to {leaving['host']}. Get the new hosts.yml, as with `git pull`."
    return ""


def objection() -> str:
    """Why nothing may be started on this host. Empty if it has the live data."""
    return objection_of(read_json(LEAVING, {}), read_json(ARRIVING, {}))


def is_awaited() -> bool:
    """Whether the platform is on its way to this host."""
    return read_json(ARRIVING, {}).get("phase") in (WAITING, STARTED)
