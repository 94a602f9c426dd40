# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of restores that have begun and not ended, in restoring.json, with checked.json and undo.json."""

from __future__ import annotations

import json
import time
import typing as t

from ...plugins.module_utils._base.times import iso
from ..backup_base import peers
from ..backup_base.order import TOLERANCE
from ..backup_base.settings import Failure, Json, Settings, read, write
from .restore import Found

REPEATED = 86400.0  # seconds for which a restore that was interrupted is taken up where somebody asks for the newest backup
CHECKED = 3600.0  # seconds for which a restore of the newest backup takes the one that was staged last
KEPT_UNDOS = 5


class Attempt:
    """Which backups a restore has chosen. A newer one may be its safety copy, or of what it has half replaced, so a repeated restore takes the same."""

    def __init__(self, settings: Settings, only: str, named: bool, name: str = "") -> None:
        """``name`` is that of the run which first tried this restore."""
        self.file = settings.directory / "restoring.json"
        self.asked: Json = {"only": only, "named": named}
        self.settings = settings
        # By store, when this host last completed a restore. That also ends an attempt by another backup host.
        self.completed_file = settings.directory / "restores.json"
        begun = [read(self.file) or {}, *peers.versions(settings, self.file)]
        completed = [read(self.completed_file) or {}, *peers.versions(settings, self.completed_file)]
        self.before = unfinished(begun, completed if settings.backup_hosts else [], time.time())
        self.chosen: Json = {}
        self.checks_file = settings.directory / "checked.json"
        self.checks = read(self.checks_file) or {}
        # It outlasts the restore, since the controller may be killed before it learns that the restore has ended.
        self.name, self.undo_file = name, settings.directory / "undo.json"
        # By store, what earlier runs of this restore have begun to put into place.
        records = [read(self.undo_file) or {}, *peers.versions(settings, self.undo_file)] if name else []
        self.undo: Json = {tier: one for record in records for tier, one in record.get(name, {}).items()}

    def remember(self, found: t.Mapping[str, Found]) -> None:
        """Notes which backups this restore begins to put into place. All its runs take the same."""
        new = {tier: {"moment": one.copies[0][1].end, **self.asked} for tier, one in found.items()}
        if self.name:
            known = {**(read(self.undo_file) or {}), self.name: {**new, **self.undo}}
            write(self.undo_file, json.dumps(dict(sorted(known.items())[-KEPT_UNDOS:])))

    def moment_of_newest(self, tier: str, recovers: bool) -> float | None:
        """The end of the backup that was the newest when this restore began; None if it begins now. Raises Failure."""
        if recovers and not self.is_partial(tier):
            return None
        only, check = self.asked["only"], self.checks.get(tier)
        if tier in self.undo and tier not in self.before:
            return repeated(tier, {tier: {**self.undo[tier], "time": self.undo[tier]["moment"]}}, only)
        if tier not in self.before and check and check["only"] == only and abs(time.time() - check["time"]) < CHECKED:
            return float(check["moment"])
        return repeated(tier, self.before, only)

    def note_checked(self, found: t.Mapping[str, Found]) -> None:
        for tier, one in found.items():
            self.checks[tier] = {"moment": one.copies[0][1].end, "time": time.time(), "only": self.asked["only"]}
        write(self.checks_file, json.dumps(self.checks))

    def forget_checked(self, tiers: t.Container[str]) -> None:
        if left := {tier: check for tier, check in self.checks.items() if tier not in tiers}:
            write(self.checks_file, json.dumps(left))
        else:
            self.checks_file.unlink(missing_ok=True)
        self.checks = left

    def save(self) -> None:
        write(self.file, json.dumps({**self.before, **self.chosen}))
        peers.publish(self.settings)

    def choose(self, found: t.Mapping[str, Found]) -> None:
        self.chosen = {}
        for tier, one in found.items():
            self.chosen[tier] = {"moment": one.copies[0][1].end, "time": time.time(), **self.asked}
            self.chosen[tier]["partial"] = self.is_partial(tier)
        self.save()
        self.forget_checked(found)

    def is_partial(self, tier: str) -> bool:
        """Whether an earlier attempt may have left the store half replaced. Format version 2 did not record that."""
        return tier in self.before and bool(self.before[tier].get("partial", True))

    def begin_replacing(self, tier: str) -> None:
        self.chosen[tier]["partial"] = True
        self.save()

    def withdraw(self, tiers: t.Iterable[str]) -> None:
        """These are as they were before this attempt."""
        for tier in tiers:
            self.chosen.pop(tier, None)
        self.save()

    def complete(self, tiers: t.Sequence[str]) -> None:
        for tier in tiers:
            self.before.pop(tier, None)
        if self.settings.backup_hosts:
            completed = {**(read(self.completed_file) or {}), **dict.fromkeys(tiers, time.time())}
            write(self.completed_file, json.dumps(completed))
        self.withdraw(tiers)


def is_half_replaced(settings: Settings, tiers: t.Iterable[str]) -> bool:
    return any(map(Attempt(settings, "", named=True).is_partial, tiers))


def unfinished(begun: t.Sequence[Json], completed: t.Sequence[Json], now: float) -> Json:
    """By store, the last recent attempt after which no restore was completed. Each backup host has one of both."""
    found: Json = {}
    for record in begun:
        for tier, attempt in record.items():
            is_completed = any(attempt["time"] < times.get(tier, 0) <= now + TOLERANCE for times in completed)
            is_last = tier not in found or attempt["time"] > found[tier]["time"]
            if abs(now - attempt["time"]) < REPEATED and is_last and not is_completed:
                found[tier] = attempt
    return found


def repeated(tier: str, before: Json, only: str) -> float | None:
    """The moment from which an interrupted restore is taken up; None where there is none, and the newest backup is good. Raises Failure."""
    one = before.get(tier)
    if one and (one.get("only"), one.get("named")) != (only, False):
        raise Failure(
            "UNSURE",
            f"Nothing was changed. A restore of {one.get('only') or tier} to {iso(one['moment'])} did not come to its end at {iso(one['time'])}, and newer "
            f"backups of {tier} may be of what it had half replaced. Name the time to which you want {only or tier} restored.",
        )
    return one["moment"] if one else None
