# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draining beside a real HAProxy on the loopback address, with two servers that answer."""

from __future__ import annotations

import concurrent.futures
import contextlib
import http.client
import http.server
import pathlib
import shutil
import subprocess
import threading
import time
import typing as t

import pytest
from ports import free_ports

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import wait_until
from ansible_collections.novacorrente.platform.plugins.module_utils._functions import desired_state
from ansible_collections.novacorrente.platform.plugins.module_utils._haproxy.client import SOCKET, Haproxy

HAPROXY = shutil.which("haproxy", path="/usr/sbin:/usr/bin:/usr/local/sbin:/usr/local/bin")

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not HAPROXY, reason="haproxy is not installed")]

Run = t.Callable[..., "dict[str, t.Any]"]


class Member(http.server.ThreadingHTTPServer):
    """Answers with its name; /slow takes a second."""

    daemon_threads = True

    def __init__(self, name: str, port: int) -> None:
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                if self.path == "/slow":
                    time.sleep(1)
                self.send_response(200)
                self.send_header("Content-Length", str(len(name)))
                self.end_headers()
                self.wfile.write(name.encode())

            def log_message(self, *_args: t.Any) -> None:
                pass

        super().__init__(("127.0.0.1", port), Handler)
        threading.Thread(target=self.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()

    def handle_error(self, *_args: t.Any) -> None:
        """HAProxy resets the connection of each check."""

    def stop(self) -> None:
        self.shutdown()
        self.server_close()


class Edge:
    """HAProxy as the role configures it, as far as draining is concerned."""

    def __init__(self, root: pathlib.Path, run: Run) -> None:
        self.root = root
        self.run_module = run
        self.socket = root / SOCKET
        self.socket.parent.mkdir(parents=True)
        self.port, *self.ports = free_ports(3)
        self.members = {name: Member(name, port) for name, port in zip("ab", self.ports, strict=True)}
        self.config = root / "haproxy.cfg"
        self.config.write_text(
            f"""
global
    stats socket {self.socket} mode 660 level admin
    server-state-file {self.socket.parent}/servers.state
defaults
    mode http
    timeout connect 1s
    timeout check 5s
    timeout client 9s
    timeout server 9s
    load-server-state-from-file global
    default-server check inter 100ms fall 2 rise 2
frontend in
    bind 127.0.0.1:{self.port}
    default_backend api
backend api
    option httpchk GET /
    server a 127.0.0.1:{self.ports[0]}
    server b 127.0.0.1:{self.ports[1]}
"""
        )
        self.process: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        self.process = subprocess.Popen([str(HAPROXY), "-db", "-f", str(self.config)], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        end = time.monotonic() + 10
        while time.monotonic() < end:
            with contextlib.suppress(OSError):
                if self.get():
                    return
            time.sleep(0.05)
        raise AssertionError("HAProxy did not start")

    def stop(self) -> None:
        assert self.process
        self.process.terminate()
        self.process.wait()

    def get(self, path: str = "/") -> str:
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=5)
        connection.request("GET", path)
        answer = connection.getresponse()
        return answer.read().decode() if answer.status == 200 else ""

    def who(self) -> set[str]:
        return {self.get() for _ in range(8)}

    def set(self, state: str, *servers: str, **params: t.Any) -> dict[str, t.Any]:
        return self.run_module("haproxy_server", state=state, servers=list(servers), root=str(self.root), **params)


@pytest.fixture
def edge(tmp_path_factory: pytest.TempPathFactory, run_module: Run) -> t.Iterator[Edge]:
    # HAProxy accepts 97 characters in the path of its socket.
    edge = Edge(tmp_path_factory.mktemp("edge"), run_module)
    edge.start()
    try:
        yield edge
    finally:
        edge.stop()
        for member in edge.members.values():
            member.stop()


def test_a_hold_waits_for_the_requests_of_its_own_backends(edge):
    haproxy = Haproxy(str(edge.socket), Journal(str(edge.root)))

    def requests_after(*backends):
        desired_state.act(False, str(edge.root), "node1", {}, [], closes=True, backends=backends)
        return sum(server.sessions for server in haproxy.servers().values())

    with concurrent.futures.ThreadPoolExecutor() as pool:
        pool.submit(edge.get, "/slow")
        wait_until(requests_after, 5, 0.01, bool)
        assert (requests_after("other"), requests_after("api")) == (1, 0)


def test_a_drain_waits_for_requests_outlives_a_restart_and_ends(edge: Edge):
    assert edge.who() == {"a", "b"}
    dry = edge.set("drained", "api/a", _ansible_check_mode=True)
    assert dry["changed"]
    assert edge.who() == {"a", "b"}

    slow = [threading.Thread(target=edge.get, args=("/slow",)) for _ in range(2)]
    for thread in slow:
        thread.start()
    time.sleep(0.2)
    began = time.monotonic()
    done = edge.set("drained", "api/a", "api/nobody")
    assert time.monotonic() - began > 0.5
    assert (done["changed"], done["sessions"], done["unknown"]) == (True, {"api/a": 0}, ["api/nobody"])
    assert edge.who() == {"b"}
    assert not edge.set("drained", "api/a")["changed"]

    edge.stop()
    edge.start()
    assert edge.who() == {"b"}

    assert edge.set("ready", "api/a")["changed"]
    assert edge.who() == {"a", "b"}
    assert not (edge.socket.parent / "servers.state").exists()
    assert not edge.set("ready", "api/a")["changed"]


def test_sessions_that_do_not_end_are_told(edge: Edge):
    slow = [threading.Thread(target=edge.get, args=("/slow",)) for _ in range(2)]
    for thread in slow:
        thread.start()
    time.sleep(0.2)
    done = edge.set("drained", "api/a", timeout=0)
    assert done["sessions"] == {"api/a": 1}
    assert "1 sessions left" in done["msg"]
    for thread in slow:
        thread.join()


def test_nothing_is_drained_before_another_server_is_healthy(edge: Edge):
    edge.members["b"].stop()
    Haproxy(str(edge.socket), Journal("/nowhere")).wait(lambda now: not now["api/b"].up, timeout=10)
    refused = edge.set("drained", "api/a", instead=["api/b"], timeout=1)
    assert refused["failed"]
    assert "api/b is DOWN" in refused["msg"]
    assert edge.who() == {"a"}
    edge.members["b"] = Member("b", edge.ports[1])
    assert edge.set("drained", "api/a", instead=["api/b"])["changed"]
    assert edge.who() == {"b"}


def test_a_server_that_takes_over_gets_its_load_back(edge: Edge):
    edge.set("drained", "api/b")
    edge.members["b"].stop()
    Haproxy(str(edge.socket), Journal("/nowhere")).wait(lambda now: now["api/b"].status == "DOWN", timeout=10)
    assert "api/b is DOWN" in edge.set("drained", "api/a", instead=["api/b"], timeout=1)["msg"]
    edge.members["b"] = Member("b", edge.ports[1])
    assert edge.set("drained", "api/a", instead=["api/b"])["changed"]
    assert edge.who() == {"b"}


def test_a_dead_run_is_repaired_and_the_drain_of_a_person_is_kept(edge: Edge):
    Haproxy(str(edge.socket), Journal("/nowhere")).ask("set server api/b state drain")
    assert not edge.set("drained", "api/b")["changed"]
    edge.set("drained", "api/a")
    told = edge.run_module("_journal", root=str(edge.root))
    assert [record["name"] for record in told["open"]] == ["haproxy.api.a"]
    repaired = edge.run_module("_journal", state="repaired", root=str(edge.root))
    assert [record["name"] for record in repaired["repaired"]] == ["haproxy.api.a"]
    assert edge.who() == {"a"}
    assert not edge.set("ready", "api/b")["changed"]
    assert not edge.run_module("_journal", state="repaired", root=str(edge.root))["changed"]


def test_without_haproxy_there_is_nothing_to_drain(edge: Edge):
    edge.set("drained", "api/a")
    edge.stop()
    absent = edge.set("drained", "api/b")
    assert (absent["running"], absent["changed"], absent["rc"]) == (False, False, 0)
    # What was drained before is given back all the same.
    edge.set("ready", "api/a")
    edge.start()
    assert edge.who() == {"a", "b"}
