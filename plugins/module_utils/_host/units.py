# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks systemd about units and schedules. Private to this collection."""

from __future__ import annotations

import calendar
import dataclasses
import os
import re
import subprocess
import time

PROPERTIES = "Id,ActiveState,Result,ActiveEnterTimestampMonotonic,InactiveEnterTimestampMonotonic"
# Seconds after its start within which a timer has run the job that it missed, as while the host was off.
CATCHING_UP = 600


@dataclasses.dataclass(frozen=True)
class Unit:
    """A systemd unit. ``started`` and ``ended`` are in seconds since 1970."""

    state: str = "inactive"
    result: str = "success"
    started: float = 0
    ended: float = 0

    def is_catching_up(self, now: float) -> bool:
        """Tells whether this timer has only just started."""
        return self.state == "active" and now - self.started < CATCHING_UP

    def has_failed_after(self, moment: float) -> bool:
        """Tells whether this service's last run has failed, and has ended after that time."""
        return self.state == "failed" and self.ended > moment


def output_of(*words: str) -> str:
    """Returns what a program of systemd prints, or nothing if it fails."""
    try:
        done = subprocess.run(words, capture_output=True, text=True, check=False, env={**os.environ, "LC_ALL": "C"})
    except FileNotFoundError:
        return ""
    return done.stdout


def matching(*patterns: str) -> dict[str, Unit]:
    """Returns the loaded units by name. Their times are right even if the clock was set meanwhile."""
    boot, found = time.time() - time.monotonic(), {}
    for block in output_of("systemctl", "show", "--all", f"--property={PROPERTIES}", *patterns).split("\n\n"):
        if shown := dict(re.findall(r"(?m)^(\w+)=(.*)$", block)):
            started, ended = (int(shown[f"{key}EnterTimestampMonotonic"]) / 1e6 for key in ("Active", "Inactive"))
            found[shown["Id"]] = Unit(shown["ActiveState"], shown.get("Result", ""), boot + started, boot + ended)
    return found


def next_elapse(schedule: str, after: float) -> float:
    """Returns the first time of a calendar event after a moment, or 0 if it has none."""
    shown = output_of("systemd-analyze", "calendar", f"--base-time=@{after:.0f}", "--", schedule)
    # In another time zone, a second line has it in UTC.
    found = re.search(r"(?m)^ *(?:Next elapse|\(in UTC\)): \w+ (\S+ \S+) UTC$", shown)
    return calendar.timegm(time.strptime(found[1], "%Y-%m-%d %H:%M:%S")) if found else 0
