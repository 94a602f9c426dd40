# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes this host's member of a singleton active or a standby, as the record of what should run says.

A container runs its command only if it finds the file ACTIVE when it starts. Private to this collection.
"""

from __future__ import annotations

import os
import pathlib
import typing as t

from .._base import files
from .model import ACTIVE, CHANGING, STANDBY, Desired

# In the member's directory. The file CHANGING is there until the containers have started with the new role.
FOLDER = "singleton"
# A healer that has not read a majority of the lock hosts for this time makes its members standbys.
LEASE_SECONDS = 30
# The time that such a container gets to stop.
STOP_SECONDS = 10
# A host that is cut off has stopped its singletons after this time, which includes the healer's pause.
TAKEOVER_SECONDS = LEASE_SECONDS + STOP_SECONDS + 10

# Restarts the running containers of an application, and ends the run of a job.
Restart = t.Callable[[str], None]


def job_container(name: str) -> str:
    """Returns the name of the container in which a scheduled job runs."""
    return f"{name}-job-app"


def role_of(root: str, name: str) -> str:
    for role in (CHANGING, ACTIVE):
        if os.path.exists(os.path.join(root, name, FOLDER, role)):
            return role
    return STANDBY


def due(root: str, desired: Desired, host: str) -> dict[str, str]:
    """Returns by singleton the role that its member has to get. Without a ``host``, all are to be standbys."""
    found = {}
    for name, app in desired.apps.items():
        wanted = ACTIVE if host and host == app.active else STANDBY
        if app.singleton and os.path.isdir(os.path.join(root, name, "releases")) and role_of(root, name) != wanted:
            found[name] = wanted
    return found


def begin(root: str, name: str, role: str) -> None:
    """Sets the role for containers that start from now on."""
    folder = pathlib.Path(root, name, FOLDER)
    files.write(folder / CHANGING, "")
    if role == ACTIVE:
        files.write(folder / ACTIVE, "")
    else:
        (folder / ACTIVE).unlink(missing_ok=True)
        files.sync_directory(folder)


def apply(root: str, desired: Desired, host: str, restart: Restart) -> bool:
    """Gives each member the role that is `due`. Returns whether any has changed."""
    roles = due(root, desired, host)
    for name, role in roles.items():
        begin(root, name, role)
        restart(name)
        pathlib.Path(root, name, FOLDER, CHANGING).unlink()
    return bool(roles)
