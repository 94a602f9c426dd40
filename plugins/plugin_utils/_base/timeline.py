# SPDX-License-Identifier: GPL-3.0-or-later
"""Records when each step of a member begins and ends, and words the lines of progress.

All processes of a run add to one file, which the report is drawn from. PLATFORM_PROGRESS_PATH gets a copy.
"""

from __future__ import annotations

import json
import os
import time
import typing as t

from ...module_utils._base.tree import read_file
from .inventory import run_directory

# The name of a rollback in stored timelines. It is one step, whatever it consists of.
BACK = "take back"


class Place(t.NamedTuple):
    run: str
    tier: str
    member: str


class Event(t.TypedDict):
    """A line of the file. The callback `progress` documents the keys."""

    time: float
    event: str
    run: str
    tier: str
    member: str
    step: str
    seconds: float | None


def own_file() -> str:
    return os.path.join(run_directory(), "timeline.jsonl")


def all_events() -> list[Event]:
    # Another process may have written half a line after the last line break.
    return [json.loads(line) for line in (read_file(own_file()) or b"").split(b"\n")[:-1]]


def events_of(run_name: str) -> list[Event]:
    """Reads the events of one rollout, whichever process has written them."""
    return [event for event in all_events() if event["run"] == run_name]


def write(event: Event) -> None:
    for path in filter(None, [own_file(), os.environ.get("PLATFORM_PROGRESS_PATH")]):
        with open(path, "a", encoding="utf-8") as stream:
            stream.write(json.dumps(event) + "\n")


def timed(text: str, elapsed: float) -> str:
    """Puts the minutes and seconds before a line."""
    minutes, seconds = divmod(max(0, int(elapsed)), 60)
    return f"[{minutes:02d}:{seconds:02d}] {text}"


def step_line(place: Place, step: str) -> str:
    return f"{place.tier} {place.member}: {'roll back' if step == BACK else step}"


class Timeline:
    """Knows the step that each member is in, also if an earlier process has begun it."""

    def __init__(self) -> None:
        last = {Place(event["run"], event["tier"], event["member"]): event for event in all_events()}
        self.open = {place: event for place, event in last.items() if event["event"] == "begin"}

    def begin(self, place: Place, step: str) -> bool:
        """Ends the member's step and begins the next. Returns False if it is in that step already."""
        if place in self.open and self.open[place]["step"] == step:
            return False
        self.end(place, time.time())
        (run, tier, member), now = place, round(time.time(), 3)
        self.open[place] = Event(time=now, event="begin", run=run, tier=tier, member=member, step=step, seconds=None)
        write(self.open[place])
        return True

    def end(self, place: Place, moment: float) -> None:
        if begun := self.open.pop(place, None):
            write({**begun, "time": round(moment, 3), "event": "end", "seconds": round(moment - begun["time"], 3)})
