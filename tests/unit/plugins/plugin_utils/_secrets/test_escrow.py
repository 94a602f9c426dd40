# SPDX-License-Identifier: GPL-3.0-or-later
"""What the archives of the escrow hold."""

from __future__ import annotations

import base64
import io
import os
import tarfile

import pytest
from ansible.errors import AnsibleLookupError
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.lookup._state import archives


def modes(archive):
    with tarfile.open(fileobj=io.BytesIO(base64.b64decode(archive))) as found:
        return {entry.name: entry.mode for entry in found}


def test_keys_keep_their_modes_and_what_runs_write_changes_nothing(tmp_path):
    write_files(tmp_path, {"pki/hosts/a.key": "key", "hosts.yml": "all:", "group_vars/reports/são paulo.yml": "a: 1"})
    (tmp_path / "pki/hosts").chmod(0o700)
    (tmp_path / "pki/hosts/a.key").chmod(0o600)
    first = archives(f"{tmp_path}/pki", str(tmp_path))
    assert modes(first["pki"]) == {"./hosts": 0o700, "./hosts/a.key": 0o600}
    assert list(modes(first["inventory"])) == ["./group_vars/reports/são paulo.yml", "./hosts.yml"]
    written = ("pki/escrow-1.age", "reports/a.html", ".platform/a", "verified_backup.json")
    write_files(tmp_path, {**dict.fromkeys(written, "x"), "image.tar": "x" * 1024**2})
    os.utime(tmp_path / "hosts.yml", (1, 1))
    assert archives(f"{tmp_path}/pki", str(tmp_path)) == first


def test_what_cannot_be_read_is_an_error(tmp_path):
    with pytest.raises(AnsibleLookupError, match="lost, which cannot be read"):
        archives(str(tmp_path), f"{tmp_path}/lost")
