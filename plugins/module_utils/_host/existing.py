# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what a host had before the platform came: its packages, its Docker engine, other people's containers."""

from __future__ import annotations

import dataclasses
import glob
import ipaddress
import json
import os
import re
import shutil
import typing as t

from .._base.docker import engine_answer
from .._base.files import Json, text_of
from .facts import Listener, find_holders, parse_listeners, parse_os_release

DAEMON = "/etc/docker/daemon.json"
CLIENT = "/root/.docker/config.json"
# The role docker writes this file before the engine's settings.
HOLD = "/etc/apt/preferences.d/60-platform-docker"
# The firewall has a rule for SSH, and the engine itself lists the ports that it holds.
SYSTEM_LISTENERS = ("sshd", "systemd", "docker-proxy", "dockerd")


@dataclasses.dataclass
class Existing:
    """Once the host ``is_managed``, only ``packages`` and ``projects`` are read. No field holds a secret."""

    is_managed: bool = False
    system: str = ""
    packages: dict[str, str] = dataclasses.field(default_factory=dict)
    # The Compose project of each container that is not the platform's, by the container's name.
    projects: dict[str, str] = dataclasses.field(default_factory=dict)
    # Who listens, by ports such as 8080/tcp.
    ports: dict[str, str] = dataclasses.field(default_factory=dict)
    daemon_options: list[str] = dataclasses.field(default_factory=list)
    registries: list[str] = dataclasses.field(default_factory=list)
    bridges: list[str] = dataclasses.field(default_factory=list)
    bridge_address: str = "172.17.0.1/16"
    has_snap: bool = False
    has_dockerd: bool = False
    in_swarm: bool = False


def parse_packages(status: str) -> dict[str, str]:
    """The versions of the installed packages, from dpkg's status file."""
    found = {}
    for entry in status.split("\n\n"):
        fields = dict(re.findall(r"(?m)^(Package|Status|Version): (.*)$", entry))
        if fields.get("Status", "").endswith(" installed"):
            found[fields["Package"]] = fields["Version"]
    return found


def parsed(text: str, default: t.Any) -> t.Any:
    try:
        found = json.loads(text)
    except ValueError:
        return default
    return found if isinstance(found, type(default)) else default


def is_public(address: str) -> bool:
    return not ipaddress.ip_address(address).is_loopback


def add_containers(found: Existing, listed: t.Iterable[Json], platform_root: str) -> None:
    for item in listed:
        labels = item.get("Labels") or {}
        directory = labels.get("com.docker.compose.project.working_dir", "")
        if "novacorrente.tier" in labels or directory.startswith(f"{platform_root}/"):
            continue
        name = (item.get("Names") or [item["Id"]])[0].lstrip("/")
        found.projects[name] = labels.get("com.docker.compose.project", "")
        for port in item.get("Ports") or ():
            if port.get("PublicPort") and is_public(port.get("IP") or "::"):
                found.ports[f"{port['PublicPort']}/{port['Type']}"] = name


def add_networks(found: Existing, listed: t.Iterable[Json]) -> None:
    for network in listed:
        bridge = (network.get("Options") or {}).get("com.docker.network.bridge.name")
        if bridge:
            found.bridges.append(bridge)
        if network["Name"] != "bridge":
            continue
        for entry in network["IPAM"]["Config"] or ():
            subnet = ipaddress.ip_network(entry["Subnet"], strict=False)
            if subnet.version == 4:
                found.bridge_address = f"{entry.get('Gateway') or subnet[1]}/{subnet.prefixlen}"


def add_listeners(found: Existing, listeners: t.Sequence[Listener]) -> None:
    """Containers on the host's network, and services of the host that a container may use."""
    holders = find_holders(listener.inode for listener in listeners)
    for listener in listeners:
        holder = holders.get(listener.inode)
        if holder and is_public(listener.address) and not holder.name.startswith(SYSTEM_LISTENERS):
            found.ports.setdefault(f"{listener.port}/tcp", holder.name)


def registries_of(client: Json) -> list[str]:
    names = set()
    for url in [*(client.get("auths") or ()), *(client.get("credHelpers") or ())]:
        names.add(url.rpartition("://")[2].partition("/")[0].replace("index.docker.io", "docker.io"))
    return sorted(names)


def read(platform_root: str) -> Existing:
    found = Existing(is_managed=os.path.exists(HOLD), packages=parse_packages(text_of("/var/lib/dpkg/status")))
    containers = engine_answer("/containers/json?all=1")
    add_containers(found, parsed(containers, []), platform_root)
    if found.is_managed:
        return found
    release, daemon = parse_os_release(text_of("/etc/os-release")), parsed(text_of(DAEMON), {})
    found.system = f"{release.get('ID')} {release.get('VERSION_ID')}"
    found.daemon_options = sorted(daemon)
    found.has_snap = os.path.exists("/snap/docker/current")
    found.has_dockerd = bool(shutil.which("dockerd"))
    found.in_swarm = parsed(engine_answer("/info"), {}).get("Swarm", {}).get("LocalNodeState") == "active"
    if not containers:
        # An engine that is stopped or removed has left its containers, and the next engine starts them.
        for path in glob.glob(f"{daemon.get('data-root', '/var/lib/docker')}/containers/*/config.v2.json"):
            stored = parsed(text_of(path), {})
            item = {"Id": stored.get("Name", path), "Labels": stored.get("Config", {}).get("Labels")}
            add_containers(found, [item], platform_root)
    if found.projects:
        found.registries = registries_of(parsed(text_of(CLIENT), {}))
        add_networks(found, parsed(engine_answer("/networks"), []))
        add_listeners(found, parse_listeners(text_of("/proc/net/tcp")) + parse_listeners(text_of("/proc/net/tcp6")))
    return found
