# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of the example inventories, and what validation says about them."""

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
from owner_system import IMAGES, copy_with_answers, reference
from plays import REPOSITORY, write_files

PLAYBOOKS = pathlib.Path(sys.executable).with_name("ansible-playbook")
# With those of central logs and traces.
LOCKED = IMAGES | {name: reference(name) for name in ("logsearch", "tracestore", "tracereceiver")}


def copy_example(folder: pathlib.Path, example: str = "prod", hosts: str = "") -> pathlib.Path:
    """Copy an inventory of the checkout, fill in its placeholders, and lock its images as a first run does."""
    path = copy_with_answers(folder, example, hosts)
    write_files(path, {"group_vars/all/images.yml": {"platform_images": LOCKED}})
    return path


class Inventory:
    """A copy of an example with a vault of its own, a key for the escrow, and an alert channel."""

    def __init__(self, directory: pathlib.Path, example: str = "prod") -> None:
        self.path = copy_example(directory, example)
        (self.path / "group_vars/all/escrow.yml").write_text("backup_escrow_recipient: age1example\n", encoding="utf-8")
        mail = "platform_alert_smtp_host: smtp.example.org\nplatform_alert_email_to: [ops@example.org]\n"
        (self.path / "group_vars/all/alerts.yml").write_text(mail, encoding="utf-8")
        self.password = directory / "password"
        self.password.write_text("a password of thirty characters\n", encoding="utf-8")

    def copy(self, directory: pathlib.Path, example: str = "prod") -> Inventory:
        other = Inventory(directory, example)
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
