# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that the backup host has room for a throw-away server."""

from __future__ import annotations

import pathlib

from .containers import docker
from .settings import Failure, demand_space

MEMORY = pathlib.Path("/proc/meminfo")


def demand_engine_space(needed: int, purpose: str) -> None:
    """A throw-away server's volume is on Docker's disk, which need not be that of the backups. Raises Failure."""
    demand_space(pathlib.Path(docker("info", "--format={{.DockerRootDir}}").strip()), needed, purpose)


def demand_memory(needed: int, purpose: str) -> None:
    """Raises Failure, so that the kernel does not have to kill another server of this host."""
    kib = {name: int(value) for name, value, *_unit in map(str.split, MEMORY.read_text().splitlines())}
    free = (kib["MemAvailable:"] + kib["SwapFree:"]) << 10
    if needed > free:
        lack = f"{needed >> 20} MiB of memory on the backup host, which has {free >> 20} MiB free"
        raise Failure("NO_MEMORY", f"{purpose} needs {lack}.")
