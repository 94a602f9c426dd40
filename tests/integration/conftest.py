# SPDX-License-Identifier: GPL-3.0-or-later
"""The mark of the tests that `make test-all` leaves out."""


def pytest_configure(config):
    config.addinivalue_line("markers", "rare: large data, other versions or a long fault series; in `make test-rare`")
