# SPDX-License-Identifier: GPL-3.0-or-later
"""Freezes a release's own inventories/prod, with the vault, the CA and the escrow that its roles write.

Format 1 cannot run on one host. So its roles also write the files of its hosts here, with a Docker that does nothing.
"""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import subprocess
import typing as t

from packing import pack, recovery_key
from plays import LOCAL, PASSWORD, write_files

SETS = {"20261217T060000-a1b2": 900, "20261218T060000-c3d4": 1800}


def role(name: str, tasks: str = "main") -> dict[str, t.Any]:
    """The task that runs a file of a role."""
    options = {"name": f"novacorrente.platform.{name}", "tasks_from": tasks, "rolespec_validate": False}
    return {"ansible.builtin.include_role": options}


def rollout(name: str, token_seconds: int) -> dict[str, t.Any]:
    """The play with those steps of a rollout of the API that write to its hosts."""
    member = {"tier": "api", "root": "{{ platform_root }}"}
    steps = [{"state": "active"}, {"state": "retired"}, {"state": "proven", "set": name}]
    tasks = [role("api"), *({"novacorrente.platform.release": {**member, **step}} for step in steps)]
    return {"hosts": "api", "gather_facts": False, "vars": {"api_token_ttl": token_seconds}, "tasks": tasks}


def freeze(number: int, checkout: pathlib.Path) -> None:
    """Writes the part `clone`, and for format 1 also `host`."""
    inventory, hosts = checkout / "inventories/prod", checkout / "hosts"
    # Up to 0.4.0 it has thirteen hosts, and this file three.
    if (checkout / "inventories/small.yml").exists():
        shutil.copy(checkout / "inventories/small.yml", inventory / "hosts.yml")
        images = inventory / "group_vars/all/images.yml"
        images.write_text(images.read_text().replace("192.0.2.41:", "192.0.2.161:"))
    write_files(inventory, {"group_vars/all/own.yml": {"backup_escrow_recipient": recovery_key(checkout)}})
    plays = [{"hosts": "all", "gather_facts": False, "tasks": [role("tls")]}]
    plays += [rollout(*each) for each in SETS.items() if number == 1]
    folder = {"ansible.builtin.file": {"path": "{{ backup_directory }}/escrow", "state": "directory"}}
    plays += [{"hosts": "backup[0]", "gather_facts": False, "tasks": [folder, role("backup", "escrow")]}]
    write_files(checkout, {"vault-password": PASSWORD, "bin/docker": "#!/bin/sh\n", "play.json": plays})
    (checkout / "vault-password").chmod(0o600)

    here = {**LOCAL, "platform_root": f"{hosts}/{{{{ inventory_hostname }}}}/srv/platform"}
    here["backup_directory"] = str(checkout / "backup")
    environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    environment["PATH"] = f"{checkout}/bin:{os.environ['PATH']}"
    environment["PLATFORM_VAULT_PASSWORD_FILE"] = f"{checkout}/vault-password"

    def play(playbook: str, *options: str) -> None:
        command = ["ansible-playbook", playbook, "-i", str(inventory), "-e", json.dumps(here), *options]
        subprocess.run(command, cwd=checkout, env=environment, stdin=subprocess.DEVNULL, check=True)

    # Without the entries of apps.yml, the vault also gets the secrets of the example's roles.
    play("playbooks/secrets.yml", "-e", json.dumps({"platform_apps": {}}))
    play("play.json")

    pack(number, "clone", checkout, "inventories/prod", "backup/escrow", "vault-password", "recovery-key.txt")
    if number == 1:
        pack(number, "host", hosts, *sorted(os.listdir(hosts)))
