# SPDX-License-Identifier: GPL-3.0-or-later
"""The metric by which the monitoring notices that the scheduled scan has stopped."""

import pytest
from plays import HERE, run_playbook, write_files


@pytest.mark.parametrize(
    ("event", "variables", "is_written"),
    [("workflow_dispatch", {}, False), ("schedule", {}, True), ("", {"awx_schedule_id": 3}, True)],
)
def test_only_a_scheduled_scan_promises_the_next_one(tmp_path, monkeypatch, event, variables, is_written):
    monkeypatch.setenv("GITHUB_EVENT_NAME", event)
    file = tmp_path / "metrics/scan.prom"
    host = {**HERE, **variables, "ansible_become": False, "__image_scan_metrics": str(file.parent)}
    task = {"ansible.builtin.include_role": {"name": "novacorrente.platform.image_scan", "tasks_from": "due.yml"}}
    play = {"hosts": "all", "gather_facts": False, "tasks": [task]}
    write_files(tmp_path, {"hosts.json": {"prometheus": {"hosts": {"one": host}}}, "due.json": [play]})
    code, shown = run_playbook(tmp_path, tmp_path / "due.json")
    assert (code, file.exists()) == (0, is_written), shown
    if is_written:
        name, due = file.read_text().split()
        assert (name, round((int(due) - file.stat().st_mtime) / 3600)) == ("platform_image_scan_due_seconds", 52)
