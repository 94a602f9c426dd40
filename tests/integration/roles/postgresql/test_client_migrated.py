# SPDX-License-Identifier: GPL-3.0-or-later
"""Which poolers are told of a migration."""

import pytest
from plays import HERE, NOWHERE, run_playbook, write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import model
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import steps
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import release, turns
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns.by_ansible import as_json

pytestmark = pytest.mark.servers

IMAGE = f"example.org/app@sha256:{'0' * 64}"


def test_a_failed_migration_reaches_the_poolers_that_answer_if_the_application_uses_them(tmp_path):
    """Each application's before_deploy fails, since no release is staged."""
    apps = {
        "shop": {"image": IMAGE, "hosts": "app", "before_deploy": "migrate", "uses": {"postgresql": {}}},
        "blog": {"image": IMAGE, "hosts": "app", "before_deploy": "migrate"},
    }
    variables = {
        **HERE,
        "ansible_host": "127.0.0.1",
        "platform_root": str(tmp_path),
        "platform_apps": apps,
        "platform_images": {"postgresql": IMAGE, "haproxy": IMAGE},
        "platform_ca_passphrase": "the passphrase of the CA",
        **{f"app_{name}_release": {"state": "new", "release": "0" * 12} for name in apps},
        "platform_module_cache": False,
        "rollout": {"run": "r"},
        "rollout_reports": str(tmp_path / "reports"),
    }
    groups = {"postgresql": {"hosts": {"pg1": {}, "pg2": NOWHERE, "pg3": {}}}, "app": {"hosts": {"app1": {}}}}
    hosts = {name: list(each["hosts"]) for name, each in groups.items()}

    def flag(_host, name):
        return variables.get(name)

    catalog, _problems = with_applications(own_sources(), apps, "roles/app", hosts, {}, "", flag)
    tasks = []
    for name in apps:
        migration = release.hook(steps.Migrate, catalog[name], migrate="expand")
        notices = turns.after_migration(Run(catalog, {}, Record()), catalog[name])
        # As a rollback, it is taken although the other one has failed.
        planned = model.Turn(model.CHORE, name, ["app1"], migration, way=model.BACK, always=notices)
        role = {"name": "novacorrente.platform.rollout", "tasks_from": "turn.yml", "rolespec_validate": False}
        tasks.append({"ansible.builtin.include_role": role, "vars": {"rollout_planned": as_json(planned)}})
    files = {
        "hosts.json": {"all": {"vars": variables, "children": groups}},
        "play.json": [{"hosts": "app", "gather_facts": False, "tasks": tasks}],
        "bin/docker": f'#!/bin/sh\necho "$*" >> {tmp_path}/asked\n',
    }
    write_files(tmp_path, files)
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert code == 0 and all(f"No member of {name} was changed" in shown for name in apps), shown
    assert "postgresql on pg2 was not told of the migration" in shown
    assert (tmp_path / "asked").read_text().count("RECONNECT") == 2
