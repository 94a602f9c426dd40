# SPDX-License-Identifier: GPL-3.0-or-later
"""A frozen project and its hosts, for today's playbooks and commands.

They run without a network, and with the hosts' files in the place of this machine's. That needs root. Docker is a
program that does nothing.
"""

from __future__ import annotations

import json
import pathlib
import typing as t

import yaml
from frozen_formats import unpacked
from plays import LOCAL, REPOSITORY, write_files
from projects import Machine

ENTER = """#!/bin/sh -e
for place in srv etc var/lib usr/local; do
  mkdir -p "$HOME/host/$place" "$HOME/overlay/$place"
  mount -t overlay -o "lowerdir=/$place,upperdir=$HOME/host/$place,workdir=$HOME/overlay/$place" overlay "/$place"
done
mount -t tmpfs tmpfs /run
ip link set lo up
exec "$@"
"""


class Site:
    """``part`` is `project`, which `init` has written, or `clone`, which is an inventory in this repository."""

    def __init__(self, number: int, part: str, home: pathlib.Path) -> None:
        self.number, self.home, self.machine = number, home, Machine(home)
        self.inventory = self.machine.project / "inventories/prod"
        # The directory /srv/platform of the first host.
        self.root = home / "host/srv/platform"
        self.variables = dict(LOCAL)
        write_files(home, {"bin/enter": ENTER, "bin/docker": "#!/bin/sh\n"})
        if part == "clone":
            self.keys = unpacked(number, part, self.machine.project)
            self.password_file = self.keys / "vault-password"
            for name in ("ansible.cfg", "tools"):
                (self.machine.project / name).symlink_to(REPOSITORY / name)
        else:
            self.keys = unpacked(number, part, home)
            self.password_file = self.machine.password_file
        self.machine.environment["PLATFORM_VAULT_PASSWORD_FILE"] = str(self.password_file)
        if part == "project" or number == 1:
            unpacked(number, "host", home / "host")
        if part == "clone":
            # Each of three hosts has a directory.
            self.variables["platform_root"] = f"{home}/host/{{{{ inventory_hostname }}}}/srv/platform"
            self.root.parent.mkdir(parents=True)
            self.root.symlink_to(home / "host/node1/srv/platform")
        self.ca = (self.pki(self.inventory) / "ca.crt").read_bytes()

    @staticmethod
    def pki(inventory: pathlib.Path) -> pathlib.Path:
        """The one directory of the CA, in either of its places."""
        (found,) = [path for path in (inventory / "pki", inventory / ".platform/pki") if path.exists()]
        return found

    def run(self, *words: str | pathlib.Path) -> tuple[int, str]:
        """The exit code, and all that was shown."""
        return self.machine.run("unshare", "--mount", "--net", "enter", *words)

    def play(self, playbook: str, *words: str, environment: str = "prod", **variables: t.Any) -> tuple[int, str]:
        """The same for a playbook of the collection, with all that was shown on one line."""
        options = ["-i", f"inventories/{environment}", "-e", json.dumps({**self.variables, **variables}), *words]
        code, shown = self.run("ansible-playbook", f"novacorrente.platform.{playbook}", *options)
        return code, " ".join(shown.split())

    def read(self, name: str) -> t.Any:
        """A file of group_vars/all."""
        return yaml.safe_load((self.inventory / "group_vars/all" / name).read_text())
