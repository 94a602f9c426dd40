# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the settings of proxies: their host names, and their own TLS, which would redirect the edge for ever."""

from __future__ import annotations

import contextlib
import re

from corrente.compose import builds, routes
from corrente.compose.model import Service, Stack, Target, Urgent, WayIn
from corrente.compose.network import PRIVATE
from corrente.errors import Failure
from corrente.user_text import read_text

EDGE = "the edge"
WEB_SERVERS = re.compile(r"(nginx|caddy|httpd)[\w-]*")
TLS_SETTINGS = re.compile(
    r"\blisten\s[^;\n]*\bssl\b|\b(return\s+30\d|rewrite\s+\S+)\s+['\"]?https://\$(host|server_name|http_host)"
    r"|\bSSLEngine\s+on|\bredirect\s+scheme\s+https|\bbind\s.*\bssl\b"
)
SERVER_NAMES = re.compile(r"\b(?:server_name|ServerName|ServerAlias)\s+([^;\n]+)")
SITE = re.compile(r"(?<![^\s,/])((?:\*\.)?(?:[\w-]+\.)+[a-z]{2,})(?![^\s,:/])")
# Names that no visitor can have used, with the label before them.
UNREAL = re.compile(r"(.*?)\.?(example\.com|your-?domain\.\w+|localhost|[\w-]+\.(local|test|lan|internal))")
OWN_SCHEME = re.compile(r"(?i)X-Forwarded-Proto\s+\$scheme")
# In a Caddyfile: a variable with its default, and a site that only passes everything to one server.
CADDY_VARIABLE = re.compile(r"\{\$(\w+)(?::([^}]*))?\}")
CADDY_GLOBALS = re.compile(r"\s*\{\s*(email \S+\s*)?\}")
CADDY_SITE = re.compile(r"\s*([^{}\n]+?)\s*\{([^{}]*)\}\s*")
CADDY_LINE = re.compile(r"encode .*|log|tls \S+|reverse_proxy (?:http://)?(?P<host>[\w.-]+):(?P<port>\d+)")
CADDY_HOST = re.compile(r"(?:https://)?(localhost|[a-z0-9][a-z0-9-]*(?:\.[a-z0-9-]+)+)(?::443)?")
CADDY_PLAIN = re.compile(r"http://.*|.*:80|:(?!443$)\d+|\(.*|import")


def without_comments(text: str) -> str:
    return re.sub(r"(?m)(^|[ \t])#.*", "", text.replace("\r", ""))


def filled(caddyfile: str, service: Service) -> str:
    def value(match: re.Match[str]) -> str:
        return service.environment.get(match[1], match[2] or "")

    return CADDY_VARIABLE.sub(value, without_comments(caddyfile))


def mounted_caddyfile(service: Service, stack: Stack) -> str:
    for mount in service.mounts:
        if mount.source and mount.path.rstrip("/") in ("/etc/caddy", "/etc/caddy/Caddyfile"):
            file = stack.directory / mount.source
            with contextlib.suppress(Failure):
                return filled(read_text(file / "Caddyfile" if file.is_dir() else file), service)
    return ""


def forwarded_by(caddyfile: str) -> list[tuple[str, str, int]]:
    """Each site's name, with the host and port behind it. Empty if the file does more than that."""
    found, position = [], options.end() if (options := CADDY_GLOBALS.match(caddyfile)) else 0
    while site := CADDY_SITE.match(caddyfile, position):
        hosts = [CADDY_HOST.fullmatch(address) for address in re.findall(r"[^\s,]+", site[1].lower())]
        lines = [CADDY_LINE.fullmatch(" ".join(line.split())) for line in site[2].split("\n") if line.strip()]
        servers = [line for line in lines if line and line["host"]]
        if not all(hosts) or not all(lines) or len(servers) != 1:
            return []
        found += [(host[1], servers[0]["host"], int(servers[0]["port"])) for host in hosts if host]
        position = site.end()
    return found if position == len(caddyfile) else []


def hand_over_routes(service: Service, stack: Stack) -> bool:
    """Whether it is a Caddy that the edge replaces. The services behind it then get its sites as routes."""
    if service.product != "caddy" or service.rest.keys() & {"build", "command", "entrypoint"}:
        return False
    if not any(port.public for port in service.published):
        return False
    sites = [(site, stack.named(host), port) for site, host, port in forwarded_by(mounted_caddyfile(service, stack))]
    for _site, other, _port in sites:
        if not other or not other.app or other is service or PRIVATE.fullmatch(other.product):
            return False
    for site, other, port in sites:
        if other:
            other.sites.append({"host": site, "path": "/", "port": port})
            service.replaced_by = EDGE
            service.remark(f"Left out: the edge has the certificates, and routes {site} to {other.app}.")
    return bool(sites)


def caddy_addresses(caddyfile: str) -> list[str]:
    depth = 0
    addresses: list[str] = []
    for line in filter(None, map(str.strip, caddyfile.split("\n"))):
        if not depth and (line.endswith("{") or not addresses):
            addresses += re.findall(r"[^\s,{]+", line)
        depth += line.count("{") - line.count("}")
    return addresses


def settings_of(service: Service, target: Target) -> dict[str, str]:
    """By path, the files that are mounted, and those that a proxy's Dockerfile copies."""
    found = dict(service.texts)
    context = builds.context_of(service, target.root)
    if context and builds.PROXIES.fullmatch(service.product):
        copied = " ".join(builds.arguments(service, "COPY", "ADD"))
        for file, text in builds.sources(context).items():
            relative = file.relative_to(context)
            if any(re.search(rf"(?<![\w.-]){re.escape(part)}/?\s", copied) for part in relative.parts):
                found[str(relative)] = text
    return found


def cause_of_tls(service: Service, settings: dict[str, str]) -> str:
    for path, text in settings.items():
        # Caddy turns on HTTPS for each site whose address has a host name, and neither http:// nor the port 80.
        has_names = "Caddyfile" in path and not all(map(CADDY_PLAIN.fullmatch, caddy_addresses(filled(text, service))))
        if has_names or TLS_SETTINGS.search(without_comments(text)):
            return f"{path} turns on its own HTTPS"
    if any(port.number in (443, 8443) or port.outer == 443 for port in service.published):
        return "It publishes a usual port of HTTPS"
    return ""


def route_host_names(service: Service, stack: Stack, target: Target) -> None:
    """Gives a proxy that stays a route for each of its sites."""
    names = []
    for path, text in settings_of(service, target).items() if service.entry.get("routes") else ():
        text = re.sub(r"\$\{(\w+)\}", lambda used: service.environment.get(used[1], ""), filled(text, service))
        names += caddy_addresses(text) if "Caddyfile" in path else SERVER_NAMES.findall(text)
    taken = {routes.public_host(route) for each in stack.apps for route in each.entry.get("routes", ())}
    for host in dict.fromkeys(SITE.findall(" ".join(names).lower())):
        if not (unreal := UNREAL.fullmatch(host)) and host not in (*taken, target.domain):
            service.entry["routes"].append({"host": host, "path": "/"})
        elif unreal and unreal[1] not in ("", "www"):
            service.note(WayIn(f"Its site {host} has no public name. Give it one in its settings, and in routes."))


def note_own_tls(service: Service, _stack: Stack, target: Target) -> None:
    if not service.published and not service.entry.get("routes"):
        return
    settings = settings_of(service, target)
    if cause := cause_of_tls(service, settings):
        effect = "The edge has the certificates and sends plain HTTP, so a redirect to HTTPS becomes a loop."
        advice = f"Let it serve plain HTTP for the hosts in its routes, or leave it out with --skip {service.name}."
        service.note(Urgent(f"{cause}. {effect} {advice}"))
    for path, text in settings.items():
        if OWN_SCHEME.search(without_comments(text)):
            advice = "Write $http_x_forwarded_proto, or the application takes visitors' requests for plain HTTP."
            service.note(f"{path} sets X-Forwarded-Proto to $scheme, which is http behind the edge. {advice}")
