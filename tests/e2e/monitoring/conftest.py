# SPDX-License-Identifier: GPL-3.0-or-later
"""All files of this area share one converge with an on-call rotation. The end of the session removes it."""

from __future__ import annotations

import typing as t

import pytest

from harness import known_state, observed, support


@pytest.fixture(scope="session")
def observed_lab() -> t.Iterator[None]:
    known_state.require_roles()
    if not (support.KEEP and observed.SETTINGS.exists()):
        known_state.restore()
        observed.turn_on()
    yield
    if not support.KEEP:
        observed.turn_off()
        known_state.record()


@pytest.fixture(autouse=True)
def converged_lab(observed_lab: None) -> None:
    support.wait_for("healthy containers", lambda: not known_state.observe()[1], 300, 5)
    support.wait_for("all members up", lambda: set(observed.query("member:up")) == {1}, 120, 5)
