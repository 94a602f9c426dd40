# SPDX-License-Identifier: GPL-3.0-or-later
"""All files of this area share one converge of the demo with an on-call rotation."""

from __future__ import annotations

import typing as t

import pytest

from harness import known_state, observed, support


@pytest.fixture(scope="session")
def observed_lab() -> t.Iterator[None]:
    with known_state.DEMO.running(changes=True):
        observed.turn_on()
        yield


@pytest.fixture(autouse=True)
def converged_lab(observed_lab: None) -> None:
    support.wait_for("healthy containers", known_state.serves, 300, 5)
    support.wait_for("all members up", lambda: set(observed.query("member:up")) == {1}, 120, 5)
