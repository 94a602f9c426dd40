# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a person sees of a rollout while it runs, and the timeline it leaves."""

from __future__ import annotations

import json
import os

import pytest
from ansible.plugins.loader import callback_loader
from plays import run_playbook, write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.timeline import timed

PLAYBOOK = """
- name: Roll
  hosts: data2:data1
  gather_facts: false
  serial: 1
  vars:
    tier: "{{ 'mongo' ~ 'db' }}"
    secret: planted-secret
  tasks:
    - name: Know the rollout
      ansible.builtin.set_fact:
        rollout: {run: r1, started: "{{ now().timestamp() - 192 }}", plan: {tiers: {mongodb: {roll: [data2, data1], together: false}}}}
    - name: Drain
      vars: {rollout_step: drain}
      block:
        - name: Take load away
          ansible.builtin.debug: {msg: "{{ secret }}"}
        - name: Look again
          ansible.builtin.debug: {msg: "{{ secret }}"}
    - name: Switch
      ansible.builtin.debug: {msg: "{{ secret }}"}
      vars: {rollout_step: switch}
    - name: Do something else
      ansible.builtin.debug: {msg: done}
    - name: Skip a step
      ansible.builtin.debug: {msg: never}
      when: inventory_hostname == 'nobody'
      vars: {rollout_step: canary}
    - name: Go back
      when: inventory_hostname == 'data1'
      vars: {rollout_goes_back: true}
      block:
        - name: Switch
          ansible.builtin.debug: {msg: switch}
          vars: {rollout_step: switch}
        - name: Look between
          ansible.builtin.debug: {msg: look}
        - name: Ask
          ansible.builtin.debug: {msg: ask}
          vars: {rollout_step: gate after}
"""


def run(tmp_path, playbook):
    write_files(tmp_path, {"play.yml": playbook})
    code, shown = run_playbook(tmp_path, tmp_path / "play.yml", "-i", "data1,data2", "-c", "local")
    assert code == 0, shown
    return shown


@pytest.fixture(scope="module")
def rollouts(tmp_path_factory):
    """Two rollouts of the same members in one run: the lines that were shown, and the timeline."""
    home = tmp_path_factory.mktemp("rollouts")
    second = PLAYBOOK.replace("run: r1", "run: r2").replace("- 192", "- 61")
    lines = [line for line in run(home, PLAYBOOK + second).splitlines() if line.startswith("[")]
    return lines, (home / "progress").read_text(encoding="utf-8")


def test_steps_are_shown_and_written(rollouts):
    lines, text = rollouts
    assert [line.partition("] ")[2] for line in lines[:5]] == [
        "mongodb data2: drain",
        "mongodb data2: switch",
        "mongodb data1: drain",
        "mongodb data1: switch",
        "mongodb data1: roll back",
    ]
    assert lines[0].startswith("[03:1")
    assert "planted-secret" not in text
    events = [json.loads(line) for line in text.splitlines()]
    assert [(event["event"], event["member"], event["step"]) for event in events[:4]] == [
        ("begin", "data2", "drain"),
        ("end", "data2", "drain"),
        ("begin", "data2", "switch"),
        ("end", "data2", "switch"),
    ]
    assert [event["run"] for event in events] == ["r1"] * 10 + ["r2"] * 10
    assert len(events) == 20 and events[0]["seconds"] is None and events[1]["seconds"] > 0


def test_a_second_rollout_of_the_same_members_is_timed_by_itself(rollouts):
    lines, _text = rollouts
    first, again = ([line.partition("] ")[2] for line in some] for some in (lines[:5], lines[5:]))
    assert again == first and lines[5].startswith("[01:0")


def test_a_run_without_a_rollout_is_silent(tmp_path):
    shown = run(tmp_path, "- hosts: all\n  gather_facts: false\n  tasks:\n    - ansible.builtin.debug: {msg: hello}\n")
    assert not [line for line in shown.splitlines() if line.startswith("[")]
    assert not (tmp_path / "progress").exists()


def test_times_for_a_person():
    assert [timed("a", seconds) for seconds in (-1, 192, 6000)] == ["[00:00] a", "[03:12] a", "[100:00] a"]


def test_the_report_is_told_where_the_steps_are(monkeypatch):
    """Whatever named the file, such as ansible.cfg."""
    monkeypatch.setenv("PLATFORM_PROGRESS_PATH", "")
    callback_loader.get("novacorrente.platform.progress").set_options(direct={"path": "/from/ansible.cfg"})
    assert os.environ["PLATFORM_PROGRESS_PATH"] == "/from/ansible.cfg"
