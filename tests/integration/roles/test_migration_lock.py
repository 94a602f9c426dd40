# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible's driver starts a migration only under the lock. test_simulation.py has the other driver and more faults."""

import json

import pytest
import simulation
from plays import HERE, NOWHERE, run_playbook, write_files
from simulated_hosts import World

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import by_ansible, turns

MIGRATED = "No member of web was changed"
POINT = json.dumps({"name": "run-0003", "data": {"volumes": ["web/files"]}, "problems": []})
# What the backup host does to the lock, the lock host, and what people are told.
CASES = {
    "held": ("", "a", MIGRATED),
    "taken during the point": ("rm journal/lock.json", "a", "This rollout has lost the lock"),
    "no point": ("""echo '{"problem": "FULL"}'; exit""", "a", "No recovery point could be made"),
    "no lock host": ("", "gone", "The lock on gone cannot be checked"),
}


@pytest.mark.parametrize(("meanwhile", "keeper", "told"), CASES.values(), ids=CASES)
def test_the_turn_of_a_migration(tmp_path, meanwhile, keeper, told):
    """before_deploy fails if it starts, since no release is staged."""
    run = simulation.Attempt(World(simulation.catalog_of("one host"), []), 0).run("new")
    # As before that run.
    run.desired.apps["web"].set = "run-0002"
    planned = by_ansible.as_json(turns.forward(run, configures=False)[0][0])
    rollout = {**run.record.rollout, "keeper": keeper, "lock_hosts": {keeper: str(tmp_path)}}
    variables = {
        **HERE,
        "ansible_host": "127.0.0.1",
        "platform_root": str(tmp_path),
        "platform_apps": simulation.PLATFORMS["one host"][0],
        "platform_module_cache": False,
        "app_web_release": run.staged("web", "a"),
        "rollout": rollout,
    }
    groups = {group: {"hosts": {"a": {}}} for group in ("app", "edge", "backup")}
    groups.update(others={"hosts": {"gone": NOWHERE}})
    # The run's record, as the plays before the turns leave it.
    event = json.dumps(["a", {"whole": Record(rollout=rollout, sharing=run.record.sharing).as_dict()}])
    plugin = f"""
from ansible.plugins.action import ActionBase
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run import record
class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        with open(record.path(), "w") as stream:
            print({event!r}, file=stream)
        return {{}}
"""
    role = {"name": "novacorrente.platform.rollout", "tasks_from": "turn.yml", "rolespec_validate": False}
    steps = [{"begin_record": {}}, {"ansible.builtin.include_role": role, "vars": {"rollout_planned": planned}}]
    files = {
        "hosts.json": {"all": {"vars": variables, "children": groups}},
        "play.json": [{"hosts": "a", "gather_facts": False, "ignore_unreachable": True, "tasks": steps}],
        "action_plugins/begin_record.py": plugin,
        "journal/lock.json": {"run": rollout["run"], "since": 0},
        "bin/platform-backup": f"#!/bin/sh\ncd {tmp_path}\n{meanwhile}\necho '{POINT}'\n",
        "bin/docker": "#!/bin/sh\n",
    }
    write_files(tmp_path, files)
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert code == 0 and told in shown, shown
    assert (MIGRATED in shown) == (keeper == "a" and not meanwhile), shown
