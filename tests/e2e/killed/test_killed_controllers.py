# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller is killed during a rollout. Users notice nothing, and the next run finishes."""

from __future__ import annotations

import random
import time

import pytest

from harness import bare, replica_set, rollouts, support

pytestmark = [pytest.mark.long, pytest.mark.bare]

SEED = 20261217
# Steps of the critical section. A new member of the API is there before the old one is drained.
STEPS = {
    "edge": ["gate before", "drain", "switch", "gate after", "undrain"],
    "mongodb": ["gate before", "drain", "switch", "gate after"],
    "api": ["switch", "gate after", "drain", "canary", "undrain"],
}


def test_controllers_killed_at_each_step_and_at_thirty_random_tasks_leave_nothing_that_one_run_does_not_finish():
    """Each run asks for something else than the one before, so that there is work to interrupt. The last one rolls every tier, and nobody notices."""
    pick, tiers = random.Random(SEED), sorted({tier for tier, _host in rollouts.running()})
    wanted = rollouts.harmless(30)
    with bare.reading_and_writing():
        for tier, steps in STEPS.items():
            for number, step in enumerate(steps):
                # What users notice is seen by the load: a probe would go on for a while beside the next run.
                settings = {"rollout_probe": False, **rollouts.harmless(10 + number)}
                with rollouts.rolling(f"killed-{tier}-{number}", tier, **settings) as rollout:
                    print(f"{tier} killed at {step} of {rollout.reach(step).member}")
        for number in range(30):
            tier, task = tiers[number % len(tiers)], pick.randint(1, 50)
            with rollouts.rolling(f"random-{number}", tier, **rollouts.harmless(number // len(tiers))) as rollout:
                print(f"{tier} killed at task {task}: {rollout.reach_task(task)}")
        before = rollouts.running()
        run = rollouts.converge("every-tier-after-kills", **wanted)
        assert run.code == 0, run.text[-4000:]
    assert set(rollouts.restarted_since(before)) == set(rollouts.running())
    rollouts.assert_unnoticed()
    rollouts.assert_nothing_left_open()
    # Staging compares what runs with what an uninterrupted run would have made.
    run = rollouts.converge("nothing-left", **wanted)
    assert (run.code, run.changed()) == (0, {}), run.text[-4000:]


def test_a_release_that_a_killed_run_has_left_is_drained_before_the_next_one_replaces_it():
    with bare.reading_and_writing():
        for number in range(40, 44):
            settings = {"rollout_probe": False, **rollouts.new_release(number, "api")}
            with rollouts.rolling(f"killed-beside-{number}", "api", **settings) as rollout:
                rollout.reach("canary")
        rollouts.finish("killed-beside-next", "api")
    rollouts.assert_nothing_left_open()


def test_a_controller_killed_in_the_hand_over_of_the_primary_leaves_that_member_to_the_next_run():
    setting, leader = {"mongodb_slow_ms": 300 + int(time.time()) % 1000}, replica_set.primary()
    with bare.reading_and_writing(), replica_set.client() as client:
        with rollouts.rolling("killed-hand-over", "mongodb", rollout_probe=False, **setting) as rollout:
            assert rollout.reach("drain", turn=3).member == leader
            support.wait_for("the step-down", lambda: client.primary != (support.address(leader), 27017), 60, 0.02)
        before = rollouts.running()
        rollouts.finish("killed-hand-over-next", "mongodb", **setting)
    assert set(rollouts.restarted_since(before)) <= {("mongodb", leader)}
    assert replica_set.healthy(support.group("mongodb"))
    rollouts.assert_nothing_left_open()
    assert rollouts.finish("killed-hand-over-again", "mongodb", **setting).changed() == {}
