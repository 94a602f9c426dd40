# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what preflight needs to know: /proc, disks and the Docker engine."""

from __future__ import annotations

import dataclasses
import ipaddress
import json
import os
import re
import socket
import sys
import typing as t

from .._base.docker import SOCKET, engine_answer
from .._base.files import text_of


def parse_os_release(text: str) -> dict[str, str]:
    values = {}
    for line in text.splitlines():
        name, separator, value = line.strip().partition("=")
        if separator and not name.startswith("#"):
            values[name] = value.strip("\"'")
    return values


@dataclasses.dataclass(frozen=True)
class Listener:
    """A listening TCP socket."""

    address: str
    port: int
    inode: int


def _kernel_address(text: str) -> str:
    """An address as /proc/net/tcp writes it: words of four bytes, each in the machine's order."""
    raw = b"".join(int(text[start : start + 8], 16).to_bytes(4, sys.byteorder) for start in range(0, len(text), 8))
    return str(ipaddress.ip_address(raw))


def parse_listeners(text: str) -> list[Listener]:
    """Listening sockets in /proc/net/tcp or tcp6."""
    found = []
    for line in text.splitlines()[1:]:
        fields = line.split()
        if len(fields) < 10 or fields[3] != "0A":
            continue
        address, port = fields[1].split(":")
        found.append(Listener(_kernel_address(address), int(port, 16), int(fields[9])))
    return found


def parse_local_addresses(fib_trie: str, if_inet6: str) -> set[str]:
    """The host's own addresses, from /proc/net/fib_trie and /proc/net/if_inet6."""
    addresses = set()
    last = ""
    for line in fib_trie.splitlines():
        match = re.match(r"^\s*\|--\s+(\S+)", line)
        if match:
            last = match.group(1)
        elif last and "/32 host LOCAL" in line:
            addresses.add(last)
    for line in if_inet6.splitlines():
        fields = line.split()
        if fields and len(fields[0]) == 32:
            addresses.add(str(ipaddress.ip_address(bytes.fromhex(fields[0]))))
    return addresses


CONTAINER = re.compile(r"(?:docker|libpod|cri-containerd|crio|containerd)[-/]([0-9a-f]{64})")


def cgroup_paths(text: str) -> list[str]:
    """Paths of /proc/<pid>/cgroup, of version 1 and 2."""
    return [line.split(":", 2)[2] for line in text.splitlines() if line.count(":") >= 2]


def container_of(cgroup: str, init_cgroup: str) -> str | None:
    """Id of the container that a process runs in, as seen from this host.

    A host can itself be a container of another engine, then every path begins with that one's: what process 1 is in does not count.
    """
    own = set(CONTAINER.findall(init_cgroup))
    for path in cgroup_paths(cgroup):
        inner = [item for item in CONTAINER.findall(path) if item not in own]
        if inner:
            return str(inner[-1])
    return None


def unit_of(cgroup: str) -> str | None:
    for path in cgroup_paths(cgroup):
        match = re.search(r"/([^/]+\.service)(?:/|$)", path)
        if match:
            return match.group(1)
    return None


@dataclasses.dataclass(frozen=True)
class Holder:
    """The process behind a listening socket."""

    pid: int
    name: str
    unit: str | None = None
    container: str | None = None

    def __str__(self) -> str:
        text = f"{self.name} (process {self.pid}"
        if self.unit and not self.container:
            text += f", unit {self.unit}"
        if self.container:
            text += f", container {self.container[:12]}"
        return text + ")"


def find_holders(inodes: t.Iterable[int], proc: str = "/proc") -> dict[int, Holder]:
    """Which process holds each of these sockets. Stops as soon as all are found."""
    wanted = {f"socket:[{inode}]": inode for inode in inodes}
    holders: dict[int, Holder] = {}
    init = text_of(f"{proc}/1/cgroup")
    for pid in sorted((name for name in os.listdir(proc) if name.isdigit()), key=int):
        if len(holders) == len(wanted):
            break
        try:
            descriptors = os.listdir(f"{proc}/{pid}/fd")
        except OSError:
            continue
        for descriptor in descriptors:
            try:
                inode = wanted.get(os.readlink(f"{proc}/{pid}/fd/{descriptor}"))
            except OSError:
                continue
            if inode is not None and inode not in holders:
                cgroup = text_of(f"{proc}/{pid}/cgroup")
                name = text_of(f"{proc}/{pid}/comm").strip() or "unknown"
                holders[inode] = Holder(int(pid), name, unit_of(cgroup), container_of(cgroup, init))
    return holders


@dataclasses.dataclass(frozen=True)
class Container:
    """A container as the engine describes it."""

    id: str
    name: str
    tier: str | None
    ports: tuple[int, ...] = ()
    application: bool = False


def parse_containers(answer: str) -> list[Container]:
    """The engine's list of containers (GET /containers/json)."""
    found = []
    for item in json.loads(answer):
        ports = tuple(sorted({port["PublicPort"] for port in item.get("Ports") or () if port.get("PublicPort")}))
        name = (item.get("Names") or ["/?"])[0].lstrip("/")
        labels = item.get("Labels") or {}
        found.append(Container(item["Id"], name, labels.get("novacorrente.tier"), ports, "novacorrente.app" in labels))
    return found


def ask_engine(path: str = SOCKET, timeout: float = 3) -> list[Container] | None:
    """The running containers, or none where the engine does not answer."""
    try:
        return parse_containers(engine_answer("/containers/json", path, timeout))
    except (ValueError, KeyError, TypeError):
        return None


@dataclasses.dataclass(frozen=True)
class Space:
    """Free space under a directory. C(inodes) is none where a file system does not count them."""

    path: str
    mount: str
    device: int
    free_gib: float
    inodes: int | None


def space_of(path: str) -> Space:
    """Free space on the file system that a directory is or will be on."""
    place = os.path.abspath(path)
    while not os.path.exists(place):
        place = os.path.dirname(place)
    status = os.statvfs(place)
    device = os.stat(place).st_dev
    mount = place
    while mount != "/" and os.stat(os.path.dirname(mount)).st_dev == device:
        mount = os.path.dirname(mount)
    return Space(path, mount, device, status.f_bavail * status.f_frsize / 2**30, status.f_favail if status.f_files else None)


def space_of_images(root: str = "/") -> Space | None:
    """Where the registry on this host, if there is one, holds its images."""
    match = re.search(r"^ +rootdirectory: *(\S.*)$", text_of(f"{root}etc/docker/registry/config.yml"), re.MULTILINE)
    return space_of(match[1]) if match else None


def has_overlay(release: str) -> bool:
    if re.search(r"\boverlay$", text_of("/proc/filesystems"), re.MULTILINE):
        return True
    modules = f"/lib/modules/{release}"
    return any("/overlay.ko" in text_of(f"{modules}/{name}") for name in ("modules.dep", "modules.builtin"))


def has_nf_tables() -> bool:
    """Whether the kernel has a netlink family for netfilter, which nft talks to."""
    netlink_netfilter = 12
    try:
        with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, netlink_netfilter):
            return True
    except (OSError, AttributeError):
        return False


def other_firewalls(root: str = "/") -> list[str]:
    """Firewalls besides the platform's that run, or will after the next start of the host."""
    found, wants = [], "etc/systemd/system/multi-user.target.wants"
    # The file says so also where the service was turned off.
    if os.path.exists(f"{root}/{wants}/ufw.service") and re.search(r"^ENABLED=yes", text_of(f"{root}/etc/ufw/ufw.conf"), re.MULTILINE | re.IGNORECASE):
        found.append("ufw")
    if any(os.path.exists(f"{root}/{place}/firewalld.service") for place in ("sys/fs/cgroup/system.slice", wants)):
        found.append("firewalld")
    return found


def installed(names: t.Iterable[str], root: str = "/") -> list[str]:
    """Those of the packages that are installed: dpkg keeps the sums of no others."""
    return [name for name in names if os.path.exists(f"{root}/var/lib/dpkg/info/{name}.md5sums")]
