# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether this host makes the scheduled backups. The first does, and a standby while no earlier backup host answers.

This is no lock. Two hosts that cannot reach each other both work, each with its own sets.
"""

from __future__ import annotations

import dataclasses
import json
import time

from ...plugins.module_utils._base.locks import locked
from . import peers
from .settings import Settings, read, write

# module_utils/_host/backup_health.py reads it too.
FILE = "standby.json"
# Seconds without an answer before a standby takes over. A quick reboot should not cost a base backup.
TAKEOVER_SECONDS = 90


@dataclasses.dataclass(frozen=True)
class Duty:
    """Times in seconds since the epoch, or 0. `took_over` and `handed_back` are those of the last takeover."""

    acts: bool = False
    silent_since: float = 0
    took_over: float = 0
    handed_back: float = 0


def next_duty(duty: Duty, earlier_answers: bool, now: float, at_once: bool) -> Duty:
    if earlier_answers:
        return Duty(took_over=duty.took_over, handed_back=now if duty.acts else duty.handed_back)
    if duty.acts:
        return duty
    since = duty.silent_since or now
    # A clock that was set back must not delay the takeover.
    if at_once or abs(now - since) >= TAKEOVER_SECONDS:
        return Duty(acts=True, took_over=now)
    return dataclasses.replace(duty, silent_since=since)


def owes_backup(duty: Duty, last_backup: float) -> bool:
    """Whether the standby has handed back, and its last backup began during the takeover."""
    return duty.took_over <= last_backup < duty.handed_back


def earlier(settings: Settings) -> list[str]:
    """The repositories of the backup hosts that come before this one."""
    if not settings.backup_hosts or settings.repositories[0] not in settings.backup_hosts:
        return []
    return list(settings.backup_hosts[: settings.backup_hosts.index(settings.repositories[0])])


def duty_of(settings: Settings) -> Duty:
    if not earlier(settings):
        return Duty(acts=True)
    return Duty(**(read(settings.directory / FILE) or {}))


def acts(settings: Settings) -> bool:
    """As of the last poll."""
    return duty_of(settings).acts


def streams(settings: Settings, tier: str) -> bool:
    """Whether this host collects the store's log. After a takeover it does until one more backup has stored it."""
    duty, state = duty_of(settings), read(settings.set_of(tier).with_suffix(".json")) or {}
    return duty.acts or owes_backup(duty, state.get("time", 0))


def poll(settings: Settings, at_once: bool) -> None:
    """Exchange records with the other backup hosts, and take over or hand back. A person's command does `at_once`."""
    peers.publish(settings)
    silent = peers.silent(settings)
    if not earlier(settings):
        return
    earlier_answers = any(path not in silent for path in earlier(settings))
    file = settings.directory / FILE
    with locked(file.with_suffix(".lock")):
        before = duty_of(settings)
        duty = next_duty(before, earlier_answers, time.time(), at_once)
        if duty != before:
            write(file, json.dumps(dataclasses.asdict(duty)))
