# SPDX-License-Identifier: GPL-3.0-or-later
"""The tunnel's routes and its ssh commands."""

import json
import os
import socket
import subprocess
import sys

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import tunnel
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ssh
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.tunnel_routes import environment_of, routes_of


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


def test_a_task_learns_why_ssh_failed_and_other_addresses_are_left_alone(tmp_path):
    with socket.socket() as closed, socket.create_server(("127.0.0.1", 0)) as other:
        closed.bind(("127.0.0.1", 0))
        host = tunnel.Host("node1", ["ssh", "-F", os.devnull, "-p", str(closed.getsockname()[1]), "127.0.0.1"], str(tmp_path / "s"))
        (tmp_path / "routes.json").write_text(json.dumps({"hosts": [host._asdict()], "routes": {"127.0.0.2": ["node1"]}, "directory": str(tmp_path)}))
        (tmp_path / "sitecustomize.py").symlink_to(tunnel.__file__)
        program = f"import socket; socket.create_connection({other.getsockname()}); print('direct'); socket.create_connection(('127.0.0.2', 5000))"
        environment = {**os.environ, **environment_of(str(tmp_path / "routes.json"))}
        done = subprocess.run([sys.executable, "-c", program], env=environment, capture_output=True, text=True, timeout=60, check=False)
    assert done.stdout == "direct\n" and "SSH to node1 failed" in done.stderr and "Connection refused" in done.stderr, done.stderr
