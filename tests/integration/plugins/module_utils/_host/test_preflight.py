# SPDX-License-Identifier: GPL-3.0-or-later
"""Readers of a host's sockets and containers, against sockets that listen."""

from __future__ import annotations

import http.server
import json
import os
import pathlib
import socket
import socketserver
import threading
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._host import facts as host_facts

OUTER = "1" * 64
INNER = "2" * 64


def test_the_real_owner_of_a_socket_is_found(tmp_path: pathlib.Path) -> None:
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        listener.listen()
        number = listener.getsockname()[1]
        found = [item for item in host_facts.parse_listeners(pathlib.Path("/proc/net/tcp").read_text(encoding="ascii")) if item.port == number]
        assert [item.address for item in found] == ["127.0.0.1"]
        holders = host_facts.find_holders(item.inode for item in found)
        assert holders[found[0].inode].pid == os.getpid()


class Engine(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        body = json.dumps(
            [
                {"Id": INNER, "Names": ["/minio-minio-1"], "Labels": {"novacorrente.tier": "minio"}, "Ports": [{"PublicPort": 9000}, {"PrivatePort": 1}]},
                {"Id": OUTER, "Names": None, "Labels": None, "Ports": None},
            ]
        ).encode()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body)

    def address_string(self) -> str:
        return "local"

    def log_message(self, *args: t.Any) -> None:
        pass


def test_the_engine_is_asked(tmp_path: pathlib.Path) -> None:
    path = str(tmp_path / "s")
    with socketserver.UnixStreamServer(path, Engine) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        assert host_facts.ask_engine(path) == [host_facts.Container(INNER, "minio-minio-1", "minio", (9000,)), host_facts.Container(OUTER, "?", None, ())]
    assert host_facts.ask_engine(str(tmp_path / "none")) is None
