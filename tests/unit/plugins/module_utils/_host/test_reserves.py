# SPDX-License-Identifier: GPL-3.0-or-later
"""The disk space that is set aside for a rollback."""

import os

from ansible_collections.novacorrente.platform.plugins.module_utils._host import disks


def test_a_reserve_that_a_copy_has_made_sparse_is_filled_again(tmp_path, monkeypatch):
    monkeypatch.setattr(disks, "needed_by_rollouts", lambda root: [root])
    monkeypatch.setattr(disks, "RESERVE", disks.MIB)
    (tmp_path / "journal").mkdir()
    disks.keep_reserves(str(tmp_path))
    (reserve,) = disks.reserves_of(str(tmp_path))
    os.truncate(reserve, 0)
    os.truncate(reserve, disks.RESERVE)
    disks.keep_reserves(str(tmp_path))
    assert os.stat(reserve).st_blocks * 512 >= disks.RESERVE
