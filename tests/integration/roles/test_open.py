# SPDX-License-Identifier: GPL-3.0-or-later
"""playbooks/internal/open.yml as ansible-playbook runs it, with hosts that are all this machine."""

from __future__ import annotations

import pathlib
import typing as t

from plays import HERE, NOWHERE, REPOSITORY, run_playbook, write_files


def begin(home: pathlib.Path, edge1: dict[str, t.Any]) -> tuple[int, str]:
    """A rollout of a platform of two hosts, of which ops1 is this machine."""
    variables = {**HERE, "platform_root": f"{home}/{{{{ inventory_hostname }}}}"}
    groups = {"ops": {"hosts": {"ops1": {}}}, "edge": {"hosts": {"edge1": edge1}}}
    follows = {"hosts": "all", "gather_facts": False, "tasks": [{"ansible.builtin.debug": {"msg": "goes on, {{ rollout.keeper }} has the lock"}}]}
    plays = [{"import_playbook": str(REPOSITORY / "playbooks/internal/open.yml")}, follows]
    write_files(home, {"hosts.json": {"all": {"vars": variables, "children": groups}}, "play.json": plays})
    return run_playbook(home, home / "play.json")


def test_where_something_cannot_be_undone_the_run_ends_and_the_lock_is_released(tmp_path: pathlib.Path) -> None:
    # As a later version of the collection may leave it.
    unknown = {"name": "a-change", "kind": "unknown", "why": "a test", "since": 1.0, "inverse": {}}
    write_files(tmp_path, {"edge1/journal/open/a-change.json": unknown})
    code, shown = begin(tmp_path, {})
    assert code != 0 and "goes on" not in shown, shown
    assert "edge1: what a dead rollout left open could not be undone. " in shown and "of kind 'unknown'" in shown, shown
    assert "fatal: [" in shown.partition("[End with an error")[2]
    assert not (tmp_path / "ops1/journal/lock.json").exists()


def test_a_host_that_is_lost_keeps_no_rollout_from_its_beginning(tmp_path: pathlib.Path) -> None:
    # Others may have to be taken back just then.
    _code, shown = begin(tmp_path, NOWHERE)
    assert "edge1 cannot be reached." in shown, shown
    assert "goes on, ops1 has the lock" in shown, shown
    assert (tmp_path / "ops1/journal/lock.json").exists()
