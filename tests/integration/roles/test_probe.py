# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe's client and its report, against a server that stalls and fails at known times."""

from __future__ import annotations

import asyncio
import json
import os
import pathlib
import signal
import subprocess
import sys
import threading
import time
import typing as t

import aiohttp
import pytest
from aiohttp import web
from aiohttp.test_utils import TestServer
from authority import Authority
from probe_program import FILES, load, measures, samples

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import probe_session
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import probes
from ansible_collections.novacorrente.platform.programs.probe import assets

SESSION = {
    "login": {"path": "/api/v1/auth/token", "json": {"password": "secret of the tests"}, "token": "access_token"},
    "reads": ["/api/v1/tables/weather", "/api/v1/runs"],
    "write": {"path": "/api/v1/insights/{name}", "json": {"title": "Rollout probe"}},
    "websocket": "/ws/runs",
}
SESSION = probe_session.for_client({"probe_session": SESSION, "routes": []})
KINDS = probes.session_kinds({"api": SESSION})


class Server:
    """An API that answers after 2 ms, holds its answers, or refuses, as `mode` says; it counts what it refused."""

    def __init__(self, context: t.Any) -> None:
        self.mode, self.name = "good", "a"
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
        application.router.add_get("/api/v1/tables/weather", self.insight)
        application.router.add_get("/api/v1/runs", self.insight)
        application.router.add_route("*", "/api/v1/insights/{name}", self.insight)
        application.router.add_route("*", "/probe/{name}", self.object)
        application.router.add_get("/status/{status}", self.page)
        application.router.add_get("/moving", self.moving)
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

    async def moving(self, request: web.Request) -> web.Response:
        """The edge knows the application under one host name only."""
        is_routed = request.host == self.name
        return web.Response(headers={"X-Platform-App": "shop"}) if is_routed else web.Response(status=404)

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
        "url": f"https://platform.test:{server.port}", "sessions": {"api": SESSION}, "session_kinds": KINDS,
        "s3": {"endpoint": f"127.0.0.1:{server.port}", "bucket": "probe", "region": "us-east-1", "access_key": "pipeline", "secret_key": "secret of the tests"},
    }  # fmt: skip
    return server, config


def client(*args: str, config: dict[str, t.Any] | None = None) -> str:
    command = [sys.executable, FILES / "run.py", *(args if args[0] == "stop" else ["client", *args])]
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
    answer = subprocess.run([sys.executable, FILES / "run.py", "report"], input=json.dumps(question), text=True, capture_output=True, check=True)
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
    return json.loads(subprocess.run([sys.executable, FILES / "run.py", "report"], input=text, text=True, capture_output=True, check=True).stdout)


@pytest.mark.servers
def test_each_application_has_a_row_also_with_a_name_that_the_certificate_lacks(platform):
    server, config = platform
    asked = {
        "web-shop": [{"host": "new.example.org", "path": "/status/302", "below": 400}, {"host": "", "path": "/status/404", "below": 500}],
        "blog": [{"host": "", "path": f"/status/{status}", "below": 400} for status in (200, 400)],
    }
    config = {**config, "http": asked, "rates": dict.fromkeys(asked, 50), "patience": 2}
    assert json.loads(client("start", config=config))["waiting"] == {}
    report = report_of(config)
    assert [(kind["title"], list(kind["classes"])) for kind in report["kinds"]] == [("web-shop", []), ("blog", ["HTTP 400"])]
    assert [sentence.split(":")[0] for sentence in report["exceeded"]] == ["blog"]
    assert server.pages == {("new.example.org", "/status/302"), *(("platform.test", f"/status/{status}") for status in (200, 400, 404))}


@pytest.mark.servers
def test_the_answers_of_another_application_are_not_counted_and_it_gets_no_load(platform):
    server, config = platform
    asked = {"blog": [{"host": "", "path": "/status/200", "below": 400, "tier": "blog"}]}
    config = {**config, "http": asked, "rates": {"blog": 5}, "patience": 3}
    assert json.loads(client("start", config=config))["waiting"] == {"blog": "answered by another application"}
    (kind,) = report_of(config)["kinds"]
    assert (kind["requests"], kind["unmeasured"]) == (0, "answered by another application")
    assert server.asked < 10, "15 were due"


@pytest.mark.servers
def test_a_route_is_followed_when_it_moves_leaves_or_arrives(platform):
    server, config = platform
    old, new = ({"host": host, "path": "/moving", "below": 400, "tier": "shop", "strict": True} for host in "ab")
    asked = {"shop": [{**new, "before": old}], "old": [{**old, "leaving": True}]}
    config = {**config, "http": asked, "rates": dict.fromkeys(asked, 20)}
    # The certificate lacks this name.
    config.update(url=config["url"].replace("platform.test", "new.test"), any_name=True)
    config["afterwards"] = [new, {**new, "host": "c"}]
    assert json.loads(client("start", config=config))["waiting"] == {}
    server.name = "b"
    time.sleep(1)
    report = report_of(config, outcome={"title": "Succeeded", "good": True, "causes": [], "changes": []})
    shop, leaving = report["kinds"]
    assert (shop["failed"], leaving["failed"], shop["requests"] > leaving["requests"]) == (0, 0, True)
    assert "The new route b/moving answers after the rollout." in report["noticed"]
    assert report["outcome"]["title"] == "Applied, but not observed in full: c/moving"


def test_a_rollout_in_which_requests_failed_is_not_headed_succeeded(tmp_path):
    rows = [["shop", *sample] for sample in samples("." * 10 + "xx" + "." * 10)]
    (tmp_path / "samples.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))
    report = report_of({"directory": str(tmp_path), "rates": {"shop": 5}}, outcome={"title": "Succeeded", "good": True, "causes": [], "changes": []})
    assert not report["ok"] and not report["outcome"]["good"]
    for name in ("report.md", "report.html"):
        text = (tmp_path / name).read_text()
        assert "2 of 22 requests failed" in text and "Succeeded" not in text and "Within its budget" not in text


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
def test_a_session_without_a_write_only_reads(platform: tuple[Server, dict[str, t.Any]]) -> None:
    server, config = platform
    server.mode = "no insights"
    config = {**config, "patience": 5, "rates": {"api_read": 10, "websocket": 5}}
    config["sessions"] = {"api": {**SESSION, "write": None}}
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
