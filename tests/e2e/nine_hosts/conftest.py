# SPDX-License-Identifier: GPL-3.0-or-later
"""The files share inventories/lab: nine hosts in three zones."""

import pytest

from harness import known_state


@pytest.fixture(scope="session")
def hosts():
    yield from known_state.NINE.for_session()


@pytest.fixture(scope="module", autouse=True)
def platform(request, hosts):
    yield from known_state.NINE.for_file(request)
