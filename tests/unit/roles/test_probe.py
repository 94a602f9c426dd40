# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe: its statistics by tables, and the client against a server that stalls and fails at known times."""

from __future__ import annotations

import asyncio
import contextlib
import importlib.util
import json
import os
import pathlib
import signal
import subprocess
import sys
import threading
import time
import types
import typing as t

import aiohttp
import assets
import pytest
from aiohttp import web
from aiohttp.test_utils import TestServer
from authority import Authority
from templates import evaluate, inventory

REPOSITORY = pathlib.Path(__file__).resolve().parents[3]
FILES = REPOSITORY / "roles" / "probe" / "files"


def load(path: pathlib.Path) -> types.ModuleType:
    specification = importlib.util.spec_from_file_location(f"probe_test_{path.stem}", path)
    assert specification and specification.loader
    module = sys.modules[specification.name] = importlib.util.module_from_spec(specification)
    specification.loader.exec_module(module)
    return module


measures = load(FILES / "measures.py")


def samples(text: str, every: float = 0.2, slow: dict[int, float] | None = None) -> list[t.Any]:
    """A request for each letter, x for one that failed; `slow` has seconds by number, the others take 10 ms."""
    return [measures.Sample(round(n * every, 3), (slow or {}).get(n, 0.01), "HTTP 503" if letter == "x" else "") for n, letter in enumerate(text)]


@pytest.mark.parametrize(
    ("changed", "missing", "unjudged"),
    [
        ({}, set(), set()),
        ({"mongodb": []}, {"api_write", "mongodb", "neo4j"}, set()),  # the API has tables to read without it
        ({"neo4j": ["data1"]}, set(), {"neo4j"}),
        ({"mongodb": ["data1"]}, set(), {"api_read", "api_write", "mongodb", "neo4j"}),
        ({"redis": ["data1"], "minio": ["data1"]}, set(), {"redis", "s3"}),
        ({"edge": ["edge1"]}, set(), {"api_read", "api_write", "websocket", "s3", "neo4j"}),
        ({"api": ["app1"]}, set(), set()),  # the new one starts beside the old
    ],
)
def test_what_is_asked_and_judged_follows_from_the_hosts(changed: dict[str, list[str]], missing: set[str], unjudged: set[str]) -> None:
    groups = {**inventory()[0], **changed}
    if not changed.get("mongodb", True):
        del groups["mongodb"]
    rates, budget, systems = (evaluate("probe", f"{{{{ __probe_{name} }}}}", groups=groups) for name in ("plan.rates", "plan.limits", "systems"))
    assert set(measures.TITLES) - set(rates) == missing
    assert {kind for kind in rates if not budget.get(kind)} == unjudged
    assert systems["api"]["insights"] is ("mongodb" in groups)
    assert systems["api"]["runs"] is (len(groups["redis"]) > 1)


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


class Server:
    """An API that answers after 2 ms, holds its answers, or refuses, as `mode` says; it counts what it refused."""

    def __init__(self, context: t.Any) -> None:
        self.mode = "good"
        self.refused = {"GET": 0, "PUT": 0}
        self.answered: dict[str, list[float]] = {"GET": [], "PUT": [], "DELETE": []}
        self.sockets: list[web.WebSocketResponse] = []
        self.objects: dict[str, bytes] = {}
        self.pages: set[tuple[str, str]] = set()
        self.port = self.asked = 0
        self.up = threading.Event()
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self.loop.run_until_complete, args=(self.serve(context),), daemon=True).start()
        assert self.up.wait(10)

    async def serve(self, context: t.Any) -> None:
        application = web.Application()
        application.router.add_post("/api/v1/auth/token", self.token)
        application.router.add_get("/ws/runs", self.listen)
        application.router.add_get("/api/v1/tables", self.tables)
        application.router.add_get("/api/v1/tables/weather", self.insight)
        application.router.add_get("/api/v1/runs", self.insight)
        application.router.add_route("*", "/api/v1/insights/{name}", self.insight)
        application.router.add_route("*", "/probe/{name}", self.object)
        application.router.add_get("/status/{status}", self.page)
        runner = web.AppRunner(application)
        await runner.setup()
        site = web.TCPSite(runner, "127.0.0.1", 0, ssl_context=context)
        await site.start()
        self.port = runner.addresses[0][1]
        self.up.set()
        await asyncio.Event().wait()

    async def token(self, request: web.Request) -> web.Response:
        assert (await request.json())["password"] == "secret of the tests"
        return web.json_response({"access_token": "a-token", "expires_in": 3600})

    async def page(self, request: web.Request) -> web.Response:
        self.pages.add((request.host.partition(":")[0], request.path))
        self.asked += 1
        return web.Response(status=int(request.match_info["status"]), headers={"Location": "/status/500", "X-Platform-App": "shop"})

    async def tables(self, _request: web.Request) -> web.Response:
        return web.json_response({"tables": [{"name": "weather"}]})

    async def insight(self, request: web.Request) -> web.Response:
        if request.headers.get("Authorization") != "Bearer a-token":
            return web.Response(status=401)
        if self.mode == "no insights" and "insights" in request.path:
            return web.Response(status=404)
        if self.mode == "cut":
            self.mode = "good"
            assert request.transport
            request.transport.abort()
        if self.mode == "refuse" and request.method in self.refused:
            self.refused[request.method] += 1
            return web.Response(status=503)
        while self.mode == "stall":
            await asyncio.sleep(0.005)
        await asyncio.sleep(0.002)
        self.answered[request.method].append(time.time())
        return web.json_response({})

    async def object(self, request: web.Request) -> web.Response:
        """The signature covers the query as it was written."""
        if "X-Amz-Credential=pipeline%2F" not in request.raw_path or "&X-Amz-Signature=" not in request.raw_path:
            return web.Response(status=403)
        if request.method == "PUT":
            self.objects[request.path] = await request.read()
        return web.Response(body=self.objects[request.path])

    async def listen(self, request: web.Request) -> web.WebSocketResponse:
        answer = web.WebSocketResponse(protocols=("bearer",))
        await answer.prepare(request)
        await answer.send_json({"type": "hello"})
        self.sockets.append(answer)
        async for _message in answer:
            pass
        return answer


@pytest.fixture
def platform(tmp_path: pathlib.Path) -> tuple[Server, dict[str, t.Any]]:
    authority = Authority(tmp_path)
    server = Server(authority.leaf("platform.test", "127.0.0.1").server_context())
    config = {
        "directory": str(tmp_path / "run"), "rates": {"api_read": 10, "api_write": 10, "websocket": 5, "s3": 2}, "address": "127.0.0.1", "patience": 20,
        "max_seconds": 60, "ca": authority.file.read_text(),
        "api": {"url": f"https://platform.test:{server.port}", "username": "admin", "password": "secret of the tests", "insights": True, "runs": True},
        "s3": {"endpoint": f"127.0.0.1:{server.port}", "bucket": "probe", "region": "us-east-1", "access_key": "pipeline", "secret_key": "secret of the tests"},
    }  # fmt: skip
    return server, config


def client(*args: str, config: dict[str, t.Any] | None = None) -> str:
    command = [sys.executable, *([FILES / "stop.py", *args[1:]] if args[0] == "stop" else [FILES / "client.py", *args])]
    return subprocess.run(command, input=json.dumps(config), text=True, capture_output=True, check=True, timeout=60).stdout


@pytest.mark.servers
def test_the_report_shows_what_the_server_did(platform: tuple[Server, dict[str, t.Any]]) -> None:
    server, config = platform
    started = json.loads(client("start", config=config))
    assert started["waiting"] == {}
    begin = time.time()
    modes = [("good", 2.0), ("stall", 1.6), ("good", 1.5), ("refuse", 0.8), ("good", 1.0)]
    switched = []
    for mode, seconds in modes:
        server.mode = mode
        switched.append(time.time())
        if mode == "good":  # a member that stops sends its clients to another
            asyncio.run_coroutine_threadsafe(server.sockets[-1].close(code=1012), server.loop).result(5)
        time.sleep(seconds)
    server.mode = "cut"
    time.sleep(0.5)
    client("stop", config["directory"])
    events = [{"time": switched[1] + offset, "event": "x", "tier": "api", "member": "app1"} for offset in (0, 2)]
    budget = {"api_read": {"failed": 0, "gap": 0}, "api_write": {"failed": 1000, "gap": 2}, "websocket": {"failed": 0, "gap": 2}}
    question = {
        "directory": config["directory"],
        "run": "r1",
        "platform": "<test>",
        "events": events,
        "budget": budget,
        "rates": config["rates"],
        "members": {},
        "since": begin,
        # A line from before the rollout, and one of which only the end was fetched.
        "journals": {"app1": '7200.5}\n{"event": "staged", "time": 7200.5}\n' + json.dumps({"event": "activated", "time": begin + 1}) + "\r\n"},
    }
    answer = subprocess.run([sys.executable, str(FILES / "report.py")], input=json.dumps(question), text=True, capture_output=True, check=True)
    report = json.loads(answer.stdout)
    journals = json.loads((pathlib.Path(config["directory"]) / "journals.json").read_text())
    assert [event["event"] for event in journals["app1"]] == ["activated"]
    kinds = {kind["kind"]: kind for kind in report["kinds"]}
    slack = 0.3 + report["paused"]  # a busy machine is no reason to fail
    length = report["end"] - report["begin"]

    assert len(server.sockets) >= 4
    for kind, method in (("api_read", "GET"), ("api_write", "PUT")):
        row = kinds[kind]
        assert row["classes"] == {"HTTP 503": server.refused[method]}
        assert row["requests"] == pytest.approx(10 * length, abs=10 + 10 * slack)  # the rate is kept while nothing is answered
        stalled, refused = row["gaps"]
        for gap, begin, end in ((stalled, switched[1], switched[2]), (refused, switched[3], switched[4])):
            served = min(moment for moment in server.answered[method] if moment >= end)  # later than told on a busy machine
            assert (gap["begin"], gap["end"]) == (pytest.approx(begin, abs=slack), pytest.approx(served, abs=slack))
        assert stalled["during"] == ["api app1"]
        assert refused["during"] == []
        assert row["slowest"] >= row["p99"] > 1.4  # counted from when each was due
    for kind in ("websocket", "s3"):
        assert (kinds[kind]["failed"], kinds[kind]["gaps"], kinds[kind]["unmeasured"]) == (0, [], "")
    assert [sentence.split(":")[0] for sentence in report["exceeded"]] == ["API, reads"] * 2
    assert not report["ok"]
    assert report["repeated"] == 1  # aiohttp does so by itself

    directory = pathlib.Path(config["directory"])
    page = (directory / "report.html").read_text()
    assert "Budget exceeded" in page
    assert "&lt;test&gt;" in page
    assert "http" not in page.replace("HTTP", "").replace("http-equiv", "")  # nothing from elsewhere
    for path in directory.iterdir():
        assert "secret of the tests" not in path.read_text()
        assert "a-token" not in path.read_text()


def report_of(config, **more):
    client("stop", config["directory"])
    budget = {kind: {"failed": 0} for kind in config["rates"]}
    question = {"directory": config["directory"], "rates": config["rates"], "budget": budget, "run": "r1", "platform": "test", "since": 0}
    text = json.dumps({**question, "events": [], "members": {}, "journals": {}, **more})
    return json.loads(subprocess.run([sys.executable, str(FILES / "report.py")], input=text, text=True, capture_output=True, check=True).stdout)


@pytest.mark.servers
def test_each_application_has_a_row_also_with_a_name_that_the_certificate_lacks(platform):
    server, config = platform
    asked = {
        "web-shop": [{"host": "new.example.org", "path": "/status/302", "below": 400}, {"host": "", "path": "/status/404", "below": 500}],
        "blog": [{"host": "", "path": f"/status/{status}", "below": 400} for status in (200, 400)],
    }
    config = {**config, "url": config.pop("api")["url"], "http": asked, "rates": dict.fromkeys(asked, 50), "patience": 2}
    assert json.loads(client("start", config=config))["waiting"] == {}
    report = report_of(config)
    assert [(kind["title"], list(kind["classes"])) for kind in report["kinds"]] == [("web-shop", []), ("blog", ["HTTP 400"])]
    assert [sentence.split(":")[0] for sentence in report["exceeded"]] == ["blog"]
    assert server.pages == {("new.example.org", "/status/302"), *(("platform.test", f"/status/{status}") for status in (200, 400, 404))}


@pytest.mark.servers
def test_the_answers_of_another_application_are_not_counted_and_it_gets_no_load(platform):
    server, config = platform
    asked = {"blog": [{"host": "", "path": "/status/200", "below": 400, "tier": "blog"}]}
    config = {**config, "url": config.pop("api")["url"], "http": asked, "rates": {"blog": 5}, "patience": 3}
    assert json.loads(client("start", config=config))["waiting"] == {"blog": "answered by another application"}
    (kind,) = report_of(config)["kinds"]
    assert (kind["requests"], kind["unmeasured"]) == (0, "answered by another application")
    assert server.asked < 10, "15 were due"


def test_a_rollout_in_which_requests_failed_is_not_headed_succeeded(tmp_path):
    rows = [["shop", *sample] for sample in samples("." * 10 + "xx" + "." * 10)]
    (tmp_path / "samples.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))
    report = report_of({"directory": str(tmp_path), "rates": {"shop": 5}}, outcome={"title": "Succeeded", "good": True, "causes": [], "changes": []})
    assert not report["ok"] and not report["outcome"]["good"]
    for name in ("report.md", "report.html"):
        text = (tmp_path / name).read_text()
        assert "2 of 22 requests failed" in text and "Succeeded" not in text and "Within its budget" not in text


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


def test_the_outcome_comes_before_the_budget(tmp_path):
    config = {"directory": str(tmp_path), "rates": {}, "http": {}, "address": "", "ca": "", "patience": 20, "max_seconds": 60}
    client("start", config=config)
    report_of(config, outcome={"title": "Failed and rolled back", "good": False, "causes": ["web on a: <crashed>"], "changes": ["web: a, then b"]})
    for name, cause in (("report.md", "<crashed>"), ("report.html", "&lt;crashed&gt;")):
        places = [(tmp_path / name).read_text().index(text) for text in ("Failed and rolled back", cause, "a, then b", "Nothing was probed")]
        assert places == sorted(places)


def test_with_nothing_to_probe_the_report_says_so(tmp_path):
    config = {"directory": str(tmp_path), "rates": {}, "http": {}, "address": "", "ca": "", "patience": 20, "max_seconds": 60}
    assert json.loads(client("start", config=config))["waiting"] == {}
    assert report_of(config)["ok"]
    assert all("Nothing was probed" in (tmp_path / name).read_text() for name in ("report.md", "report.html"))


@pytest.mark.servers
def test_without_mongodb_the_api_is_asked_for_tables_and_runs(platform: tuple[Server, dict[str, t.Any]]) -> None:
    server, config = platform
    server.mode = "no insights"
    config = {**config, "patience": 5, "rates": {"api_read": 10, "websocket": 5}, "api": {**config["api"], "insights": False}}
    assert json.loads(client("start", config=config))["waiting"] == {}
    client("stop", config["directory"])
    assert server.answered["GET"] and server.sockets


@pytest.mark.servers
def test_killed_it_leaves_its_samples_and_stopping_it_again_does_no_harm(platform: tuple[Server, dict[str, t.Any]]) -> None:
    _server, config = platform
    pid = json.loads(client("start", config=config))["pid"]
    begun = time.time()
    assert "secret" not in pathlib.Path(f"/proc/{pid}/cmdline").read_text() + pathlib.Path(f"/proc/{pid}/environ").read_text()
    time.sleep(2.5)
    os.kill(pid, signal.SIGKILL)
    client("stop", config["directory"])
    with open(pathlib.Path(config["directory"]) / "samples.jsonl", encoding="utf-8") as lines:
        found, _events = measures.read(lines)
    for kind in ("api_read", "api_write"):
        assert {sample.answered <= begun for sample in found[kind] if not sample.error} == {True, False}


def visit(asked: t.Callable[[str, str], t.Any], tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> tuple[dict[str, str], set[tuple[str, str]]]:
    """What the client finds to read, and the failures of its logins. `asked` gets method and path and returns an answer, or the text of a refusal."""
    module = load(FILES / "client.py")
    monkeypatch.setattr(module, "PAUSE", 0.01)
    failures: set[tuple[str, str]] = set()

    async def run() -> dict[str, str]:
        config = {"directory": str(tmp_path), "ca_file": "", "address": "", "rates": {"api_read": 5, "api_write": 5}}
        api = {"url": "", "username": "admin", "password": "", "insights": True, "runs": True}
        visitor = module.Web({**config, "api": api}, print, lambda kind, _due, error: failures.add((kind, error)))

        async def ask(method: str, url: str, *_data: t.Any, **_options: t.Any) -> bytes:
            answer = asked(method, url)
            if isinstance(answer, str):
                raise module.Refused(answer)
            return json.dumps(answer).encode()

        monkeypatch.setattr(visitor, "ask", ask)
        with contextlib.suppress(asyncio.TimeoutError):
            await asyncio.wait_for(visitor.log_in(), 0.5)
        await asyncio.gather(visitor.session.close(), visitor.store.close(), visitor.store_without_pool.close())
        return {name: url.partition("?")[0] for name, url in visitor.reads.items()}

    return asyncio.run(run()), failures


TOKEN = {"access_token": "a-token", "expires_in": 0}


@pytest.mark.parametrize(
    ("tables", "runs", "expected"),
    [
        (["weather", "employment"], {}, {"insight", "runs", "rows"}),
        ([], {}, {"insight", "runs", "tables"}),  # a new platform
        ([], "HTTP 503", {"insight", "tables"}),
        (["broken"], {}, {"insight", "runs"}),  # was so before the rollout
    ],
)
def test_what_users_read_is_asked_for_once_it_is_there(
    tables: list[str], runs: t.Any, expected: set[str], tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    answers = {"auth/token": TOKEN, "tables": {"tables": [{"name": name} for name in tables]}, "runs": runs, "tables/broken": "HTTP 507"}
    found, failures = visit(lambda _method, path: answers.get(path.partition("?")[0].removeprefix("/api/v1/"), {}), tmp_path, monkeypatch)
    assert (set(found), failures) == (expected, set())
    assert found.get("rows", "/api/v1/tables/weather") == "/api/v1/tables/weather"


@pytest.mark.parametrize(
    ("refusal", "told"),
    [("HTTP 503", {("api_read", "login: HTTP 503"), ("api_write", "login: HTTP 503")}), ("HTTP 401", set()), ("HTTP 429", set())],
)
def test_a_login_that_fails_is_a_failure(refusal: str, told: set[tuple[str, str]], tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """But for a password that not all members have yet: its change is no outage."""
    logins = iter([TOKEN])
    _found, failures = visit(lambda method, _path: next(logins, refusal) if method == "POST" else {}, tmp_path, monkeypatch)
    assert failures == told


@pytest.mark.servers
def test_it_ends_by_itself(platform: tuple[Server, dict[str, t.Any]]) -> None:
    _server, config = platform
    # Nobody listens there. What pymongo waits for is no reason to stay.
    mongodb = {"members": ["127.0.0.1:9"], "replica_set": "x", "database": "x", "username": "x", "password": "x"}
    config = {**config, "max_seconds": 3, "patience": 1, "rates": {"mongodb": 5}, "mongodb": mongodb}
    started = json.loads(client("start", config=config))
    pid = started["pid"]
    assert started["waiting"] == {"mongodb": "no answer"}
    deadline = time.monotonic() + 20
    while pathlib.Path(f"/proc/{pid}").exists() and time.monotonic() < deadline:
        time.sleep(0.1)
    assert '"why": "probe_max_seconds"' in (pathlib.Path(config["directory"]) / "samples.jsonl").read_text()


def test_members_that_go_together_have_a_step_each() -> None:
    times = [(0, "begin", "data1"), (0.1, "begin", "data2"), (20, "end", "data1"), (20.1, "begin", "data1"), (21, "end", "data2"), (30, "end", "data1")]
    found = measures.steps([{"time": moment, "event": event, "tier": "minio", "member": member, "step": "switch"} for moment, event, member in times])
    assert [(step["member"], step["begin"], step["end"], step["events"]) for step in found] == [("data1", 0, 30, ["switch"]), ("data2", 0.1, 21, ["switch"])]


@pytest.mark.parametrize("given", [[], "", "/nowhere/progress.jsonl"])
def test_a_rollout_that_wrote_no_steps_has_a_report(given: t.Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.syspath_prepend(str(FILES))
    assert load(FILES / "report.py").load_events(given, "r1") == []


def test_the_steps_of_another_platform_are_left_out(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.syspath_prepend(str(FILES))
    steps = [{"time": 1.0, "event": "begin", "run": run, "tier": "api", "member": "app1"} for run in ("r1", "r2")]
    (tmp_path / "progress").write_text("\n".join(map(json.dumps, steps)), encoding="utf-8")
    assert load(FILES / "report.py").load_events(str(tmp_path / "progress"), "r1") == steps[:1]


def test_a_page_names_the_scripts_and_style_sheets_of_its_own_host():
    page = """<base href="/app/"><script src="a.js?v=1&amp;w=2"></script><script src="//cdn.example.org/b.js"></script><link rel=icon href=c.ico>
    <link rel="StyleSheet" href="https://example.org/d.css"><link rel=modulepreload href=/e.js><script src="http://[">"""
    assert assets.named_in(page, "https://example.org/x") == ["/app/a.js?v=1&w=2", "/d.css", "/e.js"]


def test_the_probe_fails_for_a_script_that_a_rollout_has_lost_and_not_for_one_that_never_was():
    client = load(FILES / "client.py")
    site = {"page": "<script src=/one.js></script><script src=/never.js></script>", "files": ["/one.js"]}

    async def answer(request):
        is_file = request.path in site["files"]
        return web.Response(text=site["page"], content_type="text/javascript" if is_file else "text/html")

    async def errors_of(get):
        found = await asyncio.gather(*(get(number) for number in range(assets.AGAIN)), return_exceptions=True)
        return {str(each) for each in found if each}

    async def visit_twice():
        application = web.Application()
        application.router.add_get("/{path:.*}", answer)
        async with TestServer(application) as server, aiohttp.ClientSession() as session:
            get = client.http(session, str(server.make_url("")), [{"host": "", "path": "/", "below": 500}])
            before = await errors_of(get)
            site["files"].clear()
            return before, await errors_of(get)

    assert asyncio.run(visit_twice()) == (set(), {"script or style sheet: HTML"})
