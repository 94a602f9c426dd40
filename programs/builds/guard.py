# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a build from harming what runs on its host.

BuildKit has no option for limits. So each step's control group gets them as soon as runc has recorded the step.
"""

from __future__ import annotations

import contextlib
import pathlib
import re
import shutil
import typing as t

from ...plugins.module_utils._base.files import Json, read_json

MIB, GIB = 1 << 20, 1 << 30
# BuildKit leaves runc its default directory. Containers have another one.
STEPS = pathlib.Path("/run/runc")


class Room(t.NamedTuple):
    """Bytes of memory, or of a disk."""

    total: int
    free: int


def memory() -> Room:
    found = dict(re.findall(r"(\w+): +(\d+)", pathlib.Path("/proc/meminfo").read_text(encoding="ascii")))
    return Room(int(found["MemTotal"]) * 1024, int(found["MemAvailable"]) * 1024)


def reserve_of(room: Room) -> int:
    """The memory that a build leaves free."""
    return min(max(room.total // 10, 128 * MIB), GIB)


def shortage(room: Room, disks: t.Mapping[str, Room]) -> str:
    """Why the build has to stop; empty if it can go on. Steps that run at the same time each have the limit."""
    if room.free < reserve_of(room) // 2:
        return f"only {room.free // MIB} MiB of memory are left"
    for path, disk in disks.items():
        if disk.free < min(max(disk.total // 20, GIB), 5 * GIB):
            return f"only {disk.free // MIB} MiB are left in {path}"
    return ""


def limits_of(state: Json, most: int) -> dict[str, int]:
    """The values for the files of a step's control groups. ``state`` is runc's."""
    if not any(re.match("bundle=.*/buildkit/", label) for label in state["config"]["labels"]):
        return {}
    # By the controller of cgroup v1. cgroup v2 has one group for all.
    wanted = {
        "": {"memory.max": most, "memory.swap.max": most, "cpu.weight": 1, "io.weight": 1},
        "memory": {"memory.limit_in_bytes": most, "memory.memsw.limit_in_bytes": 2 * most},
        "cpu": {"cpu.shares": 10},
    }
    found = {}
    for controller, group in state["cgroup_paths"].items():
        if state["id"] in group:
            found.update({f"{group}/{name}": value for name, value in wanted.get(controller, {}).items()})
    return found


def write(file: str, value: int) -> None:
    """The kernel may lack the file, and the step may have ended."""
    with contextlib.suppress(OSError), open(file, "r+", encoding="ascii") as stream:
        stream.write(str(value))


class Guard:
    """``most`` is the memory of a step in bytes, or 0 for all that the host can spare."""

    def __init__(self, most: int, directories: t.Sequence[str]) -> None:
        room = memory()
        self.most = most or max(room.free - reserve_of(room), 64 * MIB)
        self.directories = directories
        # Those that run already belong to another person's build.
        self.seen = set(STEPS.glob("*/state.json"))

    def limit(self, state: Json) -> None:
        limits = limits_of(state, self.most)
        for file, value in limits.items():
            write(file, value)
        # If memory runs out all the same, the kernel ends the build first.
        for group in {pathlib.Path(file).parent for file in limits}:
            for process in (group / "cgroup.procs").read_text().split():
                write(f"/proc/{process}/oom_score_adj", 1000)

    def check(self) -> str:
        """Limits new steps. Returns why the build has to stop, or nothing."""
        for file in set(STEPS.glob("*/state.json")) - self.seen:
            with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
                self.limit(read_json(file))
                self.seen.add(file)
        disks = {path: shutil.disk_usage(path) for path in self.directories}
        return shortage(memory(), {path: Room(disk.total, disk.free) for path, disk in disks.items()})
