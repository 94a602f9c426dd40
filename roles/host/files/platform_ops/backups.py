# SPDX-License-Identifier: GPL-3.0-or-later
"""The recovery points, on the backup host."""

from __future__ import annotations

import typing as t

from platform_ops.session import Refusal


def recovery_points() -> dict[str, t.Any]:
    """By tier. A span is the first and the last second that a snapshot can restore."""
    try:
        from platform_backup import jobs, restore, settings
    except ImportError:
        raise Refusal("The backups are not set up on this host. Run `corrente deploy`.") from None
    platform, found = settings.Settings.load(settings.FILE), {}
    for tier in jobs.backed_up(platform):
        try:
            copies, silent = restore.everywhere(platform, tier)
        except settings.Failure as error:
            copies, silent = [], [error]
        replays, state = jobs.system_of(platform, tier).REPLAYS, jobs.state_of(platform, tier)
        found[tier] = {
            "spans": [(each.begin if replays else each.end, each.end) for _repository, each in copies],
            "replays": replays,
            "verified": state.get("drill_success"),
            "problems": [str(problem) for problem in [state.get("problem"), *silent] if problem],
        }
    return found
