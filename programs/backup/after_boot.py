# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup that was missed while the host was off starts with the host, so it waits for stores that still start."""

from __future__ import annotations

import os
import pathlib
import time
import typing as t

from ..backup_base.settings import Settings
from .jobs import deferred, system_of

STARTING = 300  # seconds after the boot, after which a store that does not answer is a failure
POLL = 3


def seconds_since_boot() -> float:
    """The age of the first process. A host that is a container has the uptime of its kernel in /proc/uptime."""
    fields = pathlib.Path("/proc/1/stat").read_text().rpartition(")")[2].split()
    return time.clock_gettime(time.CLOCK_BOOTTIME) - int(fields[19]) / os.sysconf("SC_CLK_TCK")


def answers(settings: Settings, tier: str) -> bool:
    try:
        system_of(settings, tier).clock(settings.tiers[tier], settings.ca_file)
    except Exception:  # each client has its own errors, and the backup reports them
        return False
    return True


def await_stores(settings: Settings, tiers: t.Iterable[str]) -> None:
    for tier in tiers:
        while seconds_since_boot() < STARTING and not deferred(settings, tier) and not answers(settings, tier):
            time.sleep(POLL)
