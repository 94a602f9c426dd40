# SPDX-License-Identifier: GPL-3.0-or-later
"""How a host keeps its copy of the record."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import locks
from ansible_collections.novacorrente.platform.plugins.module_utils._desired import stored


def test_only_a_newer_copy_replaces_another(tmp_path):
    root = str(tmp_path)
    assert stored.store(root, {"generation": 100})
    # As the module rollout_lock holds it.
    with locks.locked(tmp_path / "journal"):
        assert stored.store(root, {"generation": 200})
    assert not stored.store(root, {"generation": 150}) and stored.read(root) == {"generation": 200}


def test_a_full_disk_leaves_the_copy_as_it_was(tmp_path):
    stored.store(str(tmp_path), {"generation": 100})
    (tmp_path / "journal/.desired.json.new").symlink_to("/dev/full")
    with pytest.raises(OSError, match="No space"):
        stored.store(str(tmp_path), {"generation": 200})
    assert stored.read(str(tmp_path)) == {"generation": 100}


def test_a_damaged_file_is_replaced(tmp_path):
    (tmp_path / "journal").mkdir()
    (tmp_path / "journal/desired.json").write_text("{")
    assert stored.store(str(tmp_path), {"generation": 100}) and stored.read(str(tmp_path)) == {"generation": 100}
