# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An address moves between two hosts, made of network namespaces, while a connection is open."""

from __future__ import annotations

import http.server
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import threading
import time
import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.modules import edge_handover

pytestmark = [
    pytest.mark.servers,
    pytest.mark.skipif(os.geteuid() != 0 or not (shutil.which("ip") and shutil.which("nft")), reason="needs root, iproute2 and nftables"),
]

MOVING = "10.98.0.100"
# Answers each line with its name.
SERVER = """
import socketserver, sys
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for _ in self.rfile: self.wfile.write(sys.argv[1].encode() + b"\\n")
class Server(socketserver.ThreadingTCPServer): allow_reuse_address = True
Server(("0.0.0.0", 8443), Handler).serve_forever()
"""
# For each line on its input: asks on the connection that it opened first, and on a new one.
CLIENT = """
import socket, sys
def connect(): return socket.create_connection((sys.argv[1], 443), timeout=5).makefile("rw")
def ask(stream):
    try:
        print("?", file=stream, flush=True)
        return stream.readline().strip() or "closed"
    except OSError as error:
        return type(error).__name__
kept = connect()
for _ in sys.stdin: print(ask(kept), ask(connect()), flush=True)
"""
# As Docker publishes a port: the server's own address is another one.
PUBLISH = """
table ip nat {
  chain arriving {
    type nat hook prerouting priority dstnat
    fib daddr type local tcp dport 443 dnat to %s:8443
  }
}
"""


class Network:
    """A client and two hosts in one network; the first host has the address."""

    def __init__(self) -> None:
        self.prefix = f"t{os.getpid()}"
        self.processes: list[subprocess.Popen[str]] = []
        self.addresses = {"client": "10.98.0.1", "one": "10.98.0.2", "two": "10.98.0.3"}
        for name in ("lan", *self.addresses):
            self.ip("netns", "add", self.space(name))
        self.ip("-n", self.space("lan"), "link", "add", "br0", "type", "bridge")
        self.ip("-n", self.space("lan"), "link", "set", "br0", "up")
        for name, address in self.addresses.items():
            space = self.space(name)
            self.ip("-n", space, "link", "add", "eth0", "type", "veth", "peer", "name", name, "netns", self.space("lan"))
            self.ip("-n", self.space("lan"), "link", "set", name, "master", "br0", "up")
            self.ip("-n", space, "link", "set", "eth0", "up")
            self.ip("-n", space, "address", "add", f"{address}/24", "dev", "eth0")
        for name in ("one", "two"):
            self.nft(name, PUBLISH % self.addresses[name])
            self.start(name, SERVER, name)
        self.ip("-n", self.space("one"), "address", "add", f"{MOVING}/32", "dev", "eth0")
        time.sleep(1)
        self.client = self.start("client", CLIENT, MOVING)

    def space(self, name: str) -> str:
        return f"{self.prefix}-{name}"

    def ip(self, *words: str) -> None:
        subprocess.run(["ip", *words], check=True)

    def nft(self, name: str, text: str) -> None:
        subprocess.run(["ip", "netns", "exec", self.space(name), "nft", "--file", "-"], input=text, text=True, check=True)

    def start(self, name: str, program: str, word: str) -> subprocess.Popen[str]:
        command = ["ip", "netns", "exec", self.space(name), sys.executable, "-c", program, word]
        self.processes.append(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        return self.processes[-1]

    def ask(self) -> str:
        """Who answers on the connection that was opened first, and on a new one."""
        assert self.client.stdin
        assert self.client.stdout
        self.client.stdin.write("\n")
        self.client.stdin.flush()
        return self.client.stdout.readline().strip()

    def move(self) -> None:
        self.ip("-n", self.space("one"), "address", "del", f"{MOVING}/32", "dev", "eth0")
        self.ip("-n", self.space("two"), "address", "add", f"{MOVING}/32", "dev", "eth0")
        # What keepalived announces.
        self.ip("-n", self.space("client"), "neighbour", "flush", "dev", "eth0")

    def close(self) -> None:
        for process in self.processes:
            process.kill()
            process.communicate()
        for name in ("lan", *self.addresses):
            subprocess.run(["ip", "netns", "del", self.space(name)], check=False)


@pytest.fixture
def network() -> t.Iterator[Network]:
    network = Network()
    try:
        yield network
    finally:
        network.close()


def test_open_connections_stay_with_the_old_holder_for_a_while(network: Network):
    assert network.ask() == "one one"
    network.nft("two", edge_handover.rules("eth0", MOVING, network.addresses["one"], 60))
    # A second rollout replaces the first one's rules.
    network.nft("two", edge_handover.rules("eth0", MOVING, network.addresses["one"], 6))
    network.move()
    assert network.ask() == "one two"
    assert network.ask() == "one two"
    time.sleep(6)
    assert network.ask() == "ConnectionResetError two"


def test_without_the_rules_they_are_reset(network: Network):
    assert network.ask() == "one one"
    network.move()
    assert network.ask() == "ConnectionResetError two"


@pytest.fixture
def docker(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> t.Callable[[], list[str]]:
    """A host that has the address 127.0.0.1, and a Docker that only notes what it is told."""
    log = tmp_path / "log"
    script = tmp_path / "docker"
    (tmp_path / "containers").write_text('{"Names": "1a"}\n{"Names": "2b"}\n')
    script.write_text(f'#!/bin/sh\necho "$*" >>{log}\ncase "$1" in ps) cat {tmp_path}/containers;; esac\n')
    script.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return lambda: [line for line in log.read_text().splitlines() if not line.startswith("ps")] if log.exists() else []


def left(run_module: t.Callable[..., dict[str, t.Any]], root: pathlib.Path, address: str, port: int, **more: t.Any) -> dict[str, t.Any]:
    return run_module("edge_handover", state="left", virtual_address=address, port=port, root=str(root), **more)


def test_what_answers_stops_after_the_address_is_taken(docker: t.Callable[[], list[str]], tmp_path: pathlib.Path, run_module: t.Any):
    with socket.create_server(("127.0.0.1", 0)) as taker:
        port = taker.getsockname()[1]
        assert left(run_module, tmp_path, "127.0.0.1", port, _ansible_check_mode=True)["changed"]
        assert docker() == []
        assert left(run_module, tmp_path, "127.0.0.1", port)["changed"]
    assert docker() == ["stop --time 5 edge-keepalived-1", "stop --time 10 edge-nginx-1", "stop --time 10 edge-haproxy-1"]
    assert not run_module("_journal", state="repaired", names=["another"], root=str(tmp_path))["changed"]
    assert run_module("_journal", state="repaired", names=["edge.handover"], root=str(tmp_path))["changed"]
    assert docker()[-1] == "start 1a 2b"


def test_clients_may_leave_before_nginx_stops(docker: t.Callable[[], list[str]], tmp_path: pathlib.Path, run_module: t.Any):
    """nginx's status counts the connection that asks; here two clients are left, then one, then none."""
    counts = iter([3, 2, 1])

    class Status(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.end_headers()
            self.wfile.write(f"Active connections: {next(counts)} \nserver accepts handled requests\n 9 9 9 \n".encode())
            assert docker() == ["stop --time 5 edge-keepalived-1"]

        def log_message(self, *_args: t.Any) -> None:
            pass

    with http.server.HTTPServer(("127.0.0.1", 0), Status) as status, socket.create_server(("127.0.0.1", 0)) as taker:
        threading.Thread(target=status.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
        url = f"http://127.0.0.1:{status.server_port}/status"
        assert left(run_module, tmp_path, "127.0.0.1", taker.getsockname()[1], leaving=30, status_url=url)["changed"]
        status.shutdown()
    assert next(counts, None) is None
    assert len(docker()) == 3


def test_an_address_that_nobody_takes_comes_back(docker: t.Callable[[], list[str]], tmp_path: pathlib.Path, run_module: t.Any, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(edge_handover, "WAIT_TIMEOUT", 0.3)
    with socket.create_server(("127.0.0.1", 0)) as closed:
        port = closed.getsockname()[1]
    assert "No other host took 127.0.0.1" in left(run_module, tmp_path, "127.0.0.1", port)["msg"]
    assert docker() == ["stop --time 5 edge-keepalived-1", "start 1a 2b"]
    assert run_module("_journal", root=str(tmp_path))["open"] == []


def test_who_does_not_hold_the_address_leaves_nothing(docker: t.Callable[[], list[str]], tmp_path: pathlib.Path, run_module: t.Any):
    assert not left(run_module, tmp_path, MOVING, 1)["changed"]
    assert docker() == []
