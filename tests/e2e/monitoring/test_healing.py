# SPDX-License-Identifier: GPL-3.0-or-later
"""A process that hangs is not replaced while its database is down."""

from __future__ import annotations

import contextlib
import time

import pytest

from harness import observed, support

pytestmark = pytest.mark.long


def started() -> dict[str, str]:
    return {f"{tier} {host}": observed.container(host, tier)["State"]["StartedAt"] for tier in ("api", "worker") for host in support.group(tier)}


def replaced(host: str, before: dict[str, str]) -> bool:
    return observed.container(host, "api")["State"]["StartedAt"] != before[f"api {host}"] and support.all_healthy(host)


def test_no_application_is_restarted_while_mongodb_is_down():
    host, before = support.group("api")[-1], started()
    with contextlib.ExitStack() as undo:
        for member in support.group("mongodb"):
            name = observed.container(member, "mongodb")["Id"]
            undo.callback(support.ssh, member, f"docker start {name}")
            support.ssh(member, f"docker stop {name}", timeout=150)
        observed.stop_process(host, observed.container(host, "api")["State"]["Pid"])
        support.wait_for("the reason", lambda: bool(observed.query(f'platform_healing_blocked{{member="{host}",tier="api",reason="dependency"}}')), 180, 5)
        time.sleep(60)
        assert started() == before
    support.wait_for("a new process", lambda: replaced(host, before), 300, 5)
    assert [name for name, moment in started().items() if moment != before[name]] == [f"api {host}"]
