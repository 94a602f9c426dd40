# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill compares the pages of a copy with those of production. Both are servers on this machine."""

import contextlib
import http.server
import json
import socketserver
import threading
import types
from unittest import mock

import pytest
from authority import Authority
from plays import write_files

from ansible_collections.novacorrente.platform.programs.backup_base.settings import Failure
from ansible_collections.novacorrente.platform.programs.copies import drill_pages, recipe
from ansible_collections.novacorrente.platform.programs.volumes.agent import containers, session


@contextlib.contextmanager
def site(kind, address, pages, context=None):
    """Serves ``pages``, which has a status or a redirect's target for each path."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            server.asked.append(self.path)
            page = pages.get(self.path, 404) if self.headers["Host"] == "shop.test" else 400
            self.send_response_only(302 if isinstance(page, str) else page)
            self.send_header("Location", page)
            self.end_headers()

    with kind(address, Handler) as server:
        server.asked = []
        if context:
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture(scope="module")
def context(tmp_path_factory):
    return Authority(tmp_path_factory.mktemp("authority")).leaf("a1").server_context()


@pytest.fixture
def compared(tmp_path, monkeypatch, context):
    """Returns what compares the pages of a copy and of production, which the host's agent requests."""
    page = {"host": "shop.test", "path": "/"}
    write_files(tmp_path, {"shop/live/app.json": {"pages": [{**page, "tested": True}]}})
    host = types.SimpleNamespace(apps=["shop"], member=lambda app: tmp_path / app)

    def ask(do, **request):
        return json.loads(json.dumps(getattr(session.Session(host, None, request), f"do_{do}")()))

    def run(restored, production, ask=ask, path="/"):
        settings = types.SimpleNamespace(tiers={"volumes": {"apps": {"shop": ["a1"]}}}, ca_file="")
        monkeypatch.chdir(tmp_path)
        copy = site(socketserver.UnixStreamServer, "new", restored)
        with copy, site(socketserver.TCPServer, ("127.0.0.1", 0), production, context) as server:
            ports = json.dumps({"8443/tcp": [{"HostIp": "127.0.0.1", "HostPort": str(server.server_address[1])}]})
            monkeypatch.setattr(containers, "docker", lambda verb, *_words: "proxy" if verb == "ps" else ports)
            monkeypatch.setattr(recipe.Agent, "of", lambda *_arguments: types.SimpleNamespace(ask=ask))
            return drill_pages.problem_of(settings, "shop", tmp_path / "new", [{**page, "path": path}]), server.asked

    return run


HOME, LOGIN = {"/": 200}, {"/": "https://shop.test/login?next=/", "/login?next=/": 200}


@pytest.mark.parametrize(
    ("restored", "production", "problem"),
    [
        ({}, HOME, "GET /: status 404, but it works in production"),
        ({"/": 403}, LOGIN, "GET /: status 403, but it works in production"),
        ({"/": "/gone?token=secret"}, HOME, "a redirect to https://shop.test/gone: status 404"),
        ({**LOGIN, "/login?next=/": 500}, LOGIN, "a redirect to https://shop.test/login: status 500"),
        ({"/": "a", "/a": "/"}, HOME, "in a loop"),
        ({"/": "http://localhost:8000/"}, HOME, "visitors cannot reach that host"),
        ({"/": "https://[broken"}, HOME, "without a valid location"),
        ({}, {"/": "https://login.example.org/"}, "status 404, but it works in production"),
        ({}, {}, ""),
        ({"/": 401}, {"/": 401}, ""),
        ({"/": "/other-application"}, {"/": "/other-application"}, ""),
        ({}, {"/": 503}, ""),
        ({"/": 429}, HOME, ""),
        (LOGIN, HOME, ""),
        ({"/": "/a b", "/a%20b": 200}, HOME, ""),
        ({"/": "https://login.example.org/"}, HOME, ""),
    ],
)
def test_a_page_that_works_only_in_production_is_a_problem(compared, restored, production, problem):
    found, _asked = compared(restored, production)
    assert (bool(found), problem in found, "secret" in found) == (bool(problem), True, False), found


def test_a_host_of_an_older_version_does_not_fail_the_drill(compared):
    refusal = mock.Mock(side_effect=Failure("REFUSED", "There is no request 'pages'."))
    assert not compared({}, HOME, refusal)[0] and refusal.called


def test_the_agent_requests_only_pages_that_its_host_has_recorded(compared):
    assert compared({}, {"/logout": 200}, path="/logout") == ("", [])
