# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a restored data directory from the backup host, while the server runs on. A superuser starts it by COPY TO PROGRAM.

    receive.py NUMBER SYSTEM DIGEST

It serves one TLS connection, which has to begin with the text whose SHA-256 is DIGEST. A tar archive follows in blocks, each after its length in four bytes,
and an empty block ends it. The member answers "prepared", the backup host says "commit", and the member answers with the decision.
"""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import os
import signal
import socket
import ssl
import subprocess
import sys
import time
import typing as t

import exchange
import member

CONNECT_TIMEOUT = 20
LOCK_TIMEOUT = 90


def lock() -> None:
    """Until this process ends. The receiver of a killed restore needs a moment to clean up."""
    descriptor, end = os.open("/tmp/receive.lock", os.O_WRONLY | os.O_CREAT), time.monotonic() + LOCK_TIMEOUT
    while time.monotonic() < end:
        with contextlib.suppress(BlockingIOError):
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            if not exchange.PREPARED.exists():
                return
        time.sleep(0.5)
    sys.exit("Another restore is under way on this member.")


def accept(listener: socket.socket, digest: str) -> tuple[ssl.SSLSocket, t.BinaryIO]:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(member.CERTIFICATE, member.KEY)
    with listener:
        listener.settimeout(CONNECT_TIMEOUT)
        plain, _address = listener.accept()
    plain.settimeout(CONNECT_TIMEOUT)
    # A backup host that has lost power is noticed within a minute.
    plain.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option, value in ((socket.TCP_KEEPIDLE, 10), (socket.TCP_KEEPINTVL, 10), (socket.TCP_KEEPCNT, 4)):
        plain.setsockopt(socket.IPPROTO_TCP, option, value)
    connection = context.wrap_socket(plain, server_side=True)
    stream = connection.makefile("rb")
    if hashlib.sha256(stream.readline(200).strip()).hexdigest() != digest:
        sys.exit("The sender of the restored data has a wrong token.")
    connection.settimeout(None)
    return connection, stream


def read_exactly(stream: t.BinaryIO, count: int) -> bytes:
    data = stream.read(count)
    if len(data) < count:
        raise ConnectionError("the backup host has closed the connection")
    return data


def unpack(stream: t.BinaryIO) -> None:
    exchange.INCOMING.mkdir(mode=0o700)
    with subprocess.Popen(["tar", "--extract", "--ignore-zeros", f"--directory={exchange.INCOMING}"], stdin=subprocess.PIPE) as tar:
        assert tar.stdin
        while length := int.from_bytes(read_exactly(stream, 4), "big"):
            tar.stdin.write(read_exactly(stream, length))
    if tar.returncode or subprocess.call(["sync", "--file-system", exchange.INCOMING]):
        raise OSError("the data could not be written, see the log of the container server")


def receive(restore: exchange.Restore, connection: ssl.SSLSocket, stream: t.BinaryIO) -> None:
    proposal, problem = exchange.ABORT, ""
    try:
        exchange.clean_up()
        unpack(stream)
        exchange.prepare(restore)
        connection.sendall(b"prepared\n")
        if stream.readline(200) == b"commit\n":
            proposal = exchange.COMMIT
    except OSError as exc:
        problem = str(exc)
        member.say(f"Restore {restore.number}: {problem}")
    # Another member may have been told to commit before the connection broke.
    decision = exchange.decide(restore, proposal) if exchange.PREPARED.exists() else exchange.ABORT
    with contextlib.suppress(OSError):
        connection.sendall(f"{problem or decision}\n".encode())
    if decision == exchange.COMMIT:
        # The engine starts the container again.
        os.kill(int(exchange.PATRONI_PID.read_text(encoding="utf-8")), signal.SIGTERM)
    else:
        exchange.clean_up()


def main(number: str, system: str, digest: str) -> None:
    lock()
    settings = member.cluster()
    listener = socket.create_server((settings["members"][settings["name"]], settings["ports"]["restore"]))
    # The statement returns once the port is open.
    if os.fork() == 0:
        os.setsid()
        receive(exchange.Restore(int(number), system), *accept(listener, digest))


if __name__ == "__main__":
    main(*sys.argv[1:])
