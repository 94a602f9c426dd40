# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves each migration in front of the applications that need it. Pure."""

from __future__ import annotations

import typing as t

from ..model import Turn
from ..run.state import Run
from ..steps.steps import Migrate


def is_expansion(turn: Turn) -> bool:
    return any(isinstance(step, Migrate) and step.migrate == "expand" for step in turn.steps)


def may_precede(run: Run, tier: str, other: str) -> bool:
    """Tells whether the migration of a tier may come before all turns of an application that is ahead of it."""
    stated = run.record.orders
    # The migration may call it.
    must_start = other in run.catalog[tier]["uses"] and bool(run.plan["tiers"][other]["new"])
    return stated.get(other, 0) >= stated.get(tier, 0) and not must_start


def take_early(run: Run, own: t.Mapping[str, list[Turn]]) -> dict[str, list[Turn]]:
    """Removes from ``own`` the migrations that others wait for. Returns them by the tier that they come before."""
    found: dict[str, list[Turn]] = {}
    tiers = list(own)
    for place, tier in enumerate(tiers):
        relatives = run.relatives(tier)
        if not relatives or not own[tier] or not is_expansion(own[tier][0]):
            continue
        first = tier
        for other in reversed(tiers[:place]):
            if other not in run.record.orders or not may_precede(run, tier, other):
                break
            first = other if other in relatives else first
        found.setdefault(first, []).append(own[tier].pop(0))
    return found
