# SPDX-License-Identifier: GPL-3.0-or-later
"""A run that was killed can be run again: it converges, and nothing that was stored is lost."""

from __future__ import annotations

import json
import random
import time

import pytest

from harness import bare, rollouts, support

pytestmark = pytest.mark.bare

KILLS = 5
SEED = 20261122


def settings(number: int) -> list[str]:
    values = {
        **rollouts.new_release(number, "api", "scheduler"),
        "redis_cache_maxmemory": f"{200 + number}mb",
        "host_journal_max_use": f"{800 + number}M",
        "edge_haproxy_memory_mib": 220 + number,
    }
    return ["-e", json.dumps(values)]


@pytest.mark.long
@pytest.mark.parametrize("run_after_each", [pytest.param(False, id="one_run_after_all"), pytest.param(True, id="a_run_after_each")])
def test_five_kills_at_random_moments_then_a_run_converges(run_after_each: bool):
    pick = random.Random(SEED)
    with bare.reading_and_writing():
        time.sleep(3)
    before = bare.stored()
    for number in range(KILLS):
        # Each round asks for other settings on every host and tier, so that there is work to interrupt; the last one for the inventory's own again.
        changes = settings(number) if number < KILLS - 1 else []
        process = support.start_playbook(f"interrupted-{number}", *changes)
        moment = pick.uniform(4, 45)
        time.sleep(moment)
        assert process.poll() is None, f"the run ended before it was killed at {moment:.1f} s"
        support.kill(process)
        print(f"killed after {moment:.1f} s")
        if run_after_each or number == KILLS - 1:
            again = support.playbook(f"interrupted-{number}-again", *changes)
            assert again.code == 0, again.text[-3000:]
    after = support.playbook("interrupted-after")
    assert after.code == 0, after.text[-3000:]
    assert after.changed() == {}
    support.wait_for("the API answers", lambda: support.fetch(bare.NOTES)[0] == 200, 60)
    assert bare.stored() == before
