# SPDX-License-Identifier: GPL-3.0-or-later
"""Scheduler and worker in one process, for a site that gives the pipeline nothing but S3."""

from __future__ import annotations

import datetime
import logging
import signal
import threading

from . import alerts, config, jobs, steps
from .scheduler import TICK, latest_due
from .settings import Settings
from .store import Store

log = logging.getLogger("pipeline.standalone")


def run_if_due(settings: Settings, since: datetime.datetime, now: datetime.datetime) -> datetime.datetime:
    """Run the pipeline if a scheduled time has come after `since`. Returns the next call's `since`."""
    due = latest_due(settings, now)
    if due <= since:
        return since
    run_id = f"scheduled-{due:%Y%m%dT%H%M%SZ}"
    try:
        steps.run(jobs.context(settings, None, run_id, "schedule"))
    except Exception as exc:  # one failed run must not end the schedule
        log.exception("run %s failed", run_id)
        alerts.send(settings.alerts, alerts.Alert.of(run_id, exc))
    return due


def run(settings: Settings) -> int:
    stop, since = threading.Event(), datetime.datetime.now(datetime.UTC)
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda _number, _frame: stop.set())
    # Wrong settings end the process at its start, and not in the first night.
    config.load(settings.config)
    store = Store(settings.store)
    store.create_buckets()
    store.check_access()
    log.info("the schedule is %s %s", settings.schedule, settings.timezone)
    while not stop.wait(TICK):
        since = run_if_due(settings, since, datetime.datetime.now(datetime.UTC))
    return 0
