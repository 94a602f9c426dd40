# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts other servers in the place of the hosts in hosts.yml, and keeps the file's other bytes."""

from __future__ import annotations

import subprocess
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, write_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ARCHITECTURES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ssh
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import LOCAL_VIP
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import managed_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import first_login, machines, typed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.answers import InitError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.typed import Login
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.yaml_splice import CannotEdit, Document, value_at
from corrente.yaml_tree import tagged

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
Entry = t.Mapping[str, t.Any]


def logins_in(text: str, what: str, count: int) -> list[Login]:
    try:
        found = typed.logins(text)
    except ValueError as error:
        raise Failure(f"{what} is {text!r}.", f"Accepted is {error}.") from None
    if len(found) != count:
        raise Failure(f"{what} is {text!r}.", f"Accepted is one server for each host in hosts.yml, which has {count}.")
    return found


def place_of(login: Login) -> str:
    return login.host if login.port in (0, 22) else f"{login.host}:{login.port}"


class HostsFile:
    def __init__(self, inventory: Inventory) -> None:
        self.inventory, self.path = inventory, (inventory.project.directory / "hosts.yml").resolve()
        self.known_hosts = inventory.project.directory / ".known_hosts"
        self.names = list(managed_hosts(inventory.catalog, inventory.groups))

    def login_of(self, name: str) -> Login:
        return Login(
            self.inventory.value("ansible_host", name, name), "", int(self.inventory.value("ansible_port", 0, name))
        )

    def document(self) -> Document:
        """Raises Failure unless the file decides the addresses."""
        document = Document(self.path.read_bytes().decode("utf-8-sig") if self.path.exists() else "")
        for name in self.names:
            written = value_at(document.value, ["all", "hosts", name, "ansible_host"])
            if getattr(written, "text", None) != self.login_of(name).host:
                advice = "Write it there as `corrente init` does, or change it by hand and run the playbook."
                raise Failure(f"The address of {name} does not come from all.hosts in {self.path}.", advice)
        return document

    def prepare(self, logins: t.Sequence[Login]) -> list[Entry]:
        """Returns the servers' entries. A root login creates the project's user, as in `init`."""
        self.document()
        inventory, keys, found = self.inventory, str(self.known_hosts), []
        user = inventory.value("ansible_user", host=self.names[0]) or ssh.setting("remote_user", {}) or ""
        wanted, vip = inventory.value("registry_architecture"), inventory.value("platform_vip", "")
        try:
            for login in logins:
                if login.user not in ("", user, *(["root"] if user else [])):
                    raise InitError(f"The login is {login.user}. Accepted is root, or the project's user {user}.")
                found.append(first_login.inspect(login, user, login.user == "root", keys))
                if wanted not in (None, ARCHITECTURES.get(found[-1].machine)):
                    raise InitError(
                        f"{login.host} is {found[-1].machine}. Accepted is {wanted}, as the project's images."
                    )
                if found[-1].login == "root":
                    first_login.create_user(login, user, keys)
            entries = machines.entries_of(logins, found, "" if vip == LOCAL_VIP else vip)
        except InitError as error:
            raise Failure(
                "\n".join(error.args).replace("init_hosts", "the address"), "hosts.yml is unchanged."
            ) from None
        return [{**dict.fromkeys(KEYS), **entry} for entry in entries]

    def write(self, entries: t.Sequence[Entry]) -> None:
        """One for each host. None removes a key."""
        document = self.document()
        for name, entry in zip(self.names, entries, strict=True):
            for key, value in entry.items():
                try:
                    document = Document(
                        document.changed(["all", "hosts", name, key], None if value is None else tagged(value))
                    )
                except CannotEdit as reason:
                    raise Failure(f"{key} of {name} in {self.path} cannot be edited: {reason}.") from None
        write_file(str(self.path), TreeFile(self.path.name, document.text.encode(), "0644"), None)

    def forget_key(self, login: Login) -> None:
        name = login.host if login.port in (0, 22) else f"[{login.host}]:{login.port}"
        subprocess.run(["ssh-keygen", "-R", name, "-f", self.known_hosts], capture_output=True, check=False)
        self.known_hosts.with_name(".known_hosts.old").unlink(missing_ok=True)
