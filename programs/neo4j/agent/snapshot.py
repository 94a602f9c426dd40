# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of a running server's graph as it was at one instant. It is what a crash would leave, and Neo4j recovers it in the same way.

Files are copied while the server runs, and again until little changes. Only for the rest is the process paused (SIGSTOP). Connections stay open meanwhile.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import pathlib
import select
import shutil
import signal
import time
import typing as t

from ....plugins.module_utils._base.times import wait_until
from ...backup_base.settings import Problem
from .transfer import PARTS, demand_room, files, listing, remove_others

ROUNDS = 10  # most rounds of copying before the pause, so that a checkpoint can end meanwhile
# A file's time is set before a write ends, and has a coarse clock. Only a time this many nanoseconds old tells that the content is final.
SETTLED = 1_000_000_000
FICLONE = 0x40049409  # ioctl_ficlone(2)
BOOT = pathlib.Path("/proc/sys/kernel/random/boot_id")


def stamps(data: pathlib.Path) -> dict[str, list[int]]:
    """Size and time of the last change of each file of the graph."""
    return {f"{part}/{name}": [found.st_size, found.st_ctime_ns] for part in PARTS for name, found in files(data / part)}


def clone(source: pathlib.Path, target: pathlib.Path) -> None:
    """XFS and Btrfs share the blocks, which takes no time. Other file systems copy them."""
    target.parent.mkdir(parents=True, exist_ok=True)
    with open(source, "rb") as old, open(target, "wb") as new, contextlib.suppress(OSError):
        fcntl.ioctl(new, FICLONE, old.fileno())
        return
    shutil.copyfile(source, target)


def catch_up(data: pathlib.Path, copy: pathlib.Path) -> bool:
    """Copy the files that differ. True where none did: the copy is then the graph as it was when this began."""
    began = time.time_ns()
    live, there = stamps(data), listing(copy)
    if live == there:
        return True
    remove_others(copy, live)
    changed = [name for name in live if there.get(name) != live[name]]
    demand_room(copy, sum(live[name][0] - there.get(name, [0])[0] for name in changed))
    for name in changed:
        with contextlib.suppress(FileNotFoundError):  # the next round finds it gone
            clone(data / name, copy / name)
            stamp = live[name][1] if live[name][1] < began - SETTLED else time.time_ns()
            os.utime(copy / name, ns=(stamp, stamp))
    return False


def is_paused(pid: int) -> bool:
    """Have all threads stopped? Each ends the write that it has begun."""
    states = []
    for task in pathlib.Path(f"/proc/{pid}/task").glob("*/stat"):
        with contextlib.suppress(OSError):
            states.append(task.read_text().rpartition(")")[2].split()[0])
    return "T" in states and set(states) <= set("TZX")


def resume(pid: int) -> None:
    if pid:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGCONT)


@contextlib.contextmanager
def paused(pid: int, seconds: float) -> t.Iterator[None]:
    """Pause a process. A child resumes it when the block ends, when this process dies, or after `seconds`. Raises Problem in the last case."""
    late = Problem("BUSY", f"The files that keep changing could not be copied within a pause of {seconds:g} s (backup_neo4j_max_pause). Neo4j runs on.")
    reader, writer = os.pipe()
    guard = os.fork()
    if not guard:
        try:
            os.close(writer)
            os.kill(pid, signal.SIGSTOP)
            select.select([reader], [], [], seconds)
        finally:
            resume(pid)
            os._exit(0)
    os.close(reader)
    try:
        if not wait_until(lambda: is_paused(pid), seconds, 0.002):
            raise late
        yield
        if not is_paused(pid):
            raise late
    finally:
        os.close(writer)
        os.waitpid(guard, 0)
        resume(pid)


def prepare(copy: pathlib.Path) -> None:
    """The copy is never synced to the disk, so one from before the host's last start cannot be trusted."""
    mark, boot = copy.with_suffix(".boot"), BOOT.read_text()
    if not mark.is_file() or mark.read_text() != boot:
        if copy.exists():
            shutil.rmtree(copy)
        mark.write_text(boot)
    copy.mkdir(exist_ok=True)


def take(
    data: pathlib.Path,
    copy: pathlib.Path,
    pid: int,
    max_pause: float,
    before_last: t.Callable[[], None] = lambda: None,
) -> tuple[float, float]:
    """Bring the copy up to date. Returns the instant that it shows, and the seconds for which the server was paused.

    The instant follows the call of ``before_last``. Raises Problem.
    """
    prepare(copy)
    for number in range(ROUNDS):
        began = time.monotonic()
        is_unchanged, seconds = catch_up(data, copy), time.monotonic() - began
        if is_unchanged or (number and seconds < max_pause / 20):
            break
    if seconds > max_pause and not is_unchanged:
        raise Problem("BUSY", f"Copying the files that keep changing takes {seconds:.1f} s, and backup_neo4j_max_pause is {max_pause:g}. Neo4j was not paused.")
    before_last()
    moment, began = time.time(), time.monotonic()
    if stamps(data) == listing(copy):
        return moment, 0.0
    with paused(pid, max_pause):
        moment = time.time()
        catch_up(data, copy)
    return moment, round(time.monotonic() - began, 3)
