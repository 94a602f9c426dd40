# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the engine stands in a phase, so that it can go on after Ansible has taken turns with task files.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ..model import Turn, Values
from ..steps import steps


def needs_tasks(turn: Turn) -> bool:
    own = [*turn.steps, *turn.undrain, *turn.withdraw, *turn.always]
    if any(step.hook or isinstance(step, steps.Work) for step in own):
        return True
    return turn.revert is not None and needs_tasks(turn.revert)


@dataclasses.dataclass
class Place:
    # How many stages of the phase have begun, and the rounds that are left of the last one.
    stages: int = 0
    rounds: list[list[Turn]] = dataclasses.field(default_factory=list)
    # The rounds that Ansible has to take now.
    handed: list[list[Turn]] = dataclasses.field(default_factory=list)

    def hand_over(self) -> bool:
        """Takes the next rounds for as long as they need task files. Returns whether there were any."""
        while self.rounds and any(map(needs_tasks, self.rounds[0])):
            self.handed.append(self.rounds.pop(0))
        return bool(self.handed)

    def as_dict(self) -> dict[str, t.Any]:
        found: dict[str, t.Any] = {"stages": self.stages}
        for name in ("rounds", "handed"):
            found[name] = [[turn.as_dict() for turn in together] for together in getattr(self, name)]
        return found

    @classmethod
    def from_dict(cls, given: Values) -> Place:
        found = cls(given["stages"])
        for name in ("rounds", "handed"):
            setattr(found, name, [list(map(Turn.from_dict, together)) for together in given[name]])
        return found
