# SPDX-License-Identifier: GPL-3.0-or-later
"""--json, and how `plan` and `restart` choose their driver. The only host refuses every connection."""

import json
import socket
import subprocess
import sys

import pytest
from plays import BARE, REPOSITORY, write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.module_utils._base.processes import COMMAND

# Runs a verb as if the hosts were set up, and prints what the engine was given.
SET_UP = """
import json, pathlib, sys
from unittest import mock
from corrente import installation, main
installation.prepare(pathlib.Path.cwd())
installation.load_ansible()
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.sequences import phases_of
from corrente.direct import driving, ending

def run(driver, sequence):
    site = driver.site
    phases = [phase.__name__ for phase in phases_of(sequence, site, driver.engine)]
    found = {"rolls": "forward" in phases, "tiers": list(driver.engine.tiers), "dry": site.run.dry}
    found.update(restarts=site.value("platform_restart"), records="close_deployment" in phases)
    print(json.dumps(found))

driving.Driver.run, ending.end = run, mock.Mock()
main.main()
"""


@pytest.fixture
def machine(tmp_path):
    made = Machine(tmp_path, environment={"DOCKER_HOST": f"unix://{tmp_path}/no-docker.sock"})
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        address, port = closed.getsockname()
        hosts = {"all": {"children": {"app": {"hosts": {"node1": {"ansible_host": address, "ansible_port": port}}}}}}
        apps = {name: {"image": f"{address}:{port}/{name}:1", "hosts": "app"} for name in ("shop", "blog")}
        files = {"inventories/prod/hosts.yml": hosts, "inventories/prod/group_vars/all/a.yml": {"platform_apps": apps, **BARE}}
        write_files(made.project, {**files, "ansible.cfg": "[defaults]\nstdout_callback=novacorrente.platform.summary"})
        yield made


def run(machine, *words, program=(REPOSITORY / "tools/corrente",), cwd=None, **variables):
    options = {"cwd": cwd or machine.project, "env": machine.variables() | variables, "timeout": 120}
    return subprocess.run([*program, *words], input="", capture_output=True, text=True, check=False, **options)


def test_a_refused_deployment_has_its_document(machine):
    done = run(machine, "deploy", "--json", "--tag", "2")
    cause = "--tag needs an application.\nName one of shop, blog."
    empty = dict.fromkeys(("findings", "plan", "probe"))
    assert json.loads(done.stdout) == {"ok": False, "status": 1, "error": cause, **empty}
    assert done.returncode == 1 and cause in done.stderr


def test_a_plan_by_the_playbook_has_its_document_and_no_recap(machine):
    done = run(machine, "plan", "--json")
    found = json.loads(done.stdout)
    assert "Checking node1." in done.stderr and "PLAY RECAP" not in done.stderr
    assert (found["ok"], found["status"]) == (False, done.returncode) and "unreachable: node1" in found["error"]


def test_a_plan_reports_a_wrong_entry_as_validation_does(machine):
    apps = "platform_apps:\n  shop: {image: localhost/shop, hosts: app, replicaz: 2}\n"
    write_files(machine.project, {"inventories/prod/group_vars/all/a.yml": apps})
    done = run(machine, "plan")
    shown = done.stdout + done.stderr
    assert done.returncode == 2 and "ERROR APP_KEY_UNKNOWN" in shown and "group_vars/all/a.yml:2" in shown, shown
    assert "The lookup plugin" not in shown and "unreachable" not in shown, shown


def test_a_command_that_validates_twice_warns_once(machine):
    """A recovery runs site.yml twice."""
    task = {"novacorrente.platform._validate": {"checked": "{{ checked }}", "preflight": {}}}
    plays = []
    for codes in (["BACKUP_NO_ESCROW"], ["BACKUP_NO_ESCROW", "ALERTS_NO_CHANNEL"]):
        checked = {"findings": [{"code": code, "level": "warning", "message": "Look."} for code in codes], "hosts": {}}
        plays.append({"hosts": "all", "gather_facts": False, "vars": {"checked": checked}, "tasks": [task]})
    write_files(machine.project, {"twice.yml": plays})
    done = run(machine, "twice.yml", "-i", "inventories/prod", program=["ansible-playbook"], **{COMMAND: "1"})
    warned = [line.split()[1] for line in done.stdout.splitlines() if line.startswith("Warning")]
    assert (done.returncode, warned) == (0, ["BACKUP_NO_ESCROW:", "ALERTS_NO_CHANNEL:"]), done.stdout + done.stderr


def test_doctor_lists_its_checks(machine, tmp_path):
    done = run(machine, "doctor", "--json", cwd=tmp_path)
    last = {"level": "warning", "text": "This directory is in no project", "fix": "Run `corrente init`."}
    assert json.loads(done.stdout)["checks"][-1] == last and last["text"] in done.stderr


@pytest.mark.parametrize(
    ("verb", "given"),
    [
        ("restart", {"rolls": True, "dry": False, "restarts": "shop"}),
        ("plan", {"rolls": False, "dry": True, "restarts": ""}),
    ],
)
def test_a_run_of_one_tier_leaves_the_others_alone_and_unrecorded(machine, verb, given):
    done = run(machine, verb, "shop", program=(sys.executable, "-c", SET_UP), PYTHONPATH=str(REPOSITORY / "cli"))
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout) == {**given, "tiers": ["shop"], "records": False}


@pytest.mark.parametrize("verb", ["status", "releases", "backups", "update --check", "logs a", "blocked", "preview list"])
def test_each_verb_has_a_document_outside_a_project(machine, tmp_path, verb):
    done = run(machine, *verb.split(), "--json", cwd=tmp_path)
    found = json.loads(done.stdout)
    assert (found["ok"], found["status"]) == (False, done.returncode) and "is in no project" in found["error"]


TAB = "platform_apps:\n  web:\n    image: team/web:1.0.0\n    hosts: app\n\tport: 8000\n"


@pytest.mark.parametrize(
    ("verb", "file", "text", "cause"),
    [
        ("plan", "inventories/prod/group_vars/all/apps.yml", TAB, "apps.yml is not valid YAML. Line 5 is indented"),
        ("update", "inventories/prod/host_vars/node1.yml", TAB, "node1.yml is not valid YAML. Line 5 is indented"),
        ("status", "ansible.cfg", "[defaults]\nforks\n", "Line 2 of"),
    ],
)
def test_a_syntax_error_is_named_by_line_and_cause(machine, verb, file, text, cause):
    write_files(machine.project, {file: text})
    done = run(machine, verb, "--json", ANSIBLE_COLLECTIONS_PATH="")
    assert cause in json.loads(done.stdout)["error"] and cause in done.stderr and "unexpected" not in done.stderr
