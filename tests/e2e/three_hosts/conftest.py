# SPDX-License-Identifier: GPL-3.0-or-later
"""The files share inventories/prod on three hosts. The tests of a file go on from each other."""

import pytest

from harness import known_state


@pytest.fixture(scope="session")
def hosts():
    yield from known_state.DEMO.for_session()


@pytest.fixture(scope="module", autouse=True)
def platform(request, hosts):
    yield from known_state.DEMO.for_file(request)
