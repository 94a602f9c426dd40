# SPDX-License-Identifier: GPL-3.0-or-later
"""What the connections between the backup host and its agents share."""

from __future__ import annotations

import socket


def keep_alive(connection: socket.socket) -> None:
    """A peer that has lost power is noticed within a minute."""
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    for option, value in ((socket.TCP_KEEPIDLE, 15), (socket.TCP_KEEPINTVL, 15), (socket.TCP_KEEPCNT, 3)):
        connection.setsockopt(socket.IPPROTO_TCP, option, value)
