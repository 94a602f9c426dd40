# SPDX-License-Identifier: GPL-3.0-or-later
"""A single node keeps its release unless its backup is complete. Scripts stand in for Docker and platform-backup."""

import time

import pytest
from plays import HERE, REPOSITORY, run_playbook, write_files

PLAY = {
    "hosts": "all",
    "gather_facts": False,
    "vars_files": [f"{REPOSITORY}/playbooks/vars/backup.yml", f"{REPOSITORY}/roles/rollout/vars/main.yml"],
    "tasks": [
        {"import_role": {"name": "novacorrente.platform.platform", "rolespec_validate": False}},
        {"set_fact": {"rollout_problems": []}},
        {"import_tasks": f"{REPOSITORY}/roles/minio/tasks/grow_check.yml"},
        {"include_role": {"name": "novacorrente.platform.minio", "tasks_from": "grow.yml", "rolespec_validate": False}},
        {"debug": {"msg": "{{ rollout_problems | join }} cleared={{ __minio_is_cleared is defined }}"}},
    ],
}
MADE = """echo '{"minio": {"kept": 1}}'"""


@pytest.mark.parametrize(
    ("bucket", "backup", "cause", "verbs"),
    [
        ("gold", MADE, "'gold/a' was written after the last backup", ["start", "stop"]),
    ],
)
def test_a_problem_ends_the_steps_on_all_hosts(tmp_path, bucket, backup, cause, verbs):
    hosts = {name: {**HERE, "platform_root": f"{tmp_path}/{name}", "minio_image": "m"} for name in ("old", "new")}
    groups = {"minio": {"hosts": hosts}, "backup": {"hosts": {"old": {}}}}
    manifest = {"buckets": {"gold": {}, "former": {}}, "discovered": {"gold": {}}, "to": time.time() - 60}
    files = {
        "hosts.json": {"all": {"children": groups, "vars": {"platform_name": "shop", "restore_confirm": "shop"}}},
        "play.yml": [PLAY],
        "old/minio/current/single-drive": f"{tmp_path}/old/minio/data\n",
        f"old/minio/data/{bucket}/a/xl.meta": "",
        "old/backup/sets/minio/manifest.json": manifest,
        "bin/platform-backup": f"#!/bin/sh\n[ $1 = run ] || exit 0\n{backup}\n",
        "bin/docker": f'#!/bin/sh\necho "$4" >>{tmp_path}/verbs\n',
    }
    write_files(tmp_path, files)
    _code, shown = run_playbook(tmp_path, tmp_path / "play.yml", "-v")
    reports = [line for line in shown.splitlines() if "cleared=False" in line]
    assert len(reports) == 2 and cause in "".join(reports), shown
    assert (tmp_path / "verbs").read_text().split() == verbs
    assert (tmp_path / "old/minio/current").exists() and not (tmp_path / "old/backup/recovery.json").exists()
