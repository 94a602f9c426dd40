# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets asynchronous clients use the tunnel, also for the servers that they discover by themselves."""

from __future__ import annotations

import asyncio
import socket
import typing as t

from . import tunnel


class Loop(asyncio.SelectorEventLoop):
    """An event loop whose connections to the platform's addresses go through SSH."""

    async def sock_connect(self, sock: socket.socket, address: t.Any) -> None:
        if sock.family == socket.AF_INET:
            # A login would keep all other tasks waiting.
            address = tunnel.target(address[0], address[1], checks=False)
        await super().sock_connect(sock, address)
