# SPDX-License-Identifier: GPL-3.0-or-later
"""These tests share a project with hosts of its own. `E2E_KEEP=1` leaves it."""

import pytest

from harness import copied_site, user_project


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


@pytest.fixture(scope="session")
def site():
    with user_project.project("copies", 3, names=copied_site.HOSTS, resumable=True) as project:
        made = copied_site.Site(project)
        made.create()
        yield made


@pytest.fixture(scope="module")
def production(site):
    """Its data and containers must stay as they are, and its requests must not fail."""
    with site.undisturbed():
        yield
