# SPDX-License-Identifier: GPL-3.0-or-later
"""Defines the data of a rollout: a plan has turns, and a turn has steps."""

from __future__ import annotations

import dataclasses
import enum
import typing as t

from .._base.values import Values as Values  # pylint: disable=useless-import-alias
from .steps import steps as kinds
from .steps.steps import Outcome as Outcome  # pylint: disable=useless-import-alias,unused-import
from .steps.steps import Step

# A JSON object that is only passed on. Values is one whose items are not checked, so it is only for decoding.
Json = t.Mapping[str, object]

# Which way a member goes: to its staged release, to an older one by rollback.yml, back because another member
# failed, or back after its own failure.
FORWARD, OLDER, BACK, REVERT = "forward", "older", "back", "revert"
# The kinds of turns. They differ in what a failure means (outcome.py).
CHORE, DRY_RUN, START, MEMBER = "chore", "rehearsal", "start", "member"
CLUSTER, MIGRATION, MAINTENANCE = "cluster", "migration", "maintenance"
# It brings members in line with the record of what should run, whatever has become of other turns.
RESTART = "restart"


class Part(enum.StrEnum):
    """Says what of a tier or of the run an outcome is about. The values only word it, after the tier's name."""

    MEMBERS = ""
    WHOLE = " as a whole"
    # The migration that comes before the tier's members.
    EXPANSION = ", before its members"
    # The turns of restarts.py.
    REBUILT, FILLED, RESTARTED, STOPPED = ", rebuild", ", refill", ", restart", ", stop"
    # These have no tier.
    HOST, PROBE, RECORD = "the host", "the probe", "the record"


class Subject(t.NamedTuple):
    """Names what an outcome on a host is about."""

    tier: str = ""
    part: Part = Part.MEMBERS

    def __str__(self) -> str:
        return self.tier + self.part

    @property
    def updated(self) -> str:
        """Returns the tier, if this is a part of its update."""
        return self.tier if self.part in (Part.MEMBERS, Part.WHOLE, Part.EXPANSION) else ""

    @classmethod
    def from_json(cls, given: t.Sequence[str]) -> Subject:
        return cls(given[0], Part(given[1]))


HOST, PROBE, RECORD = Subject(part=Part.HOST), Subject(part=Part.PROBE), Subject(part=Part.RECORD)


class Ending(t.TypedDict):
    findings: list[str]
    event: t.Literal["succeeded", "failed", "rolled_back"]
    text: str
    notifies: bool


class Update(t.TypedDict):
    slots: dict[str, int]
    canary: bool
    together: bool
    check_reload: bool
    tested: bool
    drain_first: bool
    singleton: bool
    downgrade: str


class Finding(t.TypedDict):
    code: str
    unrelated: bool


class GateRules(t.TypedDict):
    not_before: bool
    start_time: bool
    findings: list[Finding]


class Backend(t.TypedDict):
    name: str
    through: str
    maintenance: bool


class Backup(t.TypedDict):
    driver: str
    data_name: str


class Notice(t.TypedDict):
    command: str
    advice: str


class Offers(t.TypedDict):
    after_migration: Notice | None


class Entry(t.TypedDict):
    """Holds what the engine reads of a tier in the catalog. _catalog/descriptor.py explains the keys."""

    name: str
    kind: str
    part_of: str
    role: str
    prefix: str
    order: int
    memory_mib: int
    hosts: list[str]
    hooks: list[str]
    calls: list[str]
    images: list[str]
    uses: list[str]
    clients: list[str]
    ports: list[Json]
    routes: list[Json]
    remote: Json | None
    backend: Backend | None
    offers: Offers | None
    update: Update
    gate: GateRules
    backup: Backup


Tiers = t.Mapping[str, Entry]


class KnownGood(t.TypedDict):
    set: str
    release: str
    version: t.NotRequired[str]
    caught_up_from: t.NotRequired[str]


class Staged(t.TypedDict, total=False):
    """Holds what staging has reported of a member. It is empty if the host did not answer. See the module release."""

    state: str
    release: str
    current: str
    reasons: list[str]
    changes: list[dict[str, str]]
    version: str
    proven: list[KnownGood]
    kept: list[KnownGood]
    running: list[str]
    behind: bool
    # A rollback leaves it stopped, because it lacks the release.
    is_left_behind: bool
    release_images: dict[str, list[str]]
    slot: str
    starts_first: bool
    slot_to_drain: str
    slots_to_drain: dict[str, str]
    unfinished: bool
    only_scales: bool
    available_mib: int
    # On Kubernetes: its pods still admit other clients than the edge.
    unrestricted: bool


class PlannedMember(t.TypedDict):
    state: str
    leader: bool
    why: str
    stays: str
    broken: t.NotRequired[bool]
    # The parts of `why`, each with the fields of a Change.
    changes: t.NotRequired[list[dict[str, str]]]


class PlannedTier(t.TypedDict):
    new: list[str]
    roll: list[str]
    together: bool
    starts_first: bool
    at_once: bool
    canary: str
    compared: list[str]
    # How many members change at the same time after the first one.
    batch: t.NotRequired[int]
    # The changing members of an application that lack the release which should run, and whether that is all they get.
    behind: t.NotRequired[list[str]]
    catches_up: t.NotRequired[bool]
    elections: int
    outage: str
    unavailable: bool
    baseline: list[str]
    members: dict[str, PlannedMember]


class Plan(t.TypedDict):
    """Says who changes, in which order. Users read it as `rollout.plan`, and the filter rollout_plan documents it."""

    changes: int
    refused: list[str]
    left: list[str]
    tiers: dict[str, PlannedTier]
    text: str
    table: list[str]
    notes: t.NotRequired[list[str]]


class Rollout(t.TypedDict, total=False):
    """Describes the run in the variable `rollout`."""

    run: str
    started: float
    keeper: str
    keeper_root: str
    lock_hosts: dict[str, str]
    plan: Plan
    back_to: str
    back_sets: dict[str, str]
    refusal: str


class Result(t.TypedDict, total=False):
    """Tells how a step has ended. A dictionary, because tasks return it, with all other keys of the module's answer."""

    failed: bool
    changed: bool
    msg: str
    # Lines to show now, lines for the report, and the hosts that did not answer.
    said: list[str]
    notes: list[str]
    silent: list[str]
    facts: Json
    # Of a task in a loop.
    results: list[Result]
    # Of a switch.
    release: str
    slot: str
    begun: float
    # Of a gate.
    verdict: str
    reasons: list[Json | str]
    observed: Json
    elapsed: float
    # Of silences by URL, of a recovery point, and of a host's maintenance.
    ids: dict[str, str]
    has_point: bool
    lacks_point: bool
    rebooted: float
    waits: str


@dataclasses.dataclass(frozen=True)
class Target:
    """Holds a member's ``release`` after the turn, its ``current`` one, and why it ``stays`` once it has started."""

    release: str
    current: str
    stays: str


@dataclasses.dataclass(frozen=True)
class Turn:
    """Holds steps for one host, or for several that take them at the same time."""

    kind: str
    tier: str
    hosts: t.Sequence[str]
    steps: t.Sequence[Step]
    part: Part = Part.MEMBERS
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
    # After a failure: the undrain, the drain of the new release, and the revert. Then what follows however it ends.
    undrain: t.Sequence[Step] = ()
    withdraw: t.Sequence[kinds.Drain] = ()
    revert: Turn | None = None
    always: t.Sequence[Step] = ()

    @property
    def subject(self) -> Subject:
        return Subject(self.tier, self.part)

    @property
    def who(self) -> str:
        return f"{self.subject} on {', '.join(self.hosts)}"

    @property
    def goes_back(self) -> bool:
        return self.way in (BACK, REVERT)

    @property
    def tiers(self) -> list[str]:
        """Returns the tiers that its steps are about."""
        return list(dict.fromkeys(step.tier for step in self.steps if step.tier))

    def as_dict(self) -> dict[str, object]:
        found = {**vars(self), "part": self.part.value}
        for name in ("steps", "undrain", "withdraw", "always"):
            found[name] = [step.as_dict() for step in found[name]]
        found["members"] = {host: vars(target) for host, target in self.members.items()}
        found["revert"] = self.revert.as_dict() if self.revert else None
        return found

    @classmethod
    def from_dict(cls, given: Values) -> Turn:
        found = {**given, "part": Part(given["part"])}
        for name in ("steps", "undrain", "withdraw", "always"):
            found[name] = [kinds.from_dict(step) for step in given[name]]
        found["members"] = {host: Target(**target) for host, target in given["members"].items()}
        found["revert"] = cls.from_dict(given["revert"]) if given["revert"] else None
        return cls(**found)


@dataclasses.dataclass(frozen=True)
class HostStep:
    """Holds a step for one host. ``earlier`` has the results of the steps before it in the turn, by their name."""

    turn: Turn
    host: str
    step: Step
    earlier: t.Mapping[str, Result] = dataclasses.field(default_factory=dict)

    @property
    def switched(self) -> Result:
        return self.earlier.get(kinds.Switch.name, {})


def outside_turns(step: Step, host: str) -> HostStep:
    return HostStep(Turn(CHORE, step.tier, [host], [step]), host, step)
