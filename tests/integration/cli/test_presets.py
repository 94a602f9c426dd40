# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs that edit an entry, on inventories/prod, whose applications come from presets. No host is reached."""

import json
import shutil
import sys

import pytest
import yaml
from plays import REPOSITORY, write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files

ALL = "inventories/prod/group_vars/all"
LOCK = f"inventories/prod/{images.LOCK_FILE}"
OLD, NEW = "sha256:" + "1" * 64, "sha256:" + "2" * 64
# Runs the command. The hosts are a table of each application's release before a rollback and after it, and a
# plan is the comparison of the later one with the inventory.
COMMAND = """
import json, pathlib, sys
from unittest import mock
from corrente import installation
installation.prepare(pathlib.Path.cwd())
installation.load_ansible()
from corrente import main, playbooks
from corrente.commands import rollback
from corrente.inventory import Inventory

hosts, played = json.loads(sys.argv.pop(1)), []

def plan_of(children, app):
    wanted, runs = Inventory(children.project).application(app, "image", "memory_mib"), hosts[app][1]
    why = "; ".join(key for key in wanted if str(wanted[key]) != str(runs[key]))
    planned = {"new": [], "roll": ["node1"], "members": {"node1": {"why": why, "changes": []}}}
    return {"changes": len(why), "tiers": {app: planned}}

playbooks.play = lambda _project, name, *_words, **_variables: played.append(name)
rollback.Children = lambda inventory: mock.MagicMock(**{
    "__enter__.return_value": mock.Mock(inventory=inventory, project=inventory.project, needs_playbook=str, silent=list)
})
rollback.plan_of, rollback.releases.ask_hosts = plan_of, lambda _project: ([], [])
rollback.release_of = lambda _project, app: hosts[app][len(played)]
rollback.choice_of = lambda *_given: {"releases": hosts, "done": False, "text": "", "point": {"name": "p"}}
sys.modules["corrente.direct.rollback"] = mock.Mock(roll_back=lambda _children, app, _to: (hosts[app], None))
main.main()
"""


class Prod(Machine):
    def corrente(self, words, hosts=None):
        command = [sys.executable, "-c", COMMAND, json.dumps(hosts), *words.split()]
        return self.run(*command, PYTHONPATH=str(REPOSITORY / "cli"))

    def contents(self):
        return {path: path.read_bytes() for path in (self.project / "inventories").rglob("*.yml")}

    def digests(self):
        locked = yaml.safe_load((self.project / LOCK).read_text())["registry_locked"]
        return {name: entry["digest"] for name, entry in locked.items()}


@pytest.fixture
def prod(tmp_path):
    machine = Prod(tmp_path)
    shutil.copytree(REPOSITORY / "inventories/prod", machine.project / "inventories/prod")
    hosts = machine.project / "inventories/prod/hosts.yml"
    hosts.write_text(hosts.read_text().replace("change-me", "127.0.0.1"))
    locked = {name: {"source": f"build:{name}", "digest": NEW} for name in ("api", "pipeline", "frontend")}
    own = {
        LOCK: images.text_of(locked, images.Destination("", "registry.example.org")),
        f"{ALL}/zz.yml": "registry_push_to: registry.example.org\n",
        "ansible.cfg": f"[defaults]\nvault_password_file = {tmp_path}/password\n",
        "app.env": "LOG_LEVEL=debug\nCORS_ORIGINS=https://example.org\n",
        "compose.yaml": "services: {blog: {image: 'blog:1'}}\n",
    }
    write_files(machine.project, own)
    write_files(tmp_path, {"password": "password", "bin/ssh": "#!/bin/sh\nexit 255\n"})
    secrets = dict.fromkeys(["api_secret_key", "api_admin_password", "platform_app_secret"], "a" * 32)
    (machine.project / "inventories/prod" / files.VAULT_FILE).write_bytes(files.new_vault(secrets, b"password"))
    return machine


def release(name, digest, memory_mib):
    return {"image": f"registry.example.org/{name}@{digest}", "memory_mib": memory_mib, "env": {"API_VERSION": digest[7:19]}}


@pytest.mark.parametrize(
    ("words", "advice"),
    [
        ("scale api 2", "add hosts to the group api"),
        ("rename api shop", "roles/api/vars/main.yml"),
        ("maintenance api on", "no variable for maintenance"),
        ("env import app.env --app api", "Change api_log_level"),
        ("secrets unset SECRET_KEY --app api", "Change api_secret_key"),
        ("add mongodb worker", "no variable for uses"),
    ],
)
def test_an_edit_of_a_preset_says_once_what_to_change(prod, words, advice):
    before = prod.contents()
    code, shown = prod.corrente(words)
    assert (code, shown.count("comes from a preset"), shown.count(advice)) == (1, 1, 1), shown
    assert "apps.yml" not in shown and prod.contents() == before


def test_an_application_is_added_beside_the_presets(prod):
    code, shown = prod.corrente("import compose compose.yaml --hosts api")
    assert code == 0, shown
    assert list(yaml.safe_load((prod.project / ALL / "apps.yml").read_text())["platform_apps"]) == ["blog"]


def test_a_rollback_locks_the_image_and_names_the_presets_that_share_it(prod):
    code, shown = prod.corrente("rollback api", {"api": [release("api", NEW, 1024), release("api", OLD, 1024)]})
    assert (code, prod.digests()) == (0, {"api": OLD, "pipeline": NEW, "frontend": NEW}), shown
    assert "applier" in shown and "apps.yml" not in shown and "api_version" not in shown, shown


def test_a_rollback_names_the_variable_of_a_limit(prod):
    code, shown = prod.corrente("rollback api", {"api": [release("api", NEW, 1024), release("api", OLD, 512)]})
    assert (code, shown.count("api_memory_mib"), "api_version" in shown) == (3, 1, False), shown


@pytest.mark.parametrize("applier", [NEW, OLD])
def test_a_rollback_with_data_changes_each_image_once(prod, applier):
    hosts = {
        "api": [release("api", NEW, 1024), release("api", OLD, 1024)],
        "applier": [{**release("api", digest, 192), "env": {}} for digest in (NEW, applier)],
        "worker": [release("pipeline", NEW, 1024)] * 2,
        "scheduler": [release("pipeline", NEW, 256)] * 2,
    }
    code, shown = prod.corrente("rollback api --with-data --yes", hosts)
    assert prod.digests() == {"api": OLD, "pipeline": NEW, "frontend": NEW}, shown
    assert (code, shown.count("Changed "), "apps.yml" in shown) == (0 if applier == OLD else 3, 1, False), shown
