# SPDX-License-Identifier: GPL-3.0-or-later
"""Three failures at once, with the real waits of the rules. Each pages the person on call, and then the next one."""

from __future__ import annotations

import contextlib

import pytest

from harness import observed, replica_set, support

pytestmark = pytest.mark.long

EXPECTED = [("MemberDown", "neo4j"), ("MongoDBLagging", "mongodb"), ("TierDown", "api")]


def paged(since: int, alert: str, tier: str) -> list[str]:
    mine = [page for page in observed.pages()[since:] if page["status"] == "firing" and page["groupLabels"] == {"alertname": alert, "tier": tier}]
    assert all(each["annotations"]["runbook_url"].endswith(f"/{alert}.md") for page in mine for each in page["alerts"])
    return list(dict.fromkeys(page["to"] for page in mine))


def test_a_dead_member_a_lagging_secondary_and_a_failing_application_page_and_escalate():
    since = len(observed.pages())
    secondary = next(host for host, state in replica_set.states().items() if state == "SECONDARY")
    with contextlib.ExitStack() as undo:
        for host, tier in [(support.group("neo4j")[-1], "neo4j"), *((host, "api") for host in support.group("api"))]:
            name = observed.container(host, tier)["Id"]
            undo.callback(support.ssh, host, f"docker start {name}")
            support.ssh(host, f"docker stop --time 10 {name}")
        replica_set.ask(secondary, {"fsync": 1, "lock": True})
        undo.callback(replica_set.ask, secondary, {"fsyncUnlock": 1})
        with contextlib.suppress(AssertionError):
            support.wait_for("escalated pages", lambda: all(len(paged(since, *each)) == 2 for each in EXPECTED), 540, 10)
        assert {each: paged(since, *each) for each in EXPECTED} == dict.fromkeys(EXPECTED, ["ana", "bea"])
    assert sum(page["to"] == "heartbeat" for page in observed.pages()[since:]) >= 2


def test_a_test_alert_reaches_each_person():
    since = len(observed.pages())
    support.succeed("alert-test", "-i", str(observed.SETTINGS), playbook="playbooks/alert_test.yml")
    tests = [page for page in observed.pages()[since:] if page["groupLabels"]["alertname"] == "TestAlert"]
    assert tuple(page["to"] for page in tests if page["status"] == "firing") == observed.PEOPLE
