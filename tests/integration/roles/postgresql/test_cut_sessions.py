# SPDX-License-Identifier: GPL-3.0-or-later
"""What clients of a real HAProxy get when their server goes silent. The router, the applications' proxies and the edge share the script."""

from __future__ import annotations

import concurrent.futures
import contextlib
import socket
import threading
import time

import ports
import postgresql_servers as servers
import pytest
from plays import REPOSITORY
from postgresql_servers import docker, wait_for

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not servers.IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]

SCRIPT = REPOSITORY / "roles/app/templates/release/config/proxy/cut_sessions.lua"
CONFIG = """
global
    lua-load /cut_sessions.lua store
listen store
    bind 127.0.0.1:{port}
    timeout connect 2s
    timeout client 1h
    timeout server 1h
    retries 30
    option redispatch 1
    default-server check inter 2s fastinter 200ms fall 2 rise 1
    server first 127.0.0.1:{first}
    server second 127.0.0.1:{second} backup
"""


def serve(listener, name, silent, connections):
    with contextlib.suppress(OSError):
        while not silent.is_set():
            connections.append(listener.accept()[0])
            with contextlib.suppress(OSError):
                connections[-1].sendall(name)


def connect(port):
    with contextlib.suppress(ConnectionRefusedError):
        return socket.create_connection(("127.0.0.1", port), timeout=30)


def answer(port):
    with connect(port) as client:
        client.sendall(b"hello")
        return client.recv(16)


def test_open_sessions_are_closed_and_those_that_are_connecting_reach_another_server(tmp_path):
    (port,), silent, connections = ports.free_ports(1), threading.Event(), []
    with contextlib.ExitStack() as stack:
        first, second = (stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=backlog)) for backlog in (0, 50))
        threading.Thread(target=serve, args=(first, b"first", silent, connections), daemon=True).start()
        threading.Thread(target=serve, args=(second, b"second", threading.Event(), connections), daemon=True).start()
        (tmp_path / "haproxy.cfg").write_text(CONFIG.format(port=port, first=first.getsockname()[1], second=second.getsockname()[1]))
        mounts = [f"--volume={tmp_path / 'haproxy.cfg'}:/haproxy.cfg:ro", f"--volume={SCRIPT}:/cut_sessions.lua:ro"]
        container = docker("run", "--detach", "--network=host", *mounts, servers.IMAGE, "/usr/sbin/haproxy", "-db", "-f", "/haproxy.cfg").split()[0]
        stack.callback(docker, "rm", "--force", container)
        established = stack.enter_context(wait_for("HAProxy listens", lambda: connect(port), 60))
        assert established.recv(16) == b"first"

        # A full backlog drops new connections, as a host without power does.
        silent.set()
        for _ in range(4):
            with contextlib.suppress(TimeoutError):
                stack.enter_context(socket.create_connection(first.getsockname(), timeout=0.5))
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            answers = []
            for _ in range(16):
                answers.append(pool.submit(answer, port))
                time.sleep(0.5)
        assert {each.result() for each in answers} == {b"second"}
        with contextlib.suppress(ConnectionResetError):
            assert established.recv(16) == b""
