# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""HTTP requests to the platform's own servers. They use no proxy and follow no redirect."""

from __future__ import annotations

import base64
import contextlib
import http.client
import socket
import ssl
import typing as t
import urllib.parse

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


def target_of(url: str, ca_file: str = "") -> tuple[str, int, str, ssl.SSLContext | None]:
    """Returns the first four arguments of `request` for a URL. TLS trusts ``ca_file``, or else the system's CAs."""
    parts = urllib.parse.urlsplit(url)
    tls = ssl.create_default_context(cafile=ca_file) if parts.scheme == "https" else None
    path = parts._replace(scheme="", netloc="").geturl()
    return parts.hostname or "", parts.port or (443 if tls else 80), path, tls


@contextlib.contextmanager
def request(
    host: str,
    port: int,
    path: str,
    tls: ssl.SSLContext | None = None,
    headers: t.Mapping[str, str] | None = None,
    body: bytes | str | None = None,
    timeout: float | None = 5,
    method: str = "",
) -> t.Iterator[http.client.HTTPResponse]:
    """Sends one request, and yields the unread answer, whatever its status. Raises one of FAILURES.

    The default ``method`` is GET, or POST with a body. Without TLS, ``host`` may be the path of a Unix socket.
    """
    is_local = not tls and host.startswith("/")
    if tls:
        connection: http.client.HTTPConnection = http.client.HTTPSConnection(host, port, timeout=timeout, context=tls)
    else:
        connection = http.client.HTTPConnection("localhost" if is_local else host, port, timeout=timeout)
    with contextlib.closing(connection):
        if is_local:
            connection.sock = socket.socket(socket.AF_UNIX)
            connection.sock.settimeout(timeout)
            connection.sock.connect(host)
        connection.request(method or ("GET" if body is None else "POST"), path, body, dict(headers or {}))
        with connection.getresponse() as answer:
            yield answer


def answers(host: str, port: int, path: str, tls: ssl.SSLContext | None = None) -> bool:
    """Returns whether a GET request has a status of success within 5 s."""
    try:
        with request(host, port, path, tls) as answer:
            return 200 <= answer.status < 300
    except FAILURES:
        return False


def fetch(
    host: str,
    port: int,
    path: str,
    tls: ssl.SSLContext | None = None,
    headers: t.Mapping[str, str] | None = None,
    body: bytes | str | None = None,
    accepted: t.Container[int] = (200,),
    timeout: float = 5,
) -> str:
    """Returns the text of the answer. Raises OSError for a status that is not ``accepted``."""
    with request(host, port, path, tls, headers, body, timeout) as answer:
        if answer.status not in accepted:
            raise (Refused if answer.status in (401, 403, 429) else OSError)(f"{host}:{port} answers {answer.status}")
        return answer.read(LARGEST).decode("utf-8", "replace")
