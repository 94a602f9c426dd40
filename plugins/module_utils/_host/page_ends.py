# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests a page of an application, and follows its redirects. Private to this collection."""

from __future__ import annotations

import contextlib
import http.client
import socket
import typing as t
import urllib.parse

from .._base import web

SECONDS = 10
# In place of a status.
SILENT, CLOSED, NOWHERE = 0, 1, 2
REDIRECTS, MOST_REDIRECTS = (301, 302, 303, 307, 308), 10
HEADERS = {"X-Forwarded-Proto": "https", "User-Agent": "novacorrente-check", "Accept": "*/*"}

# Returns a new connection to the application.
Connect = t.Callable[[], http.client.HTTPConnection]


class End(t.NamedTuple):
    """Holds the last status that a visitor gets for a page, and whether a redirect has led there."""

    status: int
    is_redirected: bool = False

    @property
    def is_good(self) -> bool:
        return 200 <= self.status < 400


def to_proxy(address: str, port: int) -> Connect:
    """Returns what connects to the proxy beside an application on this host."""
    return lambda: http.client.HTTPSConnection(address, port, timeout=SECONDS, context=web.unverified())


def ask(connect: Connect, host: str, path: str) -> tuple[int, str]:
    """Returns the status and the header Location. The body is not read, since it may have no end."""
    try:
        with contextlib.closing(connect()) as connection:
            connection.request("GET", path, headers={"Host": host, **HEADERS})
            answer = connection.getresponse()
            return answer.status, answer.headers.get("Location", "")
    except socket.timeout:
        return SILENT, ""
    except web.FAILURES:
        return CLOSED, ""


def end_of(connect: Connect, host: str, path: str) -> End:
    """Follows the redirects from a page. One to another host name is not followed, and counts as good."""
    for redirects in range(MOST_REDIRECTS):
        status, location = ask(connect, host, path)
        if status not in REDIRECTS:
            return End(status, redirects > 0)
        try:
            target = urllib.parse.urlsplit(urllib.parse.urljoin(f"https://{host}{path}", location))
        except ValueError:
            break
        if target.hostname != host.lower():
            return End(status, redirects > 0)
        path = (target.path or "/") + (f"?{target.query}" if target.query else "")
        # http.client has read the header's bytes as Latin-1.
        path = urllib.parse.quote(path, safe="!$%&'()*+,/:;=?@", encoding="latin-1")
    return End(NOWHERE, True)
