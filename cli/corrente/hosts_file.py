# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts other servers or hosts in the place of those in hosts.yml, and keeps the file's other bytes."""

from __future__ import annotations

import subprocess
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import managed_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import typed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.typed import Login
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.yaml_file import YamlFile
from corrente.yaml_splice import Document, value_at

MAIN_FILE = "group_vars/all/main.yml"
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

    def write(self, entries: t.Sequence[Entry]) -> None:
        """One for each host. None removes a key."""
        self.document()
        file = YamlFile(self.path)
        for name, entry in zip(self.names, entries, strict=True):
            for key, value in entry.items():
                file.set(["all", "hosts", name, key], value)
        file.save()

    def with_member(self, group: str, old: str, new: str) -> YamlFile:
        """Returns the unsaved file in which ``new`` has the place of a group's ``old`` host. Raises Failure."""
        file, keys = YamlFile(self.path), ["all", "children", group, "hosts"]
        if file.names(*keys) != [old]:
            advice = f"Put {new} in its place by hand, and run this again."
            raise Failure(f"{old} is not in the group {group} by {'.'.join(keys)} in {self.path}.", advice)
        file.set([*keys, new], {})
        file.set([*keys, old], None)
        return file

    def forget_key(self, login: Login) -> None:
        name = login.host if login.port in (0, 22) else f"[{login.host}]:{login.port}"
        subprocess.run(["ssh-keygen", "-R", name, "-f", self.known_hosts], capture_output=True, check=False)
        self.known_hosts.with_name(".known_hosts.old").unlink(missing_ok=True)
