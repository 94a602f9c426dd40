# SPDX-License-Identifier: GPL-3.0-or-later
"""How much of their memory limit the applications on this host use."""

from __future__ import annotations

import contextlib

from ...plugins.module_utils._base.files import Json
from ..watch.engine import APP, SERVICE, Engine
from .members import PROXY

# What the kernel cannot drop, unlike cached files. Control groups of version 2 and 1 have other names for it.
HELD = ("anon", "shmem"), ("total_rss", "total_shmem")


def usage_of(stats: Json) -> dict[str, int]:
    """Returns `used_mib` and `limit_mib` from the engine's statistics. Raises KeyError if the container has ended."""
    parts = stats["memory_stats"]["stats"]
    used = max(sum(parts.get(name, 0) for name in names) for names in HELD)
    return {"used_mib": used >> 20, "limit_mib": stats["memory_stats"]["limit"] >> 20}


def memory() -> list[Json]:
    """Returns `app` and the usage of each running container of an application."""
    engine, found = Engine(label=APP), []
    for each in engine.listed():
        if each["State"] == "running" and each["Labels"].get(SERVICE) != PROXY:
            # A rollout may remove it meanwhile.
            with contextlib.suppress(FileNotFoundError, KeyError):
                stats = engine.get(f"/containers/{each['Id']}/stats", **{"stream": 0, "one-shot": 1})
                found.append({"app": each["Labels"][APP], **usage_of(stats)})
    return found
