# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns and steps as the task files of the role rollout loop over them. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Step, Turn, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.parallel import Round
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import LOCK

BEGIN, END = Step("begin"), Step("end")
# The steps that have no task file of their name.
FILES = {"begin": "step", "lock": "step", "switch": "step", "end": "step"}
NAMES = {"lock": "renew the lock", "end": "record the outcome"}


def titled(steps: t.Iterable[Step], who: str) -> list[dict[str, t.Any]]:
    """Each with its task `file`, and with the `title` of its task and of its event in AWX."""
    found = []
    for step in steps:
        name = NAMES.get(step.do) or step.hook or step.do
        if step.hook == "gate":
            name = step.step or f"gate {step.phase}"
        file = f"{FILES.get(step.do, step.do)}.yml"
        found.append(dataclasses.replace(step, file=file, title=f"{who}: {name}").as_dict())
    return found


def of_turn(turn: Turn, who: str, shared: bool = False) -> list[Values]:
    """The steps of a ``shared`` round name no tier: Ansible runs an include once only for hosts with equal items."""
    begin = [] if LOCK in turn.steps else [BEGIN]
    found = titled([*begin, *turn.steps, END, *turn.always], who)
    for step in found if shared else ():
        if step["tier"]:
            del step["tier"], step["prefix"]
    return list(found)


def round_of(together: Round) -> Values:
    """``turns`` has each host's own."""
    own = {}
    for turn in together:
        own.update(dict.fromkeys(turn.hosts, turn.as_dict()))
    return {"turns": own, "title": "; ".join(turn.who for turn in together), "shared": len(together) > 1}
