# SPDX-License-Identifier: GPL-3.0-or-later
"""What a person sees of a run."""

from __future__ import annotations

from plays import HERE, run_playbook, write_files

ROW = "tier    member    " + "state  " * 30
TASKS = [
    {"name": "Quiet", "set_fact": {"a": 1}},
    {"name": "Table", "debug": {"msg": [ROW, "second row"]}},
    {"name": "Write it", "set_fact": {"b": 1}, "changed_when": True},
    {"name": "Ignored", "fail": {"msg": "no matter"}, "ignore_errors": True},
    {"name": "Secret", "debug": {"msg": "hunter2"}, "no_log": True},
    {"name": "Break", "fail": {"msg": "it crashed\n\u001b[31mlog line\nlog line"}},
]


def test_messages_changes_and_errors_are_shown_once_and_verbose_shows_all(tmp_path, monkeypatch):
    monkeypatch.delenv("ANSIBLE_STDOUT_CALLBACK")
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": {"a": HERE, "b": HERE}}}, "play.yml": [{"hosts": "all", "gather_facts": False, "tasks": TASKS}]})
    code, shown = run_playbook(tmp_path, tmp_path / "play.yml", "--forks", "1")
    lines, _recap, rows = shown.partition("PLAY RECAP")
    expected = [ROW, "second row", "changed: a: Write it", "changed: b: Write it", "failed: a: it crashed", "    log line", "failed: b: it crashed"]
    assert (code, lines.strip().splitlines(), rows.count("failed=1")) == (2, expected, 2), shown
    assert "TASK [Quiet]" in run_playbook(tmp_path, tmp_path / "play.yml", "-v")[1]
