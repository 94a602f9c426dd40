# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which units, containers and files of a host are the platform's. It only reads. Private to this collection."""

from __future__ import annotations

import dataclasses
import json
import os
import pathlib
import re
import typing as t

from .._base.files import Json

UNITS = "etc/systemd/system"
# What follows `platform-` in our names. Other people may have a platform-api.service.
NAMES = (
    "address", "applications", "backup", "build", "certificates", "clients", "collector", "container", "copy",
    "exporter", "firewall", "grafana", "healer", "integrity", "job", "jobs", "logsearch", "logstore", "move", "neo4j",
    "portal", "registry", "release", "reports", "restic", "shipper", "tracereceiver", "tracestore", "uptime",
    "volumes", "watch",
)  # fmt: skip
OWN_NAME = re.compile(rf"platform-({'|'.join(NAMES)})($|[-.@])")
DROP_INS = ("*.d/6[0-9]-platform*.conf", "apt-daily-upgrade.timer.d/platform.conf")
# Every release has begun its units, drop-ins and programs with this line.
HEADER = re.compile(rb"(#!.*\n)?# Managed by (Ansible, collection )?novacorrente\.platform\b")
# systemd-run starts these, so they have no file.
TRANSIENT = ("platform-backup-drill-*", "restored-beside.*")
# These have drop-ins of ours, and also serve other people.
SHARED_UNITS = ("docker.service", "containerd.service", "apt-daily-upgrade.timer")
LABELS = ("novacorrente.tier", "novacorrente.backup", "novacorrente.db-client", "novacorrente.check")
PROJECT, DIRECTORY = "com.docker.compose.project", "com.docker.compose.project.working_dir"
# Without these files, nothing takes the host for one that is set up, or loads the firewall again.
RUNNING = ("var/lib/novacorrente/converged.json", "etc/platform-jobs", "etc/nftables.d/platform.nft")
# Paths of the distribution's packages, each with the path which shows that the platform has used them.
REGISTRY = ("var/lib/docker-registry", *(f"etc/docker/registry/{name}" for name in ("htpasswd", "tls.crt", "tls.key")))
BORROWED = {
    "var/lib/prometheus": "etc/prometheus/platform",
    **dict.fromkeys(REGISTRY, "var/lib/novacorrente/manifests/registry.json"),
}
STATES = (
    "applications", "backup", "certificates", "collector", "container-logs", "exporter", "grafana", "healer",
    "integrity", "logsearch", "logstore", "move", "registry-removed", "reports", "shipper", "uptime", "volumes",
)  # fmt: skip
SETTINGS, PROGRAMS = "etc/platform-*", "usr/local/*bin/platform-*"
MANIFESTS = "var/lib/novacorrente/manifests/*.json"
STORED = (
    *(f"var/lib/platform-{name}" for name in STATES),
    *(f"opt/platform-{name}" for name in ("clients", "logsearch", "restic", "tracereceiver", "tracestore")),
    "var/cache/platform-build",
    "var/log/platform",
    "etc/prometheus/platform",
    "etc/restic-rest-server/platform",
    "etc/docker/platform-registries.json",
    "etc/apt/preferences.d/60-platform-docker",
    "etc/ansible/facts.d/platform.fact",
    "usr/local/lib/platform",
    "usr/local/lib/python3*/dist-packages/platform-clients.pth",
    # Last, since a repeated removal needs its manifests.
    "var/lib/novacorrente",
)
# Below platform_root, a member's directory has one of these, also after its application was removed.
OF_A_MEMBER = ("releases", "mounts.json")
OF_THE_ROOT = ("journal", ".state", ".reserve")


@dataclasses.dataclass(frozen=True)
class Units:
    """``stopped`` has names for systemctl, and those that start other units come first.

    ``patterns`` match the units without a file of their own: instances of our templates, and transient ones.
    """

    stopped: list[str]
    patterns: list[str]
    files: list[pathlib.Path]


def found_in(folder: pathlib.Path, *patterns: str) -> list[pathlib.Path]:
    """Without other people's files whose names begin as ours do."""
    paths = [path for pattern in patterns for path in sorted(folder.glob(pattern))]
    return [path for path in paths if not path.name.startswith("platform-") or OWN_NAME.match(path.name)]


def has_header(path: pathlib.Path) -> bool:
    return path.is_file() and HEADER.match(path.read_bytes()) is not None


def is_our_unit(path: pathlib.Path) -> bool:
    """For a unit's file, a link that enables it, or its directory of drop-ins. A name alone may be anybody's."""
    if path.is_dir():
        unit, template = path.stem, re.sub(r"@.*\.", "@.", path.stem)
        return any(map(has_header, [path.with_name(unit), path.with_name(template), *path.iterdir()]))
    # A part that was turned off may have left a link to its deleted file.
    return has_header(path) or not path.exists()


def units_of(system: pathlib.Path) -> Units:
    """``system`` is the root of the host's file system."""
    folder = system / UNITS
    own = list(filter(is_our_unit, found_in(folder, "platform-*")))
    links = list(filter(is_our_unit, found_in(folder, "*.wants/platform-*")))
    drop_ins = list(filter(has_header, found_in(folder, *DROP_INS)))
    configured = [path.parent.stem for path in drop_ins if not path.parent.name.startswith("platform-")]
    names = [path.name for path in [*own, *links] if not path.is_dir() and "@." not in path.name]
    names += [name for name in configured if name not in SHARED_UNITS]
    stopped = sorted(set(names), key=lambda name: (name.endswith(".service"), name))
    instances = [path.name.replace("@.", "@*.") for path in own if "@." in path.name and not path.is_dir()]
    return Units(stopped, [*instances, *TRANSIENT], [*links, *drop_ins, *own])


def is_ours(labels: t.Mapping[str, str], root: str) -> bool:
    return any(label in labels for label in LABELS) or labels.get(DIRECTORY, "").startswith(f"{root}/")


def containers_of(listed: t.Iterable[Json], root: str) -> list[Json]:
    """From the engine's list of all containers."""
    return [item for item in listed if is_ours(item.get("Labels") or {}, root)]


def networks_of(listed: t.Iterable[Json], projects: t.Container[str]) -> list[str]:
    """From the engine's list. A network has no directory, so it goes by the projects of the platform's containers."""
    found = []
    for network in listed:
        labels = network.get("Labels") or {}
        if any(label in labels for label in LABELS) or labels.get(PROJECT) in projects:
            found.append(network["Id"])
    return found


def installed_in(path: pathlib.Path, installed: t.Container[pathlib.Path]) -> list[pathlib.Path]:
    """Returns the ``installed`` files at or below ``path``, and each directory that has no other file."""
    if path.is_symlink() or not path.is_dir():
        return [path] if path in installed else []
    inner = sorted(path.iterdir())
    found = [each for child in inner for each in installed_in(child, installed)]
    return [path] if found == inner else found


def settings_and_programs(system: pathlib.Path) -> list[pathlib.Path]:
    """Returns those that the platform has written. Other people may use the same names and directories."""
    manifests = [json.loads(file.read_bytes() or b"{}") for file in system.glob(MANIFESTS)]
    installed = {system / path.lstrip("/") for manifest in manifests for path in manifest.get("paths", ())}
    settings = [each for path in found_in(system, SETTINGS) for each in installed_in(path, installed)]
    return settings + [path for path in found_in(system, PROGRAMS) if path in installed or has_header(path)]


def namesakes(system: pathlib.Path) -> list[str]:
    """Returns what has a name like the platform's, to report it after a removal."""
    others = (f"{folder}/platform-*" for folder in ("var/lib", "var/cache", "opt"))
    return list(map(str, found_in(system, SETTINGS, PROGRAMS, *others)))


def data_of(system: pathlib.Path, root: pathlib.Path, tiers: t.Collection[str]) -> list[pathlib.Path]:
    """All that the platform has stored. Other things below ``root`` are left out, as it may be a shared disk."""
    found = []
    for path in sorted(root.iterdir()) if root.is_dir() else ():
        if path.name in (*tiers, *OF_THE_ROOT) or any((path / name).exists() for name in OF_A_MEMBER):
            found.append(path)
    found += [system / path for path, sign in BORROWED.items() if (system / sign).exists()]
    found += settings_and_programs(system)
    for name in STORED:
        found += found_in(system, name) if "*" in name else [system / name]
    return [path for path in found if os.path.lexists(path)]


def data_directories(root: pathlib.Path) -> list[str]:
    """Those of all members, with links resolved. Some may be outside ``root``."""
    paths = [path for file in root.glob("*/mounts.json") for path in json.loads(file.read_bytes())]
    return sorted({os.path.realpath(path) for path in paths})
