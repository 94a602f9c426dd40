# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that the parts have room, and removes the volumes that they leave."""

import contextlib
import pathlib
import shutil
import subprocess
import tempfile
import typing as t

GIB = 2**30


def docker(*words: str) -> list[str]:
    """Returns the lines that it prints. Some parts need no engine, so a missing one is no error."""
    try:
        return subprocess.run(["docker", *words], capture_output=True, text=True, timeout=300).stdout.splitlines()
    except (OSError, subprocess.TimeoutExpired):
        return []


def shortages(root: pathlib.Path, needed_gib: float) -> list[str]:
    """Names the places of the run that lack room: the checkout, temporary files, and the engine's data."""
    found = {}
    for folder in (str(root), tempfile.gettempdir(), *docker("info", "--format={{.DockerRootDir}}")):
        # The engine may be on another machine.
        with contextlib.suppress(OSError):
            if (free := shutil.disk_usage(folder).free / GIB) < needed_gib:
                found[pathlib.Path(folder).stat().st_dev] = f"{folder} has {free:.0f} GiB"
    return list(found.values())


def unused_volumes() -> set[str]:
    """Those without a name and without a container, which nothing can use again."""
    listed = docker("volume", "ls", "--quiet", "--filter=dangling=true")
    return {name for name in listed if len(name) == 64 and set(name) <= set("0123456789abcdef")}


@contextlib.contextmanager
def leaving_no_volumes() -> t.Iterator[None]:
    """A part that is stopped may not have removed its own. Volumes from before the block stay."""
    before = set(docker("volume", "ls", "--quiet"))
    try:
        yield
    finally:
        if left := unused_volumes() - before:
            docker("volume", "rm", *sorted(left))
