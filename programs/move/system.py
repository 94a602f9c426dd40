# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs and the systemd units of a host."""

from __future__ import annotations

import contextlib
import os
import pathlib
import subprocess
import typing as t

# These stay on both servers.
UNTOUCHED = ("platform-move", "platform-firewall", "platform-integrity")
# The time of each file there is when its persistent timer last elapsed.
STAMPS = pathlib.Path("/var/lib/systemd/timers")


class MoveError(Exception):
    """The message is for the operator."""


def run(*words: str, given: bytes = b"", timeout: float | None = None, accepted: t.Container[int] = (0,)) -> bytes:
    try:
        done = subprocess.run(words, input=given, capture_output=True, timeout=timeout, check=False)
    except subprocess.TimeoutExpired:
        raise MoveError(f"{words[0]} did not end in time.") from None
    if done.returncode not in accepted:
        cause = done.stderr.decode(errors="replace").strip()[-3000:]
        raise MoveError(cause or f"{words[0]} has ended with the status {done.returncode}.")
    return done.stdout


def units(patterns: t.Sequence[str], key: str, *values: str) -> list[str]:
    """Those whose property has one of the values."""
    shown = run("systemctl", "show", "--all", f"--property=Id,{key}", "--", *patterns).decode() if patterns else ""
    found = set()
    for block in filter(None, shown.split("\n\n")):
        unit = dict(line.split("=", 1) for line in block.splitlines())
        if unit[key] in values:
            found.add(unit["Id"])
    return sorted(found)


def enabled(patterns: t.Sequence[str]) -> list[str]:
    return [name for name in units(patterns, "UnitFileState", "enabled") if not name.startswith(UNTOUCHED)]


def active(*patterns: str) -> list[str]:
    return units(patterns, "ActiveState", "active", "activating", "deactivating")


def turn_off(patterns: t.Sequence[str]) -> None:
    """Also after a reboot. A scheduled job that runs is left to end."""
    if names := enabled(patterns):
        run("systemctl", "disable", "--now", *names)
    if names := [name for name in active(*patterns) if not name.startswith((*UNTOUCHED, "platform-job-"))]:
        run("systemctl", "stop", *names)


def turn_on(names: t.Sequence[str]) -> None:
    if present := units(names, "LoadState", "loaded"):
        run("systemctl", "enable", "--now", "--no-block", *present)


def last_runs(names: t.Iterable[str]) -> dict[str, float]:
    """Of those units that are persistent timers."""
    found = {}
    for name in names:
        with contextlib.suppress(FileNotFoundError):
            found[name] = (STAMPS / f"stamp-{name}").stat().st_mtime
    return found


def set_last_runs(names: t.Iterable[str], times: t.Mapping[str, float]) -> None:
    """Otherwise a timer would make up a run that the other server has made."""
    for name in names:
        if name in times:
            with contextlib.suppress(FileNotFoundError):
                os.utime(STAMPS / f"stamp-{name}", (times[name], times[name]))
