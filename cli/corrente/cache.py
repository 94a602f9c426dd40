# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the Layout for some minutes, while the inventory's files and the environment stay as they are."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import os
import tempfile
import time

from corrente import installation
from corrente.layout import Host, Layout, Tier
from corrente.project import Project

# A dynamic inventory changes without its files.
CACHE_SECONDS = 600
# Shells set these for each command, and so does installation.prepare.
VOLATILE = ("_", "PWD", "OLDPWD", "SHLVL", "PLATFORM_COMMAND_PID")


def inputs_of(project: Project) -> str:
    paths = [__file__, str(project.root / "ansible.cfg")]
    for base, folders, names in os.walk(project.directory, followlinks=True):
        folders[:] = sorted(name for name in folders if name not in (".platform", "pki", "reports"))
        paths += [os.path.join(base, name) for name in sorted(names) if not name.startswith(".")]
    changed = {path: os.stat(path).st_ctime_ns for path in paths if os.path.exists(path)}
    variables = {name: value for name, value in os.environ.items() if name not in VOLATILE}
    return hashlib.sha256(json.dumps([changed, variables, project.user], sort_keys=True).encode()).hexdigest()


def layout_of(project: Project) -> Layout:
    file = installation.cache_directory() / f"{hashlib.sha256(bytes(project.directory)).hexdigest()[:16]}.json"
    inputs = inputs_of(project)
    with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
        kept = json.loads(file.read_bytes())
        if kept["inputs"] == inputs and time.time() - file.stat().st_mtime < CACHE_SECONDS:
            hosts = {name: Host(**host) for name, host in kept["hosts"].items()}
            return Layout(hosts, {name: Tier(**tier) for name, tier in kept["tiers"].items()}, kept["lock_hosts"])
    installation.load_ansible()
    from corrente.inventory import Inventory
    from corrente.survey import survey

    layout = survey(Inventory(project, secrets=False))
    with contextlib.suppress(OSError):
        file.parent.mkdir(0o700, parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile("w", dir=file.parent, delete=False) as stream:
            json.dump({"inputs": inputs, **dataclasses.asdict(layout)}, stream)
        os.replace(stream.name, file)
    return layout
