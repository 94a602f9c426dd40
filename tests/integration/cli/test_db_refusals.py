# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole command, up to the playbook."""

import json

import pytest
from database_members import Site
from plays import write_files

pytestmark = pytest.mark.servers

SHOW_PLAYBOOK = """
from corrente import main, playbooks
playbooks.start = lambda name, words, variables, **more: print(playbooks.json.dumps({name: variables}))
main.main()
"""


@pytest.fixture
def site(tmp_path):
    site = Site(tmp_path)
    write_files(site.machine.project, {"inventories/prod/more.yml": {"backup": {"hosts": {"node1": {}}}}})
    return site


@pytest.mark.parametrize(
    ("words", "message"),
    [
        ("db dump hosted", b"managed service"),
        ("restore mysql --to newest --yes", b"TIERS names 'mysql'"),
        ("restore redis --to newest", b"Add --yes"),
        ("restore --to newest", b"Name either TIERS or --app."),
        ("restore redis --app shop --to newest", b"Name either TIERS or --app."),
        ("restore --app shop --to newest --point r1", b"Name either --to or --point."),
        ("restore --app shop --to newest --online", b"--app does not go with --only or --online."),
    ],
)
def test_refusals(site, words, message):
    assert message in site.corrente(*words.split(), status=1).stderr


def test_a_viewer_hears_of_the_role_and_not_of_the_vault(site):
    write_files(site.machine.project, {"inventories/prod/group_vars/all/vault.yml": "$ANSIBLE_VAULT;1.1;AES256\n00\n"})
    site.options["env"]["VIEWER"] = "1"
    assert b"the role admin" in site.corrente("db", "import", "shop", status=1).stderr


def test_restore_passes_on_all_options(site):
    words = ["restore", "redis", "--to=2026-12-17 14:30", "--only=a:*", "--no-safety-copy", "--accept-damage", "-y"]
    assert json.loads(site.run("python", "-c", SHOW_PLAYBOOK, *words).stdout)["restore"] == {
        "restore_tier": "redis",
        "restore_to": "2026-12-17T14:30:00Z",
        "restore_only": "a:*",
        "restore_safety_copy": False,
        "restore_accept_damage": True,
        "restore_json": False,
        "restore_online": False,
        "restore_confirm": "trial",
    }
