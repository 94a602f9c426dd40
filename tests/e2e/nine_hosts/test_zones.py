# SPDX-License-Identifier: GPL-3.0-or-later
"""What only nine hosts in three zones can show: tiers on hosts of their own, and the loss of a zone."""

import time

import pytest

from harness import load, rollouts, support

pytestmark = pytest.mark.long


def test_a_host_in_the_list_reaches_what_it_needs():
    minio, app, data = support.address("data2"), "app1", "data1"
    assert "open" in support.ssh(data, f"timeout 3 bash -c '</dev/tcp/{minio}/9000' && echo open")
    assert "open" not in support.ssh(app, f"timeout 2 bash -c '</dev/tcp/{minio}/9001' && echo open || true")


def test_a_lost_zone_stops_the_rollout_and_the_api_goes_on():
    zone = [host for host in support.hosts() if support.hostvars(host).get("platform_zone") == "b"]
    setting = {"mongodb_slow_ms": 300}
    try:
        with rollouts.rolling("zone", "mongodb", **setting) as rollout:
            first = rollout.reach("switch").member
            for host in zone:
                support.cut_power(host)
            begin = time.monotonic()
            gone = support.wait_for("the API answers", lambda: support.fetch("/api/v1/tables", timeout=5)[0] == 200, 60, 0.1)
            run = rollout.end()
        print(f"the API answered {gone:.1f} s after {', '.join(zone)} were lost; the rollout ended after {time.monotonic() - begin:.0f} s")
        assert run.code != 0 and "cannot be reached" in run.text, run.text[-4000:]
        assert {step.member for step in rollout.begun() if step.name == "switch"} == {first}
        with load.Load(load.token()) as traffic:
            time.sleep(10)
        assert traffic.failures == [], traffic.failures[:5]
    finally:
        support.boot(*zone)
    rollouts.finish("zone-next", "mongodb", **setting)
    rollouts.assert_nothing_left_open()
