# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the later plays of a run read the variable files that a task has written.

A task runs in a worker, and cannot reach the caches of the main process. It leaves a note, which the main process
reads when it evaluates the next play's pattern of hosts.
"""

from __future__ import annotations

import os
import typing as t

from .._base import ansible_internals
from . import run


def note_written(path: str) -> None:
    run.note("written", [*(run.recall("written") or []), os.path.realpath(path)])


def read_again(variables: t.Mapping[str, t.Any], loader: t.Any) -> None:
    """For the main process. `meta: refresh_inventory` clears none of these caches."""
    written = run.recall("written")
    if not written:
        return
    ansible_internals.forget_files(loader, written)
    # The collection keeps what it derives from the variables with these two objects.
    for holder in (variables.get("hostvars"), ansible_internals.manager_of(variables)):
        kept = getattr(holder, "__dict__", {})
        for name in list(kept):
            if name.startswith("_platform_"):
                del kept[name]
    run.note("written", [])
