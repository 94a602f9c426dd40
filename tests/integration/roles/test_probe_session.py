# SPDX-License-Identifier: GPL-3.0-or-later
"""The probe as a user who is logged in, against a small application on loopback."""

from __future__ import annotations

import asyncio
import contextlib

import aiohttp
import pytest
from aiohttp import web
from aiohttp.test_utils import TestServer

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import probe_session, spec
from ansible_collections.novacorrente.platform.programs.probe import session, terms

GIVEN = {
    "login": {"path": "/login", "json": {"password": "new {name}"}, "token": "jwt"},
    "reads": ["/notes/first", "/notes/later"],
    "write": {"path": "/notes/{name}", "json": {"title": "Probe {number}", "tags": ["{name}"], "draft": True}},
    "websocket": "/ws",
}


class Notes:
    """`forced` is an answer that replaces all others. Its WebSocket sends no greeting."""

    def __init__(self):
        self.notes, self.forced = {"first": {}}, None
        self.password, self.logins, self.is_public = "new {name}", 0, False
        self.hosts, self.failed_logins = set(), set()

    async def answer(self, request):
        self.hosts.add(request.host)
        if self.forced:
            return web.Response(**self.forced)
        if request.path == "/login":
            if await request.json() != {"password": self.password}:
                return web.Response(status=401)
            self.logins += 1
            return web.json_response({"jwt": "a-token", "expires_in": 0.1})
        if request.path == "/ws":
            stream = web.WebSocketResponse(protocols=["bearer"])
            await stream.prepare(request)
            if request.headers["Sec-WebSocket-Protocol"] == "bearer,a-token":
                await stream.receive()
            return stream
        if request.headers.get("Authorization") != (None if self.is_public else "Bearer a-token"):
            return web.Response(status=401)
        name = request.path.removeprefix("/notes/")
        if request.method == "PUT":
            self.notes[name] = await request.json()
        found = self.notes.pop(name, None) if request.method == "DELETE" else self.notes.get(name)
        return web.Response(status=404 if found is None else 200)


@pytest.fixture(autouse=True)
def short_pauses(monkeypatch):
    monkeypatch.setattr(session, "PAUSE", 0.02)


@contextlib.asynccontextmanager
async def visiting(notes, given):
    entry = {"image": "a", "hosts": "a", "port": 80, "routes": [{"host": "notes.test"}], "probe_session": given}
    app, problems = spec.parse("notes", entry)
    assert problems == []
    application = web.Application()
    application.router.add_route("*", "/{path:.*}", notes.answer)
    async with TestServer(application) as server, aiohttp.ClientSession() as http:
        sessions = {"notes": probe_session.for_client(app)}
        config = {"url": str(server.make_url("")), "directory": "/reports/r1", "sessions": sessions}
        visitor = session.Session("notes", config, http, lambda _due, error: notes.failed_logins.add(error))
        parts = ["read", "websocket"] if "websocket" in given else ["read"]
        tasks = [asyncio.ensure_future(work) for work in visitor.background(parts)]
        try:
            yield visitor
        finally:
            for task in tasks:
                task.cancel()
            await asyncio.gather(*tasks, return_exceptions=True)


async def until(condition):
    for _poll in range(1000):
        if condition():
            return
        await asyncio.sleep(0.01)
    pytest.fail("The probe did not get there in 10 s.")


def test_it_logs_in_reads_writes_listens_and_removes_what_it_wrote():
    async def run():
        async with visiting(notes := Notes(), GIVEN) as visitor:
            await until(lambda: len(visitor.readable) == 2 and notes.logins > 1)
            assert visitor.readable == ["/notes/{name}", "/notes/first"]
            notes.notes["later"] = {}
            await until(lambda: "/notes/later" in visitor.readable)
            await asyncio.gather(visitor.read(0), visitor.write(33), visitor.websocket(0))
            name = await visitor.put("graph-2", 34, {"title": "Graph {number}"})
            assert notes.notes[name]["title"] == "Graph 34"
            name = "rollout-probe-r1-1"
            assert notes.notes[name] == {"title": "Probe 33", "tags": [name], "draft": True}
            await visitor.tidy()
            assert (set(notes.notes), notes.hosts, notes.failed_logins) == ({"first", "later"}, {"notes.test"}, set())

    asyncio.run(run())


def test_a_password_that_only_the_new_release_has_is_no_failure():
    async def run():
        notes = Notes()
        notes.password = "old"
        async with visiting(notes, GIVEN) as visitor:
            await until(lambda: visitor.refusal == "login: HTTP 401")
            notes.password = GIVEN["login"]["json"]["password"]
            await until(lambda: visitor.readable)
            assert notes.failed_logins == set()

    asyncio.run(run())


@pytest.mark.parametrize(
    ("forced", "refusal", "is_failure"),
    [
        ({"status": 503}, "login: HTTP 503", True),
        ({"status": 302, "headers": {"Location": "/login"}}, "login: HTTP 302", True),
        ({"text": "[]"}, "login: no token in the answer", True),
        ({"headers": {terms.APPLICATION: "shop"}}, "login: answered by another application", True),
        ({"status": 403}, "login: HTTP 403", False),
        ({"status": 429}, "login: HTTP 429", False),
        ({"status": 503, "headers": {terms.MAINTENANCE: "1"}}, "maintenance page", False),
    ],
)
def test_which_refusals_of_a_further_login_are_failures(forced, refusal, is_failure):
    async def run():
        async with visiting(notes := Notes(), {"login": GIVEN["login"]}) as visitor:
            await until(lambda: visitor.token)
            notes.forced = forced
            await until(lambda: visitor.refusal == refusal)
            assert notes.failed_logins == ({refusal} if is_failure else set())

    asyncio.run(run())


def test_without_a_login_it_sends_no_token():
    async def run():
        notes = Notes()
        notes.is_public = True
        async with visiting(notes, {"reads": ["/notes/first"]}) as visitor:
            await until(lambda: visitor.readable)
            notes.notes.clear()
            with pytest.raises(terms.Refused, match="HTTP 404"):
                await visitor.read(0)

    asyncio.run(run())
