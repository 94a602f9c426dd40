# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only a verified mail server gets the password."""

from __future__ import annotations

import contextlib
import email
import socketserver

import pytest
from people import served

from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.notifications import send_mail


@pytest.mark.parametrize("security", ["starttls", "tls"])
@pytest.mark.parametrize("server", ["trusted", "unknown CA", "other name", "no TLS"])
def test_the_server_is_verified_before_the_login(authority, stranger, security, server):
    context = (stranger if server == "unknown CA" else authority).leaf("mail.example.org" if server == "other name" else "127.0.0.1").server_context()
    heard: list[bytes] = []

    class Server(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with contextlib.suppress(OSError), contextlib.ExitStack() as stack:
                link = self.request
                if security == "tls" and server != "no TLS":
                    link = stack.enter_context(context.wrap_socket(link, server_side=True))
                link.sendall(b"220 test\r\n")
                while line := link.recv(65536):
                    heard.append(line)
                    offers = b"250-test\r\n" + (b"" if server == "no TLS" else b"250-STARTTLS\r\n") + b"250 AUTH PLAIN"
                    answers = {b"EHLO": offers, b"STAR": b"220 go on", b"AUTH": b"235 ok", b"DATA": b"354 go on"}
                    link.sendall(answers.get(line[:4].upper(), b"250 ok") + b"\r\n")
                    if line.upper().startswith(b"STARTTLS"):
                        link = stack.enter_context(context.wrap_socket(link, server_side=True))

    login = {"host": "127.0.0.1", "security": security, "username": "u", "password": "s3cret"}
    variables = {"platform_domain": "data.example.org", "platform_alert_email_from": "a@example.org"}
    variables["rollout_smtp_ca_file"] = str(authority.file)
    with served(Server) as port:
        variables.update({f"platform_alert_smtp_{key}": value for key, value in {**login, "port": port}.items()})
        problem = send_mail(variables, ["b@example.org"], "one\nBcc: c@example.org", "São Paulo")
    trusted = server == "trusted"
    assert (not problem, any(line.startswith(b"AUTH") for line in heard)) == (trusted, trusted), problem
    assert ("certificate is not trusted" in problem) == (server in ("unknown CA", "other name"))
    if trusted:
        (message,) = (email.message_from_bytes(line) for line in heard if line.startswith(b"From:"))
        assert heard[0].lower() == b"ehlo data.example.org\r\n"
        assert message["Message-ID"].endswith("@data.example.org>") and message["Date"] and message["Bcc"] is None
