# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends an e-mail."""

from __future__ import annotations

import contextlib
import email.message
import email.utils
import smtplib
import ssl
import typing as t


def message_of(params: t.Mapping[str, t.Any]) -> email.message.EmailMessage:
    message = email.message.EmailMessage()
    message["From"] = params["sender"]
    message["To"] = ", ".join(params["to"])
    message["Subject"] = " ".join(params["subject"].split())
    message["Date"] = email.utils.formatdate(usegmt=True)
    message["Message-ID"] = email.utils.make_msgid(domain=params["domain"])
    message.set_content(params["body"], cte="quoted-printable")
    return message


def send(params: t.Mapping[str, t.Any]) -> list[str]:
    """Send the message, and return the recipients that were refused."""
    context = ssl.create_default_context(cafile=params["ca_file"] or None)
    where = {"host": params["host"], "port": params["port"], "local_hostname": params["domain"], "timeout": params["timeout"]}
    with contextlib.closing(smtplib.SMTP_SSL(context=context, **where) if params["security"] == "tls" else smtplib.SMTP(**where)) as server:
        if params["security"] == "starttls":
            server.starttls(context=context)
        if params["username"] and params["password"]:
            server.login(params["username"], params["password"])
        refused = server.send_message(message_of(params))
        with contextlib.suppress(OSError):
            server.quit()
    return sorted(refused)


def reason_of(error: Exception) -> str:
    """Why nothing was sent. The server's words are left out, as they may repeat the login."""
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"its certificate is not trusted ({error.verify_message})"
    if isinstance(error, smtplib.SMTPResponseException):
        return f"it answered {error.smtp_code}"
    return getattr(error, "strerror", None) or type(error).__name__
