# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host of the lab is, and which hosts have to be removed, created or started. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import hashlib
import json
import typing as t

LAB = "novacorrente_lab"
HOST = "novacorrente_lab_host"
CHECKOUT = "novacorrente_lab_checkout"
SPECIFICATION = "novacorrente_lab_specification"
NETWORK = "novacorrente_lab_network"

STOP_SECONDS = 60
DROPPED_CAPABILITY = "SYS_RESOURCE"
UNCONFINED = ("seccomp=unconfined", "apparmor=unconfined")
TMPFS = {"/run": "exec,mode=755", "/run/lock": "", "/tmp": "exec,mode=1777"}
VOLUMES = ("/var/lib/docker", "/var/lib/containerd", "/srv")
# On a machine with cgroup v1, systemd needs the machine's hierarchy and has to be told to accept it.
CGROUP_MOUNT = "/sys/fs/cgroup:/sys/fs/cgroup:rw"
LEGACY_SYSTEMD = "SYSTEMD_PROC_CMDLINE=systemd.unified_cgroup_hierarchy=0 SYSTEMD_CGROUP_ENABLE_LEGACY_FORCE=1"

# An entry of the engine's list of containers or of networks.
Listed = t.Mapping[str, t.Any]


@dataclasses.dataclass(frozen=True)
class Lab:
    """``hosts`` has the last number of each address. ``identity`` changes with the lab's key and secrets."""

    name: str
    hosts: t.Mapping[str, int]
    add_only: bool
    image: str
    subnet: str
    bridge: str
    checkout: str
    identity: str
    authorized_key: str

    @property
    def network(self) -> str:
        """The label of a network that is as described."""
        return f"{self.subnet} {self.bridge}"

    def address(self, number: int) -> str:
        return f"{self.subnet.removesuffix('.0/24')}.{number}"

    def container(self, host: str) -> str:
        return f"{self.name}-{host}"


@dataclasses.dataclass(frozen=True)
class Machine:
    """What the engine tells about the hosts' image and itself."""

    image_id: str
    has_cgroup_v2: bool


@dataclasses.dataclass(frozen=True)
class Plan:
    """``remove`` has names of containers, and the others have names of hosts."""

    remove: list[str]
    create: list[str]
    start: list[str]


def run_options(lab: Lab, machine: Machine) -> list[str]:
    """The settings of `create_arguments` as options of `docker run`. The labels of existing hosts hash this form."""
    options = [f"--stop-timeout={STOP_SECONDS}", "--cap-add=ALL", f"--cap-drop={DROPPED_CAPABILITY}"]
    options += [f"--security-opt={option}" for option in (*UNCONFINED, "systempaths=unconfined")]
    options += [f"--tmpfs={path}:{flags}" if flags else f"--tmpfs={path}" for path, flags in TMPFS.items()]
    options += [f"--volume={path}" for path in VOLUMES]
    options.append(f"--env=LAB_AUTHORIZED_KEY={lab.authorized_key}")
    if machine.has_cgroup_v2:
        return [*options, "--cgroupns=private"]
    return [*options, "--cgroupns=host", f"--volume={CGROUP_MOUNT}", f"--env={LEGACY_SYSTEMD}"]


def specification(lab: Lab, machine: Machine) -> str:
    """A host with another one is recreated."""
    options = {"image": machine.image_id, "network": lab.network, "argv": run_options(lab, machine)}
    described = {"checkout": lab.checkout, "id": lab.identity, "options": options}
    return hashlib.sha256(json.dumps(described, sort_keys=True).encode()).hexdigest()


def create_arguments(lab: Lab, machine: Machine, host: str) -> dict[str, t.Any]:
    """For the client's create_container."""
    environment = [f"LAB_AUTHORIZED_KEY={lab.authorized_key}"]
    host_config = {
        "NetworkMode": lab.name,
        "CapAdd": ["ALL"],
        "CapDrop": [f"CAP_{DROPPED_CAPABILITY}"],
        "SecurityOpt": list(UNCONFINED),
        # These two are what systempaths=unconfined means.
        "MaskedPaths": [],
        "ReadonlyPaths": [],
        "Tmpfs": TMPFS,
        "CgroupnsMode": "private",
    }
    if not machine.has_cgroup_v2:
        host_config.update(CgroupnsMode="host", Binds=[CGROUP_MOUNT])
        environment.append(LEGACY_SYSTEMD)
    endpoint = {"IPAMConfig": {"IPv4Address": lab.address(lab.hosts[host])}, "Aliases": [host]}
    return {
        "image": lab.image,
        "name": lab.container(host),
        "hostname": host,
        "detach": True,
        "environment": environment,
        "volumes": list(VOLUMES),
        "stop_timeout": STOP_SECONDS,
        "labels": {LAB: lab.name, HOST: host, CHECKOUT: lab.checkout, SPECIFICATION: specification(lab, machine)},
        "host_config": host_config,
        "networking_config": {"EndpointsConfig": {lab.name: endpoint}},
    }


def name_of(container: Listed) -> str:
    return str(container["Names"][0]).removeprefix("/")


def plan(lab: Lab, wanted: str, containers: t.Iterable[Listed]) -> Plan:
    """``wanted`` is the hosts' specification, and ``containers`` are those with the lab's label."""
    remove, start, kept = [], [], set()
    for container in containers:
        host = container["Labels"].get(HOST)
        if host in lab.hosts and container["Labels"].get(SPECIFICATION) == wanted:
            kept.add(host)
            if container["State"] != "running":
                start.append(host)
        elif host in lab.hosts or not lab.add_only:
            remove.append(name_of(container))
    return Plan(sorted(remove), sorted(lab.hosts.keys() - kept), sorted(start))


def has_network(lab: Lab, networks: t.Iterable[Listed]) -> bool:
    for network in networks:
        labels = network["Labels"] or {}
        if network["Name"] == lab.name and LAB in labels and labels.get(NETWORK) == lab.network:
            return True
    return False


def conflicts(lab: Lab, routes: t.Iterable[str]) -> list[str]:
    """Those ``routes`` of this machine into the lab's subnet that belong to another network."""
    found = []
    for route in routes:
        if not route.startswith(("default", "blackhole")) and f" dev {lab.bridge} " not in route:
            found.append(route.strip())
    return list(dict.fromkeys(found))
