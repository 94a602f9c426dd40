# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of preflight, from a host's facts."""

from __future__ import annotations

import fnmatch
import ipaddress
import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._host import kernels
from ansible_collections.novacorrente.platform.plugins.module_utils._host.facts import (
    Container,
    Holder,
    Listener,
    Space,
)

ERROR = "error"
WARNING = "warning"

Finding = t.Dict[str, t.Any]

SUPPORTED = ({"id": "debian", "version": "12"}, {"id": "debian", "version": "13"})
UNTESTED = ("ubuntu 24.04", "ubuntu 26.04")
# These have no server for restic, and their restic and database clients are too old.
OLD_CLIENT_SYSTEMS = ("ubuntu 24.04",)
ARCHITECTURES = ("x86_64", "aarch64")
MINIMUM_PYTHON = (3, 9)


def finding(code: str, message: str, variable: str, value: str, accepted: str, fix: str, level: str = ERROR) -> Finding:
    return {
        "code": code,
        "level": level,
        "message": message,
        "variable": variable,
        "value": value,
        "accepted": accepted,
        "fix": fix,
    }


def check_os(release: t.Mapping[str, str], supported: t.Sequence[t.Mapping[str, str]]) -> list[Finding]:
    name, version = release.get("ID", "unknown"), release.get("VERSION_ID", "unknown")
    if any(item["id"] == name and version == str(item["version"]) for item in supported):
        return []
    accepted = " or ".join(f"{item['id']} {item['version']}" for item in supported)
    if f"{name} {version}" in UNTESTED:
        # Without the version, all hosts share one finding.
        message = "The platform accepts Ubuntu 24.04 and 26.04, but is not tested on them."
        fix = "Try a release and a restore before you rely on the host."
        return [finding("OS_UNTESTED", message, "operating system", name, f"{accepted} (tested)", fix, WARNING)]
    return [
        finding(
            "OS_UNSUPPORTED",
            f"The operating system is {release.get('PRETTY_NAME') or name + ' ' + version}, which the platform is not tested on.",
            "operating system",
            f"{name} {version}",
            " or ".join([accepted, *UNTESTED]),
            "Install an accepted system. One of the Debian family with packages as new may do: platform_accept_risks: [OS_UNSUPPORTED].",
        )
    ]


def check_machine(architecture: str, python: t.Sequence[int], init: str) -> list[Finding]:
    findings = []
    if architecture not in ARCHITECTURES:
        findings.append(
            finding(
                "ARCHITECTURE_UNSUPPORTED",
                f"The processor architecture is {architecture}.",
                "architecture",
                architecture,
                " or ".join(ARCHITECTURES),
                "Use a host with an accepted architecture, or give images for this one and accept the risk.",
            )
        )
    if tuple(python[:2]) < MINIMUM_PYTHON:
        version = ".".join(str(part) for part in python[:3])
        findings.append(
            finding(
                "PYTHON_UNSUPPORTED",
                f"The host's Python is {version}.",
                "ansible_python_interpreter",
                version,
                ".".join(str(part) for part in MINIMUM_PYTHON) + " or newer",
                "Install a newer Python and set ansible_python_interpreter.",
            )
        )
    if init != "systemd":
        findings.append(
            finding(
                "SYSTEMD_MISSING",
                f"Process 1 is {init or 'unknown'}.",
                "init system",
                init or "unknown",
                "systemd",
                "Boot the host with systemd; services and timers of the platform are its units.",
            )
        )
    return findings


def check_disk(spaces: t.Iterable[Space], minimum_gib: float, minimum_inodes: int, images: Space | None = None) -> list[Finding]:
    findings = []
    by_device: dict[int, list[Space]] = {}
    for space in spaces:
        by_device.setdefault(space.device, []).append(space)
    for items in by_device.values():
        paths = " and ".join(dict.fromkeys(item.path for item in items))
        space = items[0]
        taken = "docker system df shows what images and containers take"
        if images and images.device == space.device:
            taken += f"; {images.path} has the registry, from which playbooks/clean.yml removes unused images"
        fix = f"Free space on {space.mount} ({taken}), give it a larger disk, or set platform_root to another one."
        if space.free_gib < minimum_gib:
            findings.append(
                finding(
                    "DISK_FULL",
                    f"{paths} (file system {space.mount}) has {space.free_gib:.1f} GiB free.",
                    "platform_minimum_disk_gib",
                    f"{space.free_gib:.1f} GiB",
                    f"{minimum_gib:g} GiB or more",
                    fix,
                )
            )
        if space.inodes is not None and space.inodes < minimum_inodes:
            findings.append(
                finding(
                    "INODES_FULL",
                    f"{paths} (file system {space.mount}) has {space.inodes} inodes free.",
                    "platform_minimum_inodes",
                    str(space.inodes),
                    f"{minimum_inodes} or more",
                    fix,
                )
            )
    return findings


def has_memory(total_mib: int, needed_mib: int) -> bool:
    # The kernel keeps a part of the memory that is built in for itself, so the total is never quite the nominal size.
    return total_mib * 1.03 >= needed_mib


def is_same_memory(total_mib: int, recorded_mib: int) -> bool:
    """The total moves a little with each kernel."""
    return abs(total_mib - recorded_mib) <= recorded_mib * 0.05


def check_size(cpus: int, total_mib: int, recorded_cpus: int, recorded_mib: int) -> list[Finding]:
    """Whether the host still has the size that the inventory records. 0 is not recorded."""
    changed = []
    if recorded_cpus and recorded_cpus != cpus:
        changed.append(("platform_host_cpus", recorded_cpus, cpus, "processor count"))
    if recorded_mib and not is_same_memory(total_mib, recorded_mib):
        changed.append(("platform_host_memory_mib", recorded_mib, total_mib, "memory in MiB"))
    findings = []
    for variable, recorded, found, what in changed:
        message = f"The host's {what} is {found}, but its default limits are made for {recorded}."
        advice = f"Set {variable}: {found} for this host. The next run restarts the members whose limits change."
        findings.append(finding("HOST_SIZE_CHANGED", message, variable, str(recorded), str(found), advice, WARNING))
    return findings


def check_memory(total_mib: int, needed_mib: int, limits: t.Mapping[str, int], recorded_mib: int = 0) -> list[Finding]:
    # Limits that were chosen for the recorded memory must not be refused after a kernel update.
    if has_memory(max(total_mib, recorded_mib) if is_same_memory(total_mib, recorded_mib) else total_mib, needed_mib):
        return []
    advice = "Give the host more memory, lower the limits, or move a tier to another host."
    if not is_same_memory(total_mib, recorded_mib):
        advice = f"Set platform_host_memory_mib: {total_mib} for this host, so that the default limits follow it. Otherwise: {advice}"
    parts = ", ".join(f"{name} {limits[name]} MiB" for name in sorted(limits))
    return [
        finding(
            "MEMORY_TOO_SMALL",
            f"The host has {total_mib} MiB of memory; its members and its system may use {needed_mib} MiB" + (f" ({parts})." if parts else "."),
            " + ".join([*sorted(limits), "platform_memory_reserve_mib"]),
            f"{total_mib} MiB",
            f"{needed_mib} MiB or more",
            advice,
        )
    ]


# Services of the distribution by the name of their process, which the kernel cuts after 15 characters, and their tier.
OURS = {
    "docker-registry": "registry",
    "prometheus": "prometheus",
    "prometheus-aler": "prometheus",
    "restic-rest-ser": "backup",
    "prometheus-node": "exporter",
}
ENGINE = ("docker-proxy", "dockerd", "rootlesskit")
# Tiers of which a member may be stopped by hand, for a caller that does not pass the descriptors' list.
STOPPABLE = ("api", "edge", "neo4j", "redis", "scheduler", "worker")


def check_ports(
    ports: t.Sequence[t.Mapping[str, t.Any]],
    listeners: t.Sequence[Listener],
    holders: t.Mapping[int, Holder],
    containers: t.Sequence[Container] | None,
) -> list[Finding]:
    """Ports that are held by something that is not the platform's own member."""
    findings = []
    for port in ports:
        taken = [listener for listener in listeners if listener.port == int(port["port"])]
        strangers: list[str] = []
        for listener in taken:
            text = _stranger(port, holders.get(listener.inode), containers)
            if text and text not in strangers:
                strangers.append(text)
        if strangers:
            where = ", ".join(dict.fromkeys(listener.address for listener in taken))
            findings.append(
                finding(
                    "PORT_TAKEN",
                    f"Port {port['port']}, which {port['tier']} needs ({port['purpose']}), is held by {' and '.join(strangers)} on {where}.",
                    str(port.get("variable") or f"port {port['port']} of {port['tier']}"),
                    str(port["port"]),
                    "a port that no other process listens on",
                    _free_port(port, [holders[item.inode] for item in taken if item.inode in holders]),
                )
            )
    return findings


def check_left(tiers: t.Collection[str] | None, containers: t.Sequence[Container] | None, stoppable: t.Container[str] | None = None) -> list[Finding]:
    """Tiers that still run here although the host has left their groups: an edge that holds the virtual address, a worker with an old release.

    Members of the clusters with data have to run until they are let go, or cannot leave at all, which their own gates say.
    A rollout removes an application by itself.
    """
    if tiers is None:
        return []
    running = {container.tier for container in containers or () if container.tier and not container.application}
    left = sorted(tier for tier in running - set(tiers) if tier in (STOPPABLE if stoppable is None else stoppable))
    return [
        finding(
            "TIER_LEFT",
            f"The tier {tier} runs here, and the host is not in that group any more: nobody would look after it.",
            f"group {tier}",
            "not a member",
            "a host of the group, or one on which the tier does not run",
            f"Stop it there: docker ps -q --filter label=novacorrente.tier={tier} | xargs docker stop. Or put the host back into the group.",
        )
        for tier in left
    ]


def _stranger(port: t.Mapping[str, t.Any], holder: Holder | None, containers: t.Sequence[Container] | None) -> str | None:
    if holder is None:
        return "a process that cannot be seen"
    if holder.container is None and holder.name not in ENGINE:
        in_unit = any(fnmatch.fnmatchcase(holder.unit or "", unit) for unit in port.get("units") or ())
        is_listed = in_unit or holder.name in (port.get("processes") or ())
        return None if is_listed or OURS.get(holder.name) == port["tier"] else str(holder)
    if containers is None:
        # The engine does not answer: a container's port is taken for the platform's, and what is wrong shows when it starts.
        return None
    if holder.container is None:
        behind = [item for item in containers if int(port["port"]) in item.ports]
    else:
        behind = [item for item in containers if item.id == holder.container]
    others = [item for item in behind if item.tier is None]
    return f"the container {others[0].name}, which is not the platform's" if others else None


def _free_port(port: t.Mapping[str, t.Any], holders: t.Sequence[Holder]) -> str:
    for holder in holders:
        if holder.container is None and holder.unit and holder.name not in ENGINE:
            return f"Stop and disable {holder.unit} (systemctl disable --now {holder.unit}), or move it to another port."
    choice = f", or set {port['variable']} to a free port" if port.get("variable") else ""
    return f"Stop that process or container, or move it to another port{choice}."


def check_address(address: str | None, own: t.Container[str]) -> list[Finding]:
    if not address:
        return []
    try:
        wanted = str(ipaddress.ip_address(address))
    except ValueError:
        return []
    if wanted in own:
        return []
    return [
        finding(
            "ADDRESS_NOT_ON_HOST",
            f"The host does not have the address {wanted} on any interface.",
            "platform_address",
            wanted,
            "an address that is set on the host",
            "Correct ansible_host, or set platform_address to the host's own address where the controller reaches it through another one.",
        )
    ]


def check_clock(host_time: float, before: float, after: float, tolerance: float) -> list[Finding]:
    """The host's clock was read somewhere between two readings of the controller's: only what is certain counts."""
    if host_time < before - tolerance:
        offset = host_time - before
    elif host_time > after + tolerance:
        offset = host_time - after
    else:
        return []
    text = f"{abs(offset):.0f} s {'behind' if offset < 0 else 'ahead of'} the controller's"
    return [
        finding(
            "CLOCK_OFF",
            f"The host's clock is {text}.",
            "clock",
            time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(host_time)),
            f"{tolerance:g} s or less (platform_clock_tolerance)",
            "Set the host's clock and let it follow a time server (timedatectl set-ntp true); check the controller's clock too.",
        )
    ]


def check_processor(architecture: str, flags: t.Container[str], tiers: t.Container[str]) -> list[Finding]:
    """MongoDB since 5.0 ends with SIGILL where AVX is missing: https://www.mongodb.com/docs/manual/administration/production-notes/#x86_64"""
    if architecture != "x86_64" or "mongodb" not in tiers or "avx" in flags:
        return []
    return [
        finding(
            "PROCESSOR_WITHOUT_AVX",
            "The processor does not offer AVX, without which MongoDB does not start.",
            "processor",
            "no AVX",
            "an x86_64 processor with AVX",
            "Give the virtual machine the host's type of processor (QEMU and Proxmox: cpu type host), or use another host.",
        )
    ]


def check_kernel_release(running: str, installed: str, mongodb_version: str, signature: str = "") -> list[Finding]:
    """``installed`` is a newer kernel, if there is one. The image may be of another version of MongoDB."""
    if kernels.breaks_mongodb(running, mongodb_version, signature):
        release, message = running, f"The kernel is {running}."
        fix = "Boot an accepted kernel. Or use MongoDB 7.0, if it has no data yet: docs/reference/versions.md."
    elif kernels.breaks_mongodb(installed, mongodb_version, signature):
        release, message = installed, f"The next reboot starts kernel {installed}."
        fix = f"Remove it before the host reboots: apt-get remove linux-image-{installed}."
    else:
        return []
    message += f" MongoDB {mongodb_version} does not start on it, or crashes."
    fix = kernels.image_advice(release, signature) or fix
    return [finding("KERNEL_BREAKS_MONGODB", message, "kernel", release, kernels.ACCEPTED, fix)]


def check_kernel(features: t.Mapping[str, bool]) -> list[Finding]:
    return [
        finding(
            "KERNEL_FEATURE_MISSING",
            f"The kernel does not show {name}.",
            f"kernel feature {name}",
            "missing",
            f"a kernel with {name}",
            "Use the distribution's kernel, or load the module.",
            WARNING,
        )
        for name, there in sorted(features.items())
        if not there
    ]


def check_firewalls(others: t.Iterable[str]) -> list[Finding]:
    """What one table of nftables drops is gone, whatever the platform's accepts."""
    return [
        finding(
            "FIREWALL_FOREIGN",
            f"{name} is a firewall of its own beside the platform's: what it drops never arrives.",
            name,
            "on",
            "no other firewall",
            f"Turn it off ({'ufw disable' if name == 'ufw' else f'systemctl disable --now {name}'}); rules that you need go into host_firewall_extra_rules.",
        )
        for name in others
    ]


def check_dry_run(packages: t.Container[str]) -> list[Finding]:
    """A real run installs what Ansible's module for packages needs; a dry run ends there."""
    if "python3-apt" in packages:
        return []
    return [
        finding(
            "DRY_RUN_WITHOUT_APT",
            "The host has no python3-apt, without which nothing can be said about its packages in a dry run (--check).",
            "python3-apt",
            "absent",
            "present",
            "Install it (apt-get install python3-apt), or run without --check, which installs it.",
        )
    ]


def check_user(user: int) -> list[Finding]:
    if user == 0:
        return []
    return [
        finding(
            "BECOME_FAILED",
            f"The check ran as user {user} and not as root.",
            "ansible_become",
            "false",
            "a user that may become root without being asked",
            "Set ansible_become: true in the inventory, and give the user passwordless sudo or a vaulted ansible_become_password.",
        )
    ]


def check_root(root: str, elsewhere: t.Sequence[str]) -> list[Finding]:
    """``elsewhere`` are the tiers that the host has below another directory, while it has none below ``root``."""
    if not elsewhere:
        return []
    message = f"{root} is empty, and {', '.join(elsewhere)} are stored below the former platform_root."
    fix = "Set the former value again. Or stop all tiers, and move that directory here, or away to start empty."
    return [finding("ROOT_CHANGED", message, "platform_root", root, "the directory that has the data", fix)]
