# SPDX-License-Identifier: GPL-3.0-or-later
"""Each file has servers of its own, and a project from `init`. Its tests go on from each other."""

import pytest


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """It needs none."""
