# SPDX-License-Identifier: GPL-3.0-or-later
"""Modules that run from the copy on a host: the launcher in a Python of its own."""

from __future__ import annotations

import json
import os
import subprocess
import sys

from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import dispatch, module_cache

MODULE = "ansible_collections.novacorrente.platform.plugins.modules._engine"
ARCHIVE = module_cache.archive()


def launch(home, archive="", version="v1", **arguments):
    """Without site-packages, as on a host that has no Ansible."""
    _module, given = dispatch.addressed("state_copy", {"root": str(home / "root"), **arguments})
    call = (MODULE, json.dumps({"ANSIBLE_MODULE_ARGS": given}), version, archive)
    other_home = f"pwd.getpwuid = lambda uid: pwd.struct_passwd(('', '', uid, 0, '', {str(home)!r}, ''))"
    text = f"{module_cache.LAUNCHER.read_text()}\n{other_home}\nlaunch(*{call!a})\n"
    done = subprocess.run([sys.executable, "-S", "-E"], input=text, cwd=home, capture_output=True, text=True, timeout=120, check=False)
    return json.loads(done.stdout)


def test_the_archive_is_asked_for_once_and_no_module_runs_without_it(tmp_path):
    assert launch(tmp_path, content="one") == {"module_cache": "missing"}
    assert not (tmp_path / "root").exists()
    assert launch(tmp_path, ARCHIVE, content="o'n\"e\\")["changed"]
    assert launch(tmp_path)["content"] == "o'n\"e\\"


def test_nothing_is_imported_from_the_working_directory(tmp_path):
    write_files(tmp_path, {"json.py": "raise SystemExit('planted')", "ansible/__init__.py": "raise SystemExit('planted')"})
    assert launch(tmp_path, ARCHIVE)["content"] == ""


def test_a_directory_that_others_can_write_is_not_used(tmp_path):
    launch(tmp_path, ARCHIVE)
    (tmp_path / ".ansible").chmod(0o777)
    assert "PermissionError" in launch(tmp_path)["module_cache"]


def test_an_archive_that_cannot_be_unpacked_leaves_nothing(tmp_path):
    assert "BadZipFile" in launch(tmp_path, ARCHIVE[:4000])["module_cache"]
    assert list((tmp_path / ".ansible/novacorrente").iterdir()) == []


def test_a_new_version_removes_those_that_are_older_than_a_day(tmp_path):
    for name in ("old", "recent"):
        (tmp_path / ".ansible/novacorrente" / name).mkdir(0o700, parents=True)
    os.utime(tmp_path / ".ansible/novacorrente/old", (1, 1))
    launch(tmp_path, ARCHIVE)
    assert sorted(os.listdir(tmp_path / ".ansible/novacorrente")) == ["recent", "v1"]
