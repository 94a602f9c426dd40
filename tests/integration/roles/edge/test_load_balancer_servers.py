# SPDX-License-Identifier: GPL-3.0-or-later
"""Two members behind a real TCP load balancer that never repeats a request, drained by the real module."""

from __future__ import annotations

import concurrent.futures
import contextlib
import json
import os
import shutil
import socket
import subprocess
import sys
import threading
import time

import edge_servers
import ports
import pytest
from edge_servers import docker, wait_for
from plays import REPOSITORY, write_files

pytestmark = pytest.mark.servers

SECONDS = 3
SETTINGS = {"edge_load_balancer_networks": ["127.0.2.0/24"], "edge_proxy_protocol": True, "edge_load_balancer_seconds": SECONDS}
BALANCER = """
defaults
    mode tcp
    retries 0
    timeout connect 60s
    timeout client 300s
    timeout server 300s
    timeout check 60s
listen https
    bind 127.0.0.1:{port}
    source 127.0.2.1
    option httpchk GET /ready
    default-server send-proxy-v2 check check-send-proxy inter 500ms fall 2 rise 2
"""
V2 = b"\r\n\r\n\0\r\nQUIT\n"
ADDRESSES = socket.inet_aton("192.0.2.9") + socket.inet_aton("192.0.2.1") + b"\x30\x39\x00\x50"


def aws_header(command, addresses=b"", tlvs=b""):
    """Version 2 for TCP over IPv4, with a CRC32c as the first TLV, and a NOOP that pads it to 100 bytes."""
    head = V2 + bytes([command, 0x11, 0, 84]) + addresses + b"\x03\x00\x04"
    padding = 100 - len(head) - 4 - len(tlvs) - 3
    tail = tlvs + bytes([4, 0, padding]) + bytes(padding)
    checksum = 0xFFFFFFFF
    for byte in head + bytes(4) + tail:
        checksum ^= byte
        for _bit in range(8):
            checksum = (checksum >> 1) ^ (0x82F63B78 if checksum & 1 else 0)
    return head + (checksum ^ 0xFFFFFFFF).to_bytes(4, "big") + tail


HEADERS = {
    "none": b"",
    "v1": b"PROXY TCP4 192.0.2.9 192.0.2.1 12345 80\r\n",
    "v1 IPv6": b"PROXY TCP6 2001:db8::9 2001:db8::1 12345 80\r\n",
    "v1 UNKNOWN": b"PROXY UNKNOWN\r\n",
    "v2": V2 + b"\x21\x11\x00\x0c" + ADDRESSES,
    "v2 LOCAL": V2 + b"\x20\x00\x00\x00",
    # LOCAL with a family, no addresses, and TLVs: the packet capture in kubernetes/kubernetes#57250.
    "AWS health check": aws_header(0x20),
    # aws/elastic-load-balancing-tools c8eee30a, proprot, Compatibility_AwsNetworkLoadBalancerTest.java.
    "AWS endpoint": aws_header(0x21, ADDRESSES, b"\xea\x00\x17\x01vpce-0123456789abcdef0"),
}


def check(edge, header, path="/ready", pause=0):
    """The status of a health check. With a pause, the header is a packet of its own."""
    request = f"GET {path} HTTP/1.1\r\nHost: edge\r\n\r\n".encode()
    with socket.create_connection(("127.0.0.1", edge.ports[8480]), 30, ("127.0.2.1", 0)) as stream:
        for packet in (header, request) if pause else (header + request,):
            time.sleep(pause)
            stream.sendall(packet)
        return int(stream.recv(100).split()[1])


@pytest.fixture(scope="module")
def edges(make_edge):
    with make_edge(**SETTINGS) as first, make_edge(**SETTINGS) as second:
        yield first, second


@pytest.fixture(scope="module")
def balancer(edges, tmp_path_factory):
    (port,), file = ports.free_ports(1), tmp_path_factory.mktemp("balancer") / "haproxy.cfg"
    servers = [f"    server {edge.name} 127.0.0.1:{edge.ports[8843]} port {edge.ports[8480]}\n" for edge in edges]
    file.write_text(BALANCER.format(port=port) + "".join(servers))
    options = [f"--name={edges[0].name}-balancer", *edge_servers.OPTIONS, f"--volume={file}:/haproxy.cfg:ro"]
    made = docker("run", "--detach", "--pull=never", *options, edge_servers.IMAGE, "haproxy", "-db", "-f", "/haproxy.cfg").split()[-1]
    try:
        wait_for("the load balancer answers", lambda: edges[0].ask("/shop", port=port).status == 200)
        yield port
    finally:
        docker("rm", "--force", made)


def drain(edge, other):
    """The module's result. It finds this member's containers under the names that they have on a host."""
    arguments = {
        "state": "drained",
        "virtual_address": "127.0.0.1",
        "health_url": f"http://127.0.0.1:{edge.ports[8480]}/ready",
        "other_health_urls": [f"http://127.0.0.1:{other.ports[8480]}/ready"],
        "status_url": f"http://127.0.0.1:{edge.ports[8081]}/status",
        "noticed_after": SECONDS,
        "leaving": 23,
        "root": str(edge.home),
    }
    renaming = f'#!/bin/bash\nname=${{4#edge-}}\nexec {shutil.which("docker")} "$1" "$2" "$3" "{edge.name}-${{name%-1}}"\n'
    write_files(edge.home, {"bin/docker": renaming, "arguments.json": {"ANSIBLE_MODULE_ARGS": arguments}})
    environment = {**os.environ, "PATH": f"{edge.home}/bin:{os.environ['PATH']}", "PYTHONPATH": f"{REPOSITORY}/.ansible/collections"}
    command = [sys.executable, "-m", "ansible_collections.novacorrente.platform.plugins.modules.edge_handover", edge.home / "arguments.json"]
    return json.loads(subprocess.run(command, env=environment, capture_output=True, timeout=600, check=False).stdout)


@pytest.mark.parametrize("header", HEADERS.values(), ids=HEADERS)
def test_health_checks_pass_with_and_without_a_proxy_header(edges, header):
    edge = edges[0]
    assert [check(edge, header), check(edge, header, pause=0.1), check(edge, header, "/status")] == [200, 200, 404]


def test_the_health_check_of_the_container_passes_after_many_connections_without_a_request(edges):
    edge = edges[0]
    for header in [*HEADERS.values(), b"PROXY nonsense\r\n"] * 40:
        with socket.create_connection(("127.0.0.1", edge.ports[8480]), 30) as stream:
            stream.sendall(header)
    script = edge.release / "config/scripts/answers.sh"
    assert subprocess.run(["bash", script, "127.0.0.1", str(edge.ports[8480]), "/ready"], check=False).returncode == 0


def test_the_application_sees_the_client_and_others_cannot_claim_an_address(edges, balancer):
    edge = edges[0]
    assert edge.ask("/shop", headers={"X-Forwarded-For": "192.0.2.9"}, client="127.0.0.9", port=balancer).json()["headers"]["x-forwarded-for"] == "127.0.0.9"
    assert edge.ask("/shop", client="127.0.0.8").json()["headers"]["x-forwarded-for"] == "127.0.0.8", "gates ask without the PROXY protocol"
    for source, seen in (("127.0.2.5", "192.0.2.9"), ("127.0.0.8", "127.0.0.8")):
        with socket.create_connection(("127.0.0.1", edge.ports[8880]), 60, (source, 0)) as stream:
            request = f"from-{source.replace('.', '-')}"
            stream.sendall(f"PROXY TCP4 192.0.2.9 192.0.2.1 1 80\r\nGET / HTTP/1.0\r\nX-Request-ID: {request}\r\n\r\n".encode())
            assert b" 308 " in stream.recv(100)
        assert edge.events(request)[0]["client"] == seen


def test_both_members_restart_without_a_failed_request(edges, balancer):
    stop = threading.Event()

    def visit(client, keeps):
        found, connection = [], None
        while not stop.wait(0.05) and len(found) < 5000:
            connection = connection or edges[0].connect(client, balancer)
            connection.request("POST", "/shop", b"a=1")
            answer = connection.getresponse()
            found.append((answer.status, json.load(answer)["headers"]["x-forwarded-for"]))
            if answer.will_close or not keeps:
                connection = connection.close()
        with contextlib.suppress(AttributeError):
            connection.close()
        return found

    clients = {"127.0.0.11": True, "127.0.0.12": True, "127.0.0.13": False}
    with concurrent.futures.ThreadPoolExecutor() as pool:
        visits = {client: pool.submit(visit, client, keeps) for client, keeps in clients.items()}
        try:
            for edge, other in (edges, edges[::-1]):
                assert drain(edge, other)["changed"]
                assert docker("ps", "--format={{.Names}}", *(f"--filter=name={edge.container(name)}" for name in edge.services)) == ""
                assert not drain(edge, other)["changed"]
                edge.start()
        finally:
            stop.set()
    for client, visited in visits.items():
        assert set(visited.result()) == {(200, client)}
    print(f"0 of {sum(len(visited.result()) for visited in visits.values())} requests failed")


def test_the_last_healthy_member_is_not_drained(edges):
    edge, other = edges
    docker("stop", other.container("haproxy"))
    try:
        assert [other.plain(8480, "/ready"), edge.plain(8480, "/ready"), edge.plain(8480, "/status")] == [502, 200, 404]
        assert "No other host of the edge was healthy" in drain(edge, other)["msg"]
        assert edge.plain(8480, "/ready") == 200
    finally:
        other.start()


def test_the_health_url_fails_while_the_member_still_serves(make_edge):
    with make_edge(**{**SETTINGS, "edge_load_balancer_seconds": 600}) as edge:
        wait_for("it is healthy", lambda: edge.plain(8480, "/ready") == 200)
        docker("kill", f"--signal={edge.services['health']['stop_signal']}", edge.container("health"))
        # Longer than HAProxy is given to end, once the time is over.
        time.sleep(2)
        assert (edge.plain(8480, "/ready"), edge.ask("/shop").status) == (503, 200)
        assert {check(edge, header) for header in HEADERS.values()} == {503}
