# SPDX-License-Identifier: GPL-3.0-or-later
"""The gate of an application, from snapshots."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import https
from ansible_collections.novacorrente.platform.plugins.module_utils._gate import app, container
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.app import Check, Proxy, Replica, Snapshot
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import Earlier, Evaluation, Question
from ansible_collections.novacorrente.platform.plugins.module_utils._pages import tables
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.counts import Count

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
    assert reason.text.splitlines()[0].endswith("It crashes. Use writable. Last lines of its log:")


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


def counting(by_page, requests=0, errors=0):
    counts = None if by_page is None else {name: Count(*count) for name, count in by_page.items()}
    return dataclasses.replace(READY, by_page=counts, requests=requests, errors=errors)


def beside(new, old, old_first=None, new_first=None):
    first = dataclasses.replace(snapshot(new_first or Proxy("refused")), beside=old_first or counting({}))
    return app.beside_old(Evaluation(), dataclasses.replace(snapshot(new), beside=old), first, "a1", 60)


def slugs(prefix, count):
    return {f"GET:/{prefix}/{number}": count for number in range(6)}


BUSY = {"GET:/": (5000, 0), "probe:/": (150, 0)}


@pytest.mark.parametrize(
    ("new", "old", "before", "worse"),
    [
        pytest.param({"GET:/a": (3, 3)}, {"GET:/a": (6, 0)}, {}, True, id="a rare page on a busy site"),
        pytest.param({"GET:/a": (2, 2)}, {"GET:/a": (4, 0)}, {}, False, id="two errors are too few"),
        pytest.param(slugs("x", (1, 1)), slugs("x", (1, 0)), {}, True, id="many pages, once each"),
        pytest.param({"GET:/a": (40, 40)}, {"GET:/a": (20, 20)}, {}, False, id="fails in both"),
        pytest.param({"GET:/a": (110, 20)}, {"GET:/a": (100, 10)}, {}, False, id="some items fail in both, and are repeated"),
        pytest.param({"GET:/a": (40, 40), "GET:/b": (3, 3)}, {"GET:/a": (40, 40), "GET:/b": (3, 0)}, {}, True, id="one page more fails"),
        pytest.param({"POST:/a": (6, 6)}, {"POST:/a": (2, 2)}, {"POST:/a": (2, 2)}, False, id="failed in the old one before the run"),
        pytest.param({"POST:/a": (4, 4)}, {}, {}, False, id="the old one was never asked"),
        pytest.param({"POST:/a": (5, 5)}, {}, {}, True, id="and it keeps failing"),
        pytest.param({"GET:/a": (30, 6)}, {"GET:/a": (1030, 100)}, {"GET:/a": (1000, 100)}, False, id="random errors, and the old one is lucky"),
        pytest.param({"GET:/a": (30, 30)}, {"GET:/a": (1060, 300)}, {"GET:/a": (1000, 300)}, True, id="the old one had an outage once"),
        pytest.param({"GET:/a": (100, 10)}, {"GET:/a": (110, 0)}, {}, True, id="a tenth fails"),
        pytest.param({"GET:/a": (1000, 6)}, {"GET:/a": (1000, 0)}, {}, False, id="a few of many fail"),
        pytest.param({**slugs("x", (1, 1)), **slugs("y", (1, 0))}, {**slugs("x", (1, 0)), **slugs("y", (1, 1))}, {}, False, id="random errors on many pages"),
        pytest.param({"GET:/a": (5, 5), **slugs("y", (9, 0))}, {"GET:/a": (5, 0), **slugs("y", (9, 9))}, {}, True, id="fixes many and breaks one"),
        pytest.param({"GET:/a": (50, 0)}, {"GET:/a": (25, 25)}, {}, False, id="a fix"),
    ],
)
def test_the_new_release_is_compared_with_the_old_one_page_by_page(new, old, before, worse):
    seen = beside(counting({**BUSY, **new}), counting({**BUSY, **old}), counting(before))
    assert [(reason.code, reason.verdict) for reason in seen.reasons] == [("APP_CANARY_ERRORS", "fail")] * worse
    assert not any("/" in reason.text.splitlines()[0] for reason in seen.reasons), "the first line is sent to other people"


@pytest.mark.parametrize(
    ("new", "old", "watch", "said"),
    [
        ({"probe:/": (70, 0)}, {}, 0, "No visitor reached the new release, only 70 requests of the probe."),
        ({"probe:/": (70, 0), "GET:/": (9, 0)}, {}, 60, "9 requests of visitors on 1 page, and 70 of the probe. None failed."),
        ({"GET:/": (1, 1)}, {"GET:/": (1, 0)}, 120, "1 failed on pages that do better in the old release, which is too few"),
        ({"GET:/": (8, 8)}, {"GET:/": (8, 8)}, 60, "8 failed on pages that fail in the old release too."),
    ],
)
def test_the_watch_follows_the_traffic_and_the_evidence_is_stated(new, old, watch, said):
    seen = beside(counting(new), counting(old))
    assert (seen.verdict, seen.watch) == ("pass", watch) and said in seen.observed["evidence"]


@pytest.mark.parametrize(("errors", "verdict"), [(0, "fail"), (15, "pass")])
def test_an_old_release_without_pages_is_compared_by_totals(errors, verdict):
    seen = beside(counting({"GET:/": (100, 20)}, 100, 20), counting(None, 100, errors), counting(None))
    assert seen.verdict == verdict and "Only totals" in seen.observed["evidence"]


def test_errors_from_before_a_killed_run_do_not_count():
    failed = counting({"GET:/": (9, 9)}, 9, 9)
    assert beside(failed, counting({}), new_first=failed).verdict == "pass"


def test_nothing_is_rolled_back_to_a_release_that_takes_no_requests():
    seen = beside(counting({"GET:/": (9, 9)}), Proxy("refused"))
    assert seen.verdict == "pass" and "nothing was compared" in seen.observed["evidence"]


def test_the_table_of_the_proxy_is_read():
    table = "# table: app, type: string, size:2000, used:1\n0x55d0: key=GET:/a\\=b use=0 exp=3599 shard=0 gpc0=7 gpc1=2\n\n"
    refusals = "# table: refusals, type: string\n0x55d0: key=GET:/a\\=b use=0 exp=3599 shard=0 gpc0=1\n\n"
    assert (tables.pages_in(table + refusals), tables.pages_in("No such table\n")) == ({"GET:/a\\=b": (7, 2, 1)}, None)
    # The proxy of an earlier version may have refused them all.
    assert tables.pages_in(f"{table}No such table\n") == {"GET:/a\\=b": (7, 2, 5)}


WITH_A = {"GET:/": (5000, 0), "GET:/a": (60, 0)}


def has_evidence(new, old=None, wanted=100, peers=None):
    first = dataclasses.replace(snapshot(Proxy("refused"), {name: counting({}) for name in peers or {}}), beside=old)
    return app.has_evidence(dataclasses.replace(snapshot(new, peers), beside=old), first, wanted)


@pytest.mark.parametrize(
    ("new", "old", "enough"),
    [
        pytest.param({"probe:/": (20, 0)}, {"probe:/": (90, 0)}, True, id="the site has no visitors"),
        pytest.param({"probe:/": (19, 0)}, {}, False, id="too few answers"),
        pytest.param({"probe:/": (70, 0)}, {"GET:/": (99, 0)}, True, id="it had few visits in the last hour"),
        pytest.param({"probe:/": (70, 0)}, {"GET:/": (60, 0), "GET:/a": (40, 0)}, False, id="it had many"),
        pytest.param({"probe:/": (70, 0), "GET:/": (1, 0)}, {}, False, id="its first visitor has come"),
        pytest.param({"GET:/": (100, 0)}, {"GET:/": (5000, 0)}, True, id="enough visits"),
        pytest.param({"GET:/": (99, 0), "probe:/": (70, 0)}, {"GET:/": (5000, 0)}, False, id="the probe is no visitor"),
        pytest.param({"GET:/": (900, 0)}, {"GET:/": (5000, 0), "POST:/pay": (60, 0)}, False, id="a page in use is untested"),
        pytest.param({"GET:/": (900, 0), "probe:/a": (1, 0)}, WITH_A, True, id="the replay has tested one"),
        pytest.param({"GET:/": (900, 0), "probe:/a": (1, 0, 1)}, WITH_A, False, id="it needs a login"),
        pytest.param({"GET:/": (900, 0), "probe:/a": (1, 0), "GET:/a": (1, 0, 1)}, WITH_A, False, id="it has refused"),
        pytest.param({"GET:/": (900, 0), "probe:/a": (1, 0)}, {"POST:/a": (60, 0)}, False, id="it is a write"),
        pytest.param({"GET:/": (900, 0)}, {"GET:/": (5000, 0), "GET:/old": (40, 0)}, True, id="a very rare one is"),
        pytest.param({"GET:/": (100, 0)}, {"GET:/": (50, 0), "POST:/login": (9, 0)}, True, id="one with few visits"),
        pytest.param({"GET:/": (900, 1)}, {"GET:/": (5000, 0)}, False, id="one error that the old release does not have"),
        pytest.param({"GET:/": (900, 900)}, {"GET:/": (5000, 5000)}, True, id="it fails in both"),
        pytest.param({"GET:/": (900, 0)}, None, False, id="the old release counts no pages"),
    ],
)
def test_when_a_canary_has_seen_enough(new, old, enough):
    assert has_evidence(counting(new), counting(old)) is enough
    assert not has_evidence(counting(new), counting(old), wanted=0)


@pytest.mark.parametrize(("page", "enough"), [("GET:/", False), ("GET:/new", False), ("probe:/", True)])
def test_a_visit_to_the_old_release_during_the_canary_is_a_reason_to_wait(page, enough):
    first = dataclasses.replace(snapshot(Proxy("refused")), beside=counting({"GET:/": (1, 0)}))
    now = dataclasses.replace(snapshot(counting({"probe:/": (70, 0)})), beside=counting({"GET:/": (1, 0), page: (2, 0)}))
    assert app.has_evidence(now, first, 100) is enough


@pytest.mark.parametrize(("theirs", "enough"), [(19, False), (20, True)])
def test_a_canary_needs_answers_of_the_members_that_it_is_compared_with(theirs, enough):
    assert has_evidence(counting({"probe:/": (20, 0)}), counting({}), peers={"a2-a": counting({}, theirs)}) is enough


@pytest.mark.parametrize(("requests", "errors", "enough"), [(20, 0, True), (19, 0, False), (900, 1, False)])
def test_when_the_gate_of_another_member_has_seen_enough(requests, errors, enough):
    assert has_evidence(counting(None, requests, errors)) is enough


@pytest.mark.parametrize(("seconds", "verdict"), [(2, "wait"), (30, "fail")])
def test_wrong_content_fails_once_the_member_is_warm(seconds, verdict):
    own = Proxy(replicas={"app": Replica(True, dataclasses.replace(OK, seconds=seconds), OK)})
    (reason,) = found(dataclasses.replace(snapshot(own), wrong_content=("lacks a text",)))
    assert (reason.code, reason.verdict) == ("CONTAINER_SMOKE_TEST", verdict)


@pytest.mark.parametrize(("wanted", "enough"), [(20, True), (0, False)])
def test_a_member_without_a_port_has_only_to_stay_up(wanted, enough):
    assert has_evidence(None, wanted=wanted) is enough


@pytest.mark.parametrize(("errors", "enough"), [(4, True), (6, False)])
def test_answers_from_before_the_canary_count_as_evidence_and_errors_of_the_start_do_not(errors, enough):
    old = counting({"GET:/": (500, 0)})
    first = dataclasses.replace(snapshot(counting({"GET:/": (20, 4)})), beside=old)
    now = dataclasses.replace(snapshot(counting({"GET:/": (26, errors)})), beside=old)
    assert app.has_evidence(now, first, 20) is enough
