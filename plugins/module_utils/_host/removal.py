# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes the platform off a host. Each step can be repeated. Private to this collection."""

from __future__ import annotations

import json
import math
import os
import pathlib
import shutil
import subprocess
import typing as t

from .._base import docker
from .._base.files import Json
from .._base.tree import TreeError
from .._release import kept_files
from .._release.engine import Engine
from .._release.model import LABEL_APP
from .._release.on_disk import Releases
from . import address, belongings

SYSTEM = pathlib.Path("/")
TABLE = ("table", "inet", "platform")
# The program docker-bridges adds this rule.
BRIDGES = "DOCKER-USER --in-interface br-+ --out-interface br-+ --match conntrack --ctstate DNAT --jump ACCEPT"


def succeeds(*words: str) -> bool:
    program = shutil.which(words[0], path=f"{os.environ.get('PATH', '')}:/usr/sbin")
    if program is None:
        return False
    return subprocess.run([program, *words[1:]], capture_output=True, check=False).returncode == 0


def demand(*words: str) -> None:
    if not succeeds(*words):
        raise TreeError(f"`{' '.join(words)}` has failed. Run it on the host to see why, and repeat the removal.")


def delete(path: pathlib.Path) -> None:
    """Follows no link. A directory on which a disk is mounted is emptied."""
    if path.is_dir() and not path.is_symlink():
        for inner in path.iterdir():
            delete(inner)
        if not os.path.ismount(path) and not any(path.iterdir()):
            path.rmdir()
    elif os.path.lexists(path):
        path.unlink()


def listed(resource: str) -> list[Json]:
    answer = docker.engine_answer(resource, timeout=60)
    if not answer:
        raise TreeError("The Docker engine does not answer. Start it with `systemctl start docker`, and repeat this.")
    return list(json.loads(answer))


def remove_containers(root: str) -> bool:
    """A host on which the first deployment ended early may have no engine."""
    if not shutil.which(docker.command()[0]):
        return False
    containers = belongings.containers_of(listed("/containers/json?all=1"), root)
    projects = {item["Labels"].get(belongings.PROJECT) for item in containers} - {None}
    if identities := [item["Id"] for item in containers]:
        # Some remove themselves when they stop, so only the list afterwards counts.
        docker.run("stop", *identities)
        for name in {item["Labels"].get(LABEL_APP) for item in containers} - {None}:
            engine = Engine(Releases(root, name), False)
            engine.keep_files(engine.containers())
        docker.run("rm", "--force", *identities)
    address.clear_members(root)
    for network in belongings.networks_of(listed("/networks"), projects):
        # The engine keeps a network that somebody else's container has joined.
        docker.run("network", "rm", network)
    if left := belongings.containers_of(listed("/containers/json?all=1"), root):
        raise TreeError(f"Docker has not removed {', '.join(item['Names'][0].lstrip('/') for item in left)}.")
    return bool(containers)


def stop_timers() -> bool:
    """Also ends a scheduled backup, which would record a failure when its database stops."""
    timers = [name for name in belongings.units_of(SYSTEM).stopped if name.endswith(".timer")]
    for name in timers:
        # A link may have outlived its unit.
        succeeds("systemctl", "stop", name)
    demand("systemctl", "stop", "platform-backup@*.service", "platform-backup-together*.service")
    return bool(timers)


def remove_services(root: str) -> bool:
    """The firewall goes last, when nothing listens any more. Returns whether there was anything."""
    units = belongings.units_of(SYSTEM)
    for name in units.stopped:
        if not succeeds("systemctl", "disable", "--now", name) and succeeds("systemctl", "is-active", name):
            demand("systemctl", "stop", name)
    demand("systemctl", "stop", *units.patterns)
    had_containers = remove_containers(root)
    for path in [*(SYSTEM / name for name in belongings.RUNNING), *units.files]:
        delete(path)
    demand("systemctl", "daemon-reload")
    succeeds("systemctl", "reset-failed", *units.stopped, *units.patterns)
    while succeeds("iptables", "--wait", "--check", *BRIDGES.split()):
        demand("iptables", "--wait", "--delete", *BRIDGES.split())
    if has_table := succeeds("nft", "list", *TABLE):
        demand("nft", "delete", *TABLE)
    return bool(units.files) or had_containers or has_table


def remove_data(root: str, tiers: t.Collection[str]) -> tuple[bool, list[str]]:
    """Whether there was anything, and what is left: below ``root``, or in data directories elsewhere."""
    if belongings.units_of(SYSTEM).files:
        raise TreeError("The platform's services are still installed, so its data were not deleted.")
    # Some may be on Docker's disk.
    kept_files.expire(root, math.inf)
    base = pathlib.Path(root)
    paths, directories = belongings.data_of(SYSTEM, base, tiers), belongings.data_directories(base)
    for path in paths:
        delete(path)
    left = sorted(map(str, base.iterdir())) if base.is_dir() else []
    if not left:
        delete(base)
    return bool(paths), left + [path for path in directories if os.path.isdir(path) and os.listdir(path)]
