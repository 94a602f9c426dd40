# SPDX-License-Identifier: GPL-3.0-or-later
"""An entry of `platform_apps` with a database is deployed, upgraded under load and removed, on the lab's own hosts."""

from __future__ import annotations

import json

import pytest

from harness import app_images, deployment, visitors

pytestmark = pytest.mark.tidy

NAME = "visits"


def entry(version):
    keys = {"hosts": "ops", "port": 8000, "routes": ["/visits"], "uses": ["mongodb"], "env": {"MONGODB_URL": "${mongodb.url}"}, "memory_mib": 128}
    return {NAME: {"image": app_images.reference(f"{NAME}:{version}"), **keys}}


def state():
    status, body = visitors.ask("/visits")
    assert status == 200, body
    return json.loads(body)


@pytest.mark.long
def test_an_application_is_deployed_and_upgraded_and_keeps_its_data():
    app_images.push(f"{NAME}:1", f"{NAME}:2")
    try:
        deployment.deploy("visits", entry(1))
        before = state()
        with visitors.traffic(lambda _number: visitors.ask("/visits", method="POST"), rate=3) as traffic:
            deployment.deploy("visits-upgraded", entry(2), "-e", "platform_canary_seconds=5", tier=NAME)
        traffic.assert_none_failed("writes during an upgrade")
        assert state() == {"version": "2", "visits": before["visits"] + len(traffic.answers), "starts": [*before["starts"], "2"]}
    finally:
        deployment.remove("visits-removed")
        deployment.purge([NAME])
    assert NAME not in visitors.ask("/visits")[1]
