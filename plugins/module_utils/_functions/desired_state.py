# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a host the record of what should run, and observes the host."""

from __future__ import annotations

import contextlib
import functools
import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from .._base import docker, stored_format
from .._base.files import Json
from .._base.journal import Journal
from .._desired import (
    holds,
    observation,
    singletons,
    stored,
)
from .._desired.model import Desired, as_json
from .._haproxy.client import SOCKET, Haproxy, HaproxyError, Server
from .._host import disks
from .._release import kept_files
from .._release.engine import Engine
from .._release.model import PROXY
from .._release.on_disk import Releases

# Seconds for the requests from before a maintenance page. WebSockets never end, and visitors wait meanwhile.
LAST_REQUESTS = 5


def restart(root: str, name: str) -> None:
    """Restarts an application's running containers, and ends the run of a job. Raises EngineError."""
    stopped = docker.run("stop", singletons.job_container(name))
    if stopped.code and "no such container" not in stopped.err.lower():
        raise docker.EngineError(f"docker stop failed: {stopped.err.strip()}")
    for each in Engine(Releases(root, name), False).containers():
        if each.state in ("running", "restarting") and each.service != PROXY:
            docker.output("restart", each.name)


def await_requests(root: str, backends: t.Container[str]) -> None:
    """Waits until this host's edge has no request left for these backends. A stop would cut them off."""

    def have_ended(servers: dict[str, Server]) -> bool:
        return not any(server.sessions for name, server in servers.items() if name.partition("/")[0] in backends)

    with contextlib.suppress(HaproxyError):
        Haproxy(os.path.join(root, SOCKET), Journal(root)).wait(have_ended, LAST_REQUESTS)


def act(
    check: bool,
    root: str,
    host: str,
    given: Json,
    apps: t.Sequence[str],
    histories: bool = False,
    closes: bool = False,
    resumed: t.Sequence[str] = (),
    backends: t.Sequence[str] = (),
) -> Json:
    """Keeps the newer copy of the record, applies its holds and singletons, and observes its members and ``apps``.

    A run that ``closes`` begins the hold of an operation, and waits for the last requests to the ``backends``. The
    holds of the ``resumed`` applications end even if the record does not know them. With ``histories`` it returns
    each member's own release sets.
    """
    found: dict[str, t.Any] = {"changed": False}
    if (own_format := stored_format.of_host(root)) > stored_format.FORMAT:
        # The run ends when it sees this.
        return {**found, "observed": {"format": own_format}}
    if not check and given.get("generation"):
        stored.set_host_name(root, host)
        stored.store(root, given)
    own = stored.read(root)
    if own.get("generation", 0) > given.get("generation", 0):
        found["desired"] = own
    desired = Desired.of(stored.newest(given, own))
    # A run that has lost the lock must not touch the holds of the next one.
    if not check and "desired" not in found:
        found["changed"] = holds.apply(root, desired, closes, resumed)
        found["changed"] |= singletons.apply(root, desired, host, functools.partial(restart, root))
        if backends:
            await_requests(root, backends)
    seen = observation.observe(root, desired, apps)
    seen.format = own_format
    if histories:
        found["histories"] = {name: observation.history_of(root, name) for name in seen.members}
    return {**found, "observed": as_json(seen), "kept_files": kept_files.listed(root)}


def run(module: AnsibleModule, root: str, host: str, desired: Json, apps: list[str], **options: t.Any) -> Json:
    """Calls `act` while no other run works on this host."""
    # The edge has to see its maintenance pages.
    os.umask(0o022)
    if not module.check_mode and desired.get("generation"):
        disks.use_reserves(root)
        Journal(root).claim()
    return act(module.check_mode, root, host, desired, apps, **options)
