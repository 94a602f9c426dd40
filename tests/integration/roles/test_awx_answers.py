# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks that run with extra variables and inventories in the form that AWX writes."""

from __future__ import annotations

import json

from awx_answers import required
from awx_jobs import answered, extra_variables, synced
from plays import HERE, REPOSITORY, run_playbook, write_files
from projects import Machine

PLAYBOOKS = REPOSITORY / "playbooks"


def launch(home, template, answers):
    groups = {name: {"hosts": {"node1": {}}} for name in ("mongodb", "backup")}
    variables = {**HERE, "platform_root": str(home), "platform_name": "platform-prod", "mongodb_admin_password": "x"}
    # A restore has to read its logins, or Ansible may write them to a closed pipe.
    program = f"""#!/bin/sh
echo "$*" >> {home}/calls
[ "$1" != restore ] || cat > /dev/null
[ "$1" != reach ] || echo OUT_OF_REACH >&2
"""
    files = {
        "hosts.json": {"all": {"vars": variables, "children": groups}},
        "extravars": extra_variables({}, answered(template, required(template) | answers)),
        "backup/repositories/backup/config": "",
        "bin/platform-backup": program,
        "bin/systemctl": "#!/bin/sh\n",
        "bin/docker": "#!/bin/sh\nexit 1\n",
    }
    write_files(home, files)
    return run_playbook(home, f"playbooks/{template}.yml", "-e", f"@{home}/extravars")


def test_a_rebuild_checks_the_point_in_time_before_it_takes_the_lock(tmp_path):
    moment = "2020-01-01T00:00:00Z"
    code, shown = launch(tmp_path, "rebuild", {"restore_to": moment})
    assert code != 0 and f"restore_to is {moment}" in shown and "OUT_OF_REACH" in shown, shown
    assert not (tmp_path / "journal").exists()


APPS = """
platform_apps:
  web:
    image: registry.example.org/web:1
    hosts: app
    command: [serve, 1.10]
    env: {ZONE: "{{ lookup('file', inventory_dir ~ '/../../zone') }}", AREA: a}
"""


def test_a_job_reads_the_inventory_as_the_shell_does(tmp_path):
    machine, source = Machine(tmp_path), "inventories/prod/hosts.yml"
    seen = "{{ [platform_apps.web.env | list, platform_apps.web.env.ZONE, settings | list] | flatten | join(' ') }}"
    seen += " {{ lookup('novacorrente.platform._app', 'web').command | last }}"
    play = {"hosts": "{{ lookup('novacorrente.platform._hosts', 'managed') }}", "gather_facts": False}
    files = {
        source: {"all": {"vars": HERE, "children": {"app": {"hosts": {"node1": {"settings": {"z": 1, "a": 2}}}}}}},
        "inventories/prod/group_vars/all/apps.yml": APPS,
        "zone": "south",
        "play.yml": [{"import_playbook": f"{PLAYBOOKS}/internal/begin.yml"}, {**play, "tasks": [{"debug": {"msg": seen}}]}],
    }
    write_files(machine.project, files)
    write_files(tmp_path, {"job/bin/hosts": synced(machine, source)})
    words = ["play.yml", "-i", tmp_path / "job/bin/hosts", "-e", json.dumps({"platform_inventory_source": source})]
    assert "ZONE AREA south z a 1.10" in machine.succeed("ansible-playbook", *words, AWX_PRIVATE_DATA_DIR=str(tmp_path))


def test_a_job_has_the_order_of_the_project_s_hosts_and_its_tunnel_has_the_job_s_login(tmp_path):
    machine, source = Machine(tmp_path), "inventories/prod/hosts.yml"
    hosts = {name: {"ansible_host": f"127.0.0.{number}"} for number, name in enumerate("bca", 1)}
    groups = {"web": {"hosts": dict.fromkeys("cab")}, "data": {"hosts": dict.fromkeys("ac")}}
    inventory = {"all": {"hosts": hosts, "children": {**groups, "both": {"children": dict.fromkeys(groups)}}}}
    inventory["all"]["vars"] = {"platform_state_hosts": []}
    tunnel = "{{ (lookup('file', lookup('novacorrente.platform._hosts', 'tunnel')) | from_json).hosts[0].ssh }}"
    seen = {"copy": {"content": {"groups": "{{ groups | dict2items }}", "ssh": tunnel}, "dest": "{{ output }}"}}
    play = {"hosts": "{{ lookup('novacorrente.platform._hosts', 'managed') }}", "gather_facts": False}
    play["tasks"] = [{**seen, "delegate_to": "localhost", "run_once": True}]
    files = {source: json.dumps(inventory), "inventories/prod/.known_hosts": ""}
    write_files(machine.project, {**files, "play.yml": [{"import_playbook": f"{PLAYBOOKS}/internal/begin.yml"}, play]})
    write_files(tmp_path, {"job/bin/hosts": synced(machine, source)})
    machine.succeed("ansible-playbook", "play.yml", "-i", source, "-e", f"output={tmp_path}/shell.json")
    words = ["-i", tmp_path / "job/bin/hosts", "-u", "robot", "-e", f"platform_inventory_source={source}"]
    words += ["-e", f"output={tmp_path}/job.json"]
    machine.succeed("ansible-playbook", "play.yml", *words, AWX_PRIVATE_DATA_DIR=str(tmp_path))
    shell, job = (json.loads((tmp_path / name).read_text()) for name in ("shell.json", "job.json"))
    assert job["groups"] == shell["groups"]
    assert "-l robot" in " ".join(job["ssh"]) and "inventories/prod/.known_hosts" in " ".join(job["ssh"])
