# SPDX-License-Identifier: GPL-3.0-or-later
"""Each folder is an area, each file a feature, and files run in any order. CONTRIBUTING.md says on which hosts."""

from __future__ import annotations

import pytest

from harness import known_state, support


@pytest.fixture(scope="module", autouse=True)
def converged_lab(request):
    """A file that makes hosts of its own replaces this fixture by one of the same name."""
    marks = {mark.name for item in request.session.items if item.path == request.path for mark in item.iter_markers()}
    if "nine_hosts" in marks:
        with known_state.NINE.running(changes="long" in marks):
            yield
    elif "bare" in marks:
        with known_state.BARE.running(changes="long" in marks):
            yield
    elif "long" not in marks and support.INVENTORY == support.LAB_INVENTORY and known_state.NINE.is_up():
        # Quick tests change nothing, so they also run on nine hosts with the deprecated roles.
        known_state.run_pipeline()
        yield
    else:
        with known_state.DEMO.running(changes="long" in marks):
            yield
