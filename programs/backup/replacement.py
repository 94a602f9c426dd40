# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces the platform's data by restored data, in a restore or a disaster recovery."""

from __future__ import annotations

import contextlib
import json
import math
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.times import iso
from ..backup_base import ledger
from ..backup_base.containers import Scratch
from ..backup_base.settings import Failure, Json, Settings, read, write
from . import restore
from .attempts import Attempt
from .jobs import back_up, backed_up, recovery, source_of, store_rest, system_of
from .repository import Repository
from .restore import Found, Restored, damage_of, room, scratch_in, timed

WITHOUT = "Where it is lost anyway, do without: -e restore_safety_copy=false, or --no-safety-copy."
DAMAGE = "Choose an earlier time or other parts, or take the data as they are: -e restore_accept_damage=true, or --accept-damage."
UNCHANGED = ("NOT_THERE", "NO_ROOM", "NO_SAFETY")  # failures by which a system says that nothing of it was replaced


def is_atomic(settings: Settings, tier: str) -> bool:
    return bool(getattr(system_of(settings, tier), "BACKS_UP_DURING_RESTORE", False))


def replace(settings: Settings, tier: str, one: Restored, login: Json, only: str, context: Json) -> None:
    """Put one system's restored data into the platform."""
    system, lock = system_of(settings, tier), settings.set_of(tier).with_suffix(".lock")
    with contextlib.ExitStack() as stack:
        if not is_atomic(settings, tier):
            stack.enter_context(locked(lock))  # no backup of what is half replaced
        if not only:
            stack.enter_context(ledger.Journal(settings).suspended(tier, one.report["moment"]))
        with timed(one.report["phases"], "bring"):
            notes = system.bring({**settings.tiers[tier], **context, "lock": lock}, settings.ca_file, one.home, one.revived, login, only)
        one.report.setdefault("notes", []).extend(notes or ())


def safety_copy(settings: Settings, tier: str) -> None:
    system = system_of(settings, tier)
    if getattr(system, "REPLAYS", False) and hasattr(system, "present"):
        # The undo names a whole second, so the log has to reach the one after the last write.
        time.sleep(1)
        # The backup says what is wrong with a store that does not answer.
        with contextlib.suppress(Exception):
            system.present(settings.tiers[tier], settings.ca_file)
    state = back_up(settings, tier)
    if not state["kept"]:
        raise Failure("NO_SAFETY", f"Nothing was changed in {tier}. What would be replaced could not be backed up first: {state['problem']}. {WITHOUT}")


def note_recovered(settings: Settings, tier: str) -> None:
    write(settings.directory / "recovery.json", json.dumps({**recovery(settings), tier: time.time()}))


def never_backed_up(settings: Settings, tier: str) -> bool:
    """Whether every repository answers that it has no backup of this system."""
    for path in settings.repositories:
        try:
            if Repository(settings, tier, path).snapshots():
                return False
        except Failure as exc:
            if exc.code != "NO_REPOSITORY":
                return False
    return True


def predates(settings: Settings, tier: str) -> bool:
    """Whether the backups are from before this system had any. Without a backup of another one, the repositories are more likely the wrong ones."""
    if not getattr(system_of(settings, tier), "MAY_HAVE_NO_BACKUP", False):
        return False
    return never_backed_up(settings, tier) and not all(never_backed_up(settings, other) for other in backed_up(settings))


def store_last_writes(settings: Settings, tier: str) -> None:
    """A backup host that has survived has the log up to the loss."""
    home = settings.set_of(tier)
    with locked(home.with_suffix(".lock")), contextlib.suppress(Failure):
        store_rest(settings, tier, read(home.with_suffix(".json")) or {})


def begin_recovery(settings: Settings, tiers: t.Sequence[str]) -> dict[str, str]:
    """The systems that a recovery leaves alone, each with the reason. People have written to one that an earlier attempt has brought back."""
    skipped = {}
    for tier in tiers:
        if when := recovery(settings).get(tier):
            skipped[tier] = f"left as it is: the recovery has brought it back at {iso(when)}"
        elif predates(settings, tier):
            skipped[tier] = f"no repository has a backup of {tier}, so nothing was restored"
            note_recovered(settings, tier)
        else:
            store_last_writes(settings, tier)
    return skipped


def refuse_options(settings: Settings, tiers: t.Sequence[str], only: str) -> None:
    if only and "neo4j" in tiers:
        raise Failure("WHOLE", "Nothing was changed. The graph is restored as a whole. `platform-backup beside neo4j` gives a server to copy parts from.")
    if any(source_of(settings, tier) != tier for tier in tiers):
        raise Failure("FOLLOWS", "Nothing was changed. The graph follows from MongoDB: restore that by playbooks/restore.yml, which rebuilds the graph.")


def find_all(settings: Settings, moments: t.Mapping[str, float | None]) -> dict[str, Found]:
    return {tier: restore.find(settings, tier, moment, all_answer=moment is None) for tier, moment in moments.items()}


def bring_all_back(
    settings: Settings,
    found: t.Mapping[str, Found],
    moment: float | None,
    scratch: Scratch,
) -> dict[str, Restored]:
    return {tier: restore.bring_back(settings, tier, one, moment, scratch) for tier, one in found.items()}


def refuse_damage(restored: t.Mapping[str, Restored], only: str) -> None:
    findings = []
    for tier, one in restored.items():
        findings += [f"{tier} at {iso(one.report['moment'])}: {finding}" for finding in damage_of(one, only)]
    if findings:
        raise Failure("WRONG", f"Nothing was changed in the platform. {'; '.join(findings)}. {DAMAGE}")


def second_of(settings: Settings, tier: str, end: float) -> int:
    """The second by which a backup with that end is chosen."""
    return math.floor(end) if getattr(system_of(settings, tier), "REPLAYS", True) else math.ceil(end)


def add_undo(settings: Settings, tier: str, report: Json, safety: bool) -> None:
    """Add to a report which backup has the data that are about to be replaced."""
    state = read(settings.set_of(tier).with_suffix(".json")) or {}
    undo_to = second_of(settings, tier, state["end"]) if safety and "end" in state else None
    report.update(undo_to=undo_to, merged=getattr(system_of(settings, tier), "MERGES", False))


def how_to_repeat(settings: Settings, found: t.Mapping[str, Found]) -> str:
    """The times by which the backups that were the newest can be chosen again."""
    times = []
    for tier, (copies, _unread) in found.items():
        times.append(f"restore_to={iso(second_of(settings, tier, copies[0][1].end))} for {tier}")
    return f"A safety copy of the live data may now be the newest backup. To repeat this restore, use {', '.join(times)}." if times else ""


def into_place(
    settings: Settings,
    tiers: t.Sequence[str],
    moment: float | None,
    logins: t.Mapping[str, Json],
    only: str,
    safety: bool,
    recovers: bool = False,
    accept_damage: bool = False,
    name: str = "",
) -> Json:
    """Replace the platform's data by the backup's, unless the restored data are damaged. `safety` backs up first what is there."""
    refuse_options(settings, tiers, only)
    with locked(settings.directory / "restore.lock"), room(settings), scratch_in(settings) as scratch:
        context = {"recovery": recovers, "began": time.time()}
        skipped = begin_recovery(settings, tiers) if recovers else {}
        tiers = [tier for tier in tiers if tier not in skipped]
        attempt = Attempt(settings, only, moment is not None, "" if recovers else name)
        if recovers:
            # The newest backup of these is good, whatever became of an earlier restore.
            attempt.complete([tier for tier in tiers if not attempt.is_partial(tier)])
        moments = {tier: attempt.moment_of_newest(tier, recovers) if moment is None else moment for tier in tiers}
        # The safety copy would be the newest. It may also be what reaches to a moment that was named.
        found = find_all(settings, moments) if moment is None else {}
        attempt.choose(found)
        advice = how_to_repeat(settings, found) if safety else ""
        try:
            for tier in tiers if safety else ():
                safety_copy(settings, tier)
            found = found or find_all(settings, moments)
            restored = bring_all_back(settings, found, moment, scratch)
            if not accept_damage:
                refuse_damage(restored, only)
        except Failure as exc:
            attempt.withdraw(tiers)
            raise exc.with_advice(advice) from None
        attempt.choose(found)
        for number, (tier, one) in enumerate(restored.items()):
            one.report["wrong"], is_first = damage_of(one, ""), tier not in attempt.undo
            try:
                # Without a log, what was written since the first copy would be in no backup.
                if safety and not getattr(system_of(settings, tier), "REPLAYS", True):
                    safety_copy(settings, tier)
                add_undo(settings, tier, one.report, safety)
                one.report["undo_to"] = attempt.first_undo(tier, one.report["undo_to"], found[tier][0][0][1].end)
                if not is_atomic(settings, tier):
                    attempt.begin_replacing(tier)
                replace(settings, tier, one, logins[tier], only, context)
                one.report["replaced"] = time.time()
            except Failure as exc:
                if exc.code in UNCHANGED and is_first:
                    attempt.forget_undo(tier)
                if exc.code in UNCHANGED:
                    attempt.withdraw(tiers[number:])
                    raise exc.with_advice(advice) from None
                raise
            if recovers:
                note_recovered(settings, tier)
                # It is backed up again while others still wait, so its newest backup is good.
                attempt.complete([tier])
        attempt.complete([*tiers, *skipped])
        return {**{tier: {"notes": [why]} for tier, why in skipped.items()}, **{tier: one.report for tier, one in restored.items()}}
