# SPDX-License-Identifier: GPL-3.0-or-later
"""Every change is a rollout: in a safe order, gate by gate, and no request fails. What goes bad is taken back, what was killed is finished."""

from __future__ import annotations

import json
import pathlib
import signal

import pytest

from harness import app_images, bare, replica_set, rollouts, support

pytestmark = pytest.mark.bare


@pytest.mark.long
def test_a_config_change_rolls_the_leader_last_and_a_rollback_brings_it_back():
    leader = replica_set.primary()
    before = rollouts.running()
    with bare.reading_and_writing():
        run = rollouts.converge("rollout-forward", tier="mongodb", mongodb_slow_ms=150)
    order = [host for tier, host in rollouts.restarted_since(before) if tier == "mongodb"]
    assert (sorted(order), order[-1:]) == (sorted(support.group("mongodb")), [leader]), run.text[-4000:]
    assert replica_set.primary() != leader
    with bare.reading_and_writing():
        rollouts.assert_forward_and_back({"mongodb"}, run, before, lambda: rollouts.back("rollout-back", "mongodb"))


@pytest.mark.long
def test_every_tier_is_rolled_and_no_request_fails():
    before = rollouts.running()
    with bare.reading_and_writing():
        run = rollouts.converge("every-tier", **rollouts.harmless())
        rollouts.assert_forward_and_back({tier for tier, _host in before}, run, before, lambda: rollouts.back("every-tier-back"))


def test_a_bad_image_stops_in_prepare():
    before = rollouts.running()
    image = f"{app_images.registry()}/notes@sha256:{'0' * 64}"
    run = rollouts.converge("bad-image", tier="scheduler", **rollouts.entries(scheduler={"image": image}))
    assert run.code != 0
    assert "cannot be had" in run.text, run.text[-4000:]
    assert rollouts.running() == before


@pytest.mark.long
def test_a_bad_release_on_the_last_member_takes_back_the_others():
    leader = replica_set.primary()
    before = rollouts.running()
    # The process is killed for want of memory as soon as it starts, on the member that goes last.
    limit = f"{{{{ '8m' if inventory_hostname == '{leader}' else '1000m' }}}}"
    run = rollouts.converge("bad-on-last", tier="mongodb", mongodb_memory_limit=limit, mongodb_cache_gb=0.25)
    assert run.code != 0
    assert [host for host in support.group("mongodb") if f"mongodb on {host} was rolled back" not in run.text] == [], run.text[-4000:]
    back = rollouts.restarted_since(before)
    assert (len(back), back[0]) == (3, ("mongodb", leader))
    assert rollouts.releases() == rollouts.releases(before)
    assert replica_set.healthy(support.group("mongodb"))
    rollouts.assert_unnoticed()


@pytest.mark.long
def test_an_edge_that_no_longer_reaches_the_api_is_taken_back_before_anybody_notices():
    before = rollouts.releases()
    # The edge's own page works as before, but nobody listens on these ports.
    wrong = rollouts.entries(api={"host_port": 8003})
    run = rollouts.converge("edge-without-api", tier="edge", rollout_gate_deadline=30, **wrong)
    assert run.code != 0
    assert "http gate after of bare" in run.text and "was rolled back to release" in run.text, run.text[-4000:]
    assert rollouts.releases() == before
    rollouts.assert_no_request_failed()
    rollouts.assert_nothing_left_open()


def test_of_two_runs_at_once_the_second_is_refused_and_told_why():
    first = support.start_playbook("first-of-two", "-e", "tier=scheduler", playbook="playbooks/tier.yml")
    try:
        support.wait_for("the first run's lock", lambda: rollouts.lock_holder() != "", 60, 0.2)
        # With nothing to do, it would end before the second one asks for the lock.
        first.send_signal(signal.SIGSTOP)
        second = rollouts.converge("second-of-two", tier="scheduler")
    finally:
        first.send_signal(signal.SIGCONT)
        code = first.wait(300)
    assert code == 0
    assert second.code != 0
    assert f"{first.pid}" in second.text, second.text[-2000:]


@pytest.mark.long
def test_a_run_that_was_killed_with_a_member_drained_is_finished_by_the_next():
    setting = rollouts.new_release(200, "api")
    killed = support.start_playbook("killed-while-drained", "-e", rollouts.extra(tier="api", **setting), playbook="playbooks/tier.yml")
    edge = support.group("edge")[0]
    support.wait_for("a drained member", lambda: bool(rollouts.left_open(edge) and rollouts.drained(edge)), 240, 0.1)
    support.kill(killed)
    assert rollouts.left_open(edge) != []
    # Back to what the inventory says, so that only the member that had changed has to go once more.
    run = rollouts.converge("after-the-kill", tier="api")
    assert run.code == 0, run.text[-4000:]
    rollouts.assert_nothing_left_open()
    assert rollouts.finish("nothing-left", "api").changed() == {}


@pytest.mark.long
def test_a_leftover_drain_is_repaired_without_a_rollout():
    release = rollouts.new_release(199, "api")
    with rollouts.rolling("killed-for-repair", "api", rollout_probe=False, **release) as rollout:
        rollout.reach("canary")
    assert all(rollouts.drained(host) for host in support.group("edge"))
    before = rollouts.running()
    run = support.playbook("repair", playbook="playbooks/repair.yml")
    assert run.code == 0, run.text[-4000:]
    rollouts.assert_nothing_left_open()
    assert rollouts.running() == before
    rollouts.finish("after-the-repair", "api")


@pytest.mark.long
def test_a_plan_touches_nothing_and_the_restart_goes_as_it_says(tmp_path: pathlib.Path):
    before, file = rollouts.running(), tmp_path / "plan.json"
    asked = ("-e", rollouts.extra(tier="redis", platform_restart="redis"))
    run = support.playbook("plan", *asked, "-e", f"plan_file={file}", playbook="playbooks/plan.yml")
    assert run.code == 0, run.text[-4000:]
    assert rollouts.running() == before
    plan = json.loads(file.read_text())["tiers"]["redis"]
    assert sorted(plan["roll"]) == sorted(support.group("redis")) and plan["members"][plan["roll"][-1]]["leader"]
    run = support.playbook("restart", *asked, playbook="playbooks/rolling_update.yml")
    assert run.code == 0, run.text[-4000:]
    assert rollouts.restarted_since(before) == [("redis", host) for host in plan["roll"]]
    rollouts.assert_unnoticed()


@pytest.mark.long
def test_a_limit_rolls_the_named_host_only():
    before, host = rollouts.running(), support.group("redis")[1]
    run = support.succeed("limit", "--limit", host, "-e", rollouts.extra(platform_restart="redis", rollout_probe=False))
    assert rollouts.restarted_since(before) == [("redis", host)]
    assert "Ask the gate" in run.text and rollouts.lock_holder() == ""
