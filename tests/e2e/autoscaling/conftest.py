# SPDX-License-Identifier: GPL-3.0-or-later
"""The tests share inventories/prod and a cluster. `E2E_KEEP=1` leaves both, and any test can then go on with them."""

import pytest

from harness import kubernetes_prod as prod
from harness import support


@pytest.fixture(scope="session", autouse=True)
def platform():
    try:
        with prod.running():
            yield
    finally:
        if not support.KEEP:
            prod.remove()


@pytest.fixture
def on_hosts():
    """After a move that has failed, they are in both places, and the move can be repeated."""
    if prod.on_hosts() != set(prod.SIZES):
        prod.move_to_the_hosts()


@pytest.fixture
def in_cluster():
    """A move that has not ended fails the tests that need it. Each would repeat it otherwise."""
    if not prod.FILE.exists():
        prod.move_to_the_cluster()
    assert (prod.in_cluster(), prod.on_hosts()) == (set(prod.SIZES), set()), "run site.yml, or the first test, again"
