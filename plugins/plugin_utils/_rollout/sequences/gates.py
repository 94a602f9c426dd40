# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the gates of applications for status.yml, all at the same time."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._gate.contract import PREFLIGHT
from ..calls.kinds import Question
from ..calls.requests import Calls, Together
from ..model import Json, outside_turns
from ..steps import calls, steps
from ..steps.context import Context


def ask_once(context: Context, host: str, tiers: t.Iterable[str]) -> Calls[dict[str, Json]]:
    """Returns by tier what the ``host`` is answered. A gate that does not pass is not waited for."""
    found: dict[str, Json] = {}
    once = Question(phase=PREFLIGHT, wait=False, required=False)

    def ask(tier: str) -> Calls[None]:
        step = steps.Gate(tier=tier)
        call = calls.asking_gate(outside_turns(step, host), step, context)
        found[tier] = yield dataclasses.replace(call, options=once, host=host)

    yield Together([ask(tier) for tier in tiers])
    return found
