# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes old snapshots from this host's repositories, and checks the rest."""

from __future__ import annotations

import json
import math
import os
import pathlib
import re
import time
import typing as t

from . import mongodb
from .jobs import tell
from .repository import Repository, Snapshot, iso
from .settings import Failure, Json, Settings, locked, read, write

FUTURE = 300.0  # seconds by which a snapshot may lie ahead of now
FORGED = 3600.0  # seconds by which a snapshot's time may differ from its file's
MOST_REMOVED = 0.6  # part of all snapshots that one run may remove
AT_ONCE = 5000  # snapshots in one argument list; a bucket that was never pruned has 100,000 for each year
KEEP = {"all_hours": 48, "hourly_days": 7, "daily_days": 30, "weekly_days": 90, "monthly_days": 365, "yearly_days": 1095}


def rules_of(given: t.Mapping[str, int]) -> list[str]:
    """restic's options for backup_keep. A limit that the user has set may be a promise to delete: no default extends it."""
    keep = dict(KEEP)
    if "weekly_days" in given:
        keep.update(monthly_days=0, yearly_days=0)
    if "monthly_days" in given:
        keep.update(yearly_days=0)
    keep.update(given)
    rules = [f"--keep-within={keep['all_hours']}h"]
    for period in ("hourly", "daily", "weekly", "monthly", "yearly"):
        rules.append(f"--keep-within-{period}={keep[period + '_days']}d")
    return rules


def may_trust(snapshots: t.Collection[Snapshot], folder: pathlib.Path) -> None:
    """A snapshot says itself when it was begun, and its file when it came: one with a false time would have a true one removed. Raises Failure.

    A backup may take hours, but no other one of the system comes meanwhile.
    """
    arrivals = {one.id: (folder / one.id).stat().st_mtime for one in snapshots}
    for one in snapshots:
        file, came = folder / one.id, arrivals[one.id]
        if one.time - came > FORGED or (came - one.time > FORGED and any(one.time < other < came for other in arrivals.values())):
            raise Failure(
                "FORGED",
                f"Snapshot {one.id[:8]} says that it is of {iso(one.time)}, and came at {iso(came)}. Nothing is removed. Did somebody, or a wrong clock, "
                f"give it a false time? Then remove it by restic forget. Is it true, as after a copy? touch --date={iso(one.time)} {file}",
            )


def may_remove(times: t.Sequence[float], removed: int, now: float, sure: bool = False) -> None:
    """Snapshots with wrong times are how somebody, or a wrong clock, has the good ones removed. Raises Failure."""
    ahead = [moment for moment in times if moment > now + FUTURE]
    if ahead:
        raise Failure("FUTURE", f"{len(ahead)} snapshots are dated in the future, the last at {iso(max(ahead))}. Nothing is removed until you remove these.")
    if not sure and removed > max(3, math.floor(len(times) * MOST_REMOVED)):
        raise Failure(
            "TOO_MANY",
            f"{removed} of {len(times)} snapshots would go at once. Nothing is removed. After some nights without a removal that is so: then say prune --sure.",
        )


def take_out_lost(repository: Repository, folder: pathlib.Path) -> None:
    """Take out of the snapshots what the repository no longer has. Raises Failure."""
    may_trust(repository.snapshots(), folder)
    said = repository.restic("repair", "snapshots", "--forget")
    # restic has written these anew with their old times. Their files get them, too, or they would look forged. No others: somebody may add some meanwhile.
    written = tuple(re.findall(r"^saved new snapshot (\w+)", said, re.MULTILINE))
    for one in repository.snapshots():
        if one.id.startswith(written):
            os.utime(folder / one.id, (one.time, one.time))


def prune(settings: Settings, tier: str, sure: bool = False, repair: bool = False) -> Json:
    """Remove old snapshots on this host and in S3, read what is left, and write down how it is. Raises Failure."""
    file = settings.set_of(tier).with_suffix(".kept.json")
    # What one removes would be damage to another one that reads, which nothing else keeps from it.
    with locked(file.with_suffix(".lock")):
        before = read(file) or {}
        try:
            # Another part would mostly be whole, while new snapshots go on using what is damaged: only a whole reading ends the alert.
            reading = "--read-data" if before.get("damaged") else "--read-data-subset=5%"
            state = {**remove_old(settings, tier, sure, reading, repair), "damaged": 0}
        except Failure as exc:
            if exc.code == "DAMAGED":
                write(file, json.dumps({**before, "damaged": 1}))
                tell(settings)
            raise
        failures = prune_s3(settings, tier, sure) if settings.keep.get("in_s3") else []
        state["prune_problem"] = "; ".join(map(str, failures))
        write(file, json.dumps(state))
        tell(settings)
        if failures:
            raise failures[0]
        return state


def prune_s3(settings: Settings, tier: str, sure: bool) -> list[Failure]:
    """Apply the same rules to each repository in S3. Returns what went wrong.

    It does not look for forged times: whoever can add a snapshot there has the key that deletes them.
    """
    failures = []
    for path in settings.repositories:
        if not path.startswith("s3:"):
            continue
        repository = Repository(settings, tier, path)
        try:
            removed = repository.outdated(*rules_of(settings.keep))
            may_remove([snapshot.time for snapshot in repository.snapshots()], len(removed), time.time(), sure)
            for first in range(0, len(removed), AT_ONCE):
                repository.restic("forget", *removed[first : first + AT_ONCE])
            # restic 0.18 ends with 0 even if it could not delete them.
            if set(removed) & {snapshot.id for snapshot in repository.snapshots()}:
                raise Failure("NOT_REMOVED", "Allow the key to delete objects, or set backup_s3_prune to false.")
            repository.restic("prune")
            # This finds missing objects. It reads no data, since providers charge for downloads.
            repository.restic("check", "--with-cache", "--no-lock")
        except Failure as exc:
            failures.append(Failure(exc.code, f"Pruning {path} failed. {str(exc).partition(': ')[2]}"))
    return failures


def remove_old(settings: Settings, tier: str, sure: bool, reading: str, repair: bool) -> Json:
    """Remove old snapshots, however many where a person is `sure`, then read as much as `reading` says in restic's words. Raises Failure."""
    repository = Repository(settings, tier, str(settings.directory / "repositories" / settings.username))
    if repository.owner is None:
        raise Failure("NO_REPOSITORY", f"{repository.where} does not exist yet.")
    # Locks of processes that are gone. restic takes any process of this host for gone that it may not signal, such as root's: none of them may be at work.
    # A dump or a backup may take hours, in which no restore is to wait for this.
    home = settings.set_of(tier)
    with locked(mongodb.coming(home).with_suffix(".lock")):
        with locked(home.with_suffix(".lock")):
            pass
        with locked(settings.directory / "restore.lock"), locked(home.with_suffix(".lock")):
            repository.restic("unlock")
    folder = pathlib.Path(repository.where) / "snapshots"
    if repair:
        take_out_lost(repository, folder)
    # The plan first: it waits for a backup that is at work, whose snapshot is to be judged as the others.
    removed = repository.outdated(*rules_of(settings.keep))
    found = repository.snapshots()
    may_trust(found, folder)
    may_remove([snapshot.time for snapshot in found], len(removed), time.time(), sure)
    try:
        # By their names: rules would be applied again to whatever somebody has added by then.
        if removed:
            repository.restic("forget", "--prune", *removed)
    finally:
        # Also where the removal failed: what it says of lost packs has many forms, and this names all of them damage.
        # Nobody else removes anything, so that backups and restores need not wait for this.
        repository.restic("check", reading, "--no-lock")
    return {"snapshots": len(found) - len(removed), "removed": len(removed), "checked": time.time()}
