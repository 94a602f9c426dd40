# SPDX-License-Identifier: GPL-3.0-or-later
"""End-to-end tests run on the converged lab (`make demo`). Each folder is an area, each file a feature, and files run in any order."""

from __future__ import annotations

import pytest

from harness import known_state


@pytest.fixture(scope="module", autouse=True)
def converged_lab(request: pytest.FixtureRequest) -> None:
    """A file that makes hosts of its own replaces this fixture by one of the same name."""
    if any(item.path == request.path and item.get_closest_marker("long") for item in request.session.items):
        known_state.require_roles()
    known_state.restore()
