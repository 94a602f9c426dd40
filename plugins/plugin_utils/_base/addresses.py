# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The IPv4 addresses of hosts. A DNS name is resolved once a run, on the controller.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import functools
import os
import re
import socket
import threading
import typing as t

from ansible.errors import AnsibleFilterError

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import run_directory, with_hostvars

NAME = re.compile(r"(?=.{1,253}$)(?:[A-Za-z0-9_-]{1,63}\.)*[A-Za-z][A-Za-z0-9_-]{0,62}\.?")


def ask_dns(name: str) -> str:
    """The name's address, or the name itself where it has none or several."""
    try:
        found = {str(row[4][0]) for row in socket.getaddrinfo(name, None, socket.AF_INET, socket.SOCK_STREAM)}
    except (OSError, UnicodeError):
        return name
    return found.pop() if len(found) == 1 else name


def resolved_within(name: str, seconds: float) -> set[str]:
    """All IPv4 addresses of a name. Empty if DNS does not answer in time."""
    found: set[str] = set()

    def ask() -> None:
        with contextlib.suppress(OSError, UnicodeError):
            found.update([str(row[4][0]) for row in socket.getaddrinfo(name, None, socket.AF_INET, socket.SOCK_STREAM)])

    thread = threading.Thread(target=ask, daemon=True)
    thread.start()
    thread.join(seconds)
    return set(found)


@functools.cache
def ipv4(address: str) -> str:
    """Anything but a DNS name is returned as it is. All tasks of a run get the first answer, which Ansible's temporary directory keeps as a link."""
    if not NAME.fullmatch(address):
        return address
    link = os.path.join(run_directory(), f"address-{address[:240]}")
    if not os.path.islink(link):
        with contextlib.suppress(FileExistsError):
            os.symlink(ask_dns(address), link)
    return os.readlink(link)


def addresses(hosts: t.Any, hostvars: t.Any) -> list[str]:
    """Return the address of each host, in order."""
    if isinstance(hosts, str) or not hasattr(hosts, "__iter__"):
        raise AnsibleFilterError(f"addresses expects a list of inventory host names, got {hosts!r}")
    result = []
    for host in hosts:
        try:
            variables = hostvars[host]
        except KeyError:
            raise AnsibleFilterError(f"addresses: {host!r} is not a host of this inventory") from None
        name = next((name for name in ("platform_address", "ansible_host") if name in variables), "")
        result.append(ipv4(str(variables[name] if name else host)))
    return result


@functools.lru_cache(maxsize=4)
def hostvars_of(loader: t.Any, sources: tuple[str, ...]) -> t.Any:
    return with_hostvars({"ansible_inventory_sources": list(sources)}, loader)["hostvars"]


def registry_of(variables: t.Mapping[str, t.Any], templar: t.Any, loader: t.Any, default: str) -> str:
    """Returns platform_registry. Its ``default`` is computed here, since each image would compile that template again.

    A variable that is read through `hostvars` has neither that default nor `hostvars` itself.
    """
    hosts = list(variables["groups"].get("registry", ()))[:1]
    if "platform_registry" not in variables and hosts == [variables.get("inventory_hostname")]:
        names = [name for name in ("platform_address", "ansible_host") if name in variables]
        own = {name: templar.template(variables[name]) for name in names}
        return f"{addresses(hosts, {hosts[0]: own})[0]}:5000"
    if "hostvars" not in variables:
        sources = variables.get("ansible_inventory_sources") or [variables["inventory_dir"]]
        variables = {**variables, "hostvars": hostvars_of(loader, tuple(sources))}
        templar = templar.copy_with_new_env(available_variables=variables)
    if variables.get("platform_registry", default) != default:
        return str(templar.template(variables["platform_registry"]))
    return "".join(f"{address}:5000" for address in addresses(hosts, variables["hostvars"]))


# The virtual address of edge hosts that have no free one. Each host holds it for itself, and nobody else reaches it.
LOCAL_VIP = "198.19.255.1"
