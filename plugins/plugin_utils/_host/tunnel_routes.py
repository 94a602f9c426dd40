# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which host's SSH connection leads to which address. module_utils/_base/tunnel.py uses the result.

Private to this collection.
"""

from __future__ import annotations

import hashlib
import ipaddress
import json
import os
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.module_utils._base import tunnel
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, write_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off, ssh
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import LOCAL_VIP, addresses, ipv4
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import run_directory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, managed_hosts


def is_public(address: str) -> bool:
    try:
        return ipaddress.ip_address(address).is_global
    except ValueError:
        return True


def routes_of(own: t.Mapping[str, str], shared: t.Iterable[str], edge: t.Sequence[str], ops: t.Sequence[str]) -> dict[str, list[str]]:
    """``own`` has each host's address, which is reached on that host itself. ``shared`` are the virtual addresses before the edge.

    A public one is asked directly, as its clients do: a connection through a host would end when that host reboots.
    """
    routes = {address: [host] for host, address in own.items()}
    # The virtual address of a single edge host may exist only there.
    through = list(edge) if len(edge) == 1 else list(dict.fromkeys([*ops, *edge]))
    for address in shared:
        if address == LOCAL_VIP and edge:
            routes.setdefault(address, list(edge))
        elif through and not is_public(address):
            routes.setdefault(address, through)
    return routes


def without(routes: t.Mapping[str, t.Sequence[str]], off: t.Container[str]) -> dict[str, list[str]]:
    """An address that is left without a host keeps its route, so that a connection to it fails at once."""
    return {address: [host for host in hosts if host not in off] for address, hosts in routes.items()}


def redirects_of(registry: str, own: t.Mapping[str, str], off: t.Container[str]) -> dict[str, str]:
    """``registry`` is platform_registry, and ``own`` has the address of each host of the group registry, in order."""
    present = [address for host, address in own.items() if host not in off]
    first = next(iter(own.values()), "")
    name, _colon, port = registry.partition(":")
    # A name for another address is the user's own load balancer.
    if not present or present[0] == first or ipv4(name) != first:
        return {}
    return {f"{first}:{port}": f"{present[0]}:{port}"}


def routes_file(inventory: Inventory, catalog: Catalog) -> str:
    """Written once a run, and again when the run finds that a host is off."""
    folder, off = os.path.join(run_directory(), "tunnel"), hosts_off.names()
    path = os.path.join(folder, f"routes-without-{len(off)}.json" if off else "routes.json")
    if os.path.exists(path):
        return path
    hostvars = inventory.variables["hostvars"]
    managed = list(managed_hosts(catalog, inventory.groups))
    # Without the tunnel, a run that lacks a host needs only the redirects.
    uses_ssh = not off or boolean(inventory.value("platform_ssh_tunnel", True), strict=False)
    hosts = []
    for name in hosts_off.present(managed) if uses_ssh else ():
        command = ssh.command(hostvars[name])
        sockets = os.path.expanduser(str(ssh.setting("control_path_dir", hostvars[name])))
        os.makedirs(sockets, 0o700, exist_ok=True)
        # The path of a socket has at most about 100 characters.
        key = hashlib.sha256(json.dumps([os.getcwd(), command]).encode()).hexdigest()[:10]
        hosts.append(tunnel.Host(name, command, os.path.join(sockets, f"t{key}"))._asdict())
    edge = [host for entry in catalog.values() if entry["kind"] == "edge" for host in entry["hosts"]]
    shared = [str(inventory.value(name, "")) for name in ("platform_vip", "platform_s3_address")]
    routes = routes_of(dict(zip(managed, addresses(managed, hostvars), strict=True)), shared, edge, inventory.groups.get("ops", ()))
    registries = list(inventory.groups.get("registry", ())) if off else []
    own = dict(zip(registries, addresses(registries, hostvars), strict=True))
    redirects = redirects_of(str(inventory.value("platform_registry", "")), own, off) if own else {}
    stored = {"hosts": hosts, "routes": without(routes, off) if uses_ssh else {}, "redirects": redirects}
    os.makedirs(folder, exist_ok=True)
    # Paths in the inventory's SSH options are relative to the project, and modules run in another directory.
    write_file(path, TreeFile("routes.json", json.dumps({**stored, "directory": os.getcwd()}).encode(), "0600"), None)
    return path


def environment_of(file: str) -> dict[str, str]:
    """Returns the variables with which the collection's modules use the tunnel, and no HTTP proxy."""
    known = tunnel.tunnel_of(file, os.getpid())
    direct = ["127.0.0.1", *known.routes, *(standby.partition(":")[0] for standby in known.redirects.values())]
    direct += filter(None, [os.environ.get("no_proxy") or os.environ.get("NO_PROXY")])
    return {tunnel.VARIABLE: file, "no_proxy": ",".join(direct), "NO_PROXY": ",".join(direct)}
