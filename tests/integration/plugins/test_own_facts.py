# SPDX-License-Identifier: GPL-3.0-or-later
"""A fault of ansible-core 2.21, so tools/check-matrix is what shows it."""

from plays import HERE, start_playbook, write_files


def test_hosts_keep_their_own_facts_after_a_task_that_runs_once(tmp_path):
    tasks = [
        {"set_fact": {"once": 1}, "run_once": True},
        {"set_fact": {"own": "{{ inventory_hostname }}", "cacheable": True}},
        {"assert": {"that": ["own == inventory_hostname", "ansible_facts.own == inventory_hostname"]}},
    ]
    play = {"hosts": "{{ lookup('novacorrente.platform._hosts', 'all') }}", "gather_facts": False, "tasks": tasks}
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": {"a": HERE, "b": HERE}}}, "play.yml": [play]})
    process = start_playbook(tmp_path, tmp_path / "play.yml")
    shown = process.communicate(timeout=120)[0]
    assert process.returncode == 0 and shown.count("All assertions passed") == 2, shown
