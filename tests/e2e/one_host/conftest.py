# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of one part in tests/parts.yml share a host, which starts from its snapshot, and one deployment.

A file that needs more than the snapshot has edits the project in a function `prepare(notes)`. That may be a context
manager, which then ends with the part. The tests go on from each other, in the order of the part's command.
"""

import contextlib
import pathlib

import pytest

from harness import one_host, parts

# The journey and the tutorial keep the default waits, with which a release takes two minutes.
QUICK = {
    "platform_canary_seconds": 5,
    "rollout_gate_healthy_time": 3,
    "rollout_gate_interval": 1,
    "platform_canary_requests": 0,
}


def pytest_generate_tests(metafunc):
    parts.give_part(metafunc, "notes")


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items):
    parts.put_in_order(items, pathlib.Path(__file__).parent)


@pytest.fixture(scope="session")
def notes(request):
    """Its attribute ``deployment`` is the output of the shared deployment."""
    modules = dict.fromkeys(item.module for item in parts.tests_of(request))
    preparing = [module.prepare for module in modules if hasattr(module, "prepare")]
    with one_host.running() as site, contextlib.ExitStack() as servers:
        site.site.write(quick=QUICK)
        # The journey's rates take almost half a core.
        site.reads, site.writes = 1, 2
        for prepare in preparing:
            servers.enter_context(prepare(site) or contextlib.nullcontext())
        site.machine.commit(site.directory)
        site.deployment = site.said("deploy") if preparing else ""
        yield site


@pytest.fixture(scope="session")
def backed_up(notes):
    """Each store has a backup from after the shared deployment."""
    notes.corrente("backups", "--now")
