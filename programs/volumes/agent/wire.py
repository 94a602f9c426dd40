# SPDX-License-Identifier: GPL-3.0-or-later
"""One connection: a request and an answer as lines of JSON, and for a transfer rsync's protocol after them."""

from __future__ import annotations

import json
import select
import socket
import ssl

from ...backup_base.settings import Json, Problem, message_in

LONGEST = 16 << 20  # bytes of a message
BLOCK = 1 << 18
MODULE = "volume"  # rsync's name for the one directory of a connection
SQLITE_LOGS = ("-wal", "-journal")


def send(connection: ssl.SSLSocket, message: Json) -> None:
    connection.sendall(json.dumps(message).encode() + b"\n")


def receive(connection: ssl.SSLSocket) -> Json:
    """A message ends with its TLS record, so nothing of what follows is read. Raises Problem."""
    line = bytearray()
    while not line.endswith(b"\n"):
        piece = connection.recv(BLOCK)
        if not piece or len(line) > LONGEST:
            raise Problem("GONE", "The connection ended without a whole message.")
        line += piece
    return message_in(line)


class Direction:
    """Copies from one non-blocking socket to another."""

    def __init__(self, source: socket.socket, target: socket.socket) -> None:
        self.source, self.target, self.unsent = source, target, b""

    def advance(self, readable: list[socket.socket], writable: list[socket.socket]) -> bool:
        """Moves one block, or adds the socket that it waits for to a list. Raises EOFError at the end."""
        try:
            self.unsent = self.unsent or self.source.recv(BLOCK)
            if not self.unsent:
                raise EOFError
            self.unsent = self.unsent[self.target.send(self.unsent) :]
        except (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError):
            if self.unsent:
                writable.append(self.target)
            else:
                readable.append(self.source)
            return False
        except OSError:
            if not self.unsent:
                raise EOFError from None
            # The other direction still delivers the target's last words.
            self.unsent = b""
        return True


def relay(one: socket.socket, other: socket.socket) -> None:
    """Until one side closes. In one thread, because a TLS socket cannot be shared between two."""
    one.setblocking(False)
    other.setblocking(False)
    directions = (Direction(one, other), Direction(other, one))
    while True:
        readable: list[socket.socket] = []
        writable: list[socket.socket] = []
        try:
            moved = [direction.advance(readable, writable) for direction in directions]
        except EOFError:
            return
        if not any(moved):
            select.select(readable, writable, [], 1)
