# SPDX-License-Identifier: GPL-3.0-or-later
"""What playbooks say if a host answers and its member cannot be prepared. The hosts are this machine."""

import pytest
from plays import HERE, MARKED, run_playbook, write_files

DATA = {"tier": "volumes", "name": "web/files", "what": "the volume web/files", "keep": "volumes.files: /f"}
WEB = {"data_name": "web", "origin": "build .", "data": [DATA], "accounts": {}, "routes": [], "uses": [], "ports": []}


def write_inventory(home, groups, **variables):
    variables = {**HERE, "ansible_host": "127.0.0.1", "platform_root": str(home), "platform_name": "test", **variables}
    children = {group: {"hosts": dict.fromkeys(hosts, {})} for group, hosts in groups.items()}
    write_files(home, {"hosts.json": {"all": {"vars": variables, "children": children}}})


@pytest.mark.parametrize(
    ("running", "former"),
    [({"applications": {"apps": {"web": WEB}}}, "web"), ({}, "OLD_NAME")],
    ids=["the hosts were asked", "they were not"],
)
def test_the_plan_of_a_built_application_with_a_new_name(tmp_path, running, former):
    apps = {"shop": {"build": ".", "hosts": "app", "volumes": {"files": "/f"}}}
    images = {"app-web": f"127.0.0.1:1/app-web@sha256:{'0' * 64}"}
    write_inventory(tmp_path, {"app": ["node1"]}, platform_apps=apps, platform_images=images, validate_asked=running)
    code, shown = run_playbook(tmp_path, "playbooks/plan.yml")
    ending = shown.partition("TASK [End with an error")[2]
    assert code != 0 and f"corrente rename {former} shop" in ending and "did not answer" not in shown, shown
    assert ("the volume web/files" in ending) == bool(running)


def test_a_rollback_does_not_blame_a_host_whose_releases_cannot_be_read(tmp_path):
    write_inventory(tmp_path, {"redis": ["data1"], "ops": ["ops1"]}, validate_asked={"left_open": []})
    write_files(tmp_path, {"redis/releases/r/.record": "damaged", **MARKED})
    (tmp_path / "redis/current").symlink_to("releases/r")
    _code, shown = run_playbook(tmp_path, "playbooks/rollback.yml", "-e", "rollout_probe=false")
    assert "redis on data1 could not be prepared" in shown and "did not answer" not in shown, shown
