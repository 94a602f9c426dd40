# SPDX-License-Identifier: GPL-3.0-or-later
"""How a real HAProxy, with the configuration of a member's proxy, uses its connections to the application."""

from __future__ import annotations

import concurrent.futures
import contextlib
import http.client
import http.server
import json
import re
import threading

import jinja2
import ports
import postgresql_servers as servers
import pytest
from plays import REPOSITORY
from postgresql_servers import docker, wait_for

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not servers.IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]

PROXY = REPOSITORY / "roles/app/templates/release/config/proxy"


class Application(http.server.BaseHTTPRequestHandler):
    """With ``server.closes`` it closes each connection just as its second request arrives."""

    protocol_version = "HTTP/1.1"
    answered = 0

    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.answered and self.server.closes:
            self.close_connection = True
            return
        self.answered += 1
        self.server.seen.append((self.command, self.answered))
        self.send_response(500 if self.path == "/broken" else 200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_POST = do_GET  # noqa: N815

    def log_message(self, *_words):
        pass


def configuration(port, app_port):
    app = {"kind": "web", "name": "shop", "port": app_port, "services": ["app"], "timeout_seconds": 30, "tcp_ports": {}, "retry": True}
    template = jinja2.Template((PROXY / "inbound.cfg.j2").read_text(), trim_blocks=True)
    text = template.render({"__app_settings": app}).replace("app.invalid", "127.0.0.1")
    text = re.sub(r"bind :8443 .*", f"bind 127.0.0.1:{port}", re.sub(r"resolvers engine resolve-prefer .*? check", "check", text))
    return f"global\n    nbthread 1\n    lua-load /proxy.lua\n{text}\n"


def ask(port, method="GET", path="/"):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=20)) as client:
        try:
            client.request(method, path, b"x" if method == "POST" else None)
            answer = client.getresponse()
        except OSError:
            return 0, b""
        return answer.status, answer.read()


@contextlib.contextmanager
def proxied(tmp_path, server_class=http.server.ThreadingHTTPServer, closes=False):
    (port,) = ports.free_ports(1)
    with contextlib.ExitStack() as stack:
        server = stack.enter_context(type("Server", (server_class,), {"request_queue_size": 64})(("127.0.0.1", 0), Application))
        server.seen, server.closes = [], closes
        threading.Thread(target=server.serve_forever, daemon=True).start()
        stack.callback(server.shutdown)
        (tmp_path / "haproxy.cfg").write_text(configuration(port, server.server_port))
        mounts = [f"--volume={tmp_path / 'haproxy.cfg'}:/haproxy.cfg:ro", f"--volume={PROXY / 'proxy.lua'}:/proxy.lua:ro"]
        words = [servers.IMAGE, "/usr/sbin/haproxy", "-db", "-f", "/haproxy.cfg"]
        stack.callback(docker, "rm", "--force", docker("run", "--detach", "--network=host", *mounts, *words).split()[0])
        wait_for("the proxy is ready", lambda: ask(port, path="/.platform/ready")[0] == 200, 60)
        yield port, server.seen


def statuses(port, count=48, from_edge=True):
    """Eight clients with a connection each. Like nginx, one repeats a GET if a connection that it has used before is closed."""

    def client(_number):
        found = []
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=20)) as connection:
            while len(found) < count:
                method, reused = "POST" if len(found) % 4 == 3 else "GET", connection.sock is not None
                try:
                    connection.request(method, "/", b"x" if method == "POST" else None, {"X-Platform-Repeatable": "1"} if from_edge else {})
                    with connection.getresponse() as answer:
                        found.append(answer.status)
                except ConnectionError:
                    assert reused and method == "GET" and from_edge
                    connection.close()
        return found

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        return set().union(*pool.map(client, range(8)))


def test_reads_share_connections_and_each_write_has_its_own(tmp_path):
    with proxied(tmp_path) as (port, seen):
        assert statuses(port) == {200}
        assert [ask(port, method, "/broken")[0] for method in ("GET", "POST")] == [500, 500]
        counted = json.loads(ask(port, path="/.platform/ready")[1])
    assert {number for method, number in seen if method == "POST"} == {1}
    assert sum(number > 1 for _method, number in seen) > 200
    assert (counted["requests"], counted["errors"], len(seen)) == (386, 2, 386)


def test_no_request_fails_on_a_connection_that_the_application_is_closing(tmp_path):
    with proxied(tmp_path, closes=True) as (port, seen):
        assert statuses(port) == {200}
        assert statuses(port, from_edge=False) == {200}
    assert len(seen) == 2 * 384


def test_a_server_with_one_thread_answers_everybody(tmp_path):
    with proxied(tmp_path, http.server.HTTPServer) as (port, _seen):
        assert statuses(port, 12) == {200}


def test_steady_reads_do_not_keep_a_connection_for_ever(tmp_path):
    with proxied(tmp_path) as (port, seen), contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=20)) as connection:
        for _request in range(1500):
            connection.request("GET", "/", headers={"X-Platform-Repeatable": "1"})
            with connection.getresponse() as answer:
                assert answer.status == 200
    # About 30 connections are expected.
    assert 8 < sum(number == 1 for _method, number in seen) < 150
