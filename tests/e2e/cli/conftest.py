# SPDX-License-Identifier: GPL-3.0-or-later
"""These tests share a project with hosts of its own. `E2E_KEEP=1` leaves it."""

import pytest

from harness import shop_project, user_project


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


@pytest.fixture(scope="session")
def shop():
    with user_project.project("cli", 3, "", shop_project.HOSTS, resumable=True) as project:
        made = shop_project.Shop(project)
        made.create()
        yield made
