# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads single answers to `init` as people type them. Each function raises ValueError with what is accepted. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import ipaddress
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import shared_defaults
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images, layout

LABEL = r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"
DOMAIN = rf"({LABEL}\.)+[a-z]([a-z0-9-]{{0,61}}[a-z0-9])?"
USER = r"[A-Za-z_][A-Za-z0-9_.-]{0,31}"
LOGIN = re.compile(rf"(?:ssh://)?(?:(?P<user>{USER})@)?(?P<host>[A-Za-z0-9.-]+?)\.?(?::(?P<port>[0-9]{{1,5}}))?/?")
SERVICE_NAMES = {"postgres": "postgresql", "pg": "postgresql", "pgsql": "postgresql", "psql": "postgresql", "mongo": "mongodb", "s3": "minio"}
BUCKET_URL = re.compile(
    rf"(?:s3:)?(?P<scheme>https?://)?(?P<host>{LABEL}(\.{LABEL})*(:(?P<port>[0-9]{{1,5}}))?)(?P<path>(/\w[\w.-]*)+)/?",
    re.ASCII | re.IGNORECASE,
)
CONTAINER_POOL = ipaddress.IPv4Network(shared_defaults()["platform_container_networks"])


@dataclasses.dataclass(frozen=True)
class Login:
    """An empty ``user`` and the ``port`` 0 are left to the SSH configuration."""

    host: str
    user: str = ""
    port: int = 0


def words(value: t.Any) -> list[str]:
    """A text with commas or spaces, as a prompt or -e gives it, or a list of such texts."""
    items = value if isinstance(value, list) else [value or ""]
    return [word for item in items for word in re.findall(r"[^,\s]+", str(item))]


def is_address(text: str) -> bool:
    try:
        address = ipaddress.IPv4Address(text)
    except ValueError:
        return False
    return not (address.is_unspecified or address.is_multicast)


def is_usable(address: str) -> bool:
    """Whether hosts and containers can reach a host at this address."""
    return is_address(address) and not ipaddress.IPv4Address(address).is_loopback and ipaddress.IPv4Address(address) not in CONTAINER_POOL


def logins(value: t.Any) -> list[Login]:
    found = []
    for word in words(value):
        match = LOGIN.fullmatch(word)
        host = match["host"].lower() if match else ""
        if not match or not (is_address(host) or re.fullmatch(rf"(?=.*[a-z]){LABEL}(\.{LABEL})*", host)) or not 0 < int(match["port"] or 22) < 65536:
            raise ValueError(f"[user@]host[:port] with an IPv4 address or a DNS name, which {word!r} is not")
        found.append(Login(host, match["user"] or "", int(match["port"] or 0)))
    if not found or len({(login.host, login.port) for login in found}) < len(found):
        raise ValueError("one or more different hosts, such as root@203.0.113.5, separated by commas")
    if len({login.user for login in found} - {""}) > 1:
        raise ValueError("the same user on all hosts")
    return found


def domain(value: t.Any) -> str:
    name = re.sub(r"^https?://|\.?/?$", "", str(value or "").strip().lower())
    if is_address(name):
        raise ValueError("a DNS name that points at this address, such as shop.example.org, since certificates are issued for names")
    try:
        name = name.encode("idna").decode()
    except UnicodeError:
        name = ""
    if len(name) > 253 or not re.fullmatch(DOMAIN, name):
        raise ValueError("a fully qualified host name without a port or a path, such as shop.example.org")
    return name


def port(value: t.Any) -> int:
    """Of Compose's `80:8000` the container's port counts."""
    match = re.fullmatch(r"(?:[0-9]{0,5}:)?([0-9]{1,5})(?:/tcp)?", str(value).strip())
    if not match or not 0 < int(match[1]) < 65536:
        raise ValueError("the number of the port on which the image listens, from 1 to 65535")
    return int(match[1])


def image(value: t.Any) -> str:
    source = str(value or "").strip()
    if source == "." or source.startswith(("./", "../")):
        source = f"build:{source}"
    if images.is_source(source):
        return source
    name, slash, last = source.rpartition("/")
    last, colon, tag = last.partition(":")
    small = f"{name}{slash}{last}".lower() + colon + tag
    if images.is_source(small):
        raise ValueError(f"{small}, since the name of an image has no capitals")
    raise ValueError(images.SOURCE_FORMS)


def services(value: t.Any) -> list[str]:
    named = {SERVICE_NAMES.get(word.lower(), word.lower()) for word in words(value)}
    if named == {"none"}:
        return []
    if not named <= layout.SERVICES.keys():
        raise ValueError(f"none, or any of {', '.join(layout.SERVICES)}")
    return [name for name in layout.SERVICES if name in named]


def networks(value: t.Any) -> list[str]:
    """`192.0.2.200/24`, as `ip address` prints it, stands for that one address."""
    found = []
    for word in words(value):
        try:
            interface = ipaddress.IPv4Interface(word)
        except ValueError:
            raise ValueError("IPv4 addresses or networks, such as 192.0.2.0/24, or nothing") from None
        network = interface.network if interface.ip == interface.network.network_address else ipaddress.IPv4Network(interface.ip)
        if network.overlaps(CONTAINER_POOL):
            raise ValueError(
                f"nothing, since the controller needs only SSH, or networks that may reach the databases and leave the containers' {CONTAINER_POOL} free"
            )
        found.append(str(network))
    return found


def bucket_url(value: t.Any) -> str:
    """Empty for none. A URL without a scheme gets https."""
    text = str(value or "").strip()
    if text.lower() in ("", "none", "no"):
        return ""
    match = BUCKET_URL.fullmatch(text)
    if not match or not (match["scheme"] or "." in match["host"]) or not 0 < int(match["port"] or 443) < 65536:
        raise ValueError("an S3 endpoint and a bucket without keys, such as https://s3.example.org/bucket, or nothing")
    return f"{match['scheme'] or 'https://'}{match['host']}".lower() + match["path"]
