# SPDX-License-Identifier: GPL-3.0-or-later
"""The drift check that the role awx schedules."""

from __future__ import annotations

import pathlib

import pytest
from plays import HERE, run_playbook, write_files


@pytest.mark.servers
@pytest.mark.parametrize(("state", "drifts"), [("current", False), ("new", True)])
def test_the_drift_check_fails_where_a_rollout_would_change_a_member(tmp_path: pathlib.Path, state: str, drifts: bool) -> None:
    """The tier's role only reports the state of its member."""
    report = {"state": state, "release": "a", "current": "" if drifts else "a", "reasons": []}
    variables = {**HERE, "platform_root": str(tmp_path), "platform_extra_tiers": {"cache": str(tmp_path / "cache")}}
    files = {
        "hosts.json": {"all": {"vars": variables, "children": {"cache": {"hosts": {"data1": {}}}}}},
        "cache/meta/tier.yml": {"title": "the cache"},
        "cache/tasks/main.yml": [{"ansible.builtin.set_fact": {"cache_release": report}}],
        "cache/tasks/gate.yml": [{"ansible.builtin.set_fact": {"cache_gate": {"verdict": "pass", "margin": 1}}}],
        "bin/docker": "#!/bin/sh\nexit 1\n",
    }
    write_files(tmp_path, files)
    code, shown = run_playbook(tmp_path, "playbooks/drift.yml")
    assert "PLAY [Report drift]" in shown and (code != 0, "The platform differs from its inventory" in shown) == (drifts, drifts), shown
