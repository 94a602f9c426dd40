# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds host names and ports in users' texts. Pure.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

HOST = r"(?P<host>[A-Za-z0-9][\w.-]*+)"
PORT = r"(?P<port>\d{2,5})(?![\w.-])"
PATTERNS = (
    re.compile(rf"(?<![\w+])(?P<scheme>[A-Za-z][\w+]*+)://(?:[^\s/]*@)?{HOST}(?::{PORT})?(?![^\s/]*@)"),
    re.compile(rf"(?<![\w./$-]){HOST}:{PORT}(?!@)"),
    # An option or a setting: -h db, DB_HOST="db", 'host' => 'db', <host>db, nc -z db 5432.
    re.compile(
        r"(?i:(?<!\S)-h ?|\bnc(?: -\w+)+ |@tcp\(|(?:host(?:name)?|server|reverse_proxy)[\"']?[ \t]*(?:=>|[=:,> ]))"
        rf"[ \t]*[\"']?{HOST}(?::{PORT}|(?i:[\"']?[ ;,]+(?:-p ?|-*port[ =]+)?)(?P<later>\d{{2,5}})\b)?(?!:)"
    ),
)
HOST_VARIABLE = re.compile(r"(?i)(?<!ALLOWED_)(HOST(NAME)?|SERVER|ADDR(ESS)?|ENDPOINT|BROKER)S?$")
# Schemes whose first word is a host, unlike that of s3:// or file://.
SCHEME_PORTS = {"http": 80, "ws": 80, "https": 443, "wss": 443, "mysql": 3306, "mariadb": 3306, "amqp": 5672}
SCHEME_PORTS |= {"postgres": 5432, "postgresql": 5432, "redis": 6379, "mongodb": 27017, "bolt": 7687, "neo4j": 7687}
SCHEME_PORTS |= {"smtp": 25, "mqtt": 1883, "nats": 4222, "ldap": 389, "tcp": 0, "grpc": 0}


class Mention(t.NamedTuple):
    """``port`` is 0 if the text does not tell it."""

    host: str
    port: int = 0
    scheme: str = ""


def mentions(text: str, variable: str = "") -> list[Mention]:
    """All that may be an address. ``variable`` is the name of the variable that has the text."""
    found: dict[int, Mention] = {}
    for pattern in PATTERNS:
        for match in pattern.finditer(text):
            parts = match.groupdict("")
            scheme = parts.get("scheme", "").lower().partition("+")[0]
            port = int(parts["port"] or parts.get("later") or SCHEME_PORTS.get(scheme, 0))
            if port < 65536:
                found.setdefault(match.start("host"), Mention(parts["host"].lower(), port, scheme))
    if HOST_VARIABLE.search(variable) and re.fullmatch(HOST, text):
        found[0] = Mention(text.lower())
    return list(found.values())
