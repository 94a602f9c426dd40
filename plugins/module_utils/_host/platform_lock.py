# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the lock that the module rollout_lock keeps. Private to this collection."""

from __future__ import annotations

import contextlib
import json
import os
import time
import typing as t

from .._base.files import Json
from .._base.journal import lock_path
from .._base.locks import locked
from .._base.tree import read_file

# A holder is dead after this many heartbeats are missing, or after the lease if it has none.
MISSED, LEASE = 10, 14400


def read(path: str) -> Json | None:
    content = read_file(path)
    return {**json.loads(content), "renewed": os.stat(path).st_mtime} if content else None


def live_holder(root: str) -> Json | None:
    found = read(lock_path(root))
    if found and time.time() - found["renewed"] <= (MISSED * found.get("heartbeat", 0) or LEASE):
        return found
    return None


@contextlib.contextmanager
def guarded(root: str) -> t.Iterator[Json | None]:
    """Gives the holder. Nobody takes the lock meanwhile."""
    with locked(os.path.dirname(lock_path(root))):
        yield live_holder(root)


def person_of(holder: Json) -> str:
    return str(holder.get("person") or holder["user"])


def describe(holder: Json, now: float) -> str:
    since = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(holder["since"]))
    return (
        f"{person_of(holder)} on {holder['controller']} (process {holder['pid']}, run {holder['run']}), "
        f"since {since}, last heard of {now - holder['renewed']:.0f} s ago"
    )
