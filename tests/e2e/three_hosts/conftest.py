# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of one part in tests/parts.yml share inventories/prod on three hosts, and go on from each other."""

import pathlib

import pytest

from harness import known_state, kubernetes_prod, parts


def pytest_generate_tests(metafunc):
    parts.give_part(metafunc, "platform")


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items):
    parts.put_in_order(items, pathlib.Path(__file__).parent)


@pytest.fixture(scope="session", autouse=True)
def platform(request):
    tests = parts.tests_of(request)
    # Running hosts would take half of the processors from the compiler.
    if any("cluster" in item.fixturenames for item in tests):
        kubernetes_prod.compile_programs()
    with known_state.for_tests({mark.name for item in tests for mark in item.iter_markers()}):
        yield
