# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps track of the engine's flows for a driver, so that it only has to make calls. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ..model import Values
from ..steps.calls import Call
from .requests import Calls, Planned, Progress, Together


@dataclasses.dataclass(eq=False)
class Branch:
    """A flow that has begun. It goes on when none of its ``children`` is left."""

    generator: Calls[t.Any]
    parent: Branch | None = None
    children: int = 0
    returned: t.Any = None


Due = list[tuple[Branch, Call]]
# Takes what the engine has to tell, and returns the time.
Tell = t.Callable[[Progress | Planned], float]


def advance(branch: Branch, answer: Values | None, tell: Tell) -> Due:
    """Gives a strand the answer to its call, or starts it without one. Returns the calls that are due because of it."""
    while True:
        try:
            request = next(branch.generator) if answer is None else branch.generator.send(answer)
        except StopIteration as ended:
            branch.returned = ended.value
            if branch.parent is None:
                return []
            branch.parent.children -= 1
            return [] if branch.parent.children else advance(branch.parent, {}, tell)
        if isinstance(request, Call):
            return [(branch, request)]
        if not isinstance(request, Together):
            answer = {"time": tell(request)}
        elif request.generators:
            branch.children = len(request.generators)
            return [due for generator in request.generators for due in advance(Branch(generator, branch), None, tell)]
        else:
            answer = {}
