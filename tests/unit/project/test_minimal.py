# SPDX-License-Identifier: GPL-3.0-or-later
"""A minimal project has few files, and the same settings as any other."""

import dataclasses

import pytest
import yaml
from new_projects import GIVEN, THREE
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import advice
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import answers, files, machines
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.password_places import SCRIPT, Place

MAIN, HOSTS = "inventories/prod/group_vars/all/main.yml", "inventories/prod/hosts.yml"
# The secrets, the keys of the hosts and the lock file.
NOT_RENDERED = 3
EVERYTHING = {
    "hosts": THREE,
    "domain": "shop.team.org",
    "services": "postgresql,mongodb,redis,neo4j,minio",
    "vip": "192.0.2.100",
    "operations_networks": "192.0.2.99,198.51.100.0/24",
    "push_to": "ghcr.io/team",
    "sources": {"redis": "ghcr.io/team/redis:7", "nginx": "build:"},
    "acme_email": "ops@team.org",
    "acme_ca_path": "/etc/ca.crt",
    "backup_url": "https://s3.example.org/copies",
    "backup_access_key": "a",
    "backup_secret_key": "b",
    "backup_region": "eu-1",
    "alert_chat": "https://chat.example.org/a",
    "age_recipient": "age1" + "a" * 58,
    "architecture": "arm64",
}


def written(more, **facts):
    given = answers.read({**GIVEN, "architecture": "amd64", **more})
    given = dataclasses.replace(given, **facts)
    script = files.password_script(Place(SCRIPT, given.name))
    items = [*script, *files.files_of(given, [], machines.variables_of(given, []))]
    return {item.path: item.content.decode() for item in items}


@pytest.mark.parametrize(
    ("more", "facts"),
    [
        ({}, {}),
        ({}, {"with_monitoring": False, "with_backups": False}),
        ({"secret_store": "sops", "age_recipient": EVERYTHING["age_recipient"]}, {}),
        (EVERYTHING, {}),
        (EVERYTHING, {"mongodb_version": "7.0"}),
    ],
)
def test_it_is_small_and_has_the_same_settings(more, facts):
    full, small = written(more, **facts), written({**more, "minimal": True}, **facts)
    assert len(small) + NOT_RENDERED <= 12 and len(small[MAIN].splitlines()) <= 25
    assert small.items() < full.items() and yaml.safe_load(small[MAIN])["platform_name"]
    assert yaml.safe_load(small[HOSTS])["all"]["vars"]["ansible_host_key_checking"] is True


@pytest.mark.parametrize(
    ("more", "folders"),
    [
        ({"minimal": "yes"}, set()),
        ({"minimal": True, "extras": ["workflows"]}, {".github", "collections"}),
        ({"minimal": True, "extras": "awx"}, {"playbooks", "collections"}),
        ({}, {".github", "playbooks", "collections"}),
    ],
)
def test_extras_come_on_request(more, folders):
    assert {path.partition("/")[0] for path in written(more) if "/" in path} == {"inventories", "tools", *folders}


@pytest.mark.parametrize(("key", "value", "said"), [("minimal", "some", "true or false"), ("extras", "ci", "awx")])
def test_bad_answers_are_refused(key, value, said):
    with pytest.raises(answers.InitError, match=f"init_{key} is '{value}'.*{said}"):
        answers.read({**GIVEN, key: value})


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("Run playbooks/backup_host.yml.", "Run novacorrente.platform.backup_host."),
        ("ansible-playbook playbooks/repair.yml -i a", "ansible-playbook novacorrente.platform.repair -i a"),
        ("Run playbooks/images.yml.", None),
        ("Run playbooks/of_the_user.yml.", None),
        ("Origin: /shop/playbooks/repair.yml:3", None),
    ],
)
def test_advice_names_no_file_that_the_project_lacks(tmp_path, monkeypatch, text, shown):
    write_files(tmp_path, {"site.yml": "", "playbooks/images.yml": ""})
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv(advice.COMMAND, raising=False)
    assert advice.for_this_user(text) == (shown or text)
