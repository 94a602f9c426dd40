# SPDX-License-Identifier: GPL-3.0-or-later
"""The guard in conftest.py, around sample tests in a pytest of its own. Their programs are empty scripts."""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys
from xml.etree import ElementTree

import pytest
from plays import write_files

HEAD = """
import contextlib, shutil, socket, sys
from subprocess import run
import pytest

@pytest.fixture(scope="module")
def server():
    socket.create_server(("127.0.0.1", 0)).close()

@pytest.fixture
def cleanup():
    yield
    run(["docker"])

@pytest.fixture
def stand_in(tmp_path):
    shutil.copy(shutil.which("docker"), tmp_path)
    return {"PATH": str(tmp_path)}

@pytest.mark.servers
def test_marked(): pass

def test_swallowed():
    with contextlib.suppress(BaseException):
        run(["corrente"])
"""
SAMPLES = """
def test_playbook(): run(["ansible-playbook", "site.yml"])
def test_path(): run(shutil.which("corrente").encode())
def test_module(): run([sys.executable, "-m", "corrente.absent"])
def test_container(): run(["docker-compose", "up"])
def test_fixture(server): pass
def test_teardown(cleanup): pass
def test_tool(): run(["sh", "-c", "true"], check=True)
def test_configuration(): run(["docker-compose", "config"], check=True)
def test_stand_in(stand_in): run(["docker"], env=stand_in, check=True)
"""
REFUSED = {
    "test_playbook": "start ansible-playbook",
    "test_path": "start corrente",
    "test_module": "start corrente",
    "test_swallowed": "start corrente",
    "test_container": "start docker-compose",
    "test_teardown": "start docker",
    "test_fixture": "listen on a socket",
    "test_marked": "have the mark servers",
}
ALLOWED = ["test_tool", "test_configuration", "test_stand_in"]


@pytest.fixture(scope="module")
def failures(tmp_path_factory):
    """The message of each sample by its folder and name, empty if it passed."""
    home = tmp_path_factory.mktemp("guard")
    files = {
        **{f"bin/{name}": "#!/bin/sh\n" for name in ("ansible-playbook", "corrente", "docker", "docker-compose")},
        "pytest.ini": "[pytest]\nmarkers = servers\n",
        "unit/conftest.py": pathlib.Path(__file__).with_name("conftest.py").read_text(encoding="utf-8"),
        "unit/test_unit.py": HEAD + SAMPLES,
        "integration/test_integration.py": HEAD + SAMPLES,
    }
    write_files(home, files)
    options = ["--tb=no", "--basetemp=temporary", "--junit-xml=report.xml"]
    environment = {"PATH": f"{home}/bin:{os.defpath}", "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [sys.executable, "-m", "pytest", *options, "unit", "integration"]
    subprocess.run(command, cwd=home, env=environment, check=False, timeout=120)
    found = {"unit": {}, "integration": {}}
    for case in ElementTree.parse(home / "report.xml").iter("testcase"):
        folder = case.get("classname").partition(".")[0]
        found[folder][case.get("name")] = "".join(result.get("message") for result in case)
    return found


@pytest.mark.parametrize("name", REFUSED)
def test_a_playbook_or_a_server_is_refused(failures, name):
    assert f"A unit test must not {REFUSED[name]}. Move the test to tests/integration." in failures["unit"][name]


@pytest.mark.parametrize("name", ALLOWED)
def test_plain_tools_and_stand_ins_are_allowed(failures, name):
    assert failures["unit"][name] == ""


def test_other_folders_of_the_same_run_are_not_guarded(failures):
    assert failures["integration"] == dict.fromkeys([*REFUSED, *ALLOWED], "")
