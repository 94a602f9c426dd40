# SPDX-License-Identifier: GPL-3.0-or-later
"""tools/lab-example.sh gives up a lab's hosts only when it is asked for the other kind."""

from __future__ import annotations

import pathlib
import shutil
import subprocess

import pytest
from plays import REPOSITORY

ENTRIES = "group_vars/all/apps.yml"


@pytest.mark.parametrize(
    ("existing", "words", "code", "entries", "kept"),
    [
        ("hosts.yml", [""], 0, True, True),
        ("hosts.yml", ["", "apps"], 0, True, True),
        ("hosts.yml", ["", "roles", ""], 0, False, False),
        ("hosts.yml", ["", "role"], 1, True, True),
        ("pki/ca.crt", [""], 0, False, True),
        ("pki/ca.crt", ["", "apps", ""], 0, True, False),
        (ENTRIES, ["roles"], 0, False, True),
        (ENTRIES, ["", "apps"], 1, False, True),
    ],
)
def test_choice(tmp_path: pathlib.Path, existing: str, words: list[str], code: int, entries: bool, kept: bool) -> None:
    lab, identity, script = tmp_path / "inventories/lab", tmp_path / ".lab/id", tmp_path / "tools/lab-example.sh"
    for file in (lab / existing, lab / "group_vars/all/lab.yml", identity, script):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.touch()
    shutil.copy(REPOSITORY / "tools/lab-example.sh", script)
    codes = [subprocess.run([script, word], check=False).returncode for word in words]
    assert (codes[-1], (lab / ENTRIES).is_symlink(), identity.exists()) == (code, entries, kept)
    assert (lab / "roles.yml").is_symlink() != entries and (lab / existing).exists()
