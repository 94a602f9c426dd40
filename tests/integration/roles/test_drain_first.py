# SPDX-License-Identifier: GPL-3.0-or-later
"""A worker with drain_first, around a host's maintenance. Both hosts are this machine, with a stand-in for docker."""

import json
import re
import sys

import pytest
from plays import HERE, run_playbook, write_files

LABELS = "com.docker.compose.project=jobs,com.docker.compose.service=app,novacorrente.tier=jobs,novacorrente.release=r1"
ROW = json.dumps({"Names": "jobs-app-1", "State": "running", "Status": "Up", "Labels": LABELS})
# On `ill` a worker runs that is not healthy.
DOCKER = f"""#!/bin/sh
echo "$WORKER: $*" >> "$(dirname "$0")/../calls"
case "$WORKER $*" in
"ill ps --quiet"*) ;;
*" ps --all "*) echo '{ROW}' ;;
*" ps "*) echo 9f ;;
esac
"""
# By name: the host, the file of tasks, and further variables.
CASES = {
    "the last one": ("well", "drain_worker", {}),
    "one of two": ("ill", "drain_worker", {}),
    "back": ("ill", "undrain_worker", {}),
    "forced": ("well", "drain_worker", {"rollout_policy": "forced"}),
}


@pytest.fixture(scope="module")
def asked(tmp_path_factory):
    """By case, what it failed with, and what docker was told to do."""
    home = tmp_path_factory.mktemp("workers")
    hosts, plays = {}, []
    for name in ("well", "ill"):
        hosts[name] = {**HERE, "ansible_python_interpreter": f"{home}/bin/{name}", "platform_root": f"{home}/{name}"}
        python = f'#!/bin/sh\nWORKER={name} exec {sys.executable} "$@"\n'
        write_files(home, {f"bin/{name}": python, f"{name}/jobs/current/compose.yml": ""})
    for name, (host, tasks_from, variables) in CASES.items():
        role = {"name": "novacorrente.platform.app", "tasks_from": f"{tasks_from}.yml", "rolespec_validate": False}
        failed = {"ansible.builtin.debug": {"msg": "FAILED {{ ansible_failed_result.msg }}"}}
        begin = {"ansible.builtin.raw": f"echo 'case {name}' >> {home}/calls"}
        tasks = [begin, {"block": [{"ansible.builtin.include_role": role}], "rescue": [failed]}]
        play = {"name": name, "hosts": host, "gather_facts": False}
        plays.append({**play, "vars": {"tier": "jobs", **variables}, "tasks": tasks})
    apps = {"jobs": {"image": "example.org/jobs:1", "hosts": "app", "drain_first": True}}
    inventory = {"all": {"vars": {"platform_apps": apps}, "children": {"app": {"hosts": hosts}}}}
    write_files(home, {"bin/docker": DOCKER, "hosts.json": inventory, "play.json": plays})
    code, shown = run_playbook(home, home / "play.json")
    assert code == 0, shown
    calls = dict(re.findall(r"(?ms)^case (.*?)\n(.*?)(?=^case |\Z)", (home / "calls").read_text()))
    said = dict(re.findall(r"(?ms)^PLAY \[(.*?)\] \**\n(.*?)(?=^PLAY )", shown))
    found = {}
    for name in CASES:
        changes = [call for call in calls[name].splitlines() if not re.search(r": (ps|inspect) ", call)]
        found[name] = "".join(re.findall(r'"FAILED (.*)"', said[name])), changes
    return found


def test_a_worker_has_its_own_time_to_stop_and_is_started_again(asked):
    assert asked["one of two"] == ("", ["ill: stop jobs-app-1"])
    assert asked["back"] == ("", ["ill: start jobs-app-1"])


def test_the_last_healthy_worker_stays(asked):
    why, calls = asked["the last one"]
    assert "Bring back ill first" in why and not calls
    assert asked["forced"] == ("", ["well: stop jobs-app-1"])
