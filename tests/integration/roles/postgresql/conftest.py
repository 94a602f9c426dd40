# SPDX-License-Identifier: GPL-3.0-or-later
import shutil

import pytest


@pytest.fixture
def backups(platform, tmp_path):
    from postgresql_backups import Backups

    yield Backups(platform, tmp_path)
    shutil.rmtree(tmp_path)
