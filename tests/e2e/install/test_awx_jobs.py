# SPDX-License-Identifier: GPL-3.0-or-later
"""Every job template under ansible-runner, each in a fresh directory, on a platform of one host with MongoDB and backups."""

from __future__ import annotations

import re

import pytest
import support
import user_project
from awx_jobs import TEMPLATES, Awx
from plays import write_files

pytestmark = pytest.mark.long


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> None:
    """The lab's own hosts are left alone."""


NAME = "platform-prod"
# In this order, after the first deployment. The drill's record has to reach mongodb_finalize by way of the host.
JOBS: list[tuple[str, dict[str, object]]] = [
    *((name, {}) for name in ("validate", "plan", "drift", "host", "tls", "docker", "registry", "prometheus", "backup_host", "certificates", "repair")),
    ("repair_lock", {"repair_lock": "20260101T000000-abcd"}),
    *((name, {"tier": "web"}) for name in ("plan_tier", "gate", "tier")),
    ("rolling_update", {"tier": "web", "greeting": "second"}),
    ("rollback", {"rollback_tier": "web"}),
    ("maintenance", {"maintenance_reboot": "false"}),
    ("backup", {}),
    ("status", {}),
    ("restore_drill", {}),
    ("mongodb_finalize", {"mongodb_finalize_confirm": NAME, "mongodb_finalize_burn_in": 1}),
    ("restore_beside", {"restore_tier": "mongodb"}),
    ("restore_beside", {"restore_end": "true"}),
    ("restore", {"restore_tier": "mongodb", "restore_to": "newest", "restore_confirm": NAME}),
    ("ca_rotation", {}),
    ("disaster_recovery", {"restore_confirm": NAME}),
]
# They are about the example application, which this platform does not have: they refuse, or find no host.
WITHOUT_SUBJECT = {"run_pipeline": {}, "contract": {"contract_confirm": NAME}, "neo4j_rebuild": {"neo4j_rebuild_member": "node1"}}


def test_every_template_runs_without_a_lasting_directory() -> None:
    with user_project.project("install-awx", 1) as project:
        machine, (address,) = project.machine, project.addresses
        project.init([address], "go-httpbin:2.17.1", services=["mongodb"])
        greeting = {"HTTPBIN_ENV_GREETING": "{{ greeting | default('first') }}"}
        project.edit("group_vars/all/apps.yml", lambda apps: apps["platform_apps"]["web"]["env"].update(greeting))
        # A job has no built images, so the registry is filled once from here.
        project.play()
        password = machine.home / ".config/novacorrente/platform/vault-password"
        project.run(
            "ansible-playbook", "playbooks/secrets.yml", "-i", "inventories/prod", "-e", "secrets_singly=true", PLATFORM_VAULT_PASSWORD_FILE=str(password)
        )
        awx = Awx(machine, "prod", password, "-u operator")

        failed = {}
        for template, answers in [("site", {}), *JOBS, *WITHOUT_SUBJECT.items()]:
            code, shown = awx.launch(template, **answers)
            write_files(support.OUTPUT, {f"install-awx-job-{awx.jobs}-{template}.log": shown})
            if (code != 0 and template not in WITHOUT_SUBJECT) or re.search("is undefined|Traceback", shown):
                failed[template] = shown[-1500:]
        assert failed == {}
        # The controller's copy of the CA is from before its rotation.
        before = project.ca_file().read_text()
        project.play("playbooks/drift.yml")
        status, body = project.ask(address, "/env")
        assert status == 200 and "first" in body and project.ca_file().read_text() != before
        assert set(TEMPLATES) - {"site", *dict(JOBS), *WITHOUT_SUBJECT} == set(), "these templates did not run"
