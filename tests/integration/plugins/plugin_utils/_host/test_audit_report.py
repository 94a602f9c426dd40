# SPDX-License-Identifier: GPL-3.0-or-later
"""The ports that an audit finds open."""

from __future__ import annotations

import socket

import ports

from ansible_collections.novacorrente.platform.plugins.module_utils._host.audit import listening_ports, reach


def test_ports():
    assert listening_ports("LISTEN 0 1 0.0.0.0:22 *:*\nLISTEN 0 1 [::]:22 *:*\nLISTEN 0 1 127.0.0.53%lo:53 *:*\nLISTEN 0 1 *:9100 *:*\n") == [22, 9100]
    (port,) = ports.free_ports(1)
    with socket.create_server(("127.0.0.1", port)):
        assert reach(f"127.0.0.1:{port}") == "open"
    assert reach(f"127.0.0.1:{port}") == "refused"
