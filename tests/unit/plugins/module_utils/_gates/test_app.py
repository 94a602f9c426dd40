# SPDX-License-Identifier: GPL-3.0-or-later
"""The gate of an application, from snapshots."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._gates import app, container, https
from ansible_collections.novacorrente.platform.plugins.module_utils._gates.app import Check, Proxy, Replica, Snapshot
from ansible_collections.novacorrente.platform.plugins.module_utils._gates.contract import Earlier, Question

RUNNING = container.Container("app", "web-app-1", "running", created=1.0, started=1.0, health="healthy")
OK = Check(True, "L7OK", 200, seconds=30)
READY = Proxy(replicas={"app": Replica(True, OK, OK)})


def snapshot(own=READY, peers=None, **changes):
    return Snapshot(container.Snapshot(2.0, (dataclasses.replace(RUNNING, **changes),), disk_free=1e12), own, peers or {})


def found(now, phase="after", first=None, canary=False, hints=None):
    return app.evaluate(now, Question(phase, "a1"), Earlier(first, first), canary, hints or {}).reasons


@pytest.mark.parametrize(
    ("health", "smoke", "verdict", "said"),
    [
        (Check(), Check(), "wait", "not checked"),
        (Check(False, "L4CON"), Check(), "wait", "the key port"),
        (Check(False, "L7RSP"), Check(), "fail", "plain HTTP"),
        (Check(False, "L7STS", 503), Check(), "wait", "answers 503"),
        (Check(False, "L7STS"), Check(), "wait", "checked again"),
        (OK, Check(False, "L7STS"), "wait", "checked again"),
        (Check(False, "L7STS", 404), Check(), "fail", "the key health"),
        (Check(False, "L7STS", 301), Check(), "fail", "answers 301"),
        (OK, Check(False, "L7TOUT"), "wait", "has not answered the smoke test"),
        (dataclasses.replace(OK, seconds=2), Check(False, "L7STS", 500, "GET /"), "wait", "500 to GET /"),
        (OK, Check(False, "L7STS", 500, "GET /"), "fail", "The key probe"),
    ],
)
def test_a_member_that_takes_no_requests(health, smoke, verdict, said):
    now = snapshot(Proxy(replicas={"app": Replica(True, OK, OK), "app2": Replica(False, health, smoke)}))
    (reason,) = found(now)
    assert (reason.subject, reason.verdict, said in reason.text) == ("app2", verdict, True), reason
    assert [each.verdict for each in found(now, "preflight")] == ["fail"]


@pytest.mark.parametrize("phase", ["preflight", "before", "after", "final"])
@pytest.mark.parametrize("own", [READY, None], ids=["web", "worker"])
def test_a_healthy_member_passes(phase, own):
    assert found(snapshot(own), phase) == ()


@pytest.mark.parametrize("phase", ["after", "final"])
def test_a_crash_fails_and_names_the_key_before_the_log(phase):
    now = snapshot(None, restarts=1, log="OSError: Read-only file system")
    (reason,) = found(now, phase, snapshot(None), hints={"read-only": "Use writable.", "denied": "Use user."})
    assert (reason.code, reason.verdict) == ("CONTAINER_CRASHES", "fail")
    assert reason.text.splitlines()[0].endswith("(code 0). Use writable. Last lines of its log:")


@pytest.mark.parametrize(
    ("own", "peers", "codes"),
    [(READY, [Proxy("refused"), READY], []), (READY, [Proxy("refused")], ["APP_LAST_MEMBER"]), (Proxy("refused"), [Proxy("refused")], []), (READY, [], [])],
)
def test_the_last_member_that_serves_may_not_stop(own, peers, codes):
    assert [reason.code for reason in found(snapshot(own, dict(enumerate(peers))), "before")] == codes


@pytest.mark.parametrize(
    ("own", "theirs", "verdicts"),
    [
        ((200, 0, 20), (200, 0, 20), {}),
        ((10, 4, 20), (10, 0, 20), {}),
        ((200, 5, 20), (200, 0, 20), {"APP_CANARY_ERRORS": "fail"}),
        ((200, 30, 20), (200, 25, 20), {}),
        ((20, 20, 20), (0, 0, 0), {"APP_CANARY_ERRORS": "fail"}),
        ((200, 0, 150), (200, 0, 20), {}),
        ((200, 0, 400), (200, 0, 20), {"APP_CANARY_SLOW": "wait"}),
        ((10, 0, 400), (200, 0, 20), {}),
    ],
)
def test_the_canary_is_compared_since_the_gate_began(own, theirs, verdicts):
    def proxy(requests, errors, milliseconds):
        return dataclasses.replace(READY, requests=1000 + requests, errors=500 + errors, milliseconds=milliseconds)

    first, now = (snapshot(proxy(*mine), {"a2-a": proxy(*other), "a2-b": Proxy("refused")}) for mine, other in (((0, 0, 0), (0, 0, 0)), (own, theirs)))
    assert {reason.code: reason.verdict for reason in found(now, first=first, canary=True)} == verdicts


@pytest.mark.parametrize("body", [b"<html>", b"{}", b'{"replicas": {"app": {}}}'])
def test_another_server_on_the_port_is_not_taken_for_the_proxy(body):
    assert "something else" in app.proxy_of(https.Answer(200, body=body)).error


def test_the_final_gate_wants_every_host_to_take_requests():
    peers = {"app-2-a": Proxy("refused"), "app-2-b": READY, "app-3-a": Proxy("refused"), "app-3-b": Proxy()}
    assert [(reason.code, reason.subject) for reason in found(snapshot(peers=peers), "final")] == [("APP_MEMBER_NOT_READY", "app-3")]
