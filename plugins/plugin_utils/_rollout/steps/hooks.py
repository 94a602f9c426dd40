# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the code that takes a step: a hook of a tier in tiers/, or the calls that calls.py has for all tiers. Pure."""

from __future__ import annotations

from ..calls.requests import Asks
from ..model import HostStep, Result
from ..tiers.member import Member
from ..tiers.table import HOOKS
from . import calls, measured_canary, recovery_point, results, steps


def perform(at: HostStep, context: calls.Context) -> Asks[Result]:
    """Takes a step that needs no task file. A variable that cannot be resolved fails the step."""
    step, name = at.step, at.step.name
    try:
        if isinstance(step, steps.RecoveryPoint):
            return (yield from recovery_point.make(step.tier, context))
        if isinstance(step, steps.MeasuredCanary):
            if measured_canary.is_measured(step.tier, context):
                return (yield from measured_canary.watch(at, context))
            name = steps.Gate.name
        if step.tier in HOOKS and name in context.run.catalog[step.tier]["calls"]:
            return (yield from HOOKS[step.tier][name](Member(at, context)))
        return (yield from results.perform(at, calls.of(at, context)))
    except calls.Unresolved as error:
        return {"failed": True, "msg": str(error)}
