# SPDX-License-Identifier: GPL-3.0-or-later
"""What a disaster recovery does before and after the restore of each store."""

from __future__ import annotations

import contextlib
import json
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.times import iso
from ..backup_base.settings import Failure, Settings, read, write
from .jobs import backed_up, recovery, store_rest, system_of
from .repository import Repository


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
    """Whether the backups are from before this system had any.

    Without a backup of another one, the repositories are more likely the wrong ones.
    """
    if not getattr(system_of(settings, tier), "MAY_HAVE_NO_BACKUP", False):
        return False
    others = backed_up(settings)
    return never_backed_up(settings, tier) and not all(never_backed_up(settings, other) for other in others)


def store_last_writes(settings: Settings, tier: str) -> None:
    """A backup host that has survived has the log up to the loss."""
    home = settings.set_of(tier)
    with locked(home.with_suffix(".lock")), contextlib.suppress(Failure):
        store_rest(settings, tier, read(home.with_suffix(".json")) or {})


def begin(settings: Settings, tiers: t.Sequence[str]) -> dict[str, str]:
    """The systems that a recovery leaves alone, each with the reason.

    People have written to one that an earlier attempt has brought back.
    """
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
