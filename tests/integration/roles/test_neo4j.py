# SPDX-License-Identifier: GPL-3.0-or-later
"""Tasks that fetch a dump of Neo4j."""

from __future__ import annotations

import os
import pathlib
import re

import pytest
from plays import HERE, NOWHERE, run_playbook, write_files


def test_a_dump_is_fetched_by_whoever_logs_in(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Here that is who runs the test; the inventory does not name him, and he has another name on the controller."""
    monkeypatch.setenv("USER", "known-to-the-controller-only")
    docker = """#!/bin/sh
case "$*" in
ps*) echo one; echo two ;;
"exec one /.platform/busybox sh /.platform/launch.sh python3 -m app.applier --lag") echo '{"lag": 0}' ;;
*" dump "*) for word; do case "$word" in *:/dump) echo graph > "${word%:/dump}/neo4j.dump" ;; esac; done ;;
esac
"""
    variables = {**HERE, "neo4j_root": str(tmp_path), "neo4j_uid": os.getuid(), "neo4j_rebuild_from": "data6"}
    role = {"name": "novacorrente.platform.neo4j", "tasks_from": "rebuild_dump.yml", "rolespec_validate": False}
    play = {"hosts": "data5", "gather_facts": False, "tasks": [{"ansible.builtin.include_role": role}]}
    groups = {"neo4j": {"hosts": {"data5": {}, "data6": {}}}}
    files = {"bin/docker": docker, "current/compose.yml": "", "hosts.json": {"all": {"vars": variables, "children": groups}}, "play.json": [play]}
    write_files(tmp_path, files)
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert code == 0, shown


APPLIERS = """#!/bin/sh
case "$HOST $*" in
*" ps "*) echo one ;;
"$DIVERGED "*--lag) echo '{"lag": -7, "diverged": true}'; exit 1 ;;
"$STUCK "*--checksum*) echo '{"errors": {"neo4j": "HoldEnded"}}'; exit 1 ;;
*--lag) echo '{"lag": 0}' ;;
"$DIVERGED "*--hold*) echo '{"applied": 12}' ;;
*--hold*) echo '{"applied": 5}' ;;
"$DAMAGED "*"--at 5") echo '{"sha256": "other"}' ;;
*"--at 5") echo '{"sha256": "same"}' ;;
*) exit 1 ;;
esac
"""


@pytest.mark.parametrize(
    ("states", "succeeds", "to_rebuild"),
    [
        ({}, True, []),
        ({"DIVERGED": "b"}, True, ["b"]),
        ({"DIVERGED": "b", "STUCK": "c"}, True, ["b", "c"]),
        ({"OFF": "c"}, True, []),
        ({"DIVERGED": "b", "DAMAGED": "c"}, False, []),
        ({"STUCK": "a"}, False, []),
    ],
    ids=str,
)
def test_a_rebuilt_member_is_compared_only_with_those_that_follow_the_outbox(tmp_path, states, succeeds, to_rebuild):
    role = {"name": "novacorrente.platform.neo4j", "tasks_from": "rebuild_compare.yml", "rolespec_validate": False}
    environment = {**states, "HOST": "{{ item | default('') }}"}
    play = {"hosts": "a", "gather_facts": False, "environment": environment, "tasks": [{"include_role": role}]}
    hosts = {name: NOWHERE if name == states.get("OFF") else HERE for name in "abc"}
    write_files(tmp_path, {"bin/docker": APPLIERS, "hosts.json": {"neo4j": {"hosts": hosts}}, "play.json": [play]})
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert (code == 0, re.findall(r"neo4j_rebuild_member=(\w+)", shown)) == (succeeds, to_rebuild), shown
    assert ("differ at the same number" in shown, "c cannot be reached" in shown) == ("DAMAGED" in states, "OFF" in states)
