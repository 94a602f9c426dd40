# SPDX-License-Identifier: GPL-3.0-or-later
"""Rewrites the variables that name the developer's machine, and notes what still does. Pure."""

from __future__ import annotations

import re

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.mounted_files import named
from corrente.compose import builds, recipes
from corrente.compose.model import Service, Stack, Target
from corrente.compose.routes import DOMAIN, LOCAL_NAME, own_host, public_host
from corrente.yaml_tree import Template

MACHINE = rf"(?:{LOCAL_NAME}|0\.0\.0\.0|\[::1\]|host\.docker\.internal|(?:192\.168|172\.17)(?:\.\d+){{2}})"
ADDRESS = re.compile(
    rf"(?:(?<![\w+])(?P<scheme>[a-z][\w+]*+)://|(?<![\w./-]))(?P<host>{MACHINE})(?::(?P<port>\d{{1,5}}))?(?![\w.-])",
    re.IGNORECASE,
)
SCHEMES = {"http": ("https", 80), "https": ("https", 443), "ws": ("wss", 80), "wss": ("wss", 443)}
# What a variable's name says about its address.
FOR_BROWSERS = re.compile(
    r"(?i)PUBLIC|EXTERNAL|SITE|ORIGIN|CORS|CSRF|REDIRECT|CALLBACK|FRONT|CLIENT_UR|DOMAIN|FQDN|SERVER_?NAME|^URL$"
    r"|(APP|BASE|ROOT|WEB|AUTH|HOME|WEBHOOK)_*UR[LI]|^(VITE|REACT_APP|VUE_APP|GATSBY)_"
)
FOR_CONTAINERS = re.compile(r"(?i)INTERNAL|HEALTH|PRIVATE|(^|_)LOCAL(_|$)")
LISTENS = re.compile(r"(?i)BIND|LISTEN|NO_PROXY|ASPNETCORE_URLS|^HOST(NAME)?$")
OWN_NAME = re.compile(r"(?i)^(?!.*(MAIL|SMTP|LDAP|AUTH0))(.*(DOMAIN(_NAME)?|FQDN|SERVER_?NAME)|(PHX|PUBLIC)_HOST)$")
ALLOWED_HOSTS = re.compile(r"(?i)(ALLOW(ED)?|TRUSTED|VALID|PERMITTED)_*(HOST(NAME)?S?|DOMAINS)$|HOST_?WHITELIST")
# Ansible templates a rewritten value, so it may have nothing that Jinja or a reference would read.
IS_INERT = re.compile(r"[^{}$\\\n]*")


def visited_at(service: Service) -> list[str]:
    """The host names of its routes, or else those of the proxies before it."""
    routes = service.entry.get("routes") or []
    if not routes:
        routes = [route for caller, _call in service.called for route in caller.entry.get("routes", ())]
    return list(dict.fromkeys(map(public_host, routes)))


def is_for_browsers(name: str) -> bool:
    return bool(FOR_BROWSERS.search(name)) and not FOR_CONTAINERS.search(name)


def host_in_place_of(address: re.Match[str], name: str, service: Service, stack: Stack) -> str:
    """Empty if no route takes the place of the address."""
    host, scheme = address["host"].lower(), (address["scheme"] or "").lower()
    if FOR_CONTAINERS.search(name) or not re.fullmatch(rf"{LOCAL_NAME}|0\.0\.0\.0|\[::1\]", host):
        return ""
    if not scheme and not address["port"]:
        is_own_name = OWN_NAME.search(name) and address[0] == address.string
        is_parent = any(each.endswith(f".{host}") for each in stack.renamed_hosts)
        usual = DOMAIN if is_parent else "".join(visited_at(service)[:1])
        return stack.renamed_hosts.get(host, usual) if is_own_name else ""
    if scheme not in SCHEMES and (scheme or not is_for_browsers(name)):
        return ""
    port = int(address["port"] or SCHEMES[scheme][1])
    # The port on which it listens may be meant for the container itself.
    if port == service.entry.get("port") and not is_for_browsers(name):
        return ""
    other = stack.published_at(port)
    if other and other.entry.get("routes") and (other.entry["port"], port) in [each[:2] for each in other.published]:
        return public_host(other.entry["routes"][0])
    for routed in (each for each in stack.apps if not other and port in each.local_ports and each.entry.get("routes")):
        return public_host(routed.entry["routes"][0])
    is_proxy = not other.app if other else port in (80, 443)
    return stack.renamed_hosts.get(host, "") if is_proxy else ""


def with_public_hosts(name: str, value: str, service: Service, stack: Stack) -> str:
    def replaced(address: re.Match[str]) -> str:
        host = host_in_place_of(address, name, service, stack)
        if host and address["scheme"]:
            return f"{SCHEMES[address['scheme'].lower()][0]}://{host}"
        return host or address[0]

    return ADDRESS.sub(replaced, value)


def with_allowed_hosts(value: str, hosts: list[str], service: Service) -> str:
    """The list keeps its form: JSON, or names between commas, semicolons or spaces."""
    if match := re.fullmatch(r"(\[.*(['\"]))\s*\]", value):
        return match[1] + "".join(f", {match[2]}{host}{match[2]}" for host in hosts) + "]"
    if separator := re.search(r"[,;] ?| ", value.strip()):
        return separator[0].join([value.strip(" ,;"), *hosts])
    # One name does not tell the separator. Only a health check still needs the old name.
    if ADDRESS.fullmatch(value) and "health" not in service.entry:
        return ",".join(hosts)
    return ",".join([value, *hosts])


def allowed_hosts(name: str, value: str, service: Service, is_fixed: bool) -> str:
    listed = re.findall(r"[\w.*-]+", value)
    missing = [host for host in visited_at(service) if host not in listed]
    if not listed or "*" in listed:
        return value
    if not missing:
        if not visited_at(service):
            service.remark(f"{name} limits the host names that it accepts. If it gets a route, add the route's host.")
        return value
    if is_fixed:
        service.note(f"{name} is not changed. Add {', '.join(missing)} to it, or visitors get the status 400.")
        return value
    new = with_allowed_hosts(value, missing, service)
    service.remark(f"{name} lacked the site's name, and is now: {new}")
    return Template(new)


def names_machine(name: str, value: str) -> bool:
    """An address on which a program listens is the same in any container."""
    for address in ADDRESS.finditer(value):
        is_any_address = address["host"] == "0.0.0.0" and not is_for_browsers(name)  # noqa: S104
        if not is_any_address and (not LISTENS.search(name) or is_for_browsers(name)):
            return True
    return False


def advice_for(value: str, service: Service, stack: Stack) -> str:
    for other in published_in(value, service, stack).values():
        if not other.entry.get("routes"):
            option = f", or import with --to-platform {other.name}" if other.product == "minio" else ""
            route = f'`port` and `routes: [{{host: "{own_host(other)}"}}]`'
            return f"For browsers, {other.app} needs {route}, and this then takes https://{own_host(other)}{option}."
    return f"Browsers need a public name, such as {DOMAIN}. In a container, localhost is that container."


def public_value(name: str, value: str, service: Service, stack: Stack, label: str = "") -> str:
    """A Template if it is rewritten. A secret stays as it is. ``label`` is what the notes call the variable."""
    label = label or name
    is_fixed = stack.is_secret(name, value) or not IS_INERT.fullmatch(value)
    if ALLOWED_HOSTS.search(name) and not re.search(r"(?i)MAIL|CORS|SIGNUP|OAUTH", name) and "://" not in value:
        return allowed_hosts(label, value, service, is_fixed)
    if not names_machine(name, value):
        return value
    new = value if is_fixed else with_public_hosts(name, value, service, stack)
    if new != value:
        service.remark(f"{label} named this machine, and is now: {new}")
    if names_machine(name, new):
        # A list of origins that has the site's name does its work. A database gets its clients' env file.
        is_harmless = (new != value and re.search("(?i)CORS|ORIGIN", name)) or recipes.recipe_of(service)
        say = service.remark if is_harmless else service.note
        say(f"{label} still names this machine. {advice_for(new, service, stack)}")
    return value if new == value else Template(new)


def published_in(text: str, service: Service, stack: Stack) -> dict[str, Service]:
    """Only a URL with another application's published port is surely an address of the host."""
    found = {}
    for address in ADDRESS.finditer(text):
        other = stack.published_at(int(address["port"])) if address["port"] and address["scheme"] else None
        is_own_port = int(address["port"] or 0) in (service.entry.get("port"), *builds.exposed(service))
        if other and other is not service and other.app and not is_own_port:
            found[f"{address['host']}:{address['port']}"] = other
    return found


def note_texts(service: Service, stack: Stack, _target: Target) -> None:
    """Commands, files and source code are never rewritten."""
    places: dict[str, list[str]] = {}
    for place, text in (service.texts | service.code).items():
        for address in published_in(text, service, stack):
            places.setdefault(address, []).append(place)
    for address, found in places.items():
        service.note(f"{address} is not rewritten in {named(found)}. Change it there, unless a variable overrides it.")
