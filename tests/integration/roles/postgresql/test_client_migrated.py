# SPDX-License-Identifier: GPL-3.0-or-later
"""Which poolers are told of a migration. tests/e2e/postgresql/test_availability.py has the effect on real ones."""

import pytest
from plays import HERE, NOWHERE, run_playbook, write_files

pytestmark = pytest.mark.servers

IMAGE = f"example.org/app@sha256:{'0' * 64}"


@pytest.mark.parametrize("name", ["app", "app_kubernetes"])
def test_a_failed_migration_reaches_the_poolers_that_answer_if_the_application_uses_them(tmp_path, name):
    """Each application has a host of its name. Its before_deploy fails, since no release is staged."""
    apps = {
        "shop": {"image": IMAGE, "hosts": "app", "before_deploy": "migrate", "uses": {"postgresql": {}}},
        "blog": {"image": IMAGE, "hosts": "app", "before_deploy": "migrate"},
    }
    variables = {
        **HERE,
        "ansible_host": "127.0.0.1",
        "platform_root": str(tmp_path),
        "platform_postgresql": True,
        "platform_apps": apps,
        "platform_images": {"postgresql": IMAGE, "haproxy": IMAGE},
        "platform_ca_passphrase": "the passphrase of the CA",
        "platform_release": {"release": "0" * 12},
        "tier": "{{ inventory_hostname }}",
        "migrate_phase": "expand",
    }
    groups = {"postgresql": {"hosts": {"pg1": {}, "pg2": NOWHERE, "pg3": {}}}, "app": {"hosts": dict.fromkeys(apps)}}
    role = {"name": f"novacorrente.platform.{name}", "tasks_from": "migrate.yml", "rolespec_validate": False}
    rescue = {"ansible.builtin.debug": {"msg": "{{ tier }} failed in {{ ansible_failed_task.name }}"}}
    tasks = [{"block": [{"ansible.builtin.include_role": role}], "rescue": [rescue]}]
    files = {
        "hosts.json": {"all": {"vars": variables, "children": groups}},
        "play.json": [{"hosts": "app", "gather_facts": False, "tasks": tasks}],
        "bin/docker": f'#!/bin/sh\necho "$*" >> {tmp_path}/asked\n',
    }
    write_files(tmp_path, files)
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert code == 0 and "shop failed in Run before_deploy" in shown, shown
    assert "pooler on pg2 did not renew" in shown
    assert (tmp_path / "asked").read_text().count("RECONNECT") == 2
