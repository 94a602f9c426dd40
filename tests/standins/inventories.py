# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of the released example inventories, and what validation says about them."""

from __future__ import annotations

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import typing as t

import yaml
from plays import REPOSITORY

PLAYBOOKS = pathlib.Path(sys.executable).with_name("ansible-playbook")
# prod and staging of c6f5911d. Users have copies of them, with or without apps.yml, which must keep working.
RELEASED = REPOSITORY / "tests/standins/released_inventories"
SECOND_NEO4J = {"prod": "data6", "staging": "data4"}


def hosts_on_roles(example: str) -> t.Any:
    """Its hosts.yml without apps.yml. The presets then keep two members of Neo4j equal."""
    hosts = yaml.safe_load((RELEASED / example / "hosts.yml").read_text(encoding="utf-8"))
    hosts["all"]["children"]["neo4j"]["hosts"][SECOND_NEO4J[example]] = {}
    del hosts["all"]["vars"]
    return hosts


def copy_example(example: str, path: pathlib.Path, on_roles: bool) -> None:
    shutil.copytree(RELEASED / example, path, ignore=shutil.ignore_patterns("pki", "vault.yml"))
    if on_roles:
        (path / "group_vars/all/apps.yml").unlink()
        (path / "hosts.yml").write_text(yaml.safe_dump(hosts_on_roles(example), sort_keys=False), encoding="utf-8")


class Inventory:
    """A copy of an example with a vault of its own, a key for the escrow, and an alert channel."""

    def __init__(self, directory: pathlib.Path, example: str = "prod", on_roles: bool = True) -> None:
        self.path = directory / example
        copy_example(example, self.path, on_roles)
        (self.path / "group_vars/all/escrow.yml").write_text("backup_escrow_recipient: age1example\n", encoding="utf-8")
        mail = "platform_alert_smtp_host: smtp.example.org\nplatform_alert_email_to: [ops@example.org]\n"
        (self.path / "group_vars/all/alerts.yml").write_text(mail, encoding="utf-8")
        self.password = directory / "password"
        self.password.write_text("a password of thirty characters\n", encoding="utf-8")

    def copy(self, directory: pathlib.Path, example: str = "prod", on_roles: bool = True) -> Inventory:
        other = Inventory(directory, example, on_roles)
        shutil.copy(self.path / "group_vars/all/vault.yml", other.path / "group_vars/all/vault.yml")
        return other

    def run(self, playbook: str, *arguments: str, timeout: int = 300) -> subprocess.CompletedProcess[str]:
        environment = {**os.environ, "PLATFORM_VAULT_PASSWORD_FILE": str(self.password), "ANSIBLE_NOCOLOR": "1", "ANSIBLE_CALLBACK_RESULT_FORMAT": "json"}
        command = [str(PLAYBOOKS), f"playbooks/{playbook}.yml", "-i", str(self.path), *arguments]
        return subprocess.run(command, cwd=REPOSITORY, env=environment, capture_output=True, text=True, timeout=timeout, check=False)

    def validate(self, *arguments: str, timeout: int = 300, **variables: t.Any) -> tuple[int, str]:
        done = self.run("validate", "-e", json.dumps({"validate_online": False, **variables}), *arguments, timeout=timeout)
        return done.returncode, done.stdout + done.stderr

    def change(self, name: str, edit: t.Callable[[t.Any], None]) -> None:
        path = self.path / name
        content = yaml.safe_load(path.read_text(encoding="utf-8"))
        edit(content)
        path.write_text(yaml.safe_dump(content), encoding="utf-8")


def found(output: str) -> set[str]:
    return set(re.findall(r"^(?:ERROR|WARNING) ([A-Z0-9_]+)", output, re.MULTILINE))
