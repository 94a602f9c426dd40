# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that every restore and drill shares: find a snapshot, fetch it, load it into a server, and check it."""

from __future__ import annotations

import contextlib
import pathlib
import shutil
import time
import typing as t

from ...plugins.module_utils._base.times import iso
from ..backup_base import ledger
from ..backup_base.containers import Revived, Scratch
from ..backup_base.drivers import is_selected
from ..backup_base.order import Snapshot, choose
from ..backup_base.settings import Failure, Json, Settings, read, size
from . import epochs
from .handover import highest_elsewhere
from .jobs import has_ledger, recovery, silent_hosts, system_of
from .repository import Repository
from .unpack import unpack


class Restored(t.NamedTuple):
    """A system that was brought back beside the platform, and what is to be said of it."""

    home: pathlib.Path
    revived: Revived
    report: Json


@contextlib.contextmanager
def timed(phases: dict[str, float], name: str) -> t.Iterator[None]:
    began = time.monotonic()
    yield
    phases[name] = round(time.monotonic() - began, 1)


@contextlib.contextmanager
def room(settings: Settings) -> t.Iterator[None]:
    """Where restored sets lie while somebody works on them: as many bytes as all data have, which nothing may leave there."""
    shutil.rmtree(settings.directory / "restored", ignore_errors=True)  # of a run that was killed
    try:
        yield
    finally:
        shutil.rmtree(settings.directory / "restored", ignore_errors=True)


def scratch_in(settings: Settings) -> Scratch:
    """The throw-away servers of a drill or a restore. Their key lies beside the data: a drill's service may write nowhere else."""
    return Scratch(settings.directory / "restored" / "key")


Copies = list[tuple[Repository, Snapshot]]


class Found(t.NamedTuple):
    """The `copies` of one backup. `unread` has a sentence for each repository that has not listed its snapshots.

    `notes` are for the report. A `position` in the store's log ends the replay, in place of a time.
    """

    copies: Copies
    unread: t.Sequence[str] = ()
    notes: t.Sequence[str] = ()
    position: t.Sequence[int] = ()


def is_new_repository(settings: Settings, path: str, problem: Failure) -> bool:
    """A backup host that a recovery has built has no repository until its first backup."""
    is_on_backup_host = path in (settings.repositories[0], *settings.backup_hosts)
    return problem.code == "NO_REPOSITORY" and is_on_backup_host and bool(recovery(settings))


def everywhere(settings: Settings, tier: str) -> tuple[Copies, list[Failure]]:
    """All snapshots of the system, and what is wrong with repositories that do not tell theirs. Raises Failure where none tells any."""
    copies: Copies = []
    problems, expected = [], []
    for path in settings.repositories:
        repository = Repository(settings, tier, path)
        try:
            copies += [(repository, snapshot) for snapshot in repository.snapshots()]
        except Failure as exc:
            problems.append(exc)
            if is_new_repository(settings, path, exc):
                expected.append(exc)
    if problems and not copies:
        code = next((problem.code for problem in problems if problem.code != "NO_REPOSITORY"), "NO_REPOSITORY")
        raise Failure(code, " ".join([f"No repository has shown a backup of {tier}.", *map(str, problems)]))
    return copies, [problem for problem in problems if problem not in expected]


def may_miss_newest(settings: Settings, tier: str, copies: Copies) -> bool:
    """Whether a backup host that is off may have a newer backup. A host that a recovery has rebuilt cannot know."""
    reported = highest_elsewhere(settings, tier)
    highest = max((snapshot.position[0] for _repository, snapshot in copies), default=0)
    return reported > highest if reported else bool(recovery(settings))


def find(settings: Settings, tier: str, moment: float | None, all_answer: bool = False) -> Found:
    """The system's newest snapshot, or the one by which it comes to the given moment, in each repository that has it. This host's own is the first.

    Where it is the newest of all that is wanted, all repositories have to answer: one that is silent may have a newer one. Raises Failure.
    """
    copies, problems = everywhere(settings, tier)
    if not (all_answer and may_miss_newest(settings, tier, copies)):
        problems = [problem for problem in problems if problem.code != "OFF"]
    silent = [problem for problem in problems if problem.code != "NO_REPOSITORY"]
    if silent and all_answer:
        newest = iso(max((snapshot for _repository, snapshot in copies), key=lambda one: one.position).end)
        advice = f"Correct that, or restore {tier} by itself to that time."
        causes = " ".join(map(str, silent))
        raise Failure("UNSURE", f"{causes} There may be a newer backup of {tier} than {newest}. {advice}")
    replays = system_of(settings, tier).REPLAYS
    chosen = choose([snapshot for _repository, snapshot in copies], moment, replays, time.time())
    same = (chosen.begin, chosen.end, chosen.number)
    alike = [(repository, one) for repository, one in copies if (one.begin, one.end, one.number) == same]
    # After MongoDB's clock was ahead, all backups end at the same second until it is that late. Copies of the last one are younger than the one before it.
    source = next(repository for repository, snapshot in alike if snapshot is chosen)
    before = max((snapshot.time for repository, snapshot in alike if repository is source and snapshot.time < chosen.time), default=0.0)
    unread = [f"a repository could not be listed, and may have a better backup: {problem}" for problem in problems]
    notes = []
    if moment is None and (restored := epochs.restore_after([chosen], 0)):
        cause = f"This is the backup from before the restore of {iso(restored)}, since none was made after it"
        notes.append(f"{cause}. So the data that it had replaced are back. To have its result, repeat that restore")
    return Found([(repository, snapshot) for repository, snapshot in alike if snapshot.time > before], unread, notes)


def fetch(copies: Copies, home: pathlib.Path) -> tuple[Snapshot, list[str]]:
    """Restore the first copy that is whole into a new directory; also says what is wrong with those before it. Raises Failure where none is whole."""
    (repository, snapshot), *others = copies
    try:
        unpack(repository, snapshot, home)
    except Failure as exc:
        if not others:
            raise
        found, problems = fetch(others, home)
        return found, [f"a copy cannot be used: {exc}", *problems]
    return snapshot, []


def bring_back(settings: Settings, tier: str, found: Found, moment: float | None, scratch: Scratch) -> Restored:
    """Restore one system into a throw-away server and compare it with its manifest and the ledger."""
    system, home = system_of(settings, tier), settings.directory / "restored" / tier
    phases: dict[str, float] = {}
    with timed(phases, "fetch"):
        snapshot, damaged = fetch(found.copies, home)
        manifest = read(home / "manifest.json")
        if manifest is None:
            raise Failure("TRUNCATED", f"Snapshot {snapshot.id[:8]} of {tier} has no manifest.")
    with timed(phases, "check"):
        system.check(home, manifest)
    if moment is not None:
        # The backup may begin within the second that was asked for.
        moment = max(moment, snapshot.first if system.REPLAYS else snapshot.end)
    # Where nothing is replayed, the snapshot's own moment is the one.
    until = min(moment, manifest["to"]) if moment is not None else manifest["to"]
    with timed(phases, "load"):
        config = {**settings.tiers[tier], "position": found.position}
        end = moment if moment is not None and max(moment, snapshot.begin) <= manifest["to"] else None
        revived = system.revive(scratch, config, home, manifest, end)
    numbers = ledger.until(ledger.numbers(settings.secret("ledger"), revived.ledger), until)
    report = {
        "repository": found.copies[len(damaged)][0].where,
        "snapshot": snapshot.id[:8], "moment": until, "phases": phases, "seconds": round(sum(phases.values()), 1), "wrong": revived.wrong,
        # What a drill complains of, and no restore has to stop for.
        "lost": [*found.unread, *damaged, *revived.repaired]
        + (ledger.findings(manifest["ledger"], numbers, until) if has_ledger(tier) else []),
        "newest": numbers[-1] * 60 if numbers else None if has_ledger(tier) else until, "bytes": size(home), "notes": list(revived.notes),
    }  # fmt: skip
    report["notes"] += [*found.notes, *silent_hosts(settings)]
    return Restored(home, revived, report)


def damage_of(one: Restored, only: str) -> list[str]:
    """What is wrong with the restored data, as far as it concerns the parts that `only` names."""
    return [*one.report["wrong"], *(finding for part, finding in one.revived.damaged.items() if is_selected(part, only))]
