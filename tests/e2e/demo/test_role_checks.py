# SPDX-License-Identifier: GPL-3.0-or-later
"""Molecule's checks, on clusters of three and with monitoring."""

from __future__ import annotations

import pytest

from harness import scenario


@pytest.mark.parametrize("name", scenario.names())
def test_the_demo_is_as_the_roles_promise(name):
    scenario.verify(f"{name}/tests")
