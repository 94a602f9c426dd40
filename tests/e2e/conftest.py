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
        shared = known_state.NINE
    elif "bare" in marks:
        shared = known_state.BARE
    elif "long" not in marks and support.INVENTORY == support.LAB_INVENTORY and known_state.NINE.is_up():
        # Quick tests change nothing, so they also run on nine hosts.
        known_state.run_pipeline()
        yield
        return
    else:
        shared = known_state.DEMO
    failed_before = request.session.testsfailed
    with shared.running(changes="long" in marks):
        yield
    # The exit status is set this early only by an interruption.
    if "tidy" in marks and request.session.testsfailed == failed_before and not request.session.exitstatus:
        shared.changed.unlink(missing_ok=True)
