# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The URL of a service outside the platform. It may hold a password, so no refusal shows it. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import re
import typing as t
import urllib.parse

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem

# urllib takes no list of hosts, and reads the start of a password with a bare / or # as a host and a port.
URL = re.compile(
    r"(?P<scheme>[A-Za-z0-9+]+)://(?:(?P<login>(?:[^\s@/?#%]|%[0-9A-Fa-f]{2})*)@)?"
    r"(?P<servers>[^\s@/?#]+)(?:/(?P<path>[^\s@/?#]*)/?)?(?:\?(?P<query>[^\s@#]*))?"
)
SERVER = re.compile(r"(?P<host>\w[\w.-]*|\[[0-9A-Fa-f:]+\])(?::(?P<port>[0-9]{1,5}))?", re.ASCII)


def quoted(text: str) -> str:
    return urllib.parse.quote(text, safe="")


@dataclasses.dataclass
class Url:
    """``servers`` and ``query`` are as written, and the rest is decoded. ``host`` and ``port`` are the first server's."""

    scheme: str
    username: str
    password: str = dataclasses.field(repr=False)
    servers: str
    host: str
    port: str
    database: str
    query: str = dataclasses.field(repr=False)

    def parameter(self, name: str) -> str:
        return dict(urllib.parse.parse_qsl(self.query.lower())).get(name.lower(), "")

    def add_default(self, name: str, value: str) -> None:
        """What the user wrote stays."""
        if value and not self.parameter(name):
            self.query = f"{self.query}&{name}={urllib.parse.quote(value)}".removeprefix("&")

    def origin(self) -> str:
        return f"{self.scheme}://{self.servers}"

    def whole(self) -> str:
        login = f"{quoted(self.username)}:{quoted(self.password)}@" if self.password else ""
        return f"{self.scheme}://{login}{self.servers}/{quoted(self.database)}?{self.query}".removesuffix("?")


def reader(*schemes: str, several_hosts: bool = False) -> v.Reader:
    def read(value: t.Any) -> Url:
        match = URL.fullmatch(value.strip()) if isinstance(value, str) else None
        if not match:
            accepted = f"a URL such as {schemes[0]}://host:port; give a password with @/?#% or spaces as its own option"
            raise Problem("", None, "cannot be read as a URL", accepted)
        if match["scheme"].lower() not in schemes:
            raise Problem("", None, "has the wrong scheme", " or ".join(f"{scheme}://" for scheme in schemes))
        servers = []
        for text in match["servers"].split(",") if several_hosts else [match["servers"]]:
            server = SERVER.fullmatch(text)
            if not server or not 0 < int(server["port"] or 1) < 65536:
                raise Problem("", None, "has a wrong host or port", "a host name or address, and a port from 1 to 65535")
            servers.append(server)
        username, _colon, password = (match["login"] or "").partition(":")
        return Url(
            scheme=match["scheme"].lower(),
            username=decoded(username),
            password=decoded(password),
            servers=match["servers"],
            host=servers[0]["host"].strip("[]"),
            port=servers[0]["port"] or "",
            database=decoded(match["path"] or ""),
            query=(match["query"] or "").strip("&"),
        )

    return read


def decoded(text: str) -> str:
    return v.argument(urllib.parse.unquote(text, errors="surrogateescape"))
