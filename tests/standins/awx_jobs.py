# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a job template as AWX does: by ansible-runner, in a fresh private data directory, with a generated inventory and a fact cache."""

from __future__ import annotations

import json
import pathlib
import shutil
import typing as t

from plays import REPOSITORY, write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.objects import survey
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import read_yaml

DATA = read_yaml(str(REPOSITORY / "roles/awx/vars/main.yml"))
TEMPLATES: dict[str, t.Any] = DATA["__awx_templates"]
# The version of execution-environment.yml.
RUNNER = ["ansible-runner"] if shutil.which("ansible-runner") else ["uv", "tool", "run", "--quiet", "ansible-runner==2.4.3"]
SCRIPT = '#!/bin/sh\n[ "$1" = --list ] && exec cat "$(dirname "$0")/.hosts.json"\necho {}\n'


class Awx:
    """``machine`` has the project, whose vault has its values encrypted one by one. ``password`` is the file with their password."""

    def __init__(self, machine: Machine, environment: str, password: pathlib.Path, *login: str) -> None:
        self.machine, self.password, self.login, self.jobs = machine, password, login, 0
        self.artifacts: dict[str, t.Any] = {}
        self.source = f"inventories/{environment}/hosts.yml"
        # AWX stores what ansible-inventory exports without the vault's password, and sorts the hosts.
        self.synced = machine.home / "synced.json"
        machine.succeed("ansible-inventory", "-i", self.source, "--list", "--export", "--output", self.synced, PLATFORM_VAULT_PASSWORD_FILE="/nowhere")

    def launch(self, template: str, **answers: t.Any) -> tuple[int, str]:
        """Questions that ``answers`` leaves out get their default, or are blank."""
        self.jobs += 1
        private, cache = self.machine.home / f"awx_{self.jobs}", self.machine.home / "fact_cache"
        shutil.copytree(self.machine.project, private / "project", ignore=shutil.ignore_patterns(".platform"))
        questions = survey(TEMPLATES[template], DATA["__awx_questions"])
        assert {each["variable"] for each in questions if each["required"] and each["default"] == ""} <= answers.keys()
        extra = {"awx_job_id": self.jobs, "awx_user_name": "admin", "tower_job_id": self.jobs, "platform_inventory_source": self.source}
        extra |= {each["variable"]: each["default"] for each in questions} | answers
        environment = {
            "AWX_PRIVATE_DATA_DIR": str(private),
            "JOB_ID": str(self.jobs),
            "ANSIBLE_HOST_KEY_CHECKING": "False",
            "ANSIBLE_INVENTORY_UNPARSED_FAILED": "True",
            "PLATFORM_VAULT_PASSWORD_FILE": "/nowhere",
        }
        files = {
            "inventory/hosts": SCRIPT,
            "inventory/.hosts.json": self.synced.read_text(encoding="utf-8"),
            "env/extravars": extra,
            "env/envvars": environment,
            "env/settings": {"fact_cache_type": "jsonfile", "fact_cache": str(cache)},
            "env/cmdline": " ".join([f"--vault-id platform@{self.password}", *self.login]),
        }
        write_files(private, files)
        (private / "inventory/hosts").chmod(0o755)
        playbook = f"playbooks/{TEMPLATES[template].get('playbook', template)}.yml"
        code, shown = self.machine.run(*RUNNER, "run", private, "--playbook", playbook, "--inventory", private / "inventory/hosts", timeout=1800)
        stats = [json.loads(path.read_text(encoding="utf-8")) for path in private.glob("artifacts/*/job_events/*.json")]
        self.artifacts = next((event["event_data"].get("artifact_data", {}) for event in stats if event["event"] == "playbook_on_stats"), {})
        shutil.rmtree(private)
        return code, shown
