# SPDX-License-Identifier: GPL-3.0-or-later
"""Pauses containers by their control groups. Their connections stay open, and their programs get no signal.

`docker pause` would mark them as unhealthy until their next check.
"""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import select
import signal
import time
import typing as t

from ....plugins.module_utils._base.locks import locked
from ....plugins.module_utils._base.times import wait_until
from ...backup_base.settings import Problem

GROUPS = pathlib.Path("/sys/fs/cgroup")
# By the file that controls a group, in version 1 and 2: the words that resume and pause it.
WORDS = {"freezer.state": ("THAWED", "FROZEN"), "cgroup.freeze": ("0", "1")}
RECORD = "paused.json"


def control_of(memberships: str, container: str) -> pathlib.Path:
    """``memberships`` is /proc/PID/cgroup of the container's first process. Raises Problem."""
    groups = dict(line.split(":", 2)[1:] for line in memberships.splitlines())
    found = GROUPS / groups.get("", "").lstrip("/") / "cgroup.freeze"
    if "freezer" in groups:
        found = GROUPS / f"freezer{groups['freezer']}" / "freezer.state"
    if container not in str(found):
        raise Problem("BUSY", "A container has ended, or has no control group of its own, so it cannot be paused.")
    return found


def is_paused(control: pathlib.Path) -> bool:
    """The group of a container that has ended is gone, and writes nothing either."""
    with contextlib.suppress(FileNotFoundError):
        if control.name == "cgroup.freeze":
            return "frozen 1" in control.with_name("cgroup.events").read_text()
        return control.read_text().strip() == "FROZEN"
    return True


def switch(controls: t.Iterable[pathlib.Path], pause: bool) -> None:
    for control in controls:
        with contextlib.suppress(OSError):
            control.write_text(WORDS[control.name][pause])


def resume_recorded(record: pathlib.Path) -> None:
    # Nothing is paused before the record is whole.
    with contextlib.suppress(FileNotFoundError, ValueError):
        switch(map(pathlib.Path, json.loads(record.read_bytes())), pause=False)
    record.unlink(missing_ok=True)


def resume(state: pathlib.Path) -> None:
    """For systemd, after the agent and its guard have both been killed."""
    with locked(state / "paused.lock"):
        resume_recorded(state / RECORD)


def guard(controls: t.Sequence[pathlib.Path], reader: int, seconds: float) -> t.NoReturn:
    try:
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        switch(controls, pause=True)
        select.select([reader], [], [], seconds)
    finally:
        switch(controls, pause=False)
        os._exit(0)


@contextlib.contextmanager
def paused(controls: t.Sequence[pathlib.Path], seconds: float, state: pathlib.Path) -> t.Iterator[None]:
    """A child resumes them when the block ends, when this process dies, or after ``seconds``.

    Raises TimeoutError in the last case.
    """
    with locked(state / "paused.lock"):
        resume_recorded(state / RECORD)
        # What an operator has paused stays so.
        own = [control for control in controls if not is_paused(control)]
        (state / RECORD).write_text(json.dumps(list(map(str, own))))
        deadline, (reader, writer) = time.monotonic() + seconds, os.pipe()
        if not (child := os.fork()):
            os.close(writer)
            guard(own, reader, seconds)
        os.close(reader)
        try:
            if not wait_until(lambda: all(map(is_paused, controls)), deadline - time.monotonic(), 0.002):
                raise TimeoutError
            yield
            if not all(map(is_paused, controls)):
                raise TimeoutError
        finally:
            os.close(writer)
            os.waitpid(child, 0)
            resume_recorded(state / RECORD)
