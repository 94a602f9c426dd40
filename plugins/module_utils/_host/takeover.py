# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the platform can take over a host without harm to what existing.py has found there. Pure."""

from __future__ import annotations

import dataclasses
import fnmatch
import re
import typing as t

from .._release.model import SLOTS, project_of
from .checks import OLD_CLIENT_SYSTEMS, Finding, finding
from .existing import CLIENT, DAEMON, Existing

ENGINES = {"distribution": "docker.io", "ce": "docker-ce"}
# The roles install a missing package, but upgrade none.
MINIMUM = {
    "docker.io": "26",
    "docker-ce": "26",
    "docker-compose": "2.24",
    "docker-compose-plugin": "2.24",
    "docker-compose-v2": "2.24",
    "restic": "0.17",
    "python3-pymongo": "4.10",
    "python3-redis": "6",
}
PINNED_CLIENTS = "Set host_pinned_clients: true."
RESTIC_IMAGE = 'Add restic: "build:" to registry_sources, and run the playbook images.'
REPLACEMENTS = {"restic": RESTIC_IMAGE, "python3-pymongo": PINNED_CLIENTS, "python3-redis": PINNED_CLIENTS}


@dataclasses.dataclass(frozen=True)
class Planned:
    """What the inventory has for the host. It has names only, since the values may be secret."""

    daemon_options: t.Sequence[str] = ()
    registries: t.Sequence[str] = ()
    # Those that host_firewall_extra_rules or a tier names, such as 8080/tcp.
    ports: t.Sequence[str] = ()
    bridges: t.Sequence[str] = ("docker0", "br-*")
    # Those of REPLACEMENTS that come from the distribution.
    packages: t.Sequence[str] = ()


def check(found: Existing, planned: Planned, engine: str, tiers: t.Iterable[str]) -> list[Finding]:
    findings = check_choice(found, engine) + check_projects(found, tiers)
    if not found.is_managed:
        findings += check_engine(found, planned) + check_packages(found, planned)
        if found.projects:
            findings += check_settings(found, planned) + check_firewall(found, planned)
    return findings


def check_choice(found: Existing, engine: str) -> list[Finding]:
    for name, package in ENGINES.items():
        if package in found.packages and engine not in ("auto", name):
            message = f"The host has {package}. Replacing it would stop all containers."
            fix = "Remove docker_engine from the inventory, so that the host keeps its engine."
            return [finding("ENGINE_FOREIGN", message, "docker_engine", engine, f"auto or {name}", fix)]
    return []


def check_engine(found: Existing, planned: Planned) -> list[Finding]:
    others = {}
    if found.has_snap:
        others["Docker from a snap"] = "snap remove docker, which deletes its containers and volumes"
    if "podman-docker" in found.packages:
        others["Podman as its docker command"] = "apt-get remove podman-docker"
    if found.has_dockerd and not found.packages.keys() & ENGINES.values():
        others["a dockerd from another source"] = "the uninstaller of that engine"
    if found.in_swarm:
        others["Docker in swarm mode"] = "docker swarm leave --force, which stops its services"
    findings = []
    for what, command in others.items():
        message = f"The host has {what}, which the platform cannot use."
        fix = f"Use another host. Or save the data that you need, and run {command}."
        findings.append(finding("ENGINE_FOREIGN", message, "engine", what, "docker.io, docker-ce or none", fix))
    lost = ", ".join(name for name in found.daemon_options if name not in planned.daemon_options)
    if lost:
        message = f"The platform replaces {DAEMON}, which would lose these settings: {lost}."
        fix = "Copy them with their values into docker_daemon_options, or remove them from the file."
        findings.append(finding("ENGINE_FOREIGN", message, DAEMON, lost, "settings that the inventory has too", fix))
    return findings


def numbers_of(version: str) -> list[int]:
    return [int(part) for part in re.findall(r"\d+", version.rpartition(":")[2])]


def check_packages(found: Existing, planned: Planned) -> list[Finding]:
    compose = "docker-compose-v2" if found.system.startswith("ubuntu") else "docker-compose"
    engine = ["docker-ce", "docker-compose-plugin"] if "docker-ce" in found.packages else ["docker.io", compose]
    findings = []
    for name in [*engine, *planned.packages]:
        version = found.packages.get(name)
        if name in REPLACEMENTS and found.system in OLD_CLIENT_SYSTEMS:
            version = f"that of {found.system}"
        elif not version or numbers_of(version) >= numbers_of(MINIMUM[name]):
            continue
        fix = REPLACEMENTS.get(name, f"Upgrade it: apt-get update && apt-get install {name}.")
        if found.system == "debian 12" and name in ("docker.io", "docker-compose"):
            fix = f"Run apt-get remove {name}. The next deployment installs a newer one."
        if name in ENGINES.values():
            fix += " That stops the containers. Their data stays, and those with a restart policy start again."
        message = f"The package {name} is too old."
        findings.append(finding("PACKAGE_TOO_OLD", message, name, version, f"{MINIMUM[name]} or newer", fix))
    return findings


def check_projects(found: Existing, tiers: t.Iterable[str]) -> list[Finding]:
    """Compose removes the containers of a project that its file does not list."""
    ours = {project_of(tier, slot) for tier in tiers for slot in SLOTS}
    findings = []
    for project in sorted(ours.intersection(found.projects.values())):
        message = f"The host has another Compose project named {project}. A release would remove its containers."
        fix = f"Give your application another name, or stop that project: docker compose -p {project} down."
        findings.append(finding("CONTAINERS_FOREIGN", message, "Compose project", project, "another name", fix))
    return findings


def lacking(variable: str, names: t.Iterable[str], message: str, fix: str) -> Finding:
    listed = ", ".join(names)
    return finding("CONTAINERS_FOREIGN", message, variable, f"without {listed}", f"a value with {listed}", fix)


def check_settings(found: Existing, planned: Planned) -> list[Finding]:
    defaults = {"bip": found.bridge_address, "icc": "true", "log-driver": "json-file", "no-new-privileges": "false"}
    # Without the proxy, a container cannot reach a port that is published from the default bridge.
    defaults["userland-proxy"] = "true"
    changed = [name for name in defaults if name not in (*planned.daemon_options, *found.daemon_options)]
    findings = []
    if changed:
        names = ", ".join(sorted(found.projects))
        message = f"The platform's settings of Docker would also apply to the containers {names}."
        entries = ", ".join(f"{name}: {defaults[name]}" for name in changed)
        fix = f"Add {{{entries}}} to docker_daemon_options. The first deployment restarts the engine once."
        fix += " The containers keep running, but their connections can fail for a few seconds."
        findings.append(lacking("docker_daemon_options", changed, message, fix))
    logins = [name for name in found.registries if name not in planned.registries]
    if logins:
        message = f"The platform replaces {CLIENT}, which has root's logins at registries."
        fix = "Add them to docker_registry_logins or docker_credential_helpers, or run docker logout for each."
        findings.append(lacking("docker_registry_logins", logins, message, fix))
    return findings


def check_firewall(found: Existing, planned: Planned) -> list[Finding]:
    findings = []
    for port in sorted(found.ports.keys() - planned.ports):
        number, _slash, protocol = port.partition("/")
        rule = f"{{tier: all, ports: [{number}], protocol: {protocol}, from: [any]}}"
        message = f"The platform's firewall would close port {port} of {found.ports[port]}."
        fix = f"Add {rule} to host_firewall_extra_rules. With from: [containers] it is closed to other machines."
        findings.append(lacking("host_firewall_extra_rules", [port], message, fix))
    for bridge in found.bridges:
        if not any(fnmatch.fnmatchcase(bridge, pattern) for pattern in planned.bridges):
            message = f"The platform's firewall would cut off the containers on the bridge {bridge}."
            fix = f"Set host_firewall_bridges: [{', '.join([*planned.bridges, bridge])}]."
            findings.append(lacking("host_firewall_bridges", [bridge], message, fix))
    return findings
