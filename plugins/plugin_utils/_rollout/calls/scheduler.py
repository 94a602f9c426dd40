# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps track of the engine's generators for a driver, so that it only has to make calls. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ..model import Json
from .requests import Call, Calls, Planned, Progress, Together


@dataclasses.dataclass(eq=False)
class Branch:
    """Tracks a generator that has begun. It goes on when none of its ``children`` is left."""

    generator: Calls[object]
    parent: Branch | None = None
    children: int = 0
    returned: object = None


Due = list[tuple[Branch, Call]]
# Takes what the engine has to tell, and returns the time.
Tell = t.Callable[[Progress | Planned], float]


def advance(branch: Branch, answer: Json | None, tell: Tell) -> Due:
    """Gives a branch the answer to its call, or starts it without one. Returns the calls that are due because of it."""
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
