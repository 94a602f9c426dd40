# SPDX-License-Identifier: GPL-3.0-or-later
"""Each program works with only the files that a host gets of it."""

import subprocess
import sys

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._host.certificate_users import register_service
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import programs

IMPORT_ALL = """
import importlib, pathlib, sys
sys.modules.update(ansible=None, ansible_collections=None)
for file in pathlib.Path().rglob("*.py"):
    print(importlib.import_module(".".join(file.with_suffix("").parts)).__name__)
"""


def install(name, root):
    for file in programs.files_of(name):
        (root / file.path).parent.mkdir(parents=True, exist_ok=True)
        (root / file.path).write_text(file.content.decode().replace(programs.LIBRARY, f"{root}/{programs.LIBRARY}"))


@pytest.mark.parametrize("name", programs.PROGRAMS)
def test_every_file_can_be_imported_without_ansible(name, tmp_path):
    install(name, tmp_path)
    shown = subprocess.check_output([sys.executable, "-c", IMPORT_ALL], cwd=tmp_path / programs.LIBRARY, text=True)
    for module in programs.PROGRAMS[name].commands.values():
        assert f"platform_{name}.programs.{module}" in shown.split()


@pytest.mark.parametrize(
    ("name", "words", "said"),
    [
        ("backup", "sbin/platform-backup status --settings=none", "NO_SETTINGS"),
        ("watch", "bin/platform-watch uptime --settings=none", "platform-watch uptime: [Errno 2]"),
        ("ops", "lib/platform/platform-view logs e30=", "logs() missing"),
        ("ops", "lib/platform/platform-view run e30=", "does not know this command"),
    ],
)
def test_a_command_reaches_its_module(name, words, said, tmp_path):
    install(name, tmp_path)
    command = [sys.executable, "-I", *words.split()]
    done = subprocess.run(command, cwd=tmp_path / "usr/local", capture_output=True, text=True, check=False)
    assert done.returncode == 1 and said in done.stderr


def test_every_file_belongs_to_a_program_or_is_sent_with_each_use():
    paths = [file.path for name in programs.PROGRAMS for file in programs.files_of(name)]
    unused = [file for file in programs.sources_of(["**/*.py"]) if not any(path.endswith(str(file)) for path in paths)]
    assert {file.parent.name for file in unused if file.parts[0] == "programs"} == {"builds", "on_demand", "probe"}


def test_no_source_file_is_taken_for_a_certificate(tmp_path):
    register_service(str(tmp_path), "host", programs.files_of("ops"), [])
    assert not list(tmp_path.iterdir())
