# SPDX-License-Identifier: GPL-3.0-or-later
"""All tiers on one host, made of network namespaces: who reaches whom through the platform's firewall and Docker's rules."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import typing as t

import pytest
from templates import REPOSITORY, inventory, render

pytestmark = [
    pytest.mark.servers,
    pytest.mark.skipif(os.geteuid() != 0 or not all(map(shutil.which, ("ip", "nft", "iptables"))), reason="needs root, iproute2, nftables and iptables"),
]

OWN, VIRTUAL = "192.0.2.11", "192.0.2.14"
# Each container has a network of its own, as Compose makes them.
CONTAINERS = {"edge": "198.19.1.2", "api": "198.19.2.2", "stranger": "198.19.3.2"}
# Address and port on the host, and the container and port behind them.
PUBLISHED = [(VIRTUAL, 9000, "edge", 9000), (OWN, 8001, "api", 8000), (OWN, 8080, "stranger", 8000)]
# Answers with its name, and the address that it sees.
SERVER = """
import socketserver, sys
class Handler(socketserver.BaseRequestHandler):
    def handle(self): self.request.sendall(f"{sys.argv[1]} {self.client_address[0]}".encode())
class Server(socketserver.ThreadingTCPServer): allow_reuse_address = True
server = Server((sys.argv[2], int(sys.argv[3])), Handler)
print("ready", flush=True)
server.serve_forever()
"""
CLIENT = """
import socket, sys
try: print(socket.create_connection((sys.argv[1], int(sys.argv[2])), timeout=1).recv(100).decode())
except OSError: print("closed")
"""


def engine(bridges: t.Mapping[str, str]) -> str:
    """The rules of Docker 26 with `userland-proxy: false`, as iptables-restore reads them."""
    nat = [f"-A POSTROUTING -s {address}/24 ! -o {bridge} -j MASQUERADE" for bridge, address in bridges.items()]
    nat += [f"-A POSTROUTING -o {bridge} -m addrtype --src-type LOCAL -j MASQUERADE" for bridge in bridges]
    rules = ["-A FORWARD -j DOCKER-USER", "-A FORWARD -j DOCKER-ISOLATION-STAGE-1", "-A DOCKER-USER -j RETURN"]
    for bridge in bridges:
        rules += [
            f"-A FORWARD -o {bridge} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT",
            f"-A FORWARD -o {bridge} -j DOCKER",
            f"-A FORWARD -i {bridge} ! -o {bridge} -j ACCEPT",
            f"-A FORWARD -i {bridge} -o {bridge} -j ACCEPT",
            f"-A DOCKER-ISOLATION-STAGE-1 -i {bridge} ! -o {bridge} -j DOCKER-ISOLATION-STAGE-2",
            f"-A DOCKER-ISOLATION-STAGE-2 -o {bridge} -j DROP",
        ]
    for address, port, name, inner in PUBLISHED:
        nat.append(f"-A DOCKER -d {address}/32 -p tcp -m tcp --dport {port} -j DNAT --to-destination {CONTAINERS[name]}:{inner}")
        rules.append(f"-A DOCKER -d {CONTAINERS[name]}/32 ! -i br-{name} -o br-{name} -p tcp -m tcp --dport {inner} -j ACCEPT")
    local = [f"-A {chain} -m addrtype --dst-type LOCAL -j DOCKER" for chain in ("PREROUTING", "OUTPUT")]
    chains = [":FORWARD DROP", *(f":DOCKER{name} -" for name in ("", "-USER", "-ISOLATION-STAGE-1", "-ISOLATION-STAGE-2"))]
    return "\n".join(["*nat", ":DOCKER -", *local, *nat, "COMMIT", "*filter", *chains, *rules, "COMMIT", ""])


class Host:
    """The host, its containers, and a neighbour that belongs to no group."""

    def __init__(self) -> None:
        self.prefix = f"t{os.getpid()}"
        self.processes: list[subprocess.Popen[str]] = []
        for name in ("host", "neighbour", *CONTAINERS):
            subprocess.run(["ip", "netns", "add", self.space(name)], check=True)
            self.run(name, "ip", "link", "set", "lo", "up")
        self.run("host", "sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv4.ip_nonlocal_bind=1")
        self.link("neighbour", "eth0", "192.0.2.99")
        for address in (OWN, VIRTUAL):
            self.run("host", "ip", "address", "add", f"{address}/24", "dev", "eth0")
        for name, address in CONTAINERS.items():
            gateway = address[:-1] + "1"
            self.run("host", "ip", "link", "add", f"br-{name}", "type", "bridge")
            self.run("host", "ip", "address", "add", f"{gateway}/24", "dev", f"br-{name}")
            self.run("host", "ip", "link", "set", f"br-{name}", "up")
            self.link(name, f"v-{name}", address)
            self.run("host", "ip", "link", "set", f"v-{name}", "master", f"br-{name}")
            self.run(name, "ip", "route", "add", "default", "via", gateway)
        self.run("host", "iptables-restore", given=engine({f"br-{name}": address for name, address in CONTAINERS.items()}))
        for name, address, port in (("edge", "0.0.0.0", 9000), ("api", "0.0.0.0", 8000), ("stranger", "0.0.0.0", 8000)):
            self.serve(name, name, address, port)
        self.serve("host", "minio", OWN, 9000)
        # What the engine does to keep a port that it publishes.
        self.serve("host", "engine", VIRTUAL, 9000)

    def space(self, name: str) -> str:
        return f"{self.prefix}-{name}"

    def run(self, name: str, *words: str, given: str | None = None) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["ip", "netns", "exec", self.space(name), *words], input=given, capture_output=True, text=True, check=True)

    def link(self, name: str, device: str, address: str) -> None:
        self.run("host", "ip", "link", "add", device, "type", "veth", "peer", "name", "eth0", "netns", self.space(name))
        self.run("host", "ip", "link", "set", device, "up")
        self.run(name, "ip", "link", "set", "eth0", "up")
        self.run(name, "ip", "address", "add", f"{address}/24", "dev", "eth0")

    def serve(self, space: str, name: str, address: str, port: int) -> None:
        command = ["ip", "netns", "exec", self.space(space), sys.executable, "-c", SERVER, name, address, str(port)]
        self.processes.append(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        output = self.processes[-1].stdout
        assert output and output.readline() == "ready\n"

    def ask(self, name: str, address: str, port: int) -> str:
        """Who answers, and the address that he sees."""
        return self.run(name, sys.executable, "-c", CLIENT, address, str(port)).stdout.strip()

    def close(self) -> None:
        for process in self.processes:
            process.kill()
            process.communicate()
        for name in ("host", "neighbour", *CONTAINERS):
            subprocess.run(["ip", "netns", "del", self.space(name)], check=False)


@pytest.fixture
def host() -> t.Iterator[Host]:
    host = Host()
    try:
        yield host
    finally:
        host.close()


def test_tiers_on_one_host_reach_each_other_and_nothing_else_opens(host: Host) -> None:
    tiers = ["edge", "api", "worker", "minio", "redis"]
    _groups, hostvars = inventory()
    here = {"groups": {"all": ["node1"], **{tier: ["node1"] for tier in tiers}}, "group_names": tiers, "inventory_hostname": "node1"}
    rules = render("host", "etc/nftables.d/platform.nft", "network", **{**hostvars["node1"], **here})
    host.run("host", "nft", "-f", "-", given=rules)
    wanted = {
        # HAProxy asks the API and MinIO, the API asks for S3 at the virtual address, which its own host holds.
        ("edge", OWN, 8001): "api 198.19.2.1",
        ("edge", OWN, 9000): "minio 198.19.1.2",
        ("api", VIRTUAL, 9000): "edge 198.19.1.1",
        ("host", OWN, 8001): "api 198.19.2.1",
        ("host", VIRTUAL, 9000): "edge 198.19.1.1",
        ("host", OWN, 9000): f"minio {OWN}",
        # What no rule of the platform opens, what was not published, and who is in no group.
        ("api", OWN, 8080): "closed",
        ("api", CONTAINERS["edge"], 9000): "closed",
        ("neighbour", OWN, 8001): "closed",
        ("neighbour", OWN, 9000): "closed",
        ("neighbour", VIRTUAL, 9000): "closed",
    }
    translated = {("edge", OWN, 8001), ("api", VIRTUAL, 9000)}
    assert {question: host.ask(*question) for question in wanted} == {**wanted, **dict.fromkeys(translated, "closed")}
    script = REPOSITORY / "roles/docker/templates/files/usr/local/lib/platform/docker-bridges"
    with pytest.raises(subprocess.CalledProcessError):
        host.run("host", "sh", str(script), "check")
    for _time in range(2):
        host.run("host", "sh", str(script))
    host.run("host", "sh", str(script), "check")
    assert host.run("host", "iptables", "-S", "DOCKER-USER").stdout.count("ACCEPT") == 1
    assert {question: host.ask(*question) for question in wanted} == wanted
    # No engine has run here.
    assert host.run("neighbour", "sh", str(script)).stdout == ""
