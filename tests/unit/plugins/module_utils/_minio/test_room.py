# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the drives of a new cluster have room for the objects of a single node."""

import shutil

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._minio import drive


@pytest.mark.parametrize(("drives", "parity", "share"), [(6, None, 400), (8, None, 300), (8, 2, 200), (32, None, 50)])
def test_the_share_of_a_drive_includes_the_parity(drives, parity, share):
    assert drive.share_of_a_drive(1200, drives, parity) == share


def test_drives_on_one_disk_need_room_together(tmp_path):
    drives, share = [f"{tmp_path}/minio/data1", f"{tmp_path}/minio/data2"], shutil.disk_usage(tmp_path).free * 2 // 3
    assert drive.lack_of_room(drives[:1], share) == []
    assert "data1, " in drive.lack_of_room(drives, share)[0]
