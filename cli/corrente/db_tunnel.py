# SPDX-License-Identifier: GPL-3.0-or-later
"""What `corrente db tunnel` tells a desktop client."""

from __future__ import annotations

import dataclasses
import hashlib
import pathlib
import shlex
import urllib.parse

from corrente import installation


@dataclasses.dataclass(frozen=True)
class Endpoint:
    """The answer of the host's verb db_tunnel. ``authority`` has the certificates of the platform's CA."""

    address: str
    port: int
    database: str
    username: str
    password: str = dataclasses.field(repr=False)
    authority: str = ""


def stored_authority(endpoint: Endpoint) -> pathlib.Path:
    """The name follows from the content, so a connection that a client has saved keeps working."""
    name = hashlib.sha256(endpoint.authority.encode()).hexdigest()[:16]
    path = installation.cache_directory() / f"ca-{name}.crt"
    path.parent.mkdir(0o700, parents=True, exist_ok=True)
    path.write_text(endpoint.authority)
    return path


def url_of(service: str, endpoint: Endpoint, port: int, ca_file: pathlib.Path) -> str:
    """Only the primary is behind the tunnel, so a client must not look for the other members."""
    scheme, options = {
        "postgresql": ("postgresql", {"sslmode": "verify-ca", "sslrootcert": ca_file}),
        "mongodb": (
            "mongodb",
            {"authSource": "admin", "directConnection": "true", "tls": "true", "tlsCAFile": ca_file},
        ),
        "redis": ("rediss", {}),
    }[service]
    login = ":".join(urllib.parse.quote(part, safe="") for part in (endpoint.username, endpoint.password))
    query = urllib.parse.urlencode(options, safe="/", quote_via=urllib.parse.quote)
    return f"{scheme}://{login}@localhost:{port}/{endpoint.database}{'?' * bool(query)}{query}"


def lines_of(service: str, endpoint: Endpoint, port: int, ca_file: pathlib.Path) -> str:
    """Returns what a client needs. Neo4j's drivers refuse a URL with a login, so they get variables."""
    if service != "neo4j":
        return url_of(service, endpoint, port, ca_file)
    # Without routing, which would lead to the members' own addresses. SSH has checked the host.
    values = {"URI": f"bolt+ssc://localhost:{port}", "USERNAME": endpoint.username, "PASSWORD": endpoint.password}
    values["DATABASE"] = endpoint.database
    return "\n".join(f"NEO4J_{name}={shlex.quote(value)}" for name, value in values.items())
