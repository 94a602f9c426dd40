# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the settings of proxies: their host names, and their own TLS, which would redirect the edge for ever."""

from __future__ import annotations

import contextlib
import itertools
import re

from corrente.compose import builds, mounts, routes
from corrente.compose.model import Route, Service, Stack, Target, Urgent, WayIn
from corrente.compose.network import PRIVATE
from corrente.errors import Failure
from corrente.user_text import read_text
from corrente.yaml_tree import Template

EDGE = "the edge"
TLS_SETTINGS = re.compile(
    r"\blisten\s[^;\n]*\bssl\b|\b(return\s+30\d|rewrite\s+\S+)\s+['\"]?https://\$(host|server_name|http_host)"
    r"|\bSSLEngine\s+on|\bredirect\s+scheme\s+https|\bbind\s.*\bssl\b"
)
SERVER_NAMES = re.compile(r"\b(?:server_name|ServerName|ServerAlias)\s+([^;\n]+)")
SITE = re.compile(r"(?<![^\s,/])((?:\*\.)?(?:[\w-]+\.)+[a-z]{2,})(?![^\s,:/])")
# Names for which the edge gets no certificate by itself, with the label before them.
UNREAL = re.compile(r"(.*?)\.?((?<=\*\.).*|example\.com|your-?domain\.\w+|localhost|[\w-]+\.(local|test|lan|internal))")
OWN_SCHEME = re.compile(r"(?i)X-Forwarded-Proto[ \t]+\$scheme")
# In a Caddyfile: a variable with its default, and a site that only passes requests on.
CADDY_VARIABLE = re.compile(r"\{\$(\w+)(?::([^}]*))?\}")
CADDY_GLOBALS = re.compile(r"\s*\{\s*(email \S+\s*)?\}")
CADDY_SITE = re.compile(r"\s*([^{}\n]+?)\s*\{([^{}]*)\}\s*")
CADDY_HANDLE = re.compile(r"\b(handle(?:_path)?)((?: +/\S*)?) *\{\s*reverse_proxy( +\S+)\s*\}")
CADDY_LINE = re.compile(
    r"encode .*|log|tls \S+|(?P<word>reverse_proxy|handle|handle_path) (?:(?P<path>/[\w./-]*)(?P<star>\*?) )?"
    r"(?:http://)?(?P<host>[\w.-]+):(?P<port>\d+)"
)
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


def forwarded_by(caddyfile: str) -> list[tuple[str, Route]]:
    """Each server's host name, with a route to it. Empty if the file does more than that."""
    caddyfile = CADDY_HANDLE.sub(r"\1\2\3", caddyfile)
    found, position = [], options.end() if (options := CADDY_GLOBALS.match(caddyfile)) else 0
    while site := CADDY_SITE.match(caddyfile, position):
        hosts = [CADDY_HOST.fullmatch(address) for address in re.findall(r"[^\s,]+", site[1].lower())]
        lines = [CADDY_LINE.fullmatch(" ".join(line.split())) for line in site[2].split("\n") if line.strip()]
        servers = [line for line in lines if line and line["host"]]
        if not all(hosts) or not all(lines) or not servers:
            return []
        for host, line in itertools.product(filter(None, hosts), servers):
            flags = {"exact": line["path"] and not line["star"], "strip": line["word"] == "handle_path"}
            route = {"host": host[1], "path": line["path"] or "/", "port": int(line["port"])}
            found.append((line["host"], route | {name: True for name in flags if flags[name]}))
        position = site.end()
    return found if position == len(caddyfile) else []


def hand_over_routes(service: Service, stack: Stack) -> bool:
    """Whether it is a Caddy that the edge replaces. The services behind it then get its sites as routes."""
    if service.product != "caddy" or service.rest.keys() & {"build", "command", "entrypoint"}:
        return False
    if not any(port.public for port in service.published):
        return False
    sites = [(stack.named(host) or service, route) for host, route in forwarded_by(mounted_caddyfile(service, stack))]
    if any(other is service or not other.app or PRIVATE.fullmatch(other.product) for other, _route in sites):
        return False
    for other, route in sites:
        other.sites.append(route)
        service.replaced_by = EDGE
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
    built_in = builds.own_sources(service, target.root) if builds.PROXIES.fullmatch(service.product) else ()
    # An earlier stage may have copied everything.
    copied = " ".join(builds.arguments(service, "COPY", "ADD"))
    names = {word.strip("/").rpartition("/")[2] for word in copied.split()}
    return service.texts | {name: text for name, text in built_in if names.intersection(name.split("/"))}


def cause_of_tls(service: Service, settings: dict[str, str]) -> str:
    for path, text in settings.items():
        # Caddy turns on HTTPS for each site whose address has a host name, and neither http:// nor the port 80.
        has_names = "Caddyfile" in path and not all(map(CADDY_PLAIN.fullmatch, caddy_addresses(filled(text, service))))
        if has_names or TLS_SETTINGS.search(without_comments(text)):
            return f"{path} turns on its own HTTPS"
    is_read = any(re.search(r"\b(listen|reverse_proxy)\s", text) for text in settings.values())
    if not is_read and any(port.number in (443, 8443) or port.outer == 443 for port in service.published):
        return "It publishes a usual port of HTTPS"
    return ""


def route_host_names(service: Service, stack: Stack, target: Target) -> None:
    """Gives a proxy that stays a route for each of its sites."""
    names: list[str] = []
    for path, text in settings_of(service, target).items() if service.entry.get("routes") else ():
        text = re.sub(r"\$\{(\w+)\}", lambda used: service.environment.get(used[1], ""), filled(text, service))
        names += caddy_addresses(text) if "Caddyfile" in path else SERVER_NAMES.findall(text)
    taken = {routes.public_host(route) for each in stack.apps for route in each.entry.get("routes", ())}
    for host in dict.fromkeys(SITE.findall(" ".join(names).lower())):
        is_of_the_project = f".{host}".endswith(f".{target.domain}") and "*" not in host
        unreal = None if is_of_the_project else UNREAL.fullmatch(host)
        if not unreal and host not in (*taken, target.domain):
            service.entry["routes"].append({"host": host, "path": "/"})
        elif unreal and unreal[1] not in ("", "www"):
            service.note(WayIn(f"Its site {host} needs a public name with a certificate. Then add it to routes."))


def note_own_tls(service: Service, _stack: Stack, target: Target) -> None:
    if (service.published or service.sites) and (cause := cause_of_tls(service, settings_of(service, target))):
        effect = "The edge has the certificates and sends plain HTTP, so a redirect to HTTPS becomes a loop."
        advice = f"Let it serve plain HTTP for the hosts in its routes, or leave it out with --skip {service.name}."
        service.note(Urgent(f"{cause}. {effect} {advice}"))


def pass_scheme_on(service: Service, stack: Stack, target: Target) -> None:
    """Behind the edge nginx's $scheme is http, so its settings are mounted with the edge's header in its place."""
    for path, text in settings_of(service, target).items():
        if not (found := OWN_SCHEME.search(without_comments(text))):
            continue
        old, new, place = found[0], found[0].replace("$scheme", "$http_x_forwarded_proto"), path
        context = builds.context_of(service, target.root)
        # The copy of a file that the build edits would undo that.
        if service.copied and context and not re.search(r"\b(sed|envsubst)\b", service.dockerfile):
            for place in [each for each, name in service.copied.files.items() if name == path]:
                mounts.add_file(context / path, place, service, stack, target)
        if isinstance(content := service.entry.get("files", {}).get(place), Template):
            service.put("files", place, Template(f"{content.removesuffix(' }}')} | replace('{old}', '{new}') }}}}"))
            service.remark(f"{place} is mounted with `{new}`.")
        else:
            service.note(f"{path} has `{old}`, which is http behind the edge. Write `{new}`.")
