# SPDX-License-Identifier: GPL-3.0-or-later
"""What runs where, and how SSH reaches it. It has no secret.

It is cached for some minutes, while the inventory's files and the environment stay as they are.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import pathlib
import tempfile
import time

from corrente.errors import Failure
from corrente.project import Project

# A dynamic inventory changes without its files.
CACHE_SECONDS = 600
# Shells set these for each command.
VOLATILE = ("_", "PWD", "OLDPWD", "SHLVL")


@dataclasses.dataclass(frozen=True)
class Host:
    """``ssh`` is the command that logs in, run in the project's directory. ``root`` is the host's platform_root."""

    name: str
    ssh: list[str]
    root: str


@dataclasses.dataclass(frozen=True)
class Tier:
    """``cluster`` has kubeconfig, context and namespace for an application on Kubernetes, which has no ``hosts``."""

    name: str
    hosts: list[str]
    is_application: bool = False
    is_job: bool = False
    # The systemd units of a job, or of a tier without containers.
    units: list[str] = dataclasses.field(default_factory=list)
    cluster: dict[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class Layout:
    hosts: dict[str, Host]
    tiers: dict[str, Tier]

    def tier(self, name: str) -> Tier:
        if name not in self.tiers:
            raise Failure(f"There is no application or tier {name!r}.", f"Accepted is one of {', '.join(self.tiers)}.")
        return self.tiers[name]

    def application(self, name: str) -> Tier:
        names = [tier.name for tier in self.tiers.values() if tier.is_application]
        if name not in names:
            raise Failure(f"There is no application {name!r}.", f"platform_apps has: {', '.join(names) or 'none'}.")
        return self.tiers[name]

    def members(self, name: str, only: str | None = None) -> list[Host]:
        hosts = self.tier(name).hosts
        if only and only not in hosts:
            raise Failure(f"{name} does not run on {only!r}.", f"Accepted for --host is one of {', '.join(hosts)}.")
        return [self.hosts[host] for host in ([only] if only else hosts)]


def cache_directory() -> pathlib.Path:
    return pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache", "corrente")


def inputs_of(project: Project) -> str:
    paths = [__file__, str(project.root / "ansible.cfg")]
    for base, folders, names in os.walk(project.directory, followlinks=True):
        folders[:] = sorted(name for name in folders if name not in (".platform", "pki", "reports"))
        paths += [os.path.join(base, name) for name in sorted(names) if not name.startswith(".")]
    changed = {path: os.stat(path).st_ctime_ns for path in paths if os.path.exists(path)}
    variables = {name: value for name, value in os.environ.items() if name not in VOLATILE}
    return hashlib.sha256(json.dumps([changed, variables, project.user], sort_keys=True).encode()).hexdigest()


def layout_of(project: Project) -> Layout:
    file = cache_directory() / f"{hashlib.sha256(bytes(project.directory)).hexdigest()[:16]}.json"
    inputs = inputs_of(project)
    with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
        kept = json.loads(file.read_bytes())
        if kept["inputs"] == inputs and time.time() - file.stat().st_mtime < CACHE_SECONDS:
            hosts = {name: Host(**host) for name, host in kept["hosts"].items()}
            return Layout(hosts, {name: Tier(**tier) for name, tier in kept["tiers"].items()})
    inventory = project.read(secrets=False)
    from corrente.survey import survey

    layout = survey(inventory)
    with contextlib.suppress(OSError):
        file.parent.mkdir(0o700, parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile("w", dir=file.parent, delete=False) as stream:
            json.dump({"inputs": inputs, **dataclasses.asdict(layout)}, stream)
        os.replace(stream.name, file)
    return layout
