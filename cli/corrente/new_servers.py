# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepares the servers of `move`, `recover` and `grow`, with the checks and the steps of `init`."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._host import kernels
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ARCHITECTURES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ssh
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import LOCAL_VIP
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.images import mongodb_version
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import first_login, machines
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.answers import InitError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.machines import Facts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.typed import Login
from corrente.errors import Failure
from corrente.hosts_file import MAIN_FILE, Entry, HostsFile
from corrente.inventory import Inventory
from corrente.yaml_file import YamlFile

# What `init` writes about a server.
KEYS = (
    "ansible_host",
    "ansible_port",
    "platform_address",
    "host_ssh_port",
    "platform_host_cpus",
    "platform_host_memory_mib",
    "platform_host_ipv6",
)


def check_fit(inventory: Inventory, login: Login, host: Facts) -> None:
    """Raises InitError if the server cannot run what the project has."""
    wanted = inventory.value("registry_architecture")
    if wanted not in (None, ARCHITECTURES.get(host.machine)):
        raise InitError(f"{login.host} is {host.machine}. Accepted is {wanted}, as the project's images.")
    for member in inventory.groups.get("mongodb", [])[:1]:
        version = mongodb_version(functools.partial(inventory.value, host=member), kernels.DEFAULT_MONGODB)
        if kernel := machines.kernel_against(host, version):
            cause = f"{login.host} has kernel {kernel}, on which MongoDB {version} does not start (mongodb_version)."
            advice = kernels.image_advice(kernel, host.kernel_signature)
            raise InitError(f"{cause} {advice or f'Accepted is {kernels.ACCEPTED}.'}")


def add_sources(inventory: Inventory, hosts: t.Sequence[Facts], locks_images: bool) -> None:
    """Names the images that these servers need in main.yml. Raises InitError if a deployment has to build them."""
    members = inventory.groups.get("backup")
    if not members or inventory.value("backup_programs_image", "", members[0], "backup"):
        return
    main, named = YamlFile(inventory.project.directory / MAIN_FILE), inventory.value("registry_sources", {})
    for name, source in machines.backup_sources(hosts).items():
        cause = f"Backups on the new server's system need the image {name}."
        if name not in named and "registry_sources" not in main.names():
            raise InitError(f'{cause} Add `{name}: "{source}"` to registry_sources, and run this again.')
        if name not in named:
            main.set(["registry_sources", name], source)
            main.save()
        if not locks_images:
            deploy = inventory.project.command("deploy")
            raise InitError(f"{cause} registry_sources has it now. Run {deploy}, and then this command again.")


def entries_of(inventory: Inventory, logins: t.Sequence[Login], hosts: t.Sequence[Facts], near: str) -> list[Entry]:
    if near:
        entries = [machines.entries_of([login], [host], near)[0] for login, host in zip(logins, hosts, strict=True)]
    else:
        vip = inventory.value("platform_vip", "")
        entries = machines.entries_of(logins, hosts, "" if vip == LOCAL_VIP else vip)
    return [{**dict.fromkeys(KEYS), **entry} for entry in entries]


def user_of(file: HostsFile) -> str:
    return str(file.inventory.value("ansible_user", host=file.names[0]) or ssh.setting("remote_user", {}) or "")


@contextlib.contextmanager
def refusals_explained() -> t.Iterator[None]:
    try:
        yield
    except InitError as error:
        cause = "\n".join(error.args).replace("Accepted in init_hosts", "Accepted").replace("init_hosts", "the address")
        raise Failure(cause, "hosts.yml is unchanged.") from None


def prepare(file: HostsFile, logins: t.Sequence[Login], near: str = "", locks_images: bool = False) -> list[Entry]:
    """Returns the servers' entries. Any other login than the project's user creates that user, once all are checked.

    Servers that join a host take their address in the network of the one that it has, which is ``near``.
    """
    file.document()
    inventory, keys, user = file.inventory, str(file.known_hosts), user_of(file)
    others = {login.user for login in logins} - {"", user}
    with refusals_explained():
        if others and not user:
            raise InitError(f"The login is {min(others)}. Accepted is no user, as the project names none.")
        # As in `init`, a user that is named once counts for all servers.
        logins = [dataclasses.replace(login, user=min(others)) for login in logins] if others else logins
        hosts = [first_login.inspect(login, user, bool(others), keys) for login in logins]
        for login, host in zip(logins, hosts, strict=True):
            check_fit(inventory, login, host)
        entries = entries_of(inventory, logins, hosts, near)
        add_sources(inventory, hosts, locks_images)
        if others:
            first_login.admit(logins, hosts, user, keys, others == {"root"} and machines.may_close_root(hosts))
    return entries


def entry_of_former(file: HostsFile, login: Login) -> Entry:
    """For a server that runs the platform already, and so needs no check."""
    with refusals_explained():
        host = first_login.inspect(login, user_of(file), False, str(file.known_hosts))
        return entries_of(file.inventory, [login], [host], "")[0]
