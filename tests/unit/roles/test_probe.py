# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe: what it asks, and its statistics by tables."""

from __future__ import annotations

import json
import pathlib
import typing as t

import pytest
from probe_program import FILES, load, measures, samples
from templates import evaluate, inventory

from ansible_collections.novacorrente.platform.programs.probe import assets

OF_API = {"api_read", "api_write", "websocket", "neo4j"}


@pytest.mark.parametrize(
    ("changed", "missing", "unjudged"),
    [
        ({}, set(), set()),
        ({"mongodb": []}, {"api_write", "mongodb", "neo4j"}, set()),  # the API has tables to read without it
        ({"neo4j": ["node1"]}, set(), OF_API),
        ({"mongodb": ["node1"]}, set(), {*OF_API, "mongodb"}),
        ({"redis": ["node1"], "minio": ["node1"]}, set(), {*OF_API - {"neo4j"}, "redis", "s3"}),
        ({"edge": ["node1"]}, set(), {*OF_API, "s3"}),
        ({"api": ["node1"]}, set(), set()),  # the new one starts beside the old
    ],
)
def test_what_is_asked_and_judged_follows_from_the_hosts(changed: dict[str, list[str]], missing: set[str], unjudged: set[str]) -> None:
    groups = {**inventory()[0], **changed}
    if not changed.get("mongodb", True):
        del groups["mongodb"]
    # The default budget. A stated one holds during announced outages too.
    asked = "{{ [__probe_plan.rates, __probe_plan.limits, __probe_sessions] }}"
    rates, budget, sessions = evaluate("probe", asked, groups=groups, probe_budget={})
    assert set(measures.TITLES) - set(rates) == missing
    assert {kind for kind in rates if not budget.get(kind)} - {"api", "frontend"} == unjudged
    assert bool(sessions["api"].get("write")) is ("mongodb" in groups)
    assert ("/api/v1/runs" in json.dumps(sessions["api"])) is (len(groups["redis"]) > 1)


@pytest.mark.parametrize(
    ("found", "rate", "paused", "expected"),
    [
        (samples("." * 20), 5, [], []),
        (samples("....x....x...."), 5, [], []),  # lost packets are no outage
        (samples("....xx......"), 5, [], [(0.8, 0.4)]),
        (samples("....xxxxx"), 5, [], [(0.8, 0.81)]),  # to the end
        (samples("." * 20, slow={5: 3.0}), 5, [], []),  # one slow answer among good ones
        (samples("." * 20, slow={19: 3.0}), 5, [], []),  # or after them
        (samples("." * 20, slow={18: 3.2, 19: 3.0}), 5, [], [(3.6, 3.2)]),
        (samples("." * 19 + "x", slow={19: 3.0}), 5, [], [(3.8, 3.0)]),
        (samples("." * 20, slow={n: 3.0 - n * 0.2 for n in range(5, 15)}), 5, [], [(1.0, 2.0)]),  # all wait for the same moment
        (samples("." * 20, slow={n: 3.0 - n * 0.2 for n in range(5, 15)}), 5, [(1.0, 2.9)], []),  # the probe itself stood still
        (samples("." * 20, slow={n: 1.9 - n * 0.2 for n in range(5, 9)}), 5, [], []),  # 0.9 s
        (samples("...xx..", slow={3: 30.0, 4: 30.0}), 5, [], [(0.6, 0.4)]),  # what failed late is told by when it was asked
        (samples("......", every=2.0), 0.5, [], []),  # seldom asked, always answered
        (samples("..x...", every=2.0), 0.5, [], []),
        ([], 5, [], []),
    ],
)
def test_gaps(found: list[t.Any], rate: float, paused: list[tuple[float, float]], expected: list[tuple[float, float]]) -> None:
    gaps = measures.gaps(found, rate, paused)
    assert [(gap.begin, pytest.approx(gap.seconds, abs=0.02)) for gap in gaps] == expected


@pytest.mark.parametrize(
    ("text", "budget", "exceeded", "used"),
    [
        ("." * 30, {"failed": 0, "gap": 0}, [], 0.0),
        ("...x" + "." * 30, {"failed": 0, "gap": 0}, ["API, reads: 1 of 34 requests failed (1 x HTTP 503), 0 were allowed."], 9.99),
        ("...x" + "." * 30, {"failed": 2, "gap": 0}, [], 0.5),
        ("...xxxxx" + "." * 30, {"gap": 0.5}, ["API, reads: nobody was served for 1.0 s, 0.5 s were allowed."], 2.0),
        ("...xxxxx" + "." * 30, {"gap": 2}, [], 0.5),
        ("...xxxxx" + "." * 30, {}, [], 0.0),
        ("xxxxxx....", {"failed": 0, "gap": 0}, [], 0.0),  # measured from the first success on
    ],
)
def test_verdict(text: str, budget: dict[str, float], exceeded: list[str], used: float) -> None:
    row = measures.judge("api_read", samples(text), 5, budget, None, [])
    assert (row["exceeded"], row["used"]) == (exceeded, pytest.approx(used, abs=0.03))


@pytest.mark.parametrize("budget", [{"gap": 60}, {}])
def test_an_outage_that_goes_on_at_the_end_is_no_short_one(budget: dict[str, float]) -> None:
    row = measures.judge("s3", samples("." * 30 + "x" * 20), 5, budget, None, [])
    assert row["exceeded"] == ["S3, put and get: nobody was served any more when the probe ended."]
    for text in ("." * 30 + "xxx", "." * 30 + "x" * 20 + "."):
        assert measures.judge("s3", samples(text), 5, {"gap": 60}, None, [])["exceeded"] == []


@pytest.mark.parametrize(("events", "good"), [(["started", "stopped"], True), (["started"], False), (["started", "ended", "stopped"], False)])
def test_a_probe_that_ended_early_proves_nothing(events: list[str], good: bool) -> None:
    seen = [{"time": 1.0, "event": event} for event in events]
    report = measures.summary({"redis": samples("." * 30)}, seen, [], {}, {"redis": 5})
    assert report["ok"] is good
    assert good or "was seen by nobody" in report["exceeded"][0]


def test_what_was_not_measured_from_the_beginning_is_named() -> None:
    work = [{"time": 3.0, "event": "x", "tier": "edge", "member": "edge1"}]
    budget = {"api_read": {"failed": 0}, "redis": {"gap": 5}}
    report = measures.summary({"api_read": samples("x" * 30 + "....")}, [], work, budget, {"api_read": 5, "redis": 5})
    assert report["ok"] and report["blind"] == ["API, reads", "Redis, set and get"]


def test_what_never_worked_is_named_and_no_fault_of_the_rollout() -> None:
    report = measures.summary({"redis": samples("xxxx")}, [], [], {"redis": {"failed": 0}}, {"redis": 5, "neo4j": 5})
    assert report["ok"]
    assert [kind["unmeasured"] for kind in report["kinds"]] == ["HTTP 503", "no request was answered"]
    assert report["blind"] == ["Redis, set and get"]  # also where nobody wrote down when a member was in work


@pytest.mark.parametrize(("failed_at", "counted"), [(2.5, 0), (8.0, 1)])
def test_a_failure_counts_only_after_a_request_has_been_answered(failed_at, counted):
    """The probe's account is made during the run, and the request of second 1 waits for it."""
    rows = [(0.0, 1.0, "AutoReconnect"), (1.0, 6.0), (3.0, 4.0), (9.0, 0.1), (failed_at, 1.5, "OperationFailure")]
    found = sorted(measures.Sample(*row) for row in rows)
    seen = measures.judge("mongodb", found, 1, {"gap": 5}, 2.0, [], measures.Terms(turns=[]))
    assert (seen["failed"], len(seen["exceeded"])) == (counted, counted)


def test_what_was_not_asked_for_is_not_missing() -> None:
    work = [{"time": 3.0, "event": "x", "tier": "edge", "member": "edge1"}]
    report = measures.summary({"redis": samples("." * 30)}, [], work, {"redis": {"gap": 5}, "s3": {"gap": 60}}, {"redis": 5.0, "s3": 0.0})
    assert ([kind["kind"] for kind in report["kinds"]], report["blind"]) == (["redis"], [])


def test_before_and_during() -> None:
    found = [measures.Sample(float(n), 0.1 if n < 50 else 0.4) for n in range(100)]
    work = [
        {"time": time_, "event": "x", "tier": "api", "member": member}
        for time_, member in ((50, "app1"), (60, "app1"), (61, "app2"), (70, "app2"), (71, "app1"))
    ]
    earlier = {"time": -1000, "event": "x", "tier": "api", "member": "app9"}
    report = measures.summary({"api_read": found}, [], [*work, earlier], {}, {"api_read": 1})
    assert (report["kinds"][0]["p99_before"], report["kinds"][0]["p99"]) == (0.1, 0.4)
    assert [(step["member"], step["begin"], step["end"]) for step in report["steps"]] == [("app1", 50, 60), ("app2", 61, 70), ("app1", 71, 71)]


@pytest.mark.parametrize(("before", "during", "slower"), [(0.1, 0.4, False), (0.1, 0.7, True), (1.0, 2.0, False), (1.0, 4.0, True)])
def test_who_was_served_far_slower_is_told_and_no_failure(before: float, during: float, slower: bool) -> None:
    # The first requests open their connections.
    found = [measures.Sample(float(n), 5.0 if n < 2 else before if n < 50 else during) for n in range(100)]
    work = [{"time": 50, "event": "x", "tier": "api", "member": "app1"}]
    report = measures.summary({"api_read": found}, [], work, {"api_read": {"failed": 0}}, {"api_read": 1})
    assert (report["ok"], report["kinds"][0]["slower"]) == (True, slower)


@pytest.mark.parametrize(
    ("budget", "paused", "told"),
    [
        ({"failed": 0, "gap": 0}, [], ["API, reads: 25 of 4500 requests took longer than 5 s, the slowest 15.0 s."]),
        ({"gap": 20}, [], []),  # who accepts 20 s without an answer is told of longer ones
        ({}, [(0.0, 900.0)], []),  # the probe itself stood still
    ],
)
def test_a_few_who_wait_for_long_are_told_of(budget: dict[str, float], paused: list[tuple[float, float]], told: list[str]) -> None:
    """They are in no percentile and in no gap."""
    found = samples("." * 4500, slow=dict.fromkeys(range(100, 4500, 176), 15.0))
    seen = [{"time": end, "event": "paused", "seconds": end - begin} for begin, end in paused]
    report = measures.summary({"api_read": found}, [*seen, {"time": 900.0, "event": "stopped"}], [], {"api_read": budget}, {"api_read": 5})
    (row,) = report["kinds"]
    assert (report["ok"], row["failed"], row["gaps"], row["p99"]) == (True, 0, [], 0.01)
    assert (row["slowest"], report["noticed"]) == (0.01 if paused else 15.0, told)


def test_a_killed_probe_leaves_what_it_saw() -> None:
    found, events = measures.read(['{"time": 1, "event": "started"}\n', '["redis",2.0,0.01,""]\n', '["redis",2.2,0.'])
    assert (len(found["redis"]), len(events)) == (1, 1)


def turn(begin, end, tier, announced=False):
    return {"begin": begin, "end": end, "tiers": [tier], "unavailable": [tier] if announced else []}


def row_of(found, turns, budget=None, limits=None):
    """One request a second to an application behind the edge."""
    plan = {"turns": turns, "through": {"shop": ["shop", "edge"]}, "limits": {"shop": limits or {}}}
    return measures.summary({"shop": found}, [], [], {"shop": budget or {"failed": 0}}, {"shop": 1}, plan)["kinds"][0]


OUTAGE = "." * 12 + "x" * 4 + "." * 40


@pytest.mark.parametrize(
    ("text", "turns", "announced", "good"),
    [
        pytest.param(OUTAGE, [turn(10, 20, "edge", True)], 4, True, id="announced"),
        pytest.param(OUTAGE, [turn(10, 20, "edge")], 0, False, id="a reload announces nothing"),
        pytest.param(OUTAGE, [turn(10, 20, "shop")], 0, False, id="the edge did not restart"),
        pytest.param(OUTAGE, [turn(10, 20, "redis", True)], 0, False, id="a tier that it does not use"),
        pytest.param(OUTAGE, [turn(10, 20, "shop"), turn(30, 40, "edge", True)], 0, False, id="before the announced turn"),
        pytest.param(OUTAGE, [turn(5, 10, "edge", True)], 0, False, id="after the announced turn"),
        pytest.param(OUTAGE, [turn(10, 13, "edge", True)], 4, True, id="clients reconnect"),
        pytest.param("." * 12 + "x" * 30 + "...", [turn(10, 13, "edge", True)], 17, False, id="clients take too long"),
        pytest.param("." * 12 + "x" * 6, [turn(10, 20, "edge", True)], 6, False, id="it never ends"),
    ],
)
def test_only_an_announced_outage_is_allowed_for(text, turns, announced, good):
    row = row_of(samples(text, every=1), turns)
    assert (row["failed"], row["announced"], not row["exceeded"]) == (text.count("x"), announced, good)


@pytest.mark.parametrize(("limits", "good"), [({"gap": 3}, False), ({"gap": 5}, True), ({"failed": 3}, False)])
def test_a_budget_of_the_inventory_holds_for_announced_outages_too(limits, good):
    assert (not row_of(samples(OUTAGE, every=1), [turn(10, 20, "edge", True)], limits=limits)["exceeded"]) is good


@pytest.mark.parametrize(("tier", "budget", "good"), [("shop", {"gap": 5}, True), ("blog", {"gap": 5}, False), ("blog", {"gap": 5, "unrelated": 4}, True)])
def test_a_budget_for_failovers_holds_in_the_turns_of_its_tiers(tier, budget, good):
    assert (not row_of(samples(OUTAGE, every=1), [turn(10, 20, tier)], budget)["exceeded"]) is good


@pytest.mark.parametrize(
    ("before", "after", "earlier", "failed"),
    [
        pytest.param("x" * 30, "x" * 10 + "x." * 10 + "." * 30, 50, 0, id="a fix for a broken application"),
        pytest.param("x" * 30, "x" * 30, 60, 0, id="it stays broken"),
        pytest.param("x" * 30, "x" * 5 + "." * 30 + "xx...", 35, 2, id="fixed, and then it fails again"),
        pytest.param("..x" * 20, "..x" * 40, 60, 0, id="as often as before"),
        pytest.param("." * 57 + "x.x.x.", ".x" * 50 + ".", 7, 46, id="far more often than before"),
        pytest.param("." * 30 + "x" + "." * 30, "..x...", 1, 1, id="one failure before excuses nothing"),
        pytest.param("xxxx" + "." * 10, "..x...", 0, 1, id="nor does the probe's login"),
    ],
)
def test_failures_from_before_the_run_are_shown_apart(before, after, earlier, failed):
    row = row_of(samples(before + after, every=1), [turn(len(before), 500, "shop")])
    assert (row["earlier"], row["failed"], bool(row["exceeded"])) == (earlier, failed, bool(failed))
    assert any("failed before the first change" in sentence for sentence in row["noticed"]) is bool(earlier)


@pytest.mark.parametrize(("page", "error", "failed"), [(1, "HTTP 500", 0), (0, "HTTP 500", 1), (1, "timeout", 1)])
def test_a_broken_path_excuses_neither_another_path_nor_another_failure(page, error, failed):
    found = [measures.Sample(float(n), 0.01, "HTTP 500" if n % 2 else "", n % 2) for n in range(60)]
    found = sorted([*found, measures.Sample(40.5, 0.01, error, page)])
    assert row_of(found, [turn(30, 60, "shop")])["failed"] == failed


def test_members_that_go_together_have_a_step_each() -> None:
    times = [(0, "begin", "data1"), (0.1, "begin", "data2"), (20, "end", "data1"), (20.1, "begin", "data1"), (21, "end", "data2"), (30, "end", "data1")]
    found = measures.steps([{"time": moment, "event": event, "tier": "minio", "member": member, "step": "switch"} for moment, event, member in times])
    assert [(step["member"], step["begin"], step["end"], step["events"]) for step in found] == [("data1", 0, 30, ["switch"]), ("data2", 0.1, 21, ["switch"])]


@pytest.mark.parametrize("given", [[], "", "/nowhere/progress.jsonl"])
def test_a_rollout_that_wrote_no_steps_has_a_report(given: t.Any, monkeypatch: pytest.MonkeyPatch) -> None:
    assert load(FILES / "report.py").load_events(given, "r1") == []


def test_the_steps_of_another_platform_are_left_out(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    steps = [{"time": 1.0, "event": "begin", "run": run, "tier": "api", "member": "app1"} for run in ("r1", "r2")]
    (tmp_path / "progress").write_text("\n".join(map(json.dumps, steps)), encoding="utf-8")
    assert load(FILES / "report.py").load_events(str(tmp_path / "progress"), "r1") == steps[:1]


def test_a_page_names_the_scripts_and_style_sheets_of_its_own_host():
    page = """<base href="/app/"><script src="a.js?v=1&amp;w=2"></script><script src="//cdn.example.org/b.js"></script><link rel=icon href=c.ico>
    <link rel="StyleSheet" href="https://example.org/d.css"><link rel=modulepreload href=/e.js><script src="http://[">"""
    assert assets.named_in(page, "https://example.org/x") == ["/app/a.js?v=1&w=2", "/d.css", "/e.js"]
