# SPDX-License-Identifier: GPL-3.0-or-later
"""Those whom the platform tells something, and servers of the distribution that tell it."""

from __future__ import annotations

import contextlib
import email
import email.message
import email.policy
import pathlib
import socketserver
import subprocess
import threading
import time
import typing as t
import urllib.request


@contextlib.contextmanager
def served(handler: type[socketserver.BaseRequestHandler]) -> t.Iterator[int]:
    """The port on which requests are handled."""
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), handler) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield int(server.server_address[1])
        server.shutdown()


@contextlib.contextmanager
def started(command: list[str], address: str, log: pathlib.Path) -> t.Iterator[None]:
    """A server of the distribution, ready to answer."""
    with log.open("wb") as stream, subprocess.Popen(command, stdout=stream, stderr=stream) as process:
        try:
            deadline = time.monotonic() + 60
            while True:
                assert process.poll() is None and time.monotonic() < deadline, log.read_text(encoding="utf-8")
                with contextlib.suppress(OSError), urllib.request.urlopen(f"{address}/-/ready", timeout=2):
                    break
                time.sleep(0.1)
            yield
        finally:
            process.terminate()
            process.wait(20)


class Mail(socketserver.StreamRequestHandler):
    """Enough of SMTP to be sent a message."""

    received: t.ClassVar[list[email.message.Message]] = []
    greetings: t.ClassVar[list[str]] = []

    def handle(self) -> None:
        self.wfile.write(b"220 test\r\n")
        for line in self.rfile:
            word = line.split()[0].upper()
            if word == b"EHLO":
                self.greetings.append(line.split()[1].decode())
            if word == b"DATA":
                self.wfile.write(b"354 go on\r\n")
                self.received.append(email.message_from_bytes(b"".join(iter(self.rfile.readline, b".\r\n")), policy=email.policy.default))
            self.wfile.write(b"221 bye\r\n" if word == b"QUIT" else b"250 ok\r\n")
            if word == b"QUIT":
                return
