# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and checks the answers to `init`. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import ipaddress
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import RESERVED
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images, layout

LABEL = r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"
DOMAIN = rf"({LABEL}\.)+[a-z]([a-z0-9-]{{0,61}}[a-z0-9])?"
NAME = (r"(?=.{1,32}$)[a-z][a-z0-9]*(-[a-z0-9]+)*", "at most 32 small letters, digits and hyphens, beginning with a letter")
# Patterns and their descriptions. None of them lets through a character that YAML, Jinja or a shell would interpret.
TEXTS = {
    "name": NAME,
    "environment": NAME,
    "app": NAME,
    "domain": (DOMAIN, "a fully qualified host name in small letters, such as shop.example.org"),
    "user": (r"(?!root$)([a-z_][a-z0-9_.-]{0,31})?", "a user other than root who may use sudo, or nothing for the user in your SSH configuration"),
    "push_to": (f"({images.PUSH_TO.pattern})?", "a registry and a path, such as ghcr.io/team, or nothing"),
    "age_recipient": (r"(age1[a-z0-9]{58})?", "a public key from age-keygen, or nothing"),
    "collection_url": (r"(https|ssh|git\+file)://[\w@.:/~-]+|git@[\w.:/~-]+", "a Git URL without a password"),
    "collection_version": (r"\w[\w./-]*", "a tag, a branch or a commit"),
    "secret_store": (r"vault|sops", "vault or sops"),
    "architecture": (r"amd64|arm64", "amd64 or arm64"),
}


@dataclasses.dataclass(frozen=True)
class Answers:
    """The options of the role init, without their prefix."""

    name: str
    environment: str
    app: str
    domain: str
    user: str
    push_to: str
    age_recipient: str
    collection_url: str
    collection_version: str
    secret_store: str
    architecture: str
    profile: str
    hosts: list[str]
    services: list[str]
    operations_networks: list[str]
    vip: str
    image: str
    port: int
    sources: dict[str, str]


class Refused(Exception):
    """Its arguments are the problems, a sentence each."""


def words(value: t.Any) -> list[str]:
    """A list, or a text with commas or spaces, as a prompt or -e gives it."""
    return [str(item) for item in value] if isinstance(value, list) else re.findall(r"[^,\s]+", str(value or ""))


def is_address(text: str) -> bool:
    try:
        address = ipaddress.IPv4Address(text)
    except ValueError:
        return False
    return not (address.is_unspecified or address.is_multicast)


def is_network(text: str) -> bool:
    try:
        ipaddress.IPv4Network(text)
    except ValueError:
        return False
    return True


def read(given: t.Mapping[str, t.Any], taken: t.Container[str] = ()) -> Answers:
    """``taken`` has the names of the collection's tiers. Raises Refused with all problems at once."""
    problems: list[str] = []

    def demand(holds: object, key: str, accepted: str) -> None:
        if not holds:
            hidden = key == "collection_url" or str(given[key]).upper().startswith("AGE-SECRET")
            problems.append(f"init_{key} is {'not accepted' if hidden else repr(given[key])}. Accepted is {accepted}.")

    texts = {key: "" if given[key] is None else str(given[key]).strip() for key in (*TEXTS, "profile", "vip", "image", "port")}
    for key, (pattern, accepted) in TEXTS.items():
        demand(re.fullmatch(pattern, texts[key], re.ASCII), key, accepted)
    demand(texts["app"] not in taken and texts["app"] not in (*RESERVED, *images.DEFAULT_SOURCES), "app", "a name that the platform does not use itself")
    demand(texts["secret_store"] != "sops" or texts["age_recipient"], "age_recipient", "a public key from age-keygen, which SOPS encrypts to")
    demand(re.fullmatch("[0-9]{1,5}", texts["port"]) and 0 < int(texts["port"]) < 65536, "port", "a number from 1 to 65535")
    demand(images.is_source(texts["image"]), "image", images.SOURCE_FORMS)
    sources = given["sources"]
    demand(not images.source_problems(sources, "init_sources"), "sources", f"a dictionary of image names, each with {images.SOURCE_FORMS}")

    hosts, services, networks = (words(given[key]) for key in ("hosts", "services", "operations_networks"))
    named = all(is_address(host) or re.fullmatch(rf"(?=.*[a-z]){LABEL}(\.{LABEL})*", host) for host in hosts)
    demand(hosts and named and len(set(hosts)) == len(hosts), "hosts", "one or more different IPv4 addresses or DNS names, separated by commas")
    reaching = "one or more IPv4 addresses or networks, such as 192.0.2.0/24, among them that of this controller"
    demand(networks and all(map(is_network, networks)), "operations_networks", reaching)
    demand(set(services) <= set(layout.SERVICES), "services", f"any of {', '.join(layout.SERVICES)}")
    profile = texts["profile"] or layout.profile_for(len(hosts))
    demand(profile in layout.PROFILES, "profile", f"one of {', '.join(layout.PROFILES)}, or nothing to choose by the number of hosts")
    if hosts and profile in layout.PROFILES:
        least, most = layout.host_range(profile, services)
        demand(least <= len(hosts) <= most, "hosts", f"a list of {least}{'' if least == most else ' or more'} for the profile {profile} and these services")
        demand(profile != "one_host" or "minio" not in services, "services", "a list without minio, which needs three hosts")
        usable = is_address(texts["vip"]) and texts["vip"] not in hosts
        demand(usable or (profile == "one_host" and not texts["vip"]), "vip", "a free IPv4 address in the network of the hosts")
    if problems:
        raise Refused(*problems)
    networks = [str(ipaddress.IPv4Network(network)) for network in networks]
    port = int(texts.pop("port"))
    services = [name for name in layout.SERVICES if name in services]
    return Answers(**{**texts, "profile": profile}, hosts=hosts, services=services, operations_networks=networks, port=port, sources=dict(sources))
