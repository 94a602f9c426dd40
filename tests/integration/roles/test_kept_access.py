# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbooks say of a host that has missed the removal of a person."""

import pytest
import yaml
from plays import HERE, REPOSITORY, run_playbook, write_files

NOTE_OFF = """
from ansible.plugins.action import ActionBase
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        hosts_off.note(self._task.args["hosts"])
        return {}
"""


@pytest.mark.parametrize(("off", "changed"), [(["c"], True), (["c"], False), ([], True)])
def test_the_run_that_changes_people_names_the_host_that_is_off(tmp_path, off, changed):
    *_others, writing, warning = yaml.safe_load((REPOSITORY / "roles/host/tasks/people.yml").read_text())
    written = {"debug": {}, "changed_when": changed, "register": writing["register"]}
    play = {"hosts": "a", "gather_facts": False, "tasks": [{"note_off": {"hosts": off}}, written, warning]}
    hosts = {"all": {"hosts": dict.fromkeys("abc", HERE)}}
    write_files(tmp_path, {"hosts.json": hosts, "play.json": [play], "action_plugins/note_off.py": NOTE_OFF})
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert (code, "c is off" in shown and "`corrente deploy`" in shown) == (0, bool(off and changed)), shown


BEN = {"ben": {"role": "admin", "keys": ["ssh-ed25519 B"]}}


@pytest.mark.parametrize(
    ("found", "said"),
    [
        ({"people": BEN}, "c: ben still has access as admin"),
        ({"conditions": [{"kind": "backup", "text": "It is overdue."}]}, "c: It is overdue. `corrente backups --now`"),
        ({}, ""),
    ],
)
def test_the_report_of_status_fails_for_that_host(tmp_path, found, said):
    healthy = {"holder": None, "conditions": [], "switching": [], "people": {}}
    reports = {"a": healthy, "c": {**healthy, **found}}
    hosts = {name: {"platform_members": {"tiers": {}, "report": report}} for name, report in reports.items()}
    report = yaml.safe_load((REPOSITORY / "playbooks/status.yml").read_text())[-1]
    write_files(tmp_path, {"hosts.json": {"all": {"vars": HERE, "hosts": hosts}}, "play.json": [report]})
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert bool(code) == bool(said) and (said or "Everything is healthy.") in shown, shown
