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


Due = t.Iterator[tuple[Branch, Call]]
# Takes what the engine has to tell, and returns the time.
Tell = t.Callable[[Progress | Planned], float]


def advance(branch: Branch, answer: Json | None, tell: Tell) -> Due:
    """Gives a branch the answer to its call, or starts it without one. Yields the calls that are due because of it.

    So a host works on one call while the next one is prepared.
    """
    while True:
        try:
            request = next(branch.generator) if answer is None else branch.generator.send(answer)
        except StopIteration as ended:
            branch.returned = ended.value
            if branch.parent:
                branch.parent.children -= 1
                if not branch.parent.children:
                    yield from advance(branch.parent, {}, tell)
            return
        if isinstance(request, Call):
            yield branch, request
            return
        if not isinstance(request, Together):
            answer = {"time": tell(request)}
        elif request.generators:
            branch.children = len(request.generators)
            for generator in request.generators:
                yield from advance(Branch(generator, branch), None, tell)
            return
        else:
            answer = {}
