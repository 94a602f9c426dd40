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

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.misfits import RESERVED
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images, layout, typed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.extras import EXTRAS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.names import LOCAL_ENDINGS

NAME = (r"(?=.{1,32}$)[a-z][a-z0-9]*(-[a-z0-9]+)*", "at most 32 small letters, digits and hyphens, beginning with a letter")
# Patterns and their descriptions. None of them lets through a character that YAML, Jinja or a shell would interpret.
TEXTS = {
    "name": NAME,
    "environment": NAME,
    "app": NAME,
    "user": (f"({typed.USER})?", "the name of a user, or nothing for the user in init_hosts or in your SSH configuration"),
    "push_to": (f"({images.PUSH_TO.pattern})?", "a registry and a path, such as ghcr.io/team, or nothing"),
    "age_recipient": (r"(age1[a-z0-9]{58})?", "a public key from age-keygen, or nothing"),
    "collection_url": (r"(https|ssh|git\+file)://[\w@.:/~-]+|git@[\w.:/~-]+", "a Git URL without a password"),
    "collection_version": (r"\w[\w./-]*", "a tag, a branch or a commit"),
    "secret_store": (r"vault|sops", "vault or sops"),
    "architecture": (r"(amd64|arm64)?", "amd64 or arm64, or nothing for that of the hosts"),
    "profile": (f"({'|'.join(layout.PROFILES)})?", f"one of {', '.join(layout.PROFILES)}, or nothing to choose by the number of hosts"),
    "acme_directory": (r"(none|https://[\w.:/~-]+)?", "the https URL of an ACME directory, none, or nothing for Let's Encrypt"),
    "acme_email": (r"([\w.+-]+@[\w.-]+)?", "an e-mail address, or nothing"),
    "acme_ca_path": (r"(/[\w@+./ -]+)?", "the absolute path of a file with certificates, or nothing"),
    "inspect_hosts": (r"(?i)(auto|true|false|yes|no)?", "true, false or auto"),
    "minimal": (r"(?i)(true|false|yes|no)?", "true or false"),
    "alert_chat": (r"(https://[!-z|~]+)?", "the https URL of a chat's incoming webhook, or nothing"),
    "backup_region": (r"[\w-]*", "a region, such as eu-central-1, or nothing"),
}
READERS: dict[str, t.Callable[[t.Any], t.Any]] = {
    "hosts": typed.logins,
    "domain": typed.domain,
    "image": typed.image,
    "port": typed.port,
    "services": typed.services,
    "operations_networks": typed.networks,
    "backup_url": typed.bucket_url,
}
BACKUP_KEYS = ("backup_access_key", "backup_secret_key")
# `corrente init` passes these on as PLATFORM_<KEY> in the environment.
SECRETS = (*BACKUP_KEYS, "alert_chat")
LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory"
# No public authority issues for these: RFC 2606, 6761, 6762 and 8375.
PRIVATE_DOMAIN = re.compile(rf"(^|\.)(test|example|{LOCAL_ENDINGS}|example\.(com|net|org))$")
NEW_USER = "deploy"
SHORTEST_BUCKET = 3
USUAL_PREFIX = 24


@dataclasses.dataclass(frozen=True)
class Answers:
    """The options of the role init, without their prefix. ``user`` is who deploys; with ``from_root`` init creates that user."""

    name: str
    environment: str
    app: str
    domain: str
    user: str
    from_root: bool
    inspect_hosts: bool
    push_to: str
    age_recipient: str
    collection_url: str
    collection_version: str
    secret_store: str
    architecture: str
    profile: str
    acme_directory: str
    acme_email: str
    acme_ca_path: str
    hosts: list[typed.Login]
    services: list[str]
    operations_networks: list[str]
    vip: str
    image: str
    port: int
    sources: dict[str, str]
    backup_url: str
    backup_region: str
    extras: list[str]
    backup_access_key: str = dataclasses.field(repr=False)
    backup_secret_key: str = dataclasses.field(repr=False)
    alert_chat: str = dataclasses.field(repr=False)
    # Not answers: they follow from the hosts' facts.
    with_backups: bool = True
    with_monitoring: bool = True
    closes_root: bool = True
    # Empty for the default.
    mongodb_version: str = ""


class InitError(Exception):
    """Its arguments are the problems, a sentence each."""


class Reading:
    """The answers that could be read, and the problems of the others."""

    def __init__(self, given: t.Mapping[str, t.Any]) -> None:
        self.given = given
        self.values: dict[str, t.Any] = {}
        self.problems: list[str] = []
        for key, (pattern, accepted) in TEXTS.items():
            self.values[key] = self.text(key)
            self.demand(re.fullmatch(pattern, self.values[key], re.ASCII), key, accepted)
        for key, reader in READERS.items():
            try:
                self.values[key] = reader(given.get(key))
            except ValueError as error:
                self.demand(False, key, str(error))

    def text(self, key: str) -> str:
        return "" if self.given.get(key) is None else str(self.given[key]).strip()

    def demand(self, holds: object, key: str, accepted: str) -> None:
        if not holds:
            value = self.given.get(key, "")
            hidden = key in ("collection_url", *SECRETS) or str(value).upper().startswith("AGE-SECRET")
            # A URL can have keys before its host or in its query.
            hidden = hidden or (key == "backup_url" and bool(re.search("[@?]", str(value))))
            self.problems.append(f"init_{key} is {'not accepted' if hidden else repr(value)}. Accepted is {accepted}.")


def read_login(reading: Reading) -> None:
    values = reading.values
    written = next((login.user for login in values["hosts"] if login.user), "")
    named = {written, values["user"]} - {"", "root"}
    reading.demand(len(named) < 2, "user", f"nothing, or {written} as in init_hosts")
    values["from_root"] = "root" in (written, values["user"])
    values["user"] = min(named, default=NEW_USER if values["from_root"] else "")
    if values["inspect_hosts"].lower() in ("", "auto"):
        # Answers for earlier releases always name the operators' networks, and contacted no host.
        values["inspect_hosts"] = values["from_root"] or not typed.words(reading.given["operations_networks"])
    else:
        values["inspect_hosts"] = boolean(values["inspect_hosts"], strict=False)
    reading.demand(values["inspect_hosts"] or not values["from_root"], "inspect_hosts", "true, since init has to create a user in place of root")
    if not values["inspect_hosts"]:
        addresses = [login.host for login in values["hosts"]]
        usable = all(typed.is_usable(host) or not typed.is_address(host) for host in addresses) and len(set(addresses)) == len(addresses)
        reading.demand(usable, "hosts", f"a different address for each host, outside the loopback and {typed.CONTAINER_POOL}, or init_inspect_hosts: true")


def taken_addresses(values: t.Mapping[str, t.Any]) -> dict[str, str]:
    """The addresses that other answers name, and what each is."""
    taken = {}
    for network in map(ipaddress.IPv4Network, values.get("operations_networks", ())):
        if network.num_addresses == 1:
            taken[str(network.network_address)] = "an operator's address in init_operations_networks"
        # A smaller one may be a range of machines in a larger network.
        elif network.prefixlen <= USUAL_PREFIX:
            taken[str(network.network_address)] = f"the address of the network {network}"
            taken[str(network.broadcast_address)] = f"the broadcast address of {network}"
    for key in ("backup_url", "acme_directory", "push_to"):
        if server := re.match(r"(?:\w+://)?([0-9.]+)[:/]", values.get(key, "")):
            taken[server[1]] = f"the server in init_{key}"
    return taken | {login.host: "a host in init_hosts" for login in values["hosts"]}


def read_layout(reading: Reading) -> None:
    values = reading.values
    hosts, services, vip = values["hosts"], values["services"], values["vip"]
    profile = values["profile"] = values["profile"] or layout.profile_for(len(hosts), services)
    if profile in layout.PROFILES:
        least, most = layout.host_range(profile, services)
        count = str(least) if least == most else f"{least} or more"
        reading.demand(least <= len(hosts) <= most, "hosts", f"a list of {count} for the profile {profile} and these services, or another init_profile")
    reading.demand("minio" not in services or len(values["app"]) >= SHORTEST_BUCKET, "app", "a name of three characters or more, since it names a bucket")
    accepted = "a free IPv4 address in the network of the hosts"
    reading.demand(typed.is_usable(vip) or (not vip and profile != "production"), "vip", accepted)
    if typed.is_usable(vip) and (owner := taken_addresses(values).get(vip)):
        reading.demand(False, "vip", f"{accepted}, and this is {owner}")


def read_backup_keys(reading: Reading) -> None:
    for key in BACKUP_KEYS:
        value = reading.values[key] = reading.text(key)
        if not reading.values.get("backup_url"):
            continue
        if not value:
            reading.problems.append(f"init_{key} is missing, and init_backup_url needs it. Set PLATFORM_{key.upper()}.")
        # Ansible would take a brace for the start of a template.
        reading.demand(re.fullmatch(r"[!-z|~]*", value), key, "a key of ASCII characters without spaces and braces")


def read_extras(reading: Reading) -> None:
    """A project that is not minimal has all of them."""
    values, named = reading.values, typed.words(reading.given.get("extras"))
    reading.demand(set(named) <= set(EXTRAS), "extras", f"any of {', '.join(EXTRAS)}, or nothing")
    is_minimal = boolean(values.pop("minimal"), strict=False)
    values["extras"] = [name for name in EXTRAS if name in named or not is_minimal]


def read(given: t.Mapping[str, t.Any], taken: t.Container[str] = ()) -> Answers:
    """``taken`` has the names of the collection's tiers. Raises InitError with all problems at once."""
    reading = Reading(given)
    values, demand = reading.values, reading.demand
    values.update(vip=reading.text("vip"), sources=given["sources"])
    demand(values["app"] not in taken and values["app"] not in (*RESERVED, *images.DEFAULT_SOURCES), "app", "a name that the platform does not use itself")
    demand(values["secret_store"] != "sops" or values["age_recipient"], "age_recipient", "a public key from age-keygen, which SOPS encrypts to")
    demand(not images.source_problems(values["sources"], "init_sources"), "sources", f"a dictionary of image names, each with {images.SOURCE_FORMS}")
    read_backup_keys(reading)
    read_extras(reading)
    if "hosts" in values:
        read_login(reading)
        if "services" in values:
            read_layout(reading)
    if reading.problems:
        raise InitError(*reading.problems)
    if values["acme_directory"] == "none":
        values["acme_directory"] = ""
    elif not values["acme_directory"] and not PRIVATE_DOMAIN.search(values["domain"]):
        values["acme_directory"] = LETS_ENCRYPT
    return Answers(**values)
