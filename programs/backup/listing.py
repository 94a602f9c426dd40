# SPDX-License-Identifier: GPL-3.0-or-later
"""What the repositories can restore of a store, for `corrente backups` and for the choice of a moment."""

from __future__ import annotations

from ...plugins.module_utils._base.moments import Store
from ..backup_base.drivers import optional
from ..backup_base.settings import Failure, Json, Settings, read
from . import cuts, epochs, points
from .jobs import state_of, system_of
from .repository import without_login
from .restore import Copies, everywhere


def spans_of(copies: Copies, replays: bool) -> list[tuple[float, float]]:
    """A span is the first and the last second that a snapshot can restore."""
    return [(each.begin if replays else each.end, each.end) for _repository, each in copies]


def further_copies(settings: Settings, tier: str, copies: Copies, replays: bool) -> list[Json]:
    """A repository that is empty, or does not answer, has no spans. A login in its URL is left out."""
    found: list[Json] = []
    for path in settings.repositories[1:]:
        place = path.rstrip("/")
        held = [(repository, snapshot) for repository, snapshot in copies if repository.where == f"{place}/{tier}"]
        found.append({"repository": without_login(place), "spans": spans_of(held, replays)})
        if restored := epochs.restore_after([one for _repository, one in held], epochs.beginning(settings, tier)):
            found[-1]["restored"] = restored
    return found


def store_of(settings: Settings, tier: str) -> Store:
    try:
        copies, silent = everywhere(settings, tier)
    except Failure as error:
        copies, silent = [], [error]
    system, state = system_of(settings, tier), state_of(settings, tier)
    snapshots, manifest = [one for _repository, one in copies], read(settings.set_of(tier) / "manifest.json")
    return Store(
        spans=spans_of(copies, system.REPLAYS),
        replays=system.REPLAYS,
        cuts=[] if system.REPLAYS else cuts.cuts_of(tier, snapshots, points.load(settings)),
        names=optional(system, "names_of", manifest) if manifest else None,
        restored=epochs.restore_after(snapshots, epochs.beginning(settings, tier)),
        copies=further_copies(settings, tier, copies, system.REPLAYS),
        verified=state.get("drill_success"),
        problems=[str(problem) for problem in [state.get("problem"), *silent] if problem],
    )
