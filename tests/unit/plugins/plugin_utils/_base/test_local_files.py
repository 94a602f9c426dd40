# SPDX-License-Identifier: GPL-3.0-or-later
"""What is read on the controller."""

from __future__ import annotations

import pathlib

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import inventory_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.local_files import is_time_zone, is_vaulted


def test_vaulted_files_are_told_apart(tmp_path: pathlib.Path) -> None:
    (tmp_path / "group_vars/all").mkdir(parents=True)
    (tmp_path / "host_vars").mkdir()
    (tmp_path / "group_vars/all/vault.yml").write_text("$ANSIBLE_VAULT;1.2;AES256;platform\n00\n")
    (tmp_path / "group_vars/all/vault.yml.example").write_text("a: b\n")
    (tmp_path / "host_vars/h.yml").write_text("a: b\n")
    files = inventory_files([str(tmp_path)])
    assert [pathlib.Path(path).name for path in files] == ["vault.yml", "h.yml"]
    assert [is_vaulted(path) for path in files] == [True, False]
    assert not is_vaulted(str(tmp_path / "none"))


def test_time_zones() -> None:
    assert is_time_zone("Etc/UTC")
    assert not is_time_zone("Mars/Olympus")
    assert not is_time_zone("../../etc/passwd")
