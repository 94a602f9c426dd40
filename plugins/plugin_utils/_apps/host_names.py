# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the host names in users' texts, and those of an application that will not resolve. Pure.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from . import links, services
from .spec import COMMANDS, App, AppProblem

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
NO_HOSTS = ("localhost", "true", "false", "none", "null", "auto", "yes", "no", "on", "off")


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


def texts_of(app: App) -> t.Iterator[tuple[str, str, str]]:
    """The key, the variable if it is one, and the text."""
    for key in ("env", "secrets"):
        for name, text in app[key].items():
            yield f"{key}.{name}", name, text
    for path, file in app["files"].items():
        yield f"files.{path}", "", re.sub(r"(?m)^\s*(#|;|//).*", "", file["content"])
    for key in COMMANDS:
        yield key, "", " ".join(app[key] or ())


def is_unknown(mention: Mention, variable: str, text: str) -> bool:
    """Whether a variable certainly has a host name that no public name server knows."""
    is_whole = bool(re.fullmatch(rf"{HOST}(:\d+)?", text) and re.search(r"(?i).(HOST|ADDR|ENDPOINT)$", variable))
    is_local = re.fullmatch(r"[a-z][\w-]*|host\.docker\.internal", mention.host) and mention.host not in NO_HOSTS
    return bool(variable and is_local and (mention.scheme in SCHEME_PORTS or is_whole and "VHOST" not in variable))


def problems(app: App, apps: t.Mapping[str, App], providers: services.Providers) -> t.Iterator[AppProblem]:
    """A secret or a file is never quoted, apart from the name of an application."""
    ports: dict[str, set[int]] = {}
    for link in links.links_of(app, providers).values():
        ports.update(dict.fromkeys(link["names"], links.ports_of(link)))
    known = {*app["names"], *(services.alias_of(providers[each]["offers"]) for each in services.proxied(app, providers))}
    owners = {name: other["name"] for other in apps.values() for name in other.get("names", ())}
    for key, variable, text in texts_of(app):
        # nginx has names of its own.
        upstreams = re.findall(r"\bupstream\s+(\S+)", text)
        for mention in dict.fromkeys(mentions(text, variable)):
            host, port, scheme = mention
            if host in known or scheme and (host in upstreams or scheme not in SCHEME_PORTS):
                continue
            if host in ports:
                if not port or port in ports[host]:
                    continue
                problem = f"names a port that {host} does not offer"
                fix = f"Add it to platform_apps.{owners.get(host, host)}.ports."
            elif host in owners and (variable or port):
                problem, fix = f"names {host}, which will not resolve", f"Add {owners[host]} to uses. It needs a port."
            elif is_unknown(mention, variable, text):
                problem = "has a host name that is neither in uses nor in the public DNS"
                fix = "Use ${service.host}, a full domain name, or the name or an alias of an application in uses."
            else:
                continue
            accepted = "the name and a port of an application in uses"
            yield AppProblem(app["name"], key, None, problem, accepted, "APP_HOST_NAME", fix=fix)
