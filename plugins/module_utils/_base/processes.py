# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells whether a process still runs, also on a machine without /proc. Private to this collection."""

from __future__ import annotations

import contextlib
import os
import pathlib
import subprocess

PROC = pathlib.Path("/proc")
# Set by the command `corrente` to its own process number.
COMMAND = "PLATFORM_COMMAND_PID"


def has_proc() -> bool:
    return (PROC / "self/stat").exists()


def fields_of(pid: int) -> list[str]:
    """Those after its name. Raises OSError."""
    return (PROC / str(pid) / "stat").read_text("utf-8", "replace").rpartition(")")[2].split()


def started(pid: int) -> int:
    """When a process started, in ticks since the machine did, or 0 if it has ended.

    Without /proc it is 1 for every process, so a number that was given to another one counts as running.
    """
    try:
        if has_proc():
            fields = fields_of(pid)
            return 0 if fields[0] in "ZX" else int(fields[19])
        os.kill(pid, 0)
    except PermissionError:
        pass
    except OSError:
        return 0
    return 1


def parent_and_words(pid: int) -> tuple[int, list[str]]:
    """Raises OSError and ValueError."""
    if has_proc():
        return int(fields_of(pid)[1]), (PROC / str(pid) / "cmdline").read_text("utf-8", "replace").split("\0")
    command = ["ps", "-ww", "-o", "ppid=", "-o", "args=", "-p", str(pid)]
    parent, *words = subprocess.run(command, capture_output=True, errors="replace", check=False).stdout.split()
    return int(parent), words


def playbook() -> int:
    """The outermost ansible-playbook above this process, or else `corrente`. 0 if they run on another machine."""
    found, pid = int(os.environ.get(COMMAND) or 0), os.getppid()
    with contextlib.suppress(OSError, ValueError):
        while pid > 1:
            parent, words = parent_and_words(pid)
            if "ansible-playbook" in map(os.path.basename, words[:2]):
                found = pid
            pid = parent
    return found
