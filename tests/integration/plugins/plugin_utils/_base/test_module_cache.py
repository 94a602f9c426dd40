# SPDX-License-Identifier: GPL-3.0-or-later
"""Modules that run from the copy on a host: whole tasks in ansible-playbook."""

from __future__ import annotations

import pytest
from plays import HERE, run_playbook, write_files


@pytest.mark.parametrize(("variables", "cached"), [({}, True), ({"ansible_pipelining": False}, False)])
def test_a_task_has_its_defaults_environment_and_errors_either_way(tmp_path, variables, cached):
    # The gate asks this program for the containers.
    docker = f'#!/bin/sh\necho "$WORD $(ls {tmp_path}/tmp)" >{tmp_path}/seen\n'
    gate = {"novacorrente.platform.container_gate": {"tier": "web"}, "environment": {"WORD": "given", "TMPDIR": f"{tmp_path}/tmp"}}
    wrong = {"novacorrente.platform._journal": {"state": "odd"}}
    defaults = {"group/novacorrente.platform.gates": {"wait": False, "required": False}}
    play = {"hosts": "all", "gather_facts": False, "module_defaults": defaults, "tasks": [gate, wrong]}
    hosts = {"one": {**HERE, "ansible_pipelining": True, **variables}}
    write_files(tmp_path, {"bin/docker": docker, "tmp/.keep": "", "hosts.json": {"all": {"hosts": hosts}}, "play.json": [play]})
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    seen = (tmp_path / "seen").read_text()
    assert code != 0 and "value of state must be one of" in shown, shown
    # Ansible's own way unpacks a payload for each task.
    assert seen.startswith("given ") and ("_payload_" not in seen) == cached, seen
