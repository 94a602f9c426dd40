# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""HTTP requests to the platform's own servers. They use no proxy and follow no redirect."""

from __future__ import annotations

import base64
import contextlib
import http.client
import ssl
import typing as t

LARGEST = 32 * 1024 * 1024
# What a request to a server that is down or confused raises.
FAILURES = (OSError, ValueError, http.client.HTTPException)


class Refused(OSError):
    """The server does not accept the login."""


def basic(username: str, password: str) -> dict[str, str]:
    """The header of HTTP basic authentication, none without a user."""
    if not username:
        return {}
    return {"Authorization": "Basic " + base64.b64encode(f"{username}:{password}".encode()).decode()}


def unverified() -> ssl.SSLContext:
    """For asking whether a local process answers. An expired certificate is no reason to restart it."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def fetch(
    host: str,
    port: int,
    path: str,
    tls: ssl.SSLContext | None = None,
    headers: t.Mapping[str, str] | None = None,
    body: bytes | None = None,
    accepted: t.Container[int] = (200,),
    timeout: float = 5,
) -> str:
    connection = http.client.HTTPSConnection(host, port, timeout=timeout, context=tls) if tls else http.client.HTTPConnection(host, port, timeout=timeout)
    with contextlib.closing(connection):
        connection.request("GET" if body is None else "POST", path, body, dict(headers or {}))
        answer = connection.getresponse()
        if answer.status not in accepted:
            raise (Refused if answer.status in (401, 403, 429) else OSError)(f"{host}:{port} answers {answer.status}")
        return answer.read(LARGEST).decode("utf-8", "replace")
