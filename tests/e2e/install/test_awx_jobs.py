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
    ("audit", {}),
    ("waf_exclusions", {}),
    # It finds no host.
    ("run_pipeline", {}),
    ("restore_drill", {}),
    ("mongodb_finalize", {"mongodb_finalize_confirm": NAME, "mongodb_finalize_burn_in": 1}),
    ("restore_beside", {"restore_tier": "mongodb"}),
    ("restore_beside", {"restore_end": "true"}),
    ("restore", {"restore_tier": "mongodb", "restore_to": "newest", "restore_confirm": NAME}),
    ("ca_rotation", {}),
    ("stop", {"stop_tier": "mongodb", "stop_confirm": NAME}),
    ("rebuild", {"restore_tier": "mongodb", "restore_confirm": NAME}),
    ("disaster_recovery", {"restore_confirm": NAME}),
]
# This platform has no example application, no host to spare and no database of advisories. So these refuse, and say why.
WITHOUT_SUBJECT: dict[str, tuple[dict[str, object], str]] = {
    "contract": ({"contract_confirm": NAME}, "example API"),
    "db_import": ({"db_import_app": "web", "db_import_file": "/var/tmp/web.dump", "db_import_confirm": NAME}, "has no file"),
    "neo4j_rebuild": ({"neo4j_rebuild_member": "node1"}, "Nothing was changed"),
    "postgresql_upgrade": ({"postgresql_upgrade_to": "18"}, "has no PostgreSQL"),
    "remove_host": ({"remove_host": "node1"}, "still in the groups"),
    "scan_images": ({}, "database"),
}


def test_every_template_runs_without_a_lasting_directory() -> None:
    with user_project.project("install-awx", 1) as project:
        machine, (address,) = project.machine, project.addresses
        project.init([address], "go-httpbin:2.17.1", services=["mongodb"])
        greeting = {"HTTPBIN_ENV_GREETING": "{{ greeting | default('first') }}"}
        project.edit("group_vars/all/apps.yml", lambda apps: apps["platform_apps"]["web"]["env"].update(greeting))
        exceptions = [{"check": "lynis *-*", "reason": "A container has the kernel, the resolver and the packages that it was given."}]
        project.edit("group_vars/all/main.yml", lambda settings: settings.update(host_audit_exceptions=exceptions, image_scan_update_database=False))
        # A job has no built images, so the registry is filled once from here.
        project.play()
        password = machine.home / ".config/novacorrente/platform/vault-password"
        project.run(
            "ansible-playbook", "playbooks/secrets.yml", "-i", "inventories/prod", "-e", "secrets_singly=true", PLATFORM_VAULT_PASSWORD_FILE=str(password)
        )
        awx = Awx(machine, "prod", password, "-u operator")

        failed = {}
        for template, answers in [("site", {}), *JOBS, *((name, answers) for name, (answers, _reason) in WITHOUT_SUBJECT.items())]:
            code, shown = awx.launch(template, **answers)
            write_files(support.OUTPUT, {f"install-awx-job-{awx.jobs}-{template}.log": shown})
            expected = code != 0 and WITHOUT_SUBJECT[template][1] in " ".join(shown.split()) if template in WITHOUT_SUBJECT else code == 0
            print(f"{template}: exit code {code}")
            if not expected or re.search("is undefined|Traceback", shown):
                failed[template] = shown[-1500:]
        assert failed == {}
        # The controller's copy of the CA is from before its rotation.
        before = project.ca_file().read_text()
        project.play("playbooks/drift.yml")
        status, body = project.ask(address, "/env")
        assert status == 200 and "first" in body and project.ca_file().read_text() != before
        assert set(TEMPLATES) - {"site", *dict(JOBS), *WITHOUT_SUBJECT} == set(), "these templates did not run"
