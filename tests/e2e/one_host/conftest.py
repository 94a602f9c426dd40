# SPDX-License-Identifier: GPL-3.0-or-later
"""Each file starts from the snapshot of the platform on one host. Its tests go on from each other."""

import pytest

from harness import one_host


@pytest.fixture(scope="module")
def notes():
    with one_host.running() as site:
        # The journey and the tutorial keep the default waits, with which a release takes two minutes.
        site.site.write(quick={"platform_canary_seconds": 10, "rollout_gate_healthy_time": 5})
        site.machine.commit(site.directory)
        # The journey's rates take almost half a core.
        site.reads, site.writes = 1, 2
        yield site
