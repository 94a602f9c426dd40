# SPDX-License-Identifier: GPL-3.0-or-later
"""Every job template under the real ansible-runner, as far as it goes without hosts. tests/e2e/install runs them to their end."""

from __future__ import annotations

import re

import pytest
import yaml
from awx_answers import required
from awx_jobs import TEMPLATES, Awx
from plays import write_files
from projects import Machine

pytestmark = pytest.mark.servers

IMAGE = "127.0.0.1:1/image@sha256:" + "a" * 64
ANSWERS = {"plan_tier": {"tier": "redis"}, "restore_beside": {"restore_tier": "redis"}}
ANSWERS["restore"] = {"restore_tier": "redis", "restore_to": "newest"}
# They ask no host before they refuse, or have none in this project.
WITHOUT_HOST = {
    "alert_test": "No alert channel is set",
    "ca_rotation": "makes the first CA",
    "contract": "about the example API",
    "minio_grow": "The group minio has no host",
    "mongodb_finalize": "verified by a restore",
    "neo4j_rebuild": "FAILED",
    "postgresql_upgrade": "has no PostgreSQL",
    "prometheus": "no hosts matched",
    "remove_host": "ADDRESS_INVALID",
    "run_pipeline": "no hosts matched",
    "test_release": "cannot be had",
}
# Each job takes several seconds, and unit tests check all surveys.
COMMON = ("site", "rollback", "restore")
JOBS = [pytest.param(name, marks=() if name in COMMON else pytest.mark.rare) for name in TEMPLATES]
SSH = '#!/bin/sh\necho "$*" >> "$HOME/ssh.log"\necho "The stand-in of ssh reaches no host." >&2\nexit 255\n'


@pytest.fixture(scope="module")
def awx(tmp_path_factory: pytest.TempPathFactory) -> Awx:
    machine = Machine(tmp_path_factory.mktemp("jobs"))
    write_files(machine.home, {"bin/ssh": SSH})
    code, shown = machine.init(
        hosts="192.0.2.5", domain="shop.example.org", image=IMAGE, operations_networks="127.0.0.1", services="mongodb,redis,neo4j", lock_images=False
    )
    assert code == 0, shown
    password, hosts = machine.password_file, machine.project / "inventories/prod/hosts.yml"
    hosts.write_text(hosts.read_text().replace("192.0.2.5", "127.0.0.1"))
    shared = machine.project / "inventories/prod/group_vars/all"
    images = dict.fromkeys(("nginx", "haproxy", "keepalived", "mongodb", "redis", "neo4j"), IMAGE)
    # The CA's hosts would end every job in its first play.
    write_files(shared, {"main.yml": {**yaml.safe_load((shared / "main.yml").read_text()), "platform_state_hosts": [], "platform_images": images}})
    machine.succeed("ansible-playbook", "playbooks/secrets.yml", "-i", "inventories/prod", "-e", "secrets_singly=true")
    machine.commit(machine.project)
    return Awx(machine, "prod", password, "deploy")


@pytest.mark.parametrize("template", JOBS)
def test_a_job_accepts_its_survey_and_reaches_for_the_hosts(awx: Awx, template: str) -> None:
    log = awx.machine.home / "ssh.log"
    log.write_text("")
    _code, shown = awx.launch(template, **required(template) | ANSWERS.get(template, {}))
    assert not re.search(r"is undefined|Traceback|VARIABLE_|SECRET_|HOST_KEYS_UNCHECKED|Decryption failed|Unable to parse", shown), shown
    if template in WITHOUT_HOST and 'User="deploy"' not in log.read_text():
        assert WITHOUT_HOST[template] in shown, shown
    else:
        assert 'User="deploy"' in log.read_text() and set(re.findall(r"StrictHostKeyChecking=(\S+)", log.read_text())) == {"yes"}, shown


def test_validation_accepts_the_artifact_of_status(awx: Awx) -> None:
    awx.launch("status")
    assert list(awx.artifacts) == ["platform_status"]
    _code, shown = awx.launch("validate", validate_online="false", **awx.artifacts)
    assert "Validation:" in shown and "VARIABLE_" not in shown, shown
