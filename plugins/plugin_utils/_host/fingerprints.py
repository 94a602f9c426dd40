# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fingerprints of all that decides what a role puts on a host: the collection's files, the variables that the role names, and the certificates.

Private to this collection.
"""

from __future__ import annotations

import functools
import hashlib
import hmac
import json
import os
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._host.converged import SYSTEM
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.leftovers import leftovers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.render import list_tree
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import load_role, read_yaml
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Groups, on_host, rolled
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import COLLECTION, ROLES

# The roles that every managed host has.
SYSTEM_ROLES = ("host", "docker", "prometheus", "healing", "logstore")
NAME = re.compile(r"[A-Za-z_]\w+")
# What Python reads of the variables, and so no role names.
ALWAYS = ("platform_address", "platform_zone", "platform_domain", "platform_root", "platform_registry")
ACCOUNTS = ("platform_apps", "platform_app_secret", "platform_logins", "platform_other_logins")
# Paths on the controller, which differ from one AWX job to the next, and what the certificates' own fingerprint covers.
NEVER = ("platform_pki_dir", "platform_verified_backup", "platform_ca_certificate", "platform_leaf_certificate", "platform_leaf_key")
# Stands for a value that nobody can tell before the run. A part that names such a variable is never skipped.
UNKNOWN = object()


def digest_of_files(paths: t.Iterable[str]) -> str:
    digest = hashlib.sha256()
    for path in paths:
        for name in list_tree(path) if os.path.isdir(path) else [""] if os.path.isfile(path) else []:
            with open(os.path.join(path, name) if name else path, "rb") as stream:
                digest.update(f"{name}\0".encode() + hashlib.file_digest(stream, "sha256").digest())
    return digest.hexdigest()


@functools.cache
def names_used(role: str) -> frozenset[str]:
    """The role's options and every word of its files, with those of its dependencies and of the shared private variables that it uses."""
    path = os.path.join(ROLES, role)
    loaded = load_role(path)
    names = set(loaded.options).union(*(names_used(other) for other in loaded.dependencies if other != "platform"))
    for name in list_tree(path):
        if name.startswith(("tasks/", "templates/", "vars/", "defaults/")):
            with open(os.path.join(path, name), encoding="utf-8") as stream:
                # An option's default is in its resolved value.
                lines = [line for line in stream if not (name.startswith("defaults/") and line.partition(":")[0] in loaded.options)]
            names.update(NAME.findall("".join(lines)))
    shared = {name: str(value) for name, value in read_yaml(os.path.join(ROLES, "platform", "defaults", "main.yml")).items() if name.startswith("__")}
    while more := {word for name in names & shared.keys() for word in NAME.findall(shared[name])} - names:
        names |= more
    return frozenset({*names, *ALWAYS, *(ACCOUNTS if "app_accounts" in names else ())}.difference(NEVER))


def with_files(value: t.Any) -> t.Any:
    """An option may name files of the controller by the key `src`."""
    if isinstance(value, list):
        return [with_files(item) for item in value]
    return {**value, "src": digest_of_files([str(value["src"])])} if isinstance(value, dict) and "src" in value else value


def inputs(catalog: Catalog, groups: Groups, hosts: t.Mapping[str, t.Mapping[str, t.Any]]) -> dict[str, str]:
    """The fingerprint of each part that can be skipped. ``hosts`` has the resolved variables of all hosts, since a role may read those of any.

    Applications and roles from outside are always staged: a tag can move, and such a role can read anything.
    """
    own = {name: [name] for name, entry in rolled(catalog).items() if entry["role"] == f"{COLLECTION}.{name}" and entry["prefix"] == name}
    code = digest_of_files(os.path.join(ROLES, os.pardir, folder) for folder in ("plugins", "roles", "playbooks"))
    outside = digest_of_files(entry["path"] for entry in catalog.values() if not entry["role"].startswith(f"{COLLECTION}."))
    shared = [code, outside, [{**entry, "path": "", "role": ""} for entry in catalog.values()], groups]
    ports = {port["variable"] for entry in catalog.values() for port in entry["ports"]}
    # With a key, the fingerprint is no means to guess a weak password.
    key = str(next(iter(hosts.values()), {}).get("platform_ca_passphrase")).encode()
    found = {}
    for part, roles in {SYSTEM: list(SYSTEM_ROLES), **own}.items():
        names = ports.union(*map(names_used, roles))
        if part in catalog and catalog[part]["kind"] == "edge" and any(route["guarded"] for entry in catalog.values() for route in entry["routes"]):
            # It has the logins of applications.
            names.update(ACCOUNTS)
        used = {host: {name: with_files(values[name]) for name in sorted(names & values.keys())} for host, values in hosts.items()}
        if not any(value is UNKNOWN for values in used.values() for value in values.values()):
            found[part] = hmac.new(key, json.dumps([shared, used], default=str).encode(), "sha256").hexdigest()
    return found


def host_inputs(common: t.Mapping[str, str], catalog: Catalog, host: str, pki: str) -> dict[str, str]:
    """The fingerprints of one host's parts, once its certificates have been issued."""
    certificates = digest_of_files([os.path.join(pki, "ca.crt"), os.path.join(pki, "hosts", host), os.path.join(pki, "acme", "platform.pem")])
    return {part: hashlib.sha256(f"{common[part]} {certificates}".encode()).hexdigest() for part in (SYSTEM, *on_host(catalog, host)) if part in common}


def skipped(catalog: Catalog, wanted: t.Mapping[str, t.Mapping[str, str]], seen: t.Mapping[str, t.Mapping[str, t.Any]], restart: str) -> dict[str, t.Any]:
    """What a run can leave out: the ``systems`` of hosts, and the staging of ``tiers``. ``wanted`` and ``seen`` have the parts by host.

    A tier is staged on all its hosts or on none. A firewall also depends on what other hosts still run, so all are written while one has something left.
    """

    def same(host: str, part: str) -> bool:
        return part in wanted.get(host, {}) and seen.get(host, {}).get(part, {}).get("inputs") == wanted[host][part]

    facts = {host: seen.get(host, {}).get(SYSTEM) for host in wanted}
    known = {host: fact for host, fact in facts.items() if fact}
    left = leftovers(catalog, known) or any(set(fact["tiers"]) - set(on_host(catalog, host)) for host, fact in known.items())
    return {
        "systems": [] if left else [host for host in wanted if same(host, SYSTEM)],
        "tiers": [name for name, entry in rolled(catalog).items() if name != restart and all(same(host, name) for host in entry["hosts"])],
    }
