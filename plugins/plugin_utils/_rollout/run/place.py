# SPDX-License-Identifier: GPL-3.0-or-later
"""Records where a run stands in its sequence, so that another process can go on after Ansible has run its tasks."""

from __future__ import annotations

import dataclasses
import typing as t

from ..model import Turn, Values
from ..steps import steps


@dataclasses.dataclass(frozen=True)
class Tasks:
    """A call that only Ansible can answer: playbooks/internal/tasks/NAME.yml on some hosts, which reads it as `handed`.

    ``purpose`` tells the user what is being done, as in "Setting up node1".
    """

    name: str
    hosts: t.Sequence[str]
    purpose: str = ""
    options: t.Mapping[str, object] = dataclasses.field(default_factory=dict)


# What a phase leaves to be done: tasks, or turns that are taken at the same time.
Work = Tasks | list[Turn]


def needs_tasks(turn: Turn) -> bool:
    own = [*turn.steps, *turn.undrain, *turn.withdraw, *turn.always]
    if any(step.hook or isinstance(step, steps.Work) for step in own):
        return True
    return turn.revert is not None and needs_tasks(turn.revert)


def needs_ansible(work: Work) -> bool:
    return isinstance(work, Tasks) or any(map(needs_tasks, work))


def purpose_of(handed: t.Sequence[Work]) -> str:
    """Says what Ansible is about to do on the hosts."""
    stated = [work.purpose for work in handed if isinstance(work, Tasks) and work.purpose]
    members = [turn.who for work in handed if isinstance(work, list) for turn in work]
    return next(iter(stated), f"Updating {members[0]}" if members else "Configuring the hosts")


@dataclasses.dataclass
class Place:
    # How many phases have begun, and what is left of the last one. Both are reset when the sequence has ended.
    phases: int = 0
    waiting: list[Work] = dataclasses.field(default_factory=list)
    # What Ansible has to do now, and whether it has had anything to do in this run.
    handed: list[Work] = dataclasses.field(default_factory=list)
    has_handed: bool = False

    def hand_over(self) -> bool:
        """Hands the waiting work to Ansible for as long as it needs that. Returns whether there was any."""
        while self.waiting and needs_ansible(self.waiting[0]):
            self.handed.append(self.waiting.pop(0))
            self.has_handed = True
        return bool(self.handed)

    def as_dict(self) -> dict[str, object]:
        def encoded(work: Work) -> object:
            return vars(work) if isinstance(work, Tasks) else [turn.as_dict() for turn in work]

        return {**vars(self), "waiting": list(map(encoded, self.waiting)), "handed": list(map(encoded, self.handed))}

    @classmethod
    def from_dict(cls, given: Values) -> Place:
        def decoded(name: str) -> list[Work]:
            return [Tasks(**work) if "name" in work else list(map(Turn.from_dict, work)) for work in given[name]]

        return cls(given["phases"], decoded("waiting"), decoded("handed"), given["has_handed"])
