# SPDX-License-Identifier: GPL-3.0-or-later
"""Enqueues the daily run. Any number of schedulers may run: Redis decides who enqueues which time, exactly once."""

from __future__ import annotations

import datetime
import logging
import signal
import socket
import threading
import typing as t
import zoneinfo

import croniter
from redis import Redis
from redis.exceptions import RedisError
from rq.exceptions import DuplicateJobError

from . import alerts, events, health, jobs
from .redis_client import connect
from .settings import Settings

log = logging.getLogger("pipeline.scheduler")

MARK = "pipeline:schedule:{}"
SINCE = "pipeline:schedule:since"
PLAN = "pipeline:schedule:plan"
CLAIM_TTL = 60
MARK_TTL = 8 * 86400
TICK = 15.0
# Seconds by which the clocks of this host and of Redis' may differ. A clock that is hours ahead would use up the next run, and nobody would miss it.
CLOCKS = 60
UNSURE = "clocks differ"


def latest_due(settings: Settings, at: datetime.datetime) -> datetime.datetime:
    """The latest scheduled time that is not after `at`, in UTC."""
    # The second is added in UTC: when clocks go back, a sum of local times forgets which of two equal hours it is in.
    start = (at + datetime.timedelta(seconds=1)).astimezone(zoneinfo.ZoneInfo(settings.timezone))
    due = t.cast(datetime.datetime, croniter.croniter(settings.schedule, start).get_prev(datetime.datetime))
    is_hourly = croniter.croniter.expand(settings.schedule)[0][1] == ["*"]
    if not is_hourly:
        due = due.replace(fold=0)  # a local time that comes twice is due the first time only
    return due.astimezone(datetime.UTC)


class Scheduler:
    def __init__(self, settings: Settings, connection: Redis, name: str | None = None) -> None:
        self.settings = settings
        self.connection = connection
        self.name = name or socket.gethostname()
        self.zone = zoneinfo.ZoneInfo(settings.timezone)
        self.stop = threading.Event()
        self.begun = False

    def begin(self, at: datetime.datetime) -> None:
        """Begin anew if the schedule was changed: its times before that are not missed runs.

        Once in a process: during a rollout, two schedulers of which one has the old schedule would else begin anew by turns, and miss runs.
        The key is apart from SINCE, which releases without it read as a number. What they left there stays valid.
        """
        plan = f"{self.settings.schedule} {self.settings.timezone}"
        if self.connection.get(PLAN) not in (None, plan.encode()):
            self.connection.set(SINCE, str(at.timestamp()))
        self.connection.set(PLAN, plan)  # last: a scheduler that is cut off before it leaves the change to the next
        self.begun = True

    def due(self, at: datetime.datetime) -> datetime.datetime:
        return latest_due(self.settings, at)

    def tick(self, at: datetime.datetime | None = None) -> str:
        """Look once; says what happened to the latest scheduled time."""
        if at is None:
            at = datetime.datetime.now(datetime.UTC)
            ahead = at.timestamp() - int(self.connection.info("server")["server_time_usec"]) / 1e6
            if abs(ahead) > CLOCKS:
                log.error("this host's clock is %d s ahead of that of Redis' host: no run is begun before they agree", ahead)
                return UNSURE
        if not self.begun:
            self.begin(at)
        # times before the platform's first scheduler are not missed runs
        self.connection.set(SINCE, str(at.timestamp()), nx=True)
        since = float(t.cast(bytes, self.connection.get(SINCE)) or 0)
        due = self.due(at)
        if due.timestamp() <= since:
            return "before the first start"
        stamp = f"{due:%Y%m%dT%H%M%SZ}"
        mark = MARK.format(stamp)
        # the claim lasts a minute: if its holder dies before the run is enqueued, another takes over
        if not self.connection.set(mark, f"claimed by {self.name}", nx=True, ex=CLAIM_TTL):
            return "taken"
        run_id = f"scheduled-{stamp}"
        if (at - due).total_seconds() > self.settings.misfire_seconds:
            log.error("the run of %s was missed and is too old to be caught up", stamp)
            alerts.send(self.settings.alerts, alerts.Alert(run_id, f"pipeline run {run_id} was missed", ("no scheduler was running in time",)))
            outcome = "missed"
        else:
            try:
                jobs.enqueue(self.connection, self.settings, run_id=run_id, trigger="schedule")
                outcome = "enqueued"
                log.info("run %s enqueued", run_id, extra={"run_id": run_id})
            except DuplicateJobError:
                outcome = "duplicate"
        # As long as it is the latest, and a day more.
        following = croniter.croniter(self.settings.schedule, at.astimezone(self.zone)).get_next(datetime.datetime)
        lasts = max(MARK_TTL, int((following - at).total_seconds()) + 86400)
        self.connection.set(mark, f"{outcome} by {self.name} at {events.timestamp()}", ex=lasts)
        return outcome

    def run(self) -> None:
        log.info("scheduler %s starts: %s %s", self.name, self.settings.schedule, self.settings.timezone)
        while not self.stop.is_set():
            try:
                # One that can't work is no scheduler: an alert tells where there is no other.
                if self.tick() != UNSURE:
                    events.tell_alive(self.connection, "scheduler")
                health.touch(self.settings.health_file)
            except RedisError as exc:
                log.warning("Redis does not answer, trying again: %s", exc)
            self.stop.wait(TICK - datetime.datetime.now().timestamp() % TICK)
        log.info("scheduler %s stops", self.name)


def run(settings: Settings) -> int:
    health.remove(settings.health_file)
    scheduler = Scheduler(settings, connect(settings.redis))
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda _number, _frame: scheduler.stop.set())
    scheduler.run()
    return 0
