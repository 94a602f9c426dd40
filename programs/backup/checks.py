# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of a restore or a recovery, while the applications still serve."""

from __future__ import annotations

import contextlib
import typing as t

from ...plugins.module_utils._base.locks import locked
from ..backup_base.settings import Failure, Json, Settings
from . import recovering, replacement, restore, staging
from .attempts import Attempt
from .staging import Request, Say, Staged


@contextlib.contextmanager
def checked(
    settings: Settings,
    asked: Request,
    logins: t.Mapping[str, Json],
    name: str = "",
    say: Say = staging.be_silent,
) -> t.Iterator[Staged]:
    """Stages the restore, and backs up the live data. That shows that it can be done, and leaves little for later."""
    with staging.staged(settings, asked, logins, name, say) as ready:
        try:
            for tier in ready.data if asked.safety else ():
                say(f"{tier}: backing up the live data")
                staging.back_up_live(settings, tier)
        except Failure as exc:
            ready.attempt.forget_checked(ready.found)
            raise exc.with_advice(replacement.how_to_repeat(settings, asked, ready.found)) from None
        yield ready


def check_recovery(settings: Settings, asked: Request) -> None:
    """Loads the backups of stores that are emptied or built first. A recovery makes no safety copy. Raises Failure."""
    staging.refuse_options(settings, asked.tiers, asked.only)
    with locked(settings.directory / "restore.lock"):
        tiers = [tier for tier in asked.tiers if not recovering.predates(settings, tier)]
        for tier in tiers:
            recovering.store_last_writes(settings, tier)
        moments = staging.moments_of(asked, Attempt(settings, asked.only, asked.is_named), tiers)
        found = staging.find_all(settings, moments)
        with restore.room(settings), restore.scratch_in(settings) as scratch:
            staging.load_all(settings, asked, found, scratch)


def out_of_reach(settings: Settings, tiers: t.Sequence[str], moment: float | None) -> list[str]:
    """Why a recovery would find no backup for this moment."""
    problems = []
    for tier in tiers:
        try:
            recovering.store_last_writes(settings, tier)
            restore.find(settings, tier, moment)
        except Failure as exc:
            problems.append(f"{tier}: {exc}")
    return problems
