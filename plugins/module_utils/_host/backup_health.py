# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what is wrong with the backups and drills of a backup host. Private to this collection."""

from __future__ import annotations

import dataclasses
import pathlib
import re
import typing as t

from .._base import shared_backups
from .._base.files import Json, text_of
from .._base.times import iso
from .._desired.stored import read_or_empty
from . import units
from .units import Unit

SETTINGS = "/etc/platform-backup/settings.json"
SCHEDULE = "/etc/systemd/system/platform-backup@{}.timer.d/schedule.conf"
PRUNER, DRILLER = "platform-backup-prune", "platform-backup-drill"
# The kinds of findings. A note is no fault.
BACKUP, TIMER, PRUNING, DRILL, NOTE = "backup", "backup timer", "pruning", "drill", "note"
FAULTS = (BACKUP, TIMER, PRUNING, DRILL)
RPO = 3600
# Seconds by which a backup may be late on a schedule that is rarer than the RPO.
LATE = 2400

Finding = t.Tuple[str, str]


@dataclasses.dataclass(frozen=True)
class Store:
    """What the backup hosts have recorded of a store. Times are in seconds since 1970, and 0 stands for never."""

    name: str
    # The newest moment that the backups of any host reach.
    reaches: float = 0
    # When the schedule asks for the backup after that one. It is looked up only once the RPO has passed.
    due: float = 0
    # This host's last run: when it has ended, how long it took, and what went wrong.
    ended: float = 0
    seconds: float = 0
    problem: str = ""
    # When the newest backup of another host was made.
    elsewhere: float = 0
    prune_problem: str = ""
    # When the last drill began, and what it has found wrong.
    drilled: float = 0
    drill_problem: str = ""


def deadline_of(store: Store) -> float:
    """Returns when the next backup is overdue: after the RPO, unless the user has chosen a rarer schedule."""
    by_rpo, by_schedule = store.reaches + RPO, store.due + LATE
    return by_schedule + store.seconds if by_schedule > by_rpo else by_rpo


def of_store(store: Store, known: t.Mapping[str, Unit], now: float) -> Finding | None:
    """Evaluates the backups of one store. Pure."""
    name, unit = store.name, f"platform-backup@{store.name}"
    timer, service = known.get(f"{unit}.timer", Unit()), known.get(f"{unit}.service", Unit())
    last = f"The last one is of {iso(store.reaches)}." if store.reaches else "There is none yet."
    if store.problem and store.elsewhere <= store.ended:
        return BACKUP, f"The backup of {name} fails: {store.problem.rstrip('.')}. {last}"
    # A program that is killed, or meets a full disk, cannot record its problem.
    if service.has_failed_after(max(store.ended, store.elsewhere)):
        return BACKUP, f"The backup of {name} fails: see `journalctl -u {unit}`. {last}"
    if timer.state != "active":
        return TIMER, f"The backups of {name} are stopped. {last}"
    if not store.reaches and now <= timer.started + RPO:
        return NOTE, f"The first backup of {name} is still to come."
    if now <= deadline_of(store):
        return None
    if store.ended < timer.started and timer.is_catching_up(now):
        return NOTE, f"The backups of {name} have just started again. {last}"
    return BACKUP, f"The backup of {name} is overdue. {last}"


def of_drills(stores: t.Sequence[Store], service: Unit) -> list[Finding]:
    """Returns a finding for each failed drill that is still the last one of a store. Pure."""
    failed = dict.fromkeys((store.drilled, store.drill_problem) for store in stores if store.drill_problem)
    found = [(DRILL, f"The drill of {iso(began)} has failed: {cause.rstrip('.')}.") for began, cause in failed]
    last = max((store.drilled for store in stores), default=0)
    # A restore ends a running drill with a signal.
    if not found and service.has_failed_after(last) and service.result != "signal":
        found.append((DRILL, f"The last drill has failed: see `journalctl -u {DRILLER}`."))
    return found


def of_pruning(stores: t.Sequence[Store], known: t.Mapping[str, Unit]) -> list[Finding]:
    """Evaluates the removal of old snapshots. Pure."""
    found = [(PRUNING, f"Old backups of {each.name}: {each.prune_problem}") for each in stores if each.prune_problem]
    if known.get(f"{PRUNER}.timer", Unit()).state != "active":
        found.append((TIMER, f"Old backups are not pruned: {PRUNER}.timer is stopped."))
    elif known.get(f"{PRUNER}.service", Unit()).state == "failed" and not found:
        found.append((PRUNING, f"Old backups are not pruned: see `journalctl -u {PRUNER}`."))
    return found


def evaluate(stores: t.Sequence[Store], known: t.Mapping[str, Unit], is_acting: bool, now: float) -> list[Finding]:
    """Returns the kind and the sentence of each finding. A standby only prunes. Pure."""
    found = []
    if is_acting:
        found += [finding for store in stores if (finding := of_store(store, known, now))]
        found += of_drills(stores, known.get(f"{DRILLER}.service", Unit()))
    return found + of_pruning(stores, known)


def drill_problem_of(directory: pathlib.Path, drill: Json) -> str:
    """Returns the first finding of a failed drill. Only the host that ran it has its report."""
    if drill.get("drill_result", 1):
        return ""
    wrong = read_or_empty(directory / f"reports/{int(drill.get('drill_time', 0))}.json").get("wrong")
    return " ".join(wrong[0].split())[:400] if wrong else f"see {directory}/reports on the host that ran it"


def schedule_of(name: str) -> str:
    """Returns the calendar event of a store's timer, or nothing if it has none."""
    found = re.search(r"(?m)^OnCalendar=(.+)$", text_of(SCHEDULE.format(name)))
    return found[1] if found else ""


def due_after(schedule: str, reaches: float) -> float:
    """Returns when the next backup is due. One may reach only to some seconds before its scheduled time."""
    return units.next_elapse(schedule, reaches + shared_backups.TOLERANCE)


def rare_deadline(name: str, reaches: float, seconds: float) -> float:
    """Returns when the next backup is overdue, if its schedule allows more than the RPO. Otherwise 0."""
    schedule = schedule_of(name)
    due = due_after(schedule, reaches) if schedule and reaches else 0
    deadline = deadline_of(Store(name, reaches=reaches, due=due, seconds=seconds))
    return deadline if deadline > reaches + RPO else 0


def store_of(directory: pathlib.Path, name: str, schedule: str, peers: t.Sequence[Json], now: float) -> Store:
    """Reads the records of a store. ``peers`` has this host's copies of those of the other backup hosts."""
    file, drill_file = directory / f"sets/{name}.json", f"sets/{name}.drill.json"
    own, others = read_or_empty(file), [peer.get(f"sets/{name}.json", {}) for peer in peers]
    drills = [*(peer.get(drill_file, {}) for peer in peers), read_or_empty(directory / drill_file)]
    drill = shared_backups.last_drill(drills)
    reaches = shared_backups.newest_backup([own, *others], now).get("recovery_point", 0)
    return Store(
        name=name,
        reaches=reaches,
        due=due_after(schedule, reaches) if reaches and now > reaches + RPO else 0,
        ended=file.stat().st_mtime if own else 0,
        seconds=own.get("seconds", 0),
        problem=own.get("problem", ""),
        elsewhere=shared_backups.newest_backup(others, now).get("success", 0),
        prune_problem=read_or_empty(directory / f"sets/{name}.kept.json").get("prune_problem", ""),
        drilled=drill.get("drill_time") or drill.get("drill_success", 0),
        drill_problem=drill_problem_of(directory, drill),
    )


def findings(settings: Json, place: int, now: float, only: t.Container[str] | None = None) -> list[Finding]:
    """Reads and evaluates this host's records. ``place`` is its position among the backup hosts, from 1."""
    directory, stores = pathlib.Path(settings["directory"]), []
    peers = list(map(read_or_empty, directory.glob("peers/*.json"))) if settings.get("backup_hosts") else []
    # Each store has a key in the settings. The other keys have no schedule.
    for name in settings:
        schedule = schedule_of(name)
        if schedule and (only is None or name in only):
            stores.append(store_of(directory, name, schedule, peers, now))
    is_acting = place == 1 or read_or_empty(directory / "standby.json").get("acts", False)
    return evaluate(stores, units.matching("platform-backup*"), is_acting, now)
