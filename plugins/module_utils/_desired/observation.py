# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observes this host, for the comparison with the record of what should run. Private to this collection."""

from __future__ import annotations

import os
import typing as t

from .._base import docker
from .._base.files import Json
from .._release.model import LABEL_TIER, Container, Seen, Wanted, faults, parse_containers
from .._release.on_disk import Releases
from . import holds, singletons, stored
from .model import Desired, Host, Member, as_json


def member_of(root: str, name: str, containers: t.Sequence[Container]) -> Member:
    releases = Releases(root, name)
    here = releases.here()
    wanted = Wanted(here.release, releases.recorded(here.release).get("services", []) if here.release else [])
    running = sorted({each.release for each in containers if each.state in ("running", "restarting")})
    return Member(
        current=here.release,
        running=running,
        is_up=bool(running) and not faults(wanted, Seen(here.release, containers, slot=here.slot)),
        switching=releases.switch.rollback_target() is not None,
        started=stored.started(releases),
        stored=sorted(each for each in os.listdir(releases.folder) if not each.startswith(".")),
        role=singletons.role_of(root, name),
    )


def observe(root: str, desired: Desired, apps: t.Iterable[str] = ()) -> Host:
    """Looks at the record's applications and further ``apps``. Raises EngineError."""
    seen = holds.observe(root, desired)
    names = [name for name in dict.fromkeys([*desired.apps, *apps]) if os.path.isdir(Releases(root, name).folder)]
    if names:
        options = ["--all", "--no-trunc", "--size=false", "--filter", f"label={LABEL_TIER}"]
        containers = parse_containers(docker.output("ps", *options, "--format", "{{json .}}"))
        for name in names:
            seen.members[name] = member_of(root, name, [each for each in containers if each.tier == name])
    return seen


def history_of(root: str, name: str) -> Json:
    """Returns the member's own release sets, with the keys that the module release reports."""
    releases = Releases(root, name)
    return {"proven": releases.known_good(), "kept": releases.kept(), "release_images": releases.images()}


def for_status(root: str) -> Json:
    """Returns this host's copy of the record, and what is observed. Empty if the engine does not answer."""
    copy = stored.read(root)
    desired = Desired.of(copy)
    try:
        # Another host's copy may be newer, and have more applications.
        seen = observe(root, desired, os.listdir(root) if os.path.isdir(root) else [])
    except docker.EngineError:
        return {}
    return {"desired": copy, "observed": as_json(seen)}
