# SPDX-License-Identifier: GPL-3.0-or-later
"""Processes in a control group of their own, as a container has one."""

from __future__ import annotations

import contextlib
import pathlib
import subprocess
import tempfile
import typing as t

TOP = pathlib.Path("/sys/fs/cgroup")
# The hierarchies in which this machine can pause a group. The engine uses the first.
KINDS = [folder for folder in (TOP / "freezer", TOP, TOP / "unified") if (folder / "cgroup.procs").exists()]


@contextlib.contextmanager
def running(command: t.Sequence[str], kind: pathlib.Path) -> t.Iterator[tuple[subprocess.Popen[bytes], pathlib.Path]]:
    """Yields the process, and the file that pauses it."""
    group = pathlib.Path(tempfile.mkdtemp(prefix="app-", dir=kind))
    name, thawed = ("freezer.state", "THAWED") if kind.name == "freezer" else ("cgroup.freeze", "0")
    process = subprocess.Popen(command)
    try:
        (group / "cgroup.procs").write_text(str(process.pid))
        yield process, group / name
    finally:
        (group / name).write_text(thawed)
        process.kill()
        process.wait()
        group.rmdir()
