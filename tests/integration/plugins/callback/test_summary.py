# SPDX-License-Identifier: GPL-3.0-or-later
"""What a person sees of a run."""

from __future__ import annotations

import os
import re

import pexpect
from ansible.release import __version__ as ansible_version
from plays import HERE, REPOSITORY, run_playbook, write_files

ROW = "tier    member    " + "state  " * 30
TASKS = [
    {"name": "Quiet", "set_fact": {"a": 1}},
    {"name": "Table", "debug": {"msg": [ROW, "second row"]}},
    {"name": "Write it", "set_fact": {"b": 1}, "changed_when": True},
    {"name": "Ignored", "fail": {"msg": "no matter"}, "ignore_errors": True},
    {"name": "Secret", "debug": {"msg": "hunter2"}, "no_log": True},
    {"name": "Break", "fail": {"msg": "it crashed\n\u001b[31mlog line\nlog line"}},
]
CONDUCT = """
import time
from ansible.plugins.action import ActionBase
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import short_output

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        if short_output.is_on():
            short_output.show_status("From a task")
        time.sleep(0.6)
        return {}
"""


def test_messages_changes_and_errors_are_shown_once_and_verbose_shows_all(tmp_path, monkeypatch):
    monkeypatch.delenv("ANSIBLE_STDOUT_CALLBACK")
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": {"a": HERE, "b": HERE}}}, "play.yml": [{"hosts": "all", "gather_facts": False, "tasks": TASKS}]})
    code, shown = run_playbook(tmp_path, tmp_path / "play.yml", "--forks", "1")
    lines, _recap, rows = shown.partition("PLAY RECAP")
    expected = [ROW, "second row", "changed: a: Write it", "changed: b: Write it", "failed: a: it crashed", "    log line", "failed: b: it crashed"]
    assert (code, lines.strip().splitlines(), rows.count("failed=1")) == (2, expected, 2), shown
    assert "TASK [Quiet]" in run_playbook(tmp_path, tmp_path / "play.yml", "-v")[1]


def as_under_corrente(tmp_path, monkeypatch, tasks):
    monkeypatch.delenv("ANSIBLE_STDOUT_CALLBACK")
    monkeypatch.setenv("PLATFORM_COMMAND_PID", str(os.getpid()))
    play = {"hosts": "all", "gather_facts": False, "tasks": tasks}
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": {"a": HERE}}}, "play.yml": [play]})


def test_under_corrente_changes_and_the_recap_are_left_out_unless_details_are_asked_for(tmp_path, monkeypatch):
    as_under_corrente(tmp_path, monkeypatch, TASKS)
    code, shown = run_playbook(tmp_path, tmp_path / "play.yml")
    assert (code, shown.strip().splitlines()) == (2, [ROW, "second row", "failed: a: it crashed", "    log line"])
    checked = run_playbook(tmp_path, tmp_path / "play.yml", "--check")[1]
    assert "would change: a: Write it" in checked and "PLAY RECAP" in checked


def test_a_terminal_gets_a_line_that_is_erased_before_each_message(tmp_path, monkeypatch):
    step = {"rollout_do": {"do": "Retire", "tier": "web", "step": "drain"}}
    tasks = [
        {"name": "Install it", "command": "sleep 0.6"},
        {"debug": {"msg": "A message"}},
        {"name": "web: retire", "command": "sleep 0.6", "vars": step},
        {"conduct": {}},
    ]
    write_files(tmp_path, {"action_plugins/conduct.py": CONDUCT})
    as_under_corrente(tmp_path, monkeypatch, tasks)
    monkeypatch.setenv("TERM", "xterm")
    command = f"ansible-playbook -i {tmp_path}/hosts.json {tmp_path}/play.yml"
    shown = pexpect.run(command, cwd=REPOSITORY, encoding="utf-8", timeout=120)
    assert "Install it (0 s)" in shown and "web: stopping the old release (0 s)" in shown, shown
    assert "From a task (0 s)" in shown, shown
    assert re.sub(r"[^\n]*\r\x1b\[K", "", shown) == "A message\r\n" and "\x1b[KA message" in shown, shown


def test_a_failed_command_is_named_with_its_host_and_the_end_of_its_output(tmp_path, monkeypatch):
    failing = [
        {"name": "Hold it", "shell": "seq 30; echo password=hunter2; exit 3", "delegate_to": "{{ item }}", "loop": ["b"]},
        {"name": "Load {{ 'it' }}", "shell": "echo progress; echo no space >&2; exit 4"},
        {"name": "Ask it", "shell": "echo refused; exit 6", "delegate_to": "{{ 'b' }}", "no_log": "{{ 1 < 0 }}"},
        {"name": "Be silent", "command": "false"},
        {"name": "Log in", "shell": "echo hunter2; exit 5", "no_log": True},
        {"name": "Log all in", "shell": "echo hunter2; exit 5", "no_log": "{{ item > 0 }}", "loop": [1]},
    ]
    cause = {"debug": {"msg": "cause: {{ __rollout_cause }}"}}
    tasks = [{"block": [task], "rescue": [cause]} for task in failing]
    play = {"hosts": "a", "gather_facts": False, "vars_files": [f"{REPOSITORY}/roles/rollout/vars/main.yml"], "tasks": tasks}
    monkeypatch.delenv("ANSIBLE_STDOUT_CALLBACK")
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": {"a": HERE, "b": HERE}}}, "play.yml": [play]})
    shown = run_playbook(tmp_path, tmp_path / "play.yml")[1]
    for start, indent in (("failed: a: ", "    "), ("cause: ", "")):
        # From ansible-core 2.21, a rescue does not learn where an item has run.
        where = " on b" if indent or ansible_version.startswith(("2.19.", "2.20.")) else ""
        assert f"{start}The step `Hold it` has failed{where} with exit status 3:\n{indent}22\n" in shown, shown
        assert f"{start}The step `Ask it` has failed on b with exit status 6:\n{indent}refused\n" in shown, shown
        assert f"{indent}30\n{indent}password=<secret>\n" in shown
        assert f"{start}The step `Load it` has failed with exit status 4:\n{indent}no space\n" in shown
        assert f"{start}The step `Be silent` has failed with exit status 1, and has printed nothing." in shown
        assert f"{start}The step `Log in` has failed. Its output is hidden" in shown
    assert not re.search("non-zero|hunter2|progress", shown), shown
