# SPDX-License-Identifier: GPL-3.0-or-later
"""A real HAProxy, with the configuration of a member's proxy, while two servers claim to be the master."""

import contextlib
import re
import socket
import socketserver
import threading
import types

import edge_servers
import jinja2
import ports
import pytest
from edge_servers import docker, wait_for
from plays import REPOSITORY

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not edge_servers.IMAGE, reason="needs EDGE_IMAGE")]
PROXY = REPOSITORY / "roles/app/templates/release/config/proxy"
CHECK = ["option tcp-check", r"tcp-check send role\n", "tcp-check expect string master"]


class Member(socketserver.StreamRequestHandler):
    def handle(self):
        line = self.rfile.readline()
        if line == b"role\n":
            self.wfile.write(self.server.role)
        elif line:
            self.server.writes += 1
            self.wfile.write(b"done")


def configuration(port, admin, members):
    servers = {f"r{number}": f"127.0.0.1:{member.server_address[1]}" for number, member in enumerate(members)}
    service = {"name": "queue", "listen": port, "single": True, "check": CHECK, "servers": servers}
    environment = jinja2.Environment(trim_blocks=True)
    environment.filters["bool"] = bool
    template = environment.from_string((PROXY / "proxy.cfg.j2").read_text())
    text = template.render({"__app_settings": {"proxied": [service]}, "platform_max_header_kib": 32})
    text = re.sub(r"default-server ssl .*|verifyhost .*", "", text).replace("bind :", "bind 127.0.0.1:")
    return text.replace("127.0.0.1:8405", f"abns@live-{admin}").replace(":8406", f":{admin}") + "\n"


@pytest.fixture
def inspect_delay():
    return "30s"


@pytest.fixture
def queue(tmp_path, inspect_delay):
    port, admin = ports.free_ports(2)
    with contextlib.ExitStack() as stack:
        members = [stack.enter_context(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Member)) for _each in range(2)]
        for member in members:
            member.role, member.writes = b"master", 0
            threading.Thread(target=member.serve_forever, daemon=True).start()
            stack.callback(member.shutdown)
        text = configuration(port, admin, members).replace("inspect-delay 30s", f"inspect-delay {inspect_delay}")
        (tmp_path / "proxy.cfg").write_text(text)
        mounts = [f"--volume={tmp_path}/proxy.cfg:/proxy.cfg:ro", f"--volume={PROXY}:/etc/platform:ro"]
        words = [*mounts, "--network=host", "--entrypoint=haproxy", edge_servers.IMAGE, "-db", "-f", "/proxy.cfg"]
        stack.callback(docker, "rm", "--force", docker("run", "--detach", *words).split()[-1])
        wait_for("the proxy listens", lambda: stack.enter_context(socket.create_connection(("127.0.0.1", admin), 20)))
        client = stack.enter_context(socket.create_connection(("127.0.0.1", port), 20))
        yield types.SimpleNamespace(client=client, members=members)


@pytest.mark.parametrize("size", [1, 100_000], ids=["small", "larger than the buffer"])
def test_a_write_waits_until_one_master_is_left(queue, size):
    queue.client.sendall(b"x" * size + b"\n")
    queue.members[0].role = b"replica"
    assert queue.client.recv(4) == b"done"
    assert [member.writes for member in queue.members] == [0, 1]


@pytest.mark.parametrize("inspect_delay", ["1s"])
def test_a_write_reaches_neither_when_haproxy_ends_the_wait(queue):
    """On a busy host the inspect delay can run out before the Lua action has given up."""
    queue.client.sendall(b"x\n")
    with contextlib.suppress(ConnectionResetError):
        assert queue.client.recv(4) == b""
    assert [member.writes for member in queue.members] == [0, 0]
