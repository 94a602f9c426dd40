# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What follows from the facts of a project's hosts: their addresses, their size and their architecture. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import ipaddress
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._host import kernels
from ansible_collections.novacorrente.platform.plugins.module_utils._host.checks import OLD_CLIENT_SYSTEMS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ARCHITECTURES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import typed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.answers import Answers, InitError

# Interfaces of containers, virtual machines and VPNs.
VIRTUAL = ("lo", "docker", "br-", "veth", "virbr", "cni", "podman", "lxc", "lxd", "tun", "tap", "wg", "tailscale", "zt")
PRIVATE = [ipaddress.IPv4Network(network) for network in ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")]

# A host of 1 GiB has room for an application, but not for backups or monitoring as well.
LEAST_MIB_FOR_SERVICES = 1536
OLDER_MONGODB_SOURCE = f"docker.io/library/mongo:{kernels.OLDER_MONGODB}-jammy"


@dataclasses.dataclass(frozen=True)
class Facts:
    """As roles/init/files/host/facts.py prints them. ``ssh_address`` and ``ssh_port`` are where the connection arrived, after any NAT."""

    login: str
    machine: str
    cpus: int
    memory_mib: int
    ssh_address: str
    ssh_port: int
    interfaces: t.Mapping[str, str]
    system: str = ""
    has_containers: bool = False
    ipv6_interfaces: t.Sequence[str] = ()
    ssh_client: str = ""
    gateways: t.Sequence[str] = ()
    kernel: str = ""
    kernel_images: t.Sequence[str] = ()
    kernel_signature: str = ""

    @property
    def addresses(self) -> list[str]:
        """The usable ones, that of the connection first."""
        found = [self.ssh_address, *(address for name, address in self.interfaces.items() if not name.startswith(VIRTUAL))]
        return [address for address in dict.fromkeys(found) if typed.is_usable(address)]


def same_network(one: str, other: str, prefix: int) -> bool:
    return ipaddress.IPv4Address(one) in ipaddress.IPv4Network(f"{other}/{prefix}", strict=False)


def is_private(address: str) -> bool:
    return any(ipaddress.IPv4Address(address) in network for network in PRIVATE)


def platform_addresses(hosts: t.Sequence[Facts], vip: str) -> list[str]:
    """Where the hosts reach each other: in the virtual address's network, else in a private one that all have, else where SSH arrived."""
    networks = [(vip, 22)] if vip else []
    if len(hosts) > 1:
        networks += [(address, 16) for address in hosts[0].addresses if is_private(address)]
    for member, prefix in networks:
        inside = [[address for address in host.addresses if same_network(address, member, prefix)] for host in hosts]
        if all(inside) and len({found[0] for found in inside}) == len(hosts):
            return [found[0] for found in inside]
    return [host.addresses[0] for host in hosts]


def architecture_of(answers: Answers, hosts: t.Sequence[Facts]) -> str:
    """Raises InitError."""
    found = sorted({ARCHITECTURES.get(host.machine, host.machine) for host in hosts})
    if not found:
        return answers.architecture or "amd64"
    if len(found) > 1 or found[0] not in ARCHITECTURES.values():
        raise InitError(f"The hosts of init_hosts have the architecture {' and '.join(found)}. Accepted are hosts that are all amd64, or all arm64.")
    if answers.architecture not in ("", found[0]):
        raise InitError(f"init_architecture is {answers.architecture!r}. Accepted is {found[0]}, which the hosts have, or nothing.")
    return found[0]


def check_vip(answers: Answers, hosts: t.Sequence[Facts]) -> None:
    """Raises InitError if a host knows that the virtual address is taken."""
    for login, host in zip(answers.hosts, hosts, strict=False):
        taken = {host.ssh_client: f"the address from which you reach {login.host}"}
        taken.update(dict.fromkeys(host.gateways, f"a gateway of {login.host}"))
        taken.update(dict.fromkeys(host.addresses, f"an address of {login.host}"))
        if answers.vip and answers.vip in taken:
            accepted = f"a free IPv4 address in the network of the hosts, and this is {taken[answers.vip]}"
            raise InitError(f"init_vip is {answers.vip!r}. Accepted is {accepted}.")


def variables_of(answers: Answers, hosts: t.Sequence[Facts]) -> list[dict[str, str | int]]:
    entries = entries_of(answers.hosts, hosts, answers.vip)
    check_vip(answers, hosts)
    return entries


def entries_of(logins: t.Sequence[typed.Login], hosts: t.Sequence[Facts], vip: str) -> list[dict[str, str | int]]:
    """Each host's entry in hosts.yml. ``hosts`` is empty if they were not contacted. Raises InitError."""
    entries: list[dict[str, str | int]] = [{"ansible_host": login.host, **({"ansible_port": login.port} if login.port else {})} for login in logins]
    if not hosts:
        return entries
    for login, host in zip(logins, hosts, strict=True):
        if not host.addresses:
            raise InitError(f"{login.host} has no usable address. Accepted is a host with an IPv4 address outside {typed.CONTAINER_POOL}.")
    addresses = platform_addresses(hosts, vip)
    if len({*addresses, vip}) <= len(hosts):
        raise InitError(f"The hosts have the addresses {', '.join(addresses)}. Accepted are different ones, and an init_vip that none of them has.")
    for entry, host, address in zip(entries, hosts, addresses, strict=True):
        if address != entry["ansible_host"]:
            entry["platform_address"] = address
        if host.ssh_port != entry.get("ansible_port", 22):
            entry["host_ssh_port"] = host.ssh_port
        entry.update(platform_host_cpus=host.cpus, platform_host_memory_mib=host.memory_mib)
        if host.system in OLD_CLIENT_SYSTEMS:
            entry["host_pinned_clients"] = True
        if any(not name.startswith(VIRTUAL) for name in host.ipv6_interfaces):
            entry["platform_host_ipv6"] = True
    return entries


def kernel_against(host: Facts, mongodb_version: str) -> str:
    """The kernel that the host runs or boots next, if that MongoDB does not start on it."""
    for kernel in (host.kernel, kernels.newer_kernel(host.kernel, host.kernel_images)):
        if kernels.breaks_mongodb(kernel, mongodb_version, host.kernel_signature):
            return kernel
    return ""


def backup_sources(hosts: t.Sequence[Facts]) -> dict[str, str]:
    """The entries of registry_sources that backups need on these hosts."""
    return {"restic": "build:"} if any(host.system in OLD_CLIENT_SYSTEMS for host in hosts) else {}


def may_close_root(hosts: t.Sequence[Facts]) -> bool:
    """Root's login stays open on hosts that are in use, because the first deployment may still refuse them."""
    return not any(host.has_containers for host in hosts)


def fitted_to_systems(answers: Answers, hosts: t.Sequence[Facts]) -> Answers:
    """A source that the user has named stays."""
    sources = backup_sources(hosts) if answers.with_backups else {}
    chooses_mongodb = "mongodb" in answers.services and "mongodb" not in answers.sources
    if chooses_mongodb and any(kernel_against(host, kernels.NEW_MONGODB) for host in hosts):
        sources["mongodb"] = OLDER_MONGODB_SOURCE
        answers = dataclasses.replace(answers, mongodb_version=kernels.OLDER_MONGODB)
    return dataclasses.replace(answers, sources={**sources, **answers.sources}, closes_root=may_close_root(hosts))


def gets_backups(answers: Answers, hosts: t.Sequence[Facts]) -> bool:
    """They run on the last host. If it is small, they are left out unless a database or a bucket calls for them."""
    return bool(answers.services or answers.backup_url or not hosts or hosts[-1].memory_mib >= LEAST_MIB_FOR_SERVICES)


def gets_monitoring(hosts: t.Sequence[Facts]) -> bool:
    return len(hosts) != 1 or hosts[0].memory_mib >= LEAST_MIB_FOR_SERVICES
