# SPDX-License-Identifier: GPL-3.0-or-later
"""Workers and the scheduler take up another authority while they run: a CA is replaced without a restart of theirs."""

from __future__ import annotations

import contextlib
import pathlib
import shutil
import socket
import ssl
import threading
import typing as t

import pytest
import redis
from pipeline.errors import StoreError
from pipeline.redis_client import connect
from pipeline.settings import RedisSettings, StoreSettings
from pipeline.store import Store
from servers import Certificates


@pytest.fixture
def shown(tmp_path: pathlib.Path) -> t.Iterator[tuple[int, list[Certificates]]]:
    """A server that shows the last of the certificates, and tells every client that there is no such object."""
    certificates: list[Certificates] = []

    def answer(connection: socket.socket) -> None:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificates[-1].certificate, certificates[-1].key)
        with connection, contextlib.suppress(OSError), context.wrap_socket(connection, server_side=True) as client:
            client.recv(65536)
            client.sendall(b"HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")

    with socket.create_server(("127.0.0.1", 0)) as server:

        def serve() -> None:
            with contextlib.suppress(OSError):
                while True:
                    answer(server.accept()[0])

        threading.Thread(target=serve, daemon=True).start()
        yield server.getsockname()[1], certificates


def test_another_authority_is_trusted_from_the_next_connection_on(shown: tuple[int, list[Certificates]], tmp_path: pathlib.Path) -> None:
    port, certificates = shown
    old, new = (Certificates(_made(tmp_path / name)) for name in ("old", "new"))
    trusted = str(tmp_path / "ca.crt")
    shutil.copy(old.authority, trusted)
    store = Store(StoreSettings(f"127.0.0.1:{port}", "key", "secret", True, trusted, "us-east-1", "bronze", "silver", "gold"))
    queue = connect(RedisSettings("127.0.0.1", port, (), "", "", "queue", "", "", True, trusted))

    def verified() -> tuple[bool, bool]:
        try:
            store.etag("gold", "x")
            by_store = True
        except StoreError as exc:
            by_store = "CERTIFICATE_VERIFY_FAILED" not in str(exc)
        with pytest.raises(redis.RedisError) as refused:
            queue.ping()
        return by_store, "CERTIFICATE_VERIFY_FAILED" not in str(refused.value)

    certificates.append(old)
    assert verified() == (True, True)
    certificates.append(new)
    assert verified() == (False, False)
    shutil.copy(new.authority, trusted)
    assert verified() == (True, True)


def _made(directory: pathlib.Path) -> pathlib.Path:
    directory.mkdir()
    return directory
