# SPDX-License-Identifier: GPL-3.0-or-later
"""A real HAProxy checks only the master of a service, and still finds the next one."""

import contextlib
import socket
import threading
import time

import jinja2
import ports
import postgresql_servers as servers
import pytest
from plays import REPOSITORY
from postgresql_servers import docker, wait_for

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not servers.IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]

TEMPLATE = REPOSITORY / "roles/app/templates/release/config/proxy/spare_replicas.lua.j2"
CONFIG = """
global
    lua-load /test/spare_replicas.lua store
listen store
    bind 127.0.0.1:{}
    timeout connect 2s
    timeout client 1h
    timeout server 1h
    option tcp-check
    tcp-check expect string master
    default-server check inter 200ms fall 2 rise 1
"""


class Server:
    def __init__(self, listener, role):
        self.listener, self.port, self.role, self.asked = listener, listener.getsockname()[1], role, 0
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        with contextlib.suppress(OSError):
            while True:
                with self.listener.accept()[0] as connection, contextlib.suppress(OSError):
                    self.asked += 1
                    connection.sendall(f"{self.role} {self.port}".encode())


def script():
    environment = jinja2.Environment(trim_blocks=True)
    environment.filters["bool"] = bool
    app = {"kubernetes": None, "proxied": [{"http": None, "single": True, "servers": {"a": "", "b": ""}}]}
    return environment.from_string(TEMPLATE.read_text()).render(__app_settings=app, platform_light_idle=True)


def answer(port):
    with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port), timeout=5) as client:
        return client.recv(32).decode()


def checked(group):
    """Tells which servers are asked within a second."""
    before = [server.asked for server in group]
    time.sleep(1)
    return [server.asked > count for server, count in zip(group, before, strict=True)]


def test_replicas_are_checked_only_while_there_is_no_master(tmp_path):
    (port,) = ports.free_ports(1)
    with contextlib.ExitStack() as stack:
        group = [Server(stack.enter_context(socket.create_server(("127.0.0.1", 0))), "replica") for _ in range(3)]
        lines = [f"    server s{server.port} 127.0.0.1:{server.port}\n" for server in group]
        (tmp_path / "haproxy.cfg").write_text(CONFIG.format(port) + "".join(lines))
        (tmp_path / "spare_replicas.lua").write_text(script())
        tmp_path.chmod(0o755)
        command = [servers.IMAGE, "/usr/sbin/haproxy", "-db", "-f", "/test/haproxy.cfg"]
        container = docker("run", "--detach", "--network=host", f"--volume={tmp_path}:/test:ro", *command).split()[0]
        stack.callback(docker, "rm", "--force", container)
        for master in (group[0], group[2], group[0]):
            for server in group:
                server.role = "replica"
            wait_for("checks of all servers", lambda: all(checked(group)), 30)
            master.role, only = "master", [server is master for server in group]
            wait_for("checks of the master alone", lambda only=only: checked(group) == only, 10)
            assert answer(port) == f"master {master.port}"
