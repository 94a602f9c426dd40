# SPDX-License-Identifier: GPL-3.0-or-later
"""The tunnel's routes and its ssh commands."""

import asyncio
import contextlib
import http.server
import json
import os
import socket
import threading

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import https, tunnel, tunnel_loop
from ansible_collections.novacorrente.platform.plugins.module_utils._minio import pools
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ssh
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.tunnel_routes import routes_of


@pytest.mark.parametrize(
    ("shared", "edge", "more"),
    [
        (["198.19.255.1", ""], ["a"], {"198.19.255.1": ["a"]}),
        (["10.0.0.100"], ["a", "b"], {"10.0.0.100": ["c", "a", "b"]}),
        (["8.8.4.4", "10.0.0.99"], ["a", "b"], {"10.0.0.99": ["c", "a", "b"]}),
    ],
)
def test_each_address_is_reached_on_a_host_that_has_it_or_is_admitted(shared, edge, more):
    assert routes_of({"a": "10.0.0.1"}, shared, edge, ["c"]) == {"10.0.0.1": ["a"], **more}


def test_the_command_has_the_inventorys_settings():
    words = ssh.command({"ansible_host": "a.test", "ansible_port": 2222, "ansible_user": "deploy", "ansible_ssh_common_args": "-o 'ProxyJump=b c'"})
    assert words[-2:] == ["--", "a.test"] and "-p 2222 -l deploy" in " ".join(words) and "ProxyJump=b c" in words


def test_a_task_learns_why_ssh_failed_and_other_addresses_are_left_alone(tmp_path, monkeypatch):
    with socket.socket() as closed, socket.create_server(("127.0.0.1", 0)) as other:
        closed.bind(("127.0.0.1", 0))
        host = tunnel.Host("node1", ["ssh", "-F", os.devnull, "-p", str(closed.getsockname()[1]), "127.0.0.1"], str(tmp_path / "s"))
        (tmp_path / "routes.json").write_text(json.dumps({"hosts": [host._asdict()], "routes": {"127.0.0.2": ["node1"]}, "directory": str(tmp_path)}))
        monkeypatch.setenv(tunnel.VARIABLE, str(tmp_path / "routes.json"))
        assert tunnel.target(*other.getsockname()) == other.getsockname()
        answer = https.Client(https.place_of("https://127.0.0.2:5000")[0], https.tls_context(None), 5).get("/")
    assert "SSH to node1 failed" in answer.error and "Connection refused" in answer.error


def test_each_kind_of_client_follows_the_routes_and_keeps_the_name_for_tls(tmp_path, monkeypatch, authority):
    class Page(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(204)
            self.end_headers()

    async def status_by_asyncio():
        reader, writer = await asyncio.open_connection("127.0.0.2", 5000, ssl=trust)
        writer.write(b"GET / HTTP/1.0\r\n\r\n")
        with contextlib.closing(writer):
            return int((await reader.readline()).split()[1])

    trust = https.tls_context(str(authority.file))
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Page) as server:
        server.socket = authority.leaf("127.0.0.2").server_context().wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        there = f"127.0.0.1:{server.server_port}"
        routes = {"hosts": [], "routes": {}, "directory": "", "redirects": {"127.0.0.2:5000": there}}
        (tmp_path / "routes.json").write_text(json.dumps(routes))
        monkeypatch.setenv(tunnel.VARIABLE, str(tmp_path / "routes.json"))
        assert tunnel.reachable_url("https://127.0.0.2:5000/a?b") == f"https://{there}/a?b"
        assert https.Client(https.place_of("https://127.0.0.2:5000")[0], trust, 5).get("/").status == 204
        assert pools.manager(ssl_context=trust).request("GET", "https://127.0.0.2:5000/").status == 204
        with asyncio.Runner(loop_factory=tunnel_loop.Loop) as runner:
            assert runner.run(status_by_asyncio()) == 204
        server.shutdown()
