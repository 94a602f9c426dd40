# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A health check that starts no process. A URL describes it.

http:// and https:// must answer 200. tcp:// and tls:// must accept the connection, and may have the parameters
`send` and `expect`, whose bytes are percent-encoded.
"""

from __future__ import annotations

import contextlib
import socket
import typing as t
import urllib.parse

from . import web

# A container whose own health check is rare has the URL in this label.
LABEL = "novacorrente.check"
# One that publishes no port has this label instead. Its URL has ADDRESS for the container's own.
INNER_LABEL, ADDRESS = "novacorrente.inner-check", "container"
LONGEST_ANSWER = 4096


def url_of(container: t.Mapping[str, t.Any]) -> str:
    """Takes the result of `docker inspect`. Empty if only the engine checks that container."""
    labels = container["Config"].get("Labels") or {}
    networks = (container.get("NetworkSettings") or {}).get("Networks") or {}
    # The host has no way into an internal network, which has no gateway.
    addresses = [network["IPAddress"] for network in networks.values() if network.get("Gateway")]
    if INNER_LABEL in labels and addresses:
        return str(labels[INNER_LABEL]).replace(ADDRESS, addresses[0], 1)
    return str(labels.get(LABEL, ""))


def timeout_of(container: t.Mapping[str, t.Any]) -> float:
    """A check from outside gets as many seconds as the container's own, and at least 5."""
    return max(5, int((container["Config"].get("Healthcheck") or {}).get("Timeout", 0)) / 1e9)


def converse(connection: socket.socket, query: str) -> bool:
    given = dict(urllib.parse.parse_qsl(query, encoding="latin-1"))
    connection.sendall(given.get("send", "").encode("latin-1"))
    answer = b""
    while given.get("expect", "").encode("latin-1") not in answer:
        more = connection.recv(LONGEST_ANSWER)
        if not more or len(answer) > LONGEST_ANSWER:
            return False
        answer += more
    return True


def passes(url: str, timeout: float) -> bool:
    with contextlib.suppress(*web.FAILURES), contextlib.ExitStack() as stack:
        parts = urllib.parse.urlsplit(url)
        address, port = parts.hostname or "", parts.port or 0
        tls = web.unverified() if parts.scheme in ("https", "tls") else None
        if parts.scheme in ("http", "https"):
            web.fetch(address, port, parts.path, tls, timeout=timeout)
            return True
        connection = stack.enter_context(socket.create_connection((address, port), timeout))
        if tls:
            connection = stack.enter_context(tls.wrap_socket(connection))
        return converse(connection, parts.query)
    return False


def health_of(container: t.Mapping[str, t.Any]) -> str:
    """Returns the engine's word for a container's health, or nothing if it has no check. A rare check is made now."""
    health = str((container["State"].get("Health") or {}).get("Status", ""))
    if container["State"]["Status"] == "running" and health in ("healthy", "") and (url := url_of(container)):
        return "healthy" if passes(url, timeout_of(container)) else "unhealthy"
    return health
