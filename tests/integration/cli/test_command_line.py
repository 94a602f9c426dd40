# SPDX-License-Identifier: GPL-3.0-or-later
"""The command as a process."""

import subprocess

import pytest
from plays import REPOSITORY, write_files
from projects import Machine

HOSTS = {"all": {"children": {"app": {"hosts": {"node1": {"ansible_host": "127.0.0.1", "ansible_port": 1}}}}}}
APPS = {"platform_apps": {"shop": {"image": "shop:1", "hosts": "app"}}}


@pytest.fixture
def corrente(tmp_path):
    machine = Machine(tmp_path)
    files = {"ansible.cfg": "", "src/file": "", "inventories/prod/hosts.yml": HOSTS, "inventories/prod/group_vars/all/apps.yml": APPS}
    write_files(machine.project, files)

    def run(*words):
        command = [REPOSITORY / "tools/corrente", *words]
        done = subprocess.run(command, cwd=machine.project / "src", env=machine.variables(), input="", capture_output=True, text=True, timeout=120)
        assert done.returncode and "Traceback" not in done.stderr
        return done.stderr

    return run


def test_errors_name_the_cause_and_what_to_do(corrente, tmp_path):
    assert "Accepted is one of shop" in corrente("logs", "shpo")
    assert "corrente doctor" in corrente("run", "shop", "--", "id")
    assert "Lines of node1 are missing" in corrente("logs", "shop")
    assert "Accepted is the tag" in corrente("deploy", "--tag", "a b")
    # The cache notices it.
    write_files(tmp_path / "project/inventories", {"prod/group_vars/all/apps.yml": "platform_apps:\n  a: [\n"})
    assert "apps.yml" in corrente("status")
    (tmp_path / "project/inventories/staging").mkdir()
    assert "-e staging" in corrente("status")
    assert "one of prod, staging" in corrente("status", "-e", "test")


@pytest.mark.parametrize("words", ["status", "logs shop", "releases", "run shop -- id", "exec shop -- id"])
def test_a_quick_verb_reads_the_inventory_once(corrente, tmp_path, words):
    first = corrente(*words.split())
    (cache,) = tmp_path.rglob("corrente/*.json")
    written = cache.stat().st_mtime_ns
    assert corrente(*words.split()) == first and cache.stat().st_mtime_ns == written
