# SPDX-License-Identifier: GPL-3.0-or-later
"""Backs up several stores at one moment: for the schedule, for a recovery point, and before a restore.

Stores without a log give a snapshot of that moment, and the others their position. docs/reference/restores.md explains it.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import dataclasses
import functools
import json
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.points import Point
from ..backup_base.drivers import optional
from ..backup_base.meeting import Cut, Meeting
from ..backup_base.settings import Failure, Json, Settings, read, write
from ..volumes.client import Agent
from ..volumes.pausing import Writers
from . import cuts, epochs
from .attempts import is_half_replaced
from .handover import is_overtaken
from .jobs import back_up, deferred, recovery, said, source_of, state_of, system_of

# Seconds. A position in a log is of no use without a backup that leads to it.
RECENT = 3600
# Seconds after the scheduled backup of all stores, in which a store's own timer has nothing to do.
FRESH = 240
# One meeting at a time, and none while a restore exchanges the data.
LOCK = "together.lock"
SCHEDULED = "together.json"
# Whom a backup is for.
SCHEDULE, ROLLOUT, RESTORE = "schedule", "rollout", "restore"


class Part(t.NamedTuple):
    """What a point has of one store."""

    moment: float
    names: list[str]
    position: t.Sequence[int] = ()
    # Its buckets without versions that may have changed after the moment.
    inexact: t.Sequence[str] = ()


def demand_backup(state: Json) -> Json:
    if not state["kept"]:
        raise Failure("NOT_STORED", state["problem"])
    return state


def lacks_base(settings: Settings, tier: str) -> bool:
    """Whether no backup may lead to the present position of a store's log."""
    state = state_of(settings, tier)
    is_old = not state.get("kept") or state["time"] < max(time.time() - RECENT, epochs.beginning(settings, tier))
    return is_old or is_overtaken(settings, tier)


@dataclasses.dataclass
class Together:
    """``data`` has the databases, buckets or volumes by store, and none for all of them.

    For a rollout, only the ``apps`` are paused. A restore has stopped its applications.
    """

    settings: Settings
    data: t.Mapping[str, t.Sequence[str]]
    purpose: str
    apps: t.Sequence[str] = ()
    # Gets a store, and what is being done with it. That is empty once a point has all that it needs of the store.
    progress: t.Callable[[str, str], None] = lambda _tier, _work: None
    # By store: its part as soon as later writes no longer reach it, and the state of its backup at the end.
    parts: dict[str, concurrent.futures.Future[Part]] = dataclasses.field(default_factory=dict)
    states: dict[str, Json] = dataclasses.field(default_factory=dict)
    # By store, whether a repository has its snapshot. The first one that takes it is enough.
    stored: dict[str, concurrent.futures.Future[bool]] = dataclasses.field(default_factory=dict)

    def take(self, taken: t.Callable[[Point], None] = lambda _point: None) -> Point:
        """Returns once the repositories have the backups. ``taken`` gets the point as soon as one has it."""
        began = time.time()
        self.parts = {tier: concurrent.futures.Future() for tier in self.data}
        self.stored = {tier: concurrent.futures.Future() for tier in self.data}
        with concurrent.futures.ThreadPoolExecutor(len(self.data) or 1) as pool:
            with contextlib.ExitStack() as stack:
                for tier in self.data:
                    self.prepare_log(tier)
                    self.progress(tier, "waiting for another backup")
                stack.enter_context(locked(self.settings.directory / LOCK))
                writers = self.writers(stack)
                meeting = Meeting(self.data, self.settings.max_pause if writers.connections else 0)
                # Half replaced data are no moment to return to.
                is_moment = self.purpose == SCHEDULE and not is_half_replaced(self.settings, self.data)
                for tier in self.data:
                    pool.submit(self.take_store, tier, meeting, is_moment)
                meeting.conduct(writers.paused)
            point = self.point_of(meeting, began)
            point["notes"] = writers.problems
            if self.purpose == ROLLOUT:
                point["problems"] += self.not_stored(point["data"])
            taken(point)
        return point

    def not_stored(self, tiers: t.Iterable[str]) -> list[str]:
        """Waits until a repository has each snapshot, and returns the failures. A position in a log has none."""
        snapshots = [tier for tier in tiers if not system_of(self.settings, tier).REPLAYS]
        return [f"{tier}: {self.states[tier]['problem']}" for tier in snapshots if not self.stored[tier].result()]

    def end_store(self, tier: str, is_stored: bool) -> None:
        if not self.stored[tier].done():
            self.stored[tier].set_result(is_stored)
            self.progress(tier, "")

    def prepare_log(self, tier: str) -> None:
        """A new base may take hours, for which the other stores must not wait with their locks."""
        if system_of(self.settings, tier).REPLAYS and lacks_base(self.settings, tier):
            self.progress(tier, "making a backup first, since it has no recent one")
            self.states[tier] = back_up(self.settings, tier, defers=self.purpose != RESTORE)

    def writers(self, stack: contextlib.ExitStack) -> Writers:
        writers, config = Writers(), self.settings.tiers.get("volumes", {})
        if self.purpose == RESTORE or len(self.data) < 2:
            return writers
        if not self.settings.max_pause:
            writers.problems.append("backup_max_pause is 0")
            return writers
        request = {"stores": list(self.data), "apps": list(self.apps), "callers": config.get("callers", [])}
        for host in config.get("agents", ()):
            agent = Agent.of(config, self.settings.ca_file, host)
            writers.add(stack, agent, {**request, "seconds": self.settings.max_pause})
        return writers

    def take_store(self, tier: str, meeting: Meeting, is_moment: bool) -> None:
        try:
            self.progress(tier, "copying its data")
            if self.purpose != RESTORE and recovery(self.settings).get(tier, 0) is None:
                raise Failure("UNSURE", "A disaster recovery has not brought its data back.")
            if system_of(self.settings, tier).REPLAYS:
                self.take_position(tier, meeting)
            else:
                self.take_snapshot(tier, meeting, is_moment)
        except Exception as exc:  # each client has its own errors
            if not self.parts[tier].done():
                self.parts[tier].set_exception(exc)
            self.states.setdefault(tier, {"kept": 0, "problem": said(exc)})
        finally:
            meeting.leave(tier)
            self.end_store(tier, is_stored=False)

    def take_position(self, tier: str, meeting: Meeting) -> None:
        system, config, ca_file = system_of(self.settings, tier), self.settings.tiers[tier], self.settings.ca_file
        try:
            demand_backup({"kept": 1, **self.states.get(tier, {})})
            with system.marking(config, ca_file) as mark, meeting.cut(tier):
                moment, position = mark()
                meeting.logs[tier] = [moment, *position]
            self.parts[tier].set_result(Part(moment, list(self.data[tier]), position))
            meeting.ended.wait()
            if self.purpose != ROLLOUT:
                system.pass_second(config, ca_file)
        finally:
            meeting.leave(tier)
            # Also after a failure: the backup stores what it can, and reports the cause to the monitoring.
            if self.purpose != ROLLOUT:
                tags = {epochs.REPLACED: "1"} if self.purpose == RESTORE else {}
                defers = self.purpose == SCHEDULE
                self.states[tier] = back_up(self.settings, tier, defers, collected=lambda _manifest: tags)

    def take_snapshot(self, tier: str, meeting: Meeting, is_moment: bool) -> None:
        names, system = self.data[tier], system_of(self.settings, tier)

        def collected(manifest: Json) -> dict[str, str]:
            meeting.leave(tier)
            if manifest.get("failed") and names:
                raise Failure("INCOMPLETE", manifest["failed"])
            held = optional(system, "names_of", manifest)
            inexact = [name for name in manifest.get("inexact", ()) if not names or name in names]
            # A snapshot's tag has three decimals.
            part = Part(round(manifest["to"], 3), [name for name in names if held is None or name in held], (), inexact)
            self.parts[tier].set_result(part)
            meeting.ended.wait()
            self.progress(tier, "storing the copy in the repository")
            if self.purpose == RESTORE:
                return {epochs.REPLACED: "1"}
            return cuts.tags_of(meeting, [tier] if manifest.get("failed") or inexact else []) if is_moment else {}

        stored = functools.partial(self.end_store, tier, is_stored=True)
        state = back_up(self.settings, tier, self.purpose == SCHEDULE, names, collected, Cut(meeting, tier), stored)
        self.states[tier] = state
        raise_unless_taken(self.parts[tier], state)

    def point_of(self, meeting: Meeting, began: float) -> Point:
        point = Point(data={}, moments={}, positions={}, problems=[], began=began, pause=meeting.seconds)
        for tier, future in self.parts.items():
            if isinstance(problem := future.exception(), Exception):
                point["problems"].append(f"{tier}: {said(problem)}")
            elif (part := future.result()).names or not self.data[tier]:
                point["moments"][tier], point["data"][tier] = part.moment, part.names
                if part.position:
                    point["positions"][tier] = list(part.position)
        inexact = [tier for tier in point["data"] if self.parts[tier].result().inexact and tier not in meeting.loose]
        point["time"], point["loose"] = meeting.time + meeting.seconds, [*meeting.loose, *inexact]
        return point


def raise_unless_taken(part: concurrent.futures.Future[Part], state: Json) -> None:
    if not part.done():
        raise Failure("NOT_STORED", state["problem"] or state.get("deferred", ""))


def back_up_all(settings: Settings, tiers: t.Sequence[str]) -> dict[str, Json]:
    """Returns the state of each store, as jobs.back_up does. Those that can be are backed up at one moment."""
    own = [tier for tier in tiers if source_of(settings, tier) == tier and not deferred(settings, tier)]
    states: dict[str, Json] = {}
    if len(own) > 1:
        work = Together(settings, dict.fromkeys(own, ()), SCHEDULE)
        point, states = work.take(), work.states
        for tier in [tier for tier in point["loose"] if states[tier].get("kept")]:
            cause = "; ".join(point["notes"]) or "it cannot be copied within backup_max_pause"
            if not work.parts[tier].exception() and (changed := work.parts[tier].result().inexact):
                cause = f"{', '.join(changed)} has no versioning, and has changed"
            states[tier]["notes"] = [*states[tier]["notes"], f"It is not at one moment with the others: {cause}"]
    return {tier: states.get(tier) or back_up(settings, tier, defers=True) for tier in tiers}


def back_up_on_schedule(settings: Settings, tiers: t.Sequence[str]) -> dict[str, Json]:
    """As back_up_all. It tells the stores' own timers, which fire soon after."""
    file, began = settings.directory / SCHEDULED, time.time()
    write(file, json.dumps(dict.fromkeys(tiers, began)))
    states = back_up_all(settings, tiers)
    write(file, json.dumps({tier: began for tier in tiers if states[tier].get("result")}))
    return states


def is_fresh(settings: Settings, tier: str) -> bool:
    """Whether the scheduled backup of all stores has just saved this one."""
    began = (read(settings.directory / SCHEDULED) or {}).get(tier, 0)
    with locked(settings.set_of(tier).with_suffix(".lock")):
        state = state_of(settings, tier)
    return bool(0 <= time.time() - began < FRESH and state.get("result") and state["time"] >= began)
