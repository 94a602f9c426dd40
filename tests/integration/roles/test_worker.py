# SPDX-License-Identifier: GPL-3.0-or-later
"""What a rollout asks of a worker, as ansible-playbook runs it. Both hosts are this machine, with a command line in the place of docker's."""

from __future__ import annotations

import json
import re
import sys
import typing as t

import pytest
from plays import HERE, run_playbook, write_files

LABELS = "com.docker.compose.project=worker,com.docker.compose.service=worker,novacorrente.tier=worker,novacorrente.release=r1"
ROW = json.dumps({"Names": "worker-worker-1", "State": "running", "Status": "Up", "Labels": LABELS})
# On `ill` a worker runs that is not healthy and does no job.
DOCKER = f"""#!/bin/sh
echo "$WORKER: $*" >> "$(dirname "$0")/../calls"
case "$WORKER $*" in
"ill ps --quiet"*) ;;
*" ps --all "*) echo '{ROW}' ;;
*" ps "*) echo 9f ;;
"ill compose run"*) echo 'pipeline: cannot write s3://bronze' >&2; exit 1 ;;
esac
"""
# By name: the host, the file of tasks, and what the rollout knows.
CASES: dict[str, tuple[str, str, dict[str, t.Any]]] = {
    "the last one": ("well", "drain", {}),
    "replaced": ("well", "drain", {"platform_release": {"starts_first": True}}),
    "one of two": ("ill", "drain", {}),
    "back": ("ill", "undrain", {}),
    "forced": ("well", "drain", {"rollout_policy": "forced"}),
    "works": ("well", "trial", {}),
    "works not": ("ill", "trial", {}),
}


@pytest.fixture(scope="module")
def asked(tmp_path_factory: pytest.TempPathFactory) -> dict[str, tuple[str, list[str]]]:
    """By case, what it failed with, and what docker was told to do."""
    home = tmp_path_factory.mktemp("workers")
    hosts, plays = {}, []
    for name in ("well", "ill"):
        hosts[name] = {**HERE, "ansible_python_interpreter": f"{home}/bin/{name}", "platform_root": f"{home}/{name}"}
        write_files(home, {f"bin/{name}": f'#!/bin/sh\nWORKER={name} exec {sys.executable} "$@"\n', f"{name}/worker/current/compose.yml": ""})
    for name, (host, tasks_from, variables) in CASES.items():
        role = {"name": "novacorrente.platform.worker", "tasks_from": f"{tasks_from}.yml", "rolespec_validate": False}
        failed = {"ansible.builtin.debug": {"msg": "FAILED {{ ansible_failed_result.msg }}"}}
        begin = {"ansible.builtin.raw": f"echo 'case {name}' >> {home}/calls"}
        tasks = [begin, {"block": [{"ansible.builtin.include_role": role}], "rescue": [failed]}]
        plays.append({"name": name, "hosts": host, "gather_facts": False, "vars": {"platform_release": {"starts_first": False}, **variables}, "tasks": tasks})
    write_files(home, {"bin/docker": DOCKER, "hosts.json": {"all": {"children": {"worker": {"hosts": hosts}}}}, "play.json": plays})
    code, shown = run_playbook(home, home / "play.json")
    assert code == 0, shown
    calls = dict(re.findall(r"^case (.*?)\n(.*?)(?=^case |\Z)", (home / "calls").read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL))
    said = dict(re.findall(r"^PLAY \[(.*?)\] \**\n(.*?)(?=^PLAY )", shown, re.MULTILINE | re.DOTALL))
    return {
        name: ("".join(re.findall(r'"FAILED (.*)"', said[name])), [call for call in calls[name].splitlines() if not re.search(r": (ps|inspect) ", call)])
        for name in CASES
    }


def test_a_worker_whose_host_goes_has_its_own_time_to_stop_and_is_started_again(asked: dict[str, tuple[str, list[str]]]) -> None:
    assert asked["one of two"] == ("", ["ill: stop worker-worker-1"])
    assert asked["back"] == ("", ["ill: start worker-worker-1"])


def test_the_last_worker_that_is_well_stays(asked: dict[str, tuple[str, list[str]]]) -> None:
    why, calls = asked["the last one"]
    assert "Bring back ill first" in why and not calls
    assert asked["forced"] == ("", ["well: stop worker-worker-1"])


def test_a_worker_that_is_replaced_goes_on(asked: dict[str, tuple[str, list[str]]]) -> None:
    assert asked["replaced"] == ("", [])


def test_a_release_that_starts_and_fails_every_job_is_refused(asked: dict[str, tuple[str, list[str]]]) -> None:
    why, calls = asked["works"]
    assert not why and "platform_trial" in calls[0]
    assert asked["works not"][0] == "It starts, but fails a job (exit code 1): pipeline: cannot write s3://bronze"
