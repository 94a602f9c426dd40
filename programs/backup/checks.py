# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a restore up to its first change, while the applications still serve.

The restore repeats them, so nothing here has to stay for it but the choice of the newest backup.
"""

from __future__ import annotations

import contextlib
import dataclasses
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ..backup_base.drivers import optional
from ..backup_base.settings import Failure, Json, Settings
from . import replacement, restore
from .attempts import Attempt
from .jobs import said, system_of
from .restore import Found, Restored


@dataclasses.dataclass(frozen=True)
class Request:
    """The options of a restore. Without a `moment` it takes the newest backup."""

    tiers: t.Sequence[str]
    moment: float | None = None
    only: str = ""
    safety: bool = True
    accept_damage: bool = False


def check_target(settings: Settings, tier: str, one: Restored, login: Json, only: str, exact: bool = False) -> None:
    """Raises Failure if the live store would not take the restored data."""
    config = {**settings.tiers[tier], "recovery": False, "began": time.time(), "exact": exact}
    try:
        optional(system_of(settings, tier), "check_target", config, settings.ca_file, one.home, one.revived, login, only)
    except Failure:
        raise
    except Exception as exc:  # each client has its own errors, as for a wrong password
        raise Failure("REFUSED", f"{tier} does not take the restore: {said(exc)}") from exc


def check_restore(settings: Settings, asked: Request, logins: t.Mapping[str, Json]) -> None:
    """Raises the Failure with which replacement.into_place would refuse."""
    replacement.refuse_options(settings, asked.tiers, asked.only)
    saved = asked.tiers if asked.safety else ()
    with locked(settings.directory / "restore.lock"):
        attempt = Attempt(settings, asked.only, asked.moment is not None)
        moments = dict.fromkeys(asked.tiers, asked.moment)
        if asked.moment is None:
            moments = {tier: attempt.moment_of_newest(tier, recovers=False) for tier in asked.tiers}
        else:
            # The safety copy may be what reaches the moment.
            for tier in saved:
                replacement.safety_copy(settings, tier)
        found = replacement.find_all(settings, moments)
        with verified(settings, asked, found) as restored:
            for tier, one in restored.items():
                check_target(settings, tier, one, logins[tier], asked.only)
        if asked.moment is None:
            keep_choice(settings, attempt, found, saved)


def keep_choice(settings: Settings, attempt: Attempt, found: t.Mapping[str, Found], saved: t.Sequence[str]) -> None:
    """The safety copy becomes the newest backup. So it is tried last, and the restore is told which one was checked."""
    attempt.note_checked(found)
    try:
        for tier in saved:
            replacement.safety_copy(settings, tier)
    except Failure as exc:
        attempt.forget_checked(found)
        raise exc.with_advice(replacement.how_to_repeat(settings, found)) from None


def check_recovery(settings: Settings, asked: Request) -> None:
    """As check_restore, for stores that are emptied or built first. A recovery makes no safety copy."""
    replacement.refuse_options(settings, asked.tiers, asked.only)
    with locked(settings.directory / "restore.lock"):
        attempt, moments = Attempt(settings, asked.only, asked.moment is not None), {}
        for tier in asked.tiers:
            if not replacement.predates(settings, tier):
                replacement.store_last_writes(settings, tier)
                moments[tier] = attempt.moment_of_newest(tier, recovers=True) if asked.moment is None else asked.moment
        with verified(settings, asked, replacement.find_all(settings, moments)):
            pass


@contextlib.contextmanager
def verified(settings: Settings, asked: Request, found: t.Mapping[str, Found]) -> t.Iterator[dict[str, Restored]]:
    """The backups in temporary servers. Raises Failure if they cannot be loaded, or are damaged."""
    with restore.room(settings), restore.scratch_in(settings) as scratch:
        restored = replacement.bring_all_back(settings, found, asked.moment, scratch)
        if not asked.accept_damage:
            replacement.refuse_damage(restored, asked.only)
        yield restored


def out_of_reach(settings: Settings, tiers: t.Sequence[str], moment: float | None) -> list[str]:
    """Why a recovery would find no backup for this moment."""
    problems = []
    for tier in tiers:
        try:
            replacement.store_last_writes(settings, tier)
            restore.find(settings, tier, moment)
        except Failure as exc:
            problems.append(f"{tier}: {exc}")
    return problems
