# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who issued what a server shows, seen by a real handshake."""

from __future__ import annotations

import contextlib
import socket
import ssl
import threading
import typing as t

import pytest


@contextlib.contextmanager
def serving(context: ssl.SSLContext | None) -> t.Iterator[int]:
    """A server on a port of its own; without a context it hangs up at once."""
    with socket.create_server(("127.0.0.1", 0)) as server:

        def answer() -> None:
            with contextlib.suppress(OSError):
                while True:
                    connection, _peer = server.accept()
                    with connection, contextlib.suppress(OSError):
                        if context:
                            context.wrap_socket(connection, server_side=True).close()

        threading.Thread(target=answer, daemon=True).start()
        yield server.getsockname()[1]


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


def test_a_server_that_still_shows_a_certificate_of_the_ca_is_found(authority, stranger, run_module):
    old = authority.file.read_text()
    with serving(stranger.leaf("127.0.0.1").server_context()) as shows_new, serving(authority.leaf("127.0.0.1").server_context()) as shows_old:
        good = run_module("_tls_issuer", address="127.0.0.1", ports=[shows_new, free_port()], ca_certificate=old)
        assert (good["rc"], good["ports"]) == (0, [])
        bad = run_module("_tls_issuer", address="127.0.0.1", ports=[shows_new, shows_old], ca_certificate=old)
    assert (bad["rc"], bad["ports"]) == (1, [shows_old])


def test_a_server_that_cannot_be_judged_is_not_passed_over(authority, run_module):
    with serving(None) as port:
        assert run_module("_tls_issuer", address="127.0.0.1", ports=[port], ca_certificate=authority.file.read_text())["rc"] == 1


@pytest.mark.parametrize("text", ["", "no certificate"])
def test_what_is_no_certificate_is_told(text: str, run_module):
    assert "PEM" in run_module("_tls_issuer", address="127.0.0.1", ports=[], ca_certificate=text)["msg"]
