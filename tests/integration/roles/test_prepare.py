# SPDX-License-Identifier: GPL-3.0-or-later
"""A rollout of which no member can be staged, as ansible-playbook runs it, with hosts that are all this machine."""

from __future__ import annotations

import contextlib
import pathlib
import subprocess
import typing as t

import pytest
from plays import HERE, NOWHERE, own_sequence, run_playbook, sequence, start_playbook, write_files

# Once the rollout has begun nothing answers there.
GONE = {**NOWHERE, "ansible_connection": "{{ 'ssh' if rollout is defined else 'local' }}"}
# Where a variable of the role is missing, staging fails before it does anything.
COMPLETE = {
    "platform_images": {"redis": f"127.0.0.1:1/redis@sha256:{'0' * 64}"},
    **{f"redis_{name}_password": "x" for name in ("admin", "api", "pipeline", "sentinel", "replication")},
}


# What the members are, and what people are told then.
CASES = {
    "failed": ({}, "redis on data2: "),
    "unreachable": ({**GONE, **COMPLETE}, "redis data2 did not answer"),
}


@pytest.fixture(scope="module")
def rollouts(tmp_path_factory: pytest.TempPathFactory) -> t.Iterator[dict[str, tuple[pathlib.Path, subprocess.Popen[str]]]]:
    """A rollout for each case, on a platform of its own; they run at the same time."""
    with contextlib.ExitStack() as running:
        started = {}
        for name, (members, _cause) in CASES.items():
            home = tmp_path_factory.mktemp(name)
            variables = {**HERE, "platform_root": str(home), "platform_name": "test", "validate_asked": {"left_open": []}}
            groups = {"redis": {"hosts": {"data1": members, "data2": members}}, "ops": {"hosts": {"ops1": {}}}}
            write_files(home, {"hosts.json": {"all": {"vars": variables, "children": groups}}})
            process = start_playbook(home, "playbooks/tier.yml", "-e", "tier=redis")
            started[name] = (home, running.enter_context(process))
            running.callback(process.kill)
        yield started


@pytest.mark.parametrize("case", CASES)
def test_where_no_member_can_be_staged_the_lock_is_released_and_the_cause_told(
    rollouts: dict[str, tuple[pathlib.Path, subprocess.Popen[str]]], case: str
) -> None:
    home, process = rollouts[case]
    shown, _nothing = process.communicate(timeout=180)
    assert process.returncode != 0 and (home / "journal").is_dir(), shown
    assert CASES[case][1] in shown.partition("TASK [End with an error")[2], shown
    assert not (home / "journal/lock.json").exists()


def test_a_rollout_that_has_lost_its_lock_stages_nothing(tmp_path: pathlib.Path) -> None:
    variables = {**HERE, "platform_root": str(tmp_path), "rollout": {"run": "a", "keeper": "data1", "keeper_root": str(tmp_path)}}
    write_files(tmp_path, {"hosts.json": {"all": {"vars": variables, "children": {"redis": {"hosts": {"data1": {}, "data2": {}}}}}}})
    # The lock can be lost while Ansible does what the engine has handed over.
    phases = "[lambda: [Tasks('facts', engine.hosts)], engine.stage]"
    write_files(tmp_path, {"play.json": [sequence("own")], **own_sequence(phases)})
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert code != 0 and "This rollout has lost the lock of the platform: it was released by hand." in shown, shown
    assert "TASK [Stage the releases]" not in shown
