# SPDX-License-Identifier: GPL-3.0-or-later
"""What the collection relies on in the installed ansible-core. tools/check-matrix runs it with the others."""

import json

import pytest
from plays import HERE, run_playbook, write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ansible_internals

ACTION = """
import json, os
from ansible.plugins.action import ActionBase
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ansible_internals as inner

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        home, loader = task_vars["inventory_dir"], inner.loader_of(self._templar)
        file, origin = f"{home}/group_vars/all.yml", inner.origin_of(task_vars["stated"])
        loader.load_from_file(file)
        with open(file, "w") as stream:
            stream.write("stated: new")
        inner.forget_files(loader, [os.path.realpath(file)])
        seen = {
            "origin": [os.path.basename(origin.path), origin.line_num],
            "again": loader.load_from_file(file)["stated"],
            "vault": inner.vault_of(loader).is_encrypted(b"plain"),
            "parsed": f"{home}/hosts.json" in inner.parsed_sources(inner.manager_of(task_vars)),
            "set": [sorted(each["a"]) for each in inner.set_by_tasks(task_vars["hostvars"])],
            "roles": [os.path.basename(path) for path in inner.role_paths(self._task)],
            "task": inner.id_of(self._task) != inner.id_of(self._task.get_play()),
            "plugins": [inner.name_of(each) for each in (self._connection, inner.shell_of(self._connection))],
            "login": inner.login_command(self._connection)[-1],
        }
        with open(f"{home}/seen.json", "w") as stream:
            json.dump(seen, stream)
        return {}
"""


def test_each_private_name_does_what_is_expected(tmp_path):
    files = {
        "hosts.json": {"all": {"hosts": {"a": {"ansible_host": "127.0.0.1", "ansible_connection": "ssh"}}}},
        "group_vars/all.yml": "\nstated: old\n",
        "included.yml": {"included": 1},
        "roles/first/tasks/main.yml": [{"set_fact": {"fact": 1}}, {"include_vars": str(tmp_path / "included.yml")}],
        "roles/own/meta/main.yml": {"dependencies": ["first"]},
        "roles/own/tasks/main.yml": [{"look": {}}],
        "roles/own/action_plugins/look.py": ACTION,
        "play.yml": [{"hosts": "all", "gather_facts": False, "roles": ["own"]}],
    }
    write_files(tmp_path, files)
    code, shown = run_playbook(tmp_path, tmp_path / "play.yml")
    assert code == 0, shown
    assert json.loads((tmp_path / "seen.json").read_text()) == {
        "origin": ["all.yml", 2],
        "again": "new",
        "vault": False,
        "parsed": True,
        "set": [["fact"], ["included"]],
        "roles": ["first", "own"],
        "task": True,
        "plugins": ["ssh", "sh"],
        "login": "127.0.0.1",
    }


@pytest.mark.parametrize("version", ["2.19.5", "2.21.0", "2.21.0rc1", "2.21.5", "2.21.6", "2.21.10", "2.22.1"])
def test_the_versions_that_mix_up_facts_are_refused(version):
    assert bool(ansible_internals.refusal(version)) == (version in ("2.21.0", "2.21.0rc1", "2.21.5"))


def test_hosts_keep_their_own_facts_after_a_task_that_runs_once(tmp_path):
    tasks = [
        {"set_fact": {"once": 1}, "run_once": True},
        {"set_fact": {"own": "{{ inventory_hostname }}", "cacheable": True}},
        {"assert": {"that": ["own == inventory_hostname", "ansible_facts.own == inventory_hostname"]}},
    ]
    play = {"hosts": "{{ lookup('novacorrente.platform._hosts', 'all') }}", "gather_facts": False, "tasks": tasks}
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": {"a": HERE, "b": HERE}}}, "play.yml": [play]})
    code, shown = run_playbook(tmp_path, tmp_path / "play.yml")
    assert code == 0 and shown.count("All assertions passed") == 2, shown
