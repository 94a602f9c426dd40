# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preflight of a host: facts.py reads it, and checks.py evaluates that.

Private to this collection. These files must run on any Python that Ansible runs on, so that an old host can be told that it is too old.
"""

from __future__ import annotations

import dataclasses
import glob
import os
import platform
import sys
import typing as t

from .._base.docker import CONTAINERD_CONFIG, engine_answer, engine_directories
from .._base.files import text_of
from .._base.memory import memory_mib
from .._base.processors import processors
from .checks import (
    SUPPORTED,
    Finding,
    check_address,
    check_disk,
    check_dry_run,
    check_firewalls,
    check_kernel,
    check_kernel_release,
    check_left,
    check_machine,
    check_memory,
    check_os,
    check_ports,
    check_processor,
    check_size,
    check_user,
)
from .facts import (
    ask_engine,
    find_holders,
    has_nf_tables,
    has_overlay,
    installed,
    other_firewalls,
    parse_listeners,
    parse_local_addresses,
    parse_os_release,
    space_of,
    space_of_images,
)
from .kernels import DEFAULT_MONGODB, IMAGES, SIGNATURE, newer_kernel


@dataclasses.dataclass(frozen=True)
class Wanted:
    """What a host is asked for."""

    address: str | None
    ports: t.Sequence[t.Mapping[str, t.Any]]
    directories: t.Sequence[str]
    minimum_disk_gib: float
    minimum_inodes: int
    memory_mib: int
    memory_limits: t.Mapping[str, int]
    supported: t.Sequence[t.Mapping[str, str]] = SUPPORTED
    tiers: t.Collection[str] | None = None
    stoppable: t.Collection[str] | None = None
    dry_run: bool = False
    recorded_cpus: int = 0
    recorded_memory_mib: int = 0
    mongodb_version: str = DEFAULT_MONGODB


def poll(wanted: Wanted) -> tuple[list[Finding], dict[str, t.Any]]:
    """Read the host and check it. Returns findings and facts."""
    release = parse_os_release(text_of("/etc/os-release"))
    machine = os.uname()
    listeners = parse_listeners(text_of("/proc/net/tcp")) + parse_listeners(text_of("/proc/net/tcp6"))
    numbers = {int(port["port"]) for port in wanted.ports}
    taken = [listener for listener in listeners if listener.port in numbers]
    holders = find_holders(listener.inode for listener in taken) if taken else {}
    addresses = parse_local_addresses(text_of("/proc/net/fib_trie"), text_of("/proc/net/if_inet6"))
    stores = engine_directories(engine_answer("/info"), text_of(CONTAINERD_CONFIG)) if wanted.directories and os.geteuid() == 0 else []
    spaces = [space_of(path) for path in dict.fromkeys([*wanted.directories, *stores])]
    kernel = {"overlay": has_overlay(machine.release), "nf_tables": has_nf_tables()}
    init = text_of("/proc/1/comm").strip()
    total_mib = memory_mib("MemTotal")

    findings = check_user(os.geteuid())
    findings += check_os(release, wanted.supported)
    findings += check_machine(machine.machine, sys.version_info[:3], init)
    findings += check_processor(machine.machine, text_of("/proc/cpuinfo").partition("\n\n")[0].split(), wanted.tiers or ())
    findings += check_kernel(kernel)
    if "mongodb" in (wanted.tiers or ()):
        next_kernel = newer_kernel(machine.release, glob.glob(IMAGES))
        findings += check_kernel_release(machine.release, next_kernel, wanted.mongodb_version, text_of(SIGNATURE))
    findings += check_firewalls(other_firewalls())
    findings += check_dry_run(installed(["python3-apt"])) if wanted.dry_run else []
    findings += check_address(wanted.address, addresses)
    findings += check_disk(spaces, wanted.minimum_disk_gib, wanted.minimum_inodes, space_of_images())
    findings += check_memory(total_mib, wanted.memory_mib, wanted.memory_limits, wanted.recorded_memory_mib)
    findings += check_size(processors(), total_mib, wanted.recorded_cpus, wanted.recorded_memory_mib)
    if os.geteuid() == 0:
        containers = ask_engine()
        findings += check_ports(wanted.ports, taken, holders, containers) + check_left(wanted.tiers, containers, wanted.stoppable)
    facts = {
        "os": {"id": release.get("ID"), "version": release.get("VERSION_ID"), "name": release.get("PRETTY_NAME")},
        "architecture": machine.machine,
        "kernel": machine.release,
        "kernel_features": kernel,
        "python": platform.python_version(),
        "init": init,
        "memory_mib": total_mib,
        "memory_available_mib": memory_mib("MemAvailable"),
        "addresses": sorted(addresses),
        "disks": [{"path": item.path, "mount": item.mount, "free_gib": round(item.free_gib, 1), "free_inodes": item.inodes} for item in spaces],
        "ports": [{"port": item.port, "address": item.address, "holder": str(holders.get(item.inode, "unknown"))} for item in taken],
    }
    return findings, facts
