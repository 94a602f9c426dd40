# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data of a rollout: a plan has turns, and a turn has steps.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

Values = t.Mapping[str, t.Any]

# Which way a member goes: to its staged release, to an older one by rollback.yml, back because another member
# failed, or back after its own failure.
FORWARD, OLDER, BACK, REVERT = "forward", "older", "back", "revert"
# The kinds of turns. They differ in what a failure means (outcome.py).
CHORE, DRY_RUN, START, MEMBER = "chore", "rehearsal", "start", "member"
CLUSTER, MIGRATION, MAINTENANCE = "cluster", "migration", "maintenance"


class PlannedMember(t.TypedDict):
    state: str
    leader: bool
    why: str
    stays: str


class PlannedTier(t.TypedDict):
    new: list[str]
    roll: list[str]
    together: bool
    starts_first: bool
    at_once: bool
    canary: str
    compared: list[str]
    elections: int
    outage: str
    unavailable: bool
    baseline: list[str]
    members: dict[str, PlannedMember]


class Plan(t.TypedDict):
    """A dictionary, because users read it as `rollout.plan` and as JSON. The filter rollout_plan documents the keys."""

    changes: int
    refused: list[str]
    left: list[str]
    tiers: dict[str, PlannedTier]
    text: str
    table: list[str]


@dataclasses.dataclass(frozen=True)
class Step:
    """Task files read it as `rollout_do`."""

    # What runs it: `hook` for a task file of the tier's role, `call` for calls.py, or a file of the role rollout.
    do: str
    tier: str = ""
    role: str = ""
    prefix: str = ""
    # Its name in the progress display, and the variable rollout_step.
    step: str = ""
    hook: str = ""
    # Of a switch, a silence or the backups.
    state: str = ""
    migrate: str = ""
    # What a gate is asked: its phase, the event that a start must follow, and the version to come.
    phase: str = ""
    since: str = ""
    version: str = ""
    # One healthy answer is enough.
    once: bool = False
    reloads: bool = False
    dry: bool = False
    # It waits for nothing that can be done without.
    hurried: bool = False
    # A lost host leaves the run in a vital step, and does not fail an unchecked one.
    vital: bool = False
    unchecked: bool = False
    # Only the old slot is undrained.
    old_only: bool = False
    # The slot that is drained or undrained in place of the old one.
    slot: str = ""
    # The tiers whose backups are held, and the applications whose routes are left out.
    of: t.Sequence[str] = ()
    unrouted: t.Sequence[str] = ()
    seconds: int = 0
    # Set by tasks.py: the name of its task, and the task file.
    title: str = ""
    file: str = ""

    def as_dict(self) -> dict[str, t.Any]:
        """Without the fields that are not set."""
        found: dict[str, t.Any] = {"tier": "", "step": ""}
        for name, value in vars(self).items():
            if value:
                found[name] = value
        return found


@dataclasses.dataclass(frozen=True)
class Target:
    """A member's ``release`` after the turn, its ``current`` one, and why it ``stays`` once it has started."""

    release: str
    current: str
    stays: str


@dataclasses.dataclass(frozen=True)
class Turn:
    """Steps for one host, or for several that take them at the same time."""

    kind: str
    tier: str
    hosts: t.Sequence[str]
    steps: t.Sequence[Step]
    # The name under which its outcome is kept.
    subject: str = ""
    way: str = FORWARD
    prefix: str = ""
    members: t.Mapping[str, Target] = dataclasses.field(default_factory=dict)
    # All hosts of the tier, and those that this run has updated before.
    peers: t.Sequence[str] = ()
    seen: t.Sequence[str] = ()
    # Codes of findings that say nothing against a release.
    unrelated: t.Sequence[str] = ()
    # The tiers whose outage the plan has announced.
    unavailable: t.Sequence[str] = ()
    # Two releases run beside each other for a while.
    replaces: bool = False
    # Its success makes the releases the last known good ones.
    proves: bool = False
    # A problem that it only reports.
    says: str = ""
    # What follows a failure, and what follows however it ends.
    undrain: t.Sequence[Step] = ()
    revert: Turn | None = None
    always: t.Sequence[Step] = ()

    @property
    def who(self) -> str:
        return f"{self.subject} on {', '.join(self.hosts)}"

    @property
    def goes_back(self) -> bool:
        return self.way in (BACK, REVERT)

    @property
    def tiers(self) -> list[str]:
        """The tiers that its steps are about."""
        return list(dict.fromkeys(step.tier for step in self.steps if step.tier))

    def as_dict(self) -> dict[str, t.Any]:
        found = dict(vars(self))
        for name in ("steps", "undrain", "always"):
            found[name] = [step.as_dict() for step in found[name]]
        found["members"] = {host: vars(target) for host, target in self.members.items()}
        found["revert"] = self.revert.as_dict() if self.revert else None
        return found

    @classmethod
    def from_dict(cls, given: Values) -> Turn:
        found = dict(given)
        for name in ("steps", "undrain", "always"):
            found[name] = [Step(**step) for step in given[name]]
        found["members"] = {host: Target(**target) for host, target in given["members"].items()}
        found["revert"] = cls.from_dict(given["revert"]) if given["revert"] else None
        return cls(**found)
