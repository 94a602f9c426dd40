# SPDX-License-Identifier: GPL-3.0-or-later
"""Load adds pods of a web application, and they go when it ends."""

from __future__ import annotations

import pytest

from harness import app_images, support, visitors
from harness import kubernetes_lab as lab

pytestmark = pytest.mark.long


def test_load_makes_the_replicas_grow_and_shrink():
    app_images.push("go-httpbin:2.18.3")
    # A pod is at its target with 6 thousandths of a core, so that this machine can make the load.
    scaled = {**lab.SMALL, "request_cpus": 0.01, "autoscale": {"min": 2, "max": 4, "cpu_percent": 60, "down_after_seconds": 20}}
    apps = {"httpbin": lab.httpbin("2.18.3", kubernetes=scaled, drain_seconds=10)}
    lab.succeeded(lab.deploy("autoscale", apps))
    support.wait_for("the fewest replicas", lambda: lab.replicas("httpbin") == 2, 600, 5)
    with visitors.traffic(lambda _number: visitors.ask("/post", method="POST", body=b"1"), rate=2) as steady:
        with visitors.traffic(lambda _number: visitors.ask("/bytes/100000")) as load:
            support.wait_for("the most replicas", lambda: lab.replicas("httpbin") == 4, 600, 5)
            changed = {"httpbin": {**apps["httpbin"], "env": {"HTTPBIN_ENV_RELEASE": "2"}}}
            lab.succeeded(lab.deploy("autoscale-update", changed, "-e", "tier=httpbin", playbook="playbooks/rolling_update.yml"))
            events = lab.get("events", "--field-selector=involvedObject.kind=HorizontalPodAutoscaler,reason=SuccessfulRescale")["items"]
            assert lab.replicas("httpbin") == 4
            assert [event["count"] for event in events if "New size: 4" in event["message"]] == [1], "the rollout has reset the replicas"
        support.wait_for(
            "the fewest replicas", lambda: lab.replicas("httpbin") == 2 == len(lab.get("pods", "--selector=app.kubernetes.io/name=httpbin")["items"]), 600, 5
        )
    load.assert_none_failed("growing")
    steady.assert_none_failed("growing and shrinking")
