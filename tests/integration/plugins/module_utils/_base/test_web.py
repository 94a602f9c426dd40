# SPDX-License-Identifier: GPL-3.0-or-later
"""Single requests, to servers on the loopback and on a Unix socket."""

from __future__ import annotations

import contextlib
import http.server
import socketserver
import ssl
import threading

import pytest
from authority import Authority

from ansible_collections.novacorrente.platform.plugins.module_utils._base import web


class Echo(http.server.BaseHTTPRequestHandler):
    """The path begins with the status to answer."""

    def echo(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        self.send_response(int(self.path[1:4]))
        self.send_header("Location", "/200")
        self.end_headers()
        self.wfile.write(f"{self.command} {self.path} {body}".encode())

    do_GET = do_POST = do_PATCH = echo

    def log_message(self, *_arguments):
        pass


@contextlib.contextmanager
def running(server):
    with server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server.server_address
        server.shutdown()


@pytest.fixture
def address():
    with running(http.server.HTTPServer(("127.0.0.1", 0), Echo)) as found:
        yield found


@pytest.mark.parametrize(("method", "body", "sent"), [("", None, "GET"), ("", "x", "POST"), ("PATCH", "x", "PATCH")])
def test_the_method_follows_from_the_body_unless_it_is_given(address, method, body, sent):
    with web.request(*address, "/409", body=body, method=method) as answer:
        assert (answer.status, answer.read().decode()) == (409, f"{sent} /409 {body or ''}")


@pytest.mark.parametrize(("status", "expected"), [(200, True), (204, True), (302, False), (503, False)])
def test_no_redirect_is_followed(address, status, expected):
    assert web.answers(*address, f"/{status}") is expected


def test_no_proxy_is_asked(address, monkeypatch):
    monkeypatch.delenv("no_proxy", raising=False)
    monkeypatch.delenv("NO_PROXY", raising=False)
    monkeypatch.setenv("http_proxy", f"http://127.0.0.1:{address[1]}")
    # A proxy would get the whole URL as the path.
    assert web.fetch(*address, "/200") == "GET /200 "


def test_a_path_is_a_unix_socket(tmp_path):
    path = str(tmp_path / "s")
    assert not web.answers(path, 80, "/200")
    with running(socketserver.UnixStreamServer(path, Echo)):
        assert web.answers(path, 80, "/200")


def test_https_is_verified_against_the_given_ca(tmp_path):
    authority, server = Authority(tmp_path), http.server.HTTPServer(("127.0.0.1", 0), Echo)
    server.socket = authority.leaf("127.0.0.1").server_context().wrap_socket(server.socket, server_side=True)
    with running(server) as (host, port):
        url = f"https://{host}:{port}/200?a=b"
        assert web.fetch(*web.target_of(url, str(authority.file))) == "GET /200?a=b "
        with pytest.raises(ssl.SSLCertVerificationError):
            web.fetch(*web.target_of(url))
