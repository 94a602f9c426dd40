# SPDX-License-Identifier: GPL-3.0-or-later
"""Molecule's checks that need the whole platform, or a cluster of three."""

from __future__ import annotations

import pytest

from harness import scenario


@pytest.mark.parametrize("file", ["default/tests/test_platform.py", "default/tests/test_prometheus.py", "api/tests/test_redis.py"])
def test_the_demo_is_as_the_roles_promise(file):
    scenario.verify(file)
