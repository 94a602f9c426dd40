# SPDX-License-Identifier: GPL-3.0-or-later
"""The gate on snapshots that were recorded from a real cluster."""

from __future__ import annotations

import pytest
from kubernetes_situations import TABLE, found_in, recorded

from ansible_collections.novacorrente.platform.plugins.module_utils._gate import contract
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes import gate


def evaluate(snapshot, first=None, **question):
    return gate.evaluate(snapshot, contract.Question(contract.AFTER, "host", **question), contract.Earlier(first))


@pytest.mark.parametrize("situation", TABLE)
def test_situation(situation):
    row = TABLE[situation]
    assert found_in(recorded(situation), row.phase) == (row.verdict, row.codes)


@pytest.mark.parametrize("situation", ["autoscaler-without-metric", "job-failed"])
def test_what_says_nothing_about_a_new_release_does_not_roll_it_back(situation):
    assert found_in(recorded(situation), contract.AFTER) == found_in(recorded(situation), contract.FINAL) == ("pass", "")


def test_a_crash_quotes_the_log_without_secrets():
    text = evaluate(recorded("crash-loop")).reasons[0].text
    assert "code 3" in text and "cannot log in with" in text and "Hunter2" not in text


def test_the_margin_counts_available_pods():
    assert [evaluate(recorded(name)).margin for name in ("healthy", "last-pod", "not-ready", "job-scheduled")] == [1, 0, -1, None]


def test_restarts_count_from_the_beginning_of_the_gate():
    snapshot = recorded("healthy")
    gate.containers_of(snapshot.one("Pod"))[0].update(restartCount=2, lastState={"terminated": {"exitCode": 1, "reason": "Error"}})
    assert evaluate(snapshot).verdict == "pass"
    assert [reason.code for reason in evaluate(snapshot, recorded("healthy")).reasons] == ["KUBERNETES_CRASH_LOOP"]


def test_a_kill_for_lack_of_memory_fails_at_once():
    """The recording is edited, because the lab's runtime does not report that reason."""
    snapshot = recorded("healthy")
    gate.containers_of(snapshot.one("Pod"))[0].update(state={"terminated": {"exitCode": 137, "reason": "OOMKilled"}})
    assert found_in(snapshot, contract.AFTER) == ("fail", "OUT_OF_MEMORY")


def test_a_quota_that_stopping_pods_still_fill_is_waited_for():
    snapshot = gate.Snapshot({**recorded("quota-exceeded").objects, "Pod": recorded("rolled-back").all("Pod")})
    assert evaluate(snapshot).verdict == "wait"


def test_another_release_than_the_expected_one_fails():
    assert [reason.code for reason in evaluate(recorded("healthy"), expect_version="abc").reasons] == ["KUBERNETES_RELEASE"]


def parent(gateway="public", generation=2, **conditions):
    found = [{"type": name, "status": str(status), "reason": "Why", "observedGeneration": generation} for name, status in conditions.items()]
    return {"parentRef": {"name": gateway}, "conditions": found}


@pytest.mark.parametrize(
    ("parents", "passes"),
    [
        ([], False),
        ([parent(Accepted="Unknown")], False),
        ([parent(Accepted=False)], False),
        ([parent(Accepted=True, ResolvedRefs=False)], False),
        ([parent(generation=1, Accepted=True)], False),
        ([parent("former", Accepted=True)], False),
        ([parent(Accepted=False), parent(Accepted=True, ResolvedRefs=True)], True),
    ],
)
def test_every_route_has_to_be_accepted_by_a_listener(parents, passes):
    route = {"metadata": {"generation": 2}, "spec": {"parentRefs": [{"name": "public"}], "hostnames": ["example.org"]}}
    routes = [{**route, "status": {"parents": [parent(Accepted=True)]}}, {**route, **({"status": {"parents": parents}} if parents else {})}]
    snapshot = gate.Snapshot({**recorded("healthy").objects, "HTTPRoute": routes})
    assert found_in(snapshot, contract.FINAL) == (("pass", "") if passes else ("wait", "ROUTE"))
    assert evaluate(snapshot).progress == (2 if passes else None)
