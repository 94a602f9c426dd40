# SPDX-License-Identifier: GPL-3.0-or-later
"""The host names of an application that will not resolve. Pure."""

from __future__ import annotations

import re
import typing as t

from .._base.mentions import HOST, SCHEME_PORTS, Mention, mentions
from . import links, services
from .spec import COMMANDS, App, AppProblem

NO_HOSTS = ("localhost", "true", "false", "none", "null", "auto", "yes", "no", "on", "off")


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
    known = {services.alias_of(providers[each]["offers"]) for each in services.proxied(app, providers)}
    known.update(app["names"])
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
