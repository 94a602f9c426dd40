# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fingerprints of all that decides what site.yml puts on a host, and what it can therefore skip."""

from __future__ import annotations

import dataclasses
import hashlib
import hmac
import json
import os
import re
import typing as t

from ...module_utils._host.converged import MACHINE, SERVICES, SURROUNDINGS, SYSTEM
from ...module_utils._release.model import CURRENT
from .._apps.build import image_name
from .._apps.leftovers import leftovers
from .._apps.spec import STEP_COMMANDS
from .._apps.tier import ROLE as APP_ROLE
from .._base.render import list_tree
from .._base.values import number
from .._catalog.catalog import Catalog, Groups, is_from_preset, on_host, rolled
from .._catalog.sources import COLLECTION, ROLES
from .._monitoring import uptime

# These only steer a run, name paths on the controller, or have a check of their own.
IGNORED = re.compile(
    r"rollout_(?!keeper).*|(probe|image_scan|platform_canary|platform_leaf)_.*|registry_(images|locked|sources)"
    r"|platform_(restart|fast_path|module_cache|secure_logging|pki_dir|verified_backup|ca_certificate|inventory_source)"
    r"|(platform_update|registry_build)_.*|backup_example_image"
)
# The keys of an application that only its own release reads, or its timer.
OWN_KEYS: tuple[str, ...] = (*STEP_COMMANDS, "probe_session", "changed_pages", "replicas", "schedule", "time_zone")
OWN_KEYS += ("image", "build", "env", "secrets", "secret_files", "files", "command", "entrypoint", "before_deploy")
# Only the edge's release reads this key of an application, and of its descriptor's `backend`.
EDGE_KEY = "maintenance"
# Certificates are checked this often in the time between their renewal and their expiry: by default once a day.
CHECKS_PER_RENEWAL = 30
# `corrente deploy` leaves out that many of these checks, less one, before it runs site.yml for them.
RECENT_CHECKS, RECENT = 7, "the recent services"
# Stands for a value that nobody can tell before the run.
UNKNOWN = object()
Values = t.Mapping[str, t.Any]


@dataclasses.dataclass
class Unchanged:
    """What a run skips: the ``systems`` of hosts, the staging of ``tiers``, and the ``services`` with the certificates.

    By host, ``staged`` has the facts that this staging would set, and ``record`` the fingerprints to store at the end.
    """

    systems: list[str] = dataclasses.field(default_factory=list)
    tiers: list[str] = dataclasses.field(default_factory=list)
    services: bool = False
    staged: dict[str, dict[str, t.Any]] = dataclasses.field(default_factory=dict)
    record: dict[str, Values] = dataclasses.field(default_factory=dict)
    # Those of the ``tiers`` that are skipped whatever they run.
    alone: list[str] = dataclasses.field(default_factory=list)
    # The hosts whose systems differ at most in what follows from the applications.
    machines: list[str] = dataclasses.field(default_factory=list)


def digest_of_files(paths: t.Iterable[str]) -> str:
    digest = hashlib.sha256()
    for path in map(os.path.expanduser, paths):
        for name in list_tree(path) if os.path.isdir(path) else [""] if os.path.isfile(path) else []:
            with open(os.path.join(path, name) if name else path, "rb", buffering=0) as stream:
                # hashlib.file_digest fills a large buffer for each file, and most are small.
                own = hashlib.sha256()
                while block := stream.read(1 << 16):
                    own.update(block)
            digest.update(f"{name}\0".encode() + own.digest())
    return digest.hexdigest()


def with_files(value: t.Any) -> t.Any:
    """An option may name files of the controller by the key `src`."""
    if isinstance(value, list):
        return [with_files(item) for item in value]
    return {**value, "src": digest_of_files([str(value["src"])])} if isinstance(value, dict) and "src" in value else value


def with_sources(entry: Values) -> Values:
    """An application's entry, with the content of the controller's files that it names."""
    files = entry.get("files")
    return {**entry, "files": {path: with_files(files[path]) for path in files}} if isinstance(files, dict) else entry


def shared_values(
    values: Values,
    tier_images: t.Container[str],
    preset_images: t.Iterable[str] = (),
) -> dict[str, t.Any]:
    """A host's variables, without what concerns only one application's release."""
    found = {name: with_files(values[name]) for name in sorted(values) if not IGNORED.fullmatch(name)}
    if UNKNOWN in found.values() or not isinstance(found.get("platform_images") or {}, dict):
        return found
    images, apps = dict(found.get("platform_images") or {}), {}
    for name, entry in (found.get("platform_apps") or {}).items():
        apps[name] = {key: value for key, value in entry.items() if key not in (*OWN_KEYS, EDGE_KEY)}
        images.pop(image_name(name), None)
        if name not in tier_images:
            images.pop(name, None)
    for name in preset_images:
        images.pop(name, None)
    # Roles read an image's version in the lock file, and what that has added to it.
    locked = values.get("registry_locked")
    for name, entry in locked.items() if isinstance(locked, dict) else ():
        if "added" in entry:
            found[f"added to {name}"] = entry["added"]
        if "version" in entry:
            found[f"version of {name}"] = entry["version"]
    trusted = digest_of_files([str(values.get("tls_acme_ca_path", ""))])
    return {**found, "platform_apps": apps, "platform_images": images, "tls_acme_ca_path": trusted}


def shared_entry(entry: Values) -> dict[str, t.Any]:
    """An application's memory follows its `replicas`. Hosts see it only in the `size` and `limits` of other tiers."""
    own = {"memory_mib": 0, "sizes": {}} if entry["role"] == APP_ROLE else {}
    backend = entry["backend"] and {**entry["backend"], EDGE_KEY: False}
    return {**entry, "path": "", "role": "", "backend": backend, **own}


def without_paths(entry: Values) -> dict[str, t.Any]:
    """Returns what the roles of hosts and services read of routes: the names, and the request of the uptime check."""
    if entry["role"] != APP_ROLE:
        return dict(entry)
    names = sorted({route["host"] for route in entry["routes"]})
    return {**entry, "routes": names, "probe": {**entry["probe"], "requests": uptime.request_of(dict(entry))}}


def without_routes(values: Values) -> dict[str, t.Any]:
    apps = values.get("platform_apps") or {}
    return {**values, "platform_apps": {name: {**apps[name], "routes": []} for name in apps}}


def without_applications(values: Values) -> dict[str, t.Any]:
    """Keeps of the applications, and of the certificates that follow from them, only whether there are any."""
    return {**values, **{name: bool(values.get(name)) for name in ("platform_apps", "tls_tiers", "tls_acme_names")}}


def as_machines_see(catalog: Catalog) -> list[t.Any]:
    """Returns the tiers without their clients, and by host the packages, exporters and services of applications."""
    tiers, needed = [], set()
    for entry in catalog.values():
        if entry["backup"]["data_name"]:
            needs = [*entry["packages"], (entry["collector"] or {}).get("driver", "")]
            needs += [name for name in entry["uses"] if name in catalog and not catalog[name]["backup"]["data_name"]]
            needed |= {(host, name) for host in entry["hosts"] for name in needs if name}
        if not entry["backup"]["data_name"] or entry["example"]:
            tiers.append({**shared_entry(without_paths(entry)), "clients": []})
    return [tiers, sorted(needed)]


def inputs(catalog: Catalog, groups: Groups, hosts: t.Mapping[str, Values], pin: t.Callable[[str], str], now: float) -> dict[str, str]:
    """The fingerprint of each part that can be skipped, from the resolved variables of all ``hosts``.

    ``pin`` gives an image's digest, if it is known. A role from outside can read anything, so it is never skipped.
    """
    tier_images = set().union(*(entry["images"] for entry in catalog.values()))
    preset_images = [entry["images"][0] for entry in catalog.values() if is_from_preset(entry)]
    shared = {host: shared_values(values, tier_images, preset_images) for host, values in hosts.items()}
    if not hosts or any(UNKNOWN in values.values() for values in shared.values()):
        return {}
    first = next(iter(hosts.values()))
    locked = first.get("platform_images")

    def keyed(*parts: t.Any) -> str:
        """With a key, a fingerprint is no means to guess a weak password."""
        key = str(first.get("platform_ca_passphrase")).encode()
        return hmac.new(key, json.dumps(parts, default=str).encode(), "sha256").hexdigest()

    code = [os.path.realpath(f"{ROLES}/../{folder}") for folder in ("plugins", "programs", "roles", "playbooks")]
    code += [entry["path"] for entry in catalog.values() if not entry["role"].startswith(f"{COLLECTION}.")]
    entries = [shared_entry(entry) for entry in catalog.values()]
    program = digest_of_files(code)
    platform = keyed(program, entries, groups, shared)
    read = [shared_entry(without_paths(entry)) for entry in catalog.values()]
    system = keyed(program, read, groups, {host: without_routes(values) for host, values in shared.items()})
    common = keyed(program, groups, {host: {**values, "platform_apps": {}} for host, values in shared.items()})
    surroundings, closed = {}, [name for name, entry in catalog.items() if (entry["backend"] or {}).get(EDGE_KEY)]
    period = number(first.get("tls_renew_days"), 30) * 86400 / CHECKS_PER_RENEWAL
    recent = [keyed(system, now // max(period, 1) - age) for age in range(RECENT_CHECKS)]
    found = {SYSTEM: system, SERVICES: recent[0], RECENT: " ".join(recent)}
    machines = {host: without_applications(values) for host, values in shared.items()}
    found[MACHINE] = keyed(program, groups, machines, as_machines_see(catalog))
    for name, entry in rolled(catalog).items():
        if entry["backup"]["data_name"]:
            near = [each for each in entries if each["name"] in (name, *entry["uses"]) and each["backup"]["data_name"]]
            stated = [shared.get(host, {}).get("platform_apps", {}).get(name) for host in entry["hosts"]]
            surroundings[name] = keyed(common, near, stated)
        if entry["role"] == APP_ROLE:
            own = [with_sources(hosts[host].get("platform_apps", {}).get(name, {})) for host in entry["hosts"]]
            built = locked.get(image_name(name), "") if isinstance(locked, dict) else ""
            digests = [pin(str(app.get("image") or built)) for app in own]
            if all(digests):
                found[name] = keyed(platform, own, digests)
        elif entry["role"] == f"{COLLECTION}.{name}":
            found[name] = keyed(platform, closed) if entry["kind"] == "edge" else platform
    return {**found, SURROUNDINGS: json.dumps(surroundings)}


def host_inputs(common: t.Mapping[str, str], catalog: Catalog, host: str, pki: str, kept: str = "") -> dict[str, str]:
    """The fingerprints of one host's parts, with its certificates. That of the services is ``kept`` if it is recent."""
    certificates = digest_of_files(os.path.join(pki, name) for name in ("ca.crt", f"hosts/{host}", "acme/platform.pem"))
    parts = [part for part in (SYSTEM, SERVICES, *on_host(catalog, host)) if part in common]
    found = {part: hashlib.sha256(f"{common[part]} {certificates}".encode()).hexdigest() for part in parts}
    for recent in common.get(RECENT, "").split():
        if hashlib.sha256(f"{recent} {certificates}".encode()).hexdigest() == kept:
            found[SERVICES] = kept
    authority = digest_of_files([os.path.join(pki, "ca.crt")])
    if MACHINE in common:
        # Other trees than those of the applications have the certificates of services.
        served = {f"{name}.pem" for name, entry in catalog.items() if entry["kind"] in ("application", "edge")}
        folder = os.path.join(pki, "hosts", host)
        others = [os.path.join(folder, name) for name in list_tree(folder) if name not in served]
        found[MACHINE] = common[MACHINE] + authority + digest_of_files(others)
    own = {name: each + authority for name, each in json.loads(common.get(SURROUNDINGS, "{}")).items()}
    own = {name: own[name] for name in on_host(catalog, host) if name in own}
    return {**found, SURROUNDINGS: json.dumps(own)} if own else found


def undisturbed(catalog: Catalog, wanted: t.Mapping[str, Values], seen: t.Mapping[str, Values]) -> list[str]:
    """The applications for which nothing but their own release has changed since the last run that succeeded."""
    same = set()
    for host, parts in wanted.items():
        now = json.loads(parts.get(SURROUNDINGS, "{}"))
        before = json.loads(seen.get(host, {}).get(SURROUNDINGS, {}).get("inputs", "{}"))
        same |= {(host, name) for name in now if before.get(name) == now[name]}
    return [name for name, entry in catalog.items() if all((host, name) in same for host in entry["hosts"])]


def leave_alone(found: Unchanged, entry: Values, seen: t.Mapping[str, Values]) -> None:
    """The application is not staged, whatever it runs. A later run still finds what is due."""
    name, unknown = entry["name"], {"state": CURRENT, "reasons": [], "release": "", "current": "", "proven": []}
    found.tiers.append(name)
    found.alone.append(name)
    for host in entry["hosts"]:
        known = seen.get(host, {}).get(name)
        found.staged.setdefault(host, {})[f"{entry['prefix']}_release"] = known["staged"] if known else unknown
        if host in found.record:
            others = {part: inputs for part, inputs in found.record[host].items() if part != name}
            found.record[host] = {**others, name: known["inputs"]} if known else others


def skipped(
    catalog: Catalog,
    wanted: t.Mapping[str, Values],
    seen: t.Mapping[str, Values],
    restart: str,
    only: t.Collection[str] = (),
    held: t.Collection[str] = (),
) -> Unchanged:
    """``wanted`` and ``seen`` have the parts by host. A tier is staged on all its hosts or on none.

    With ``only`` some applications, the others keep their releases unless their surroundings have changed.
    The ``held`` ones always do.
    """
    others = [name for name in undisturbed(catalog, wanted, seen) if name not in only] if only else []
    alone = [name for name in dict.fromkeys([*others, *held]) if name != restart or name in held]

    def same(host: str, part: str) -> bool:
        return part in wanted.get(host, {}) and seen[host].get(part, {}).get("inputs") == wanted[host][part]

    found = Unchanged()
    # A firewall also depends on what other hosts still run, so all are written while one has something left.
    known = {host: parts[SYSTEM] for host, parts in seen.items() if SYSTEM in parts}
    has_left = any(set(fact["tiers"]) - set(on_host(catalog, host)) for host, fact in known.items())
    if not has_left and not leftovers(catalog, known):
        found.systems = [host for host in wanted if same(host, SYSTEM)]
        found.machines = [host for host in wanted if host in known and same(host, MACHINE)]
    found.services = bool(wanted) and all(host in found.systems and same(host, SERVICES) for host in wanted)
    for name, entry in rolled(catalog).items():
        if name not in (restart, *alone) and all(same(host, name) for host in entry["hosts"]):
            found.tiers.append(name)
            for host in entry["hosts"]:
                found.staged.setdefault(host, {})[f"{entry['prefix']}_release"] = seen[host][name]["staged"]
    for host, parts in wanted.items():
        staged = parts.keys() - {SYSTEM, SERVICES, SURROUNDINGS, MACHINE, *found.tiers, *alone}
        if parts and (not found.services or staged):
            found.record[host] = parts
    for name in alone:
        leave_alone(found, catalog[name], seen)
    return found
