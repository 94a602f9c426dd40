# SPDX-License-Identifier: GPL-3.0-or-later
"""Defines the kinds of steps. release.py and turns.py put them in order, and calls.py says what each one calls."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._gate.contract import AFTER
from ..._base.values import Values
from ..frozen import Frozen

# How a turn has ended. run/state.py explains the values.
Outcome = t.Literal["done", "back", "failed", "lost", "unclear"]


class Step(Frozen):
    """Describes one step of a turn. Task files read it as `rollout_do`."""

    # Its name in titles, and that of the hook which a tier needs for it.
    name: t.ClassVar[str] = ""
    # What it does, for people. A step without it is too short to be shown.
    activity: t.ClassVar[str] = ""

    tier: str = ""
    role: str = ""
    prefix: str = ""
    # Its name in timelines and in a playbook's log, and the variable rollout_step.
    step: str = ""
    # The task file of the role that takes it. Without one, the engine makes the calls itself.
    hook: str = ""
    dry: bool = False
    # A lost host leaves the run in a vital step, and does not fail an unchecked one.
    vital: bool = False
    unchecked: bool = False

    def doing(self) -> str:
        return self.activity

    def format(self, host: str) -> str:
        """Returns the status line. Empty if the step is not shown."""
        place = " on ".join(filter(None, [self.tier, host]))
        return f"{place}: {self.doing()}" if self.doing() and not self.dry else ""

    def as_dict(self) -> dict[str, object]:
        """Returns the step as JSON, without the fields that are not set."""
        found: dict[str, object] = {"do": type(self).__name__, "tier": "", "step": ""}
        for name, value in vars(self).items():
            if value:
                found[name] = value
        return found


class Begin(Step):
    name = "begin"


class Lock(Begin):
    """Begins a turn, unless the run has lost the platform's lock."""

    name = "renew the lock"


class Switch(Step):
    """Starts a release. The ``state`` is active or reverted. A ``recorded`` release has run before."""

    name = "switch"
    state: str = "active"
    recorded: bool = False
    # Containers from before this run are recreated.
    restarts: bool = False

    def doing(self) -> str:
        return "starting the earlier release" if self.recorded else "starting the release"


class Asking(Step):
    """Describes a step that may ask a gate: its ``phase``, the event that a start must follow, and the next version."""

    phase: str = ""
    since: str = ""
    version: str = ""
    # What it waits for: a new release's first answer or its lasting health, or a known release after a restart.
    awaits: t.Literal["", "answer", "health", "restart"] = ""
    # One healthy answer is enough.
    once: bool = False
    # A gate before a member's turn has to pass for as long as a gate after it.
    lasting: bool = False
    # Another gate watches the release for longer: that of an earlier member, or the canary that follows.
    brief: bool = False
    reloads: bool = False


class Gate(Asking):
    name = "gate"

    def doing(self) -> str:
        if self.activity:
            return self.activity
        return "waiting until it is healthy" if self.phase == AFTER else "checking that the cluster is ready"


class Canary(Gate):
    """Compares the member with those that still have the old release, and with that release ``beside`` it."""

    name = "canary"
    activity = "comparing the new release with the old one"
    beside: bool = False


class MeasuredCanary(Canary):
    """Lets Prometheus compare, or else the tier's gate watch, for a tier without a canary of its own."""


class LocalCanary(Gate):
    """Compares the new release with the old one beside it. It is the gate too."""

    name = "local_canary"
    activity = "comparing the new release with the old one"


class Pages(Step):
    """Compares an application's pages with those of its old release. The function app_pages explains the states."""

    name = "compare pages"
    activity = "comparing its pages with those of the old release"
    state: t.Literal["sampled", "replayed", "watched"]


class SmokeTest(Asking):
    name = "trial"
    activity = "running the smoke test"


class Drain(Asking):
    """Takes the load from ``slot``, by default from the old one or the whole member."""

    name = "drain"
    activity = "letting open requests finish"
    slot: str = ""
    whole: bool = False


class Undrain(Step):
    """Gives both slots their load back. With ``old_only`` only ``slot``, by default the old one."""

    name = "undrain"
    activity = "returning it to service"
    slot: str = ""
    old_only: bool = False
    # It does not wait until the member is up.
    hurried: bool = False


class Retire(Step):
    """Stops the old release."""

    name = "retire"
    activity = "stopping the old release"


class Stop(Step):
    """Stops a member that lacks the release that should run."""

    name = "stop"
    activity = "stopping it, because it lacks the release"


class Restored(Step):
    """Updates a tier for restored data. One whose data follow from them is emptied."""

    name = "restored"
    activity = "updating it for the restored data"


class Refilled(Step):
    """Waits until an emptied member has its data again."""

    name = "refilled"
    activity = "rebuilding its data"


class AfterRestore(Step):
    name = "after_restore"
    activity = "running after_restore"


class RecoveryPoint(Step):
    name = "recovery point"
    activity = "making a recovery point"


class Migrate(Step):
    """Runs a migration. ``migrate`` is the phase: plan, expand or migrate."""

    name = "migrate"
    migrate: str

    @property
    def key(self) -> str:
        """Returns the key of an application that has the phase's command."""
        return {"plan": "before_rollback", "expand": "before_deploy", "migrate": "after_deploy"}[self.migrate]

    def doing(self) -> str:
        return f"running {self.key}"


class AfterMigration(Step):
    """Tells a ``service`` that the application has changed its schema."""

    name = "client_migrated"
    activity = "announcing the new schema"
    service: str


class Configure(Step):
    name = "settle"
    activity = "configuring users and settings"


class ConfigureNew(Step):
    name = "settle_new"
    activity = "configuring the new members"


class FindLeader(Step):
    name = "leader"
    activity = "finding the leader"


class Restage(Step):
    """Stages a release again, without the routes of the applications ``unrouted``."""

    name = "without_routes"
    activity = "leaving out the routes of failed applications"
    unrouted: t.Sequence[str] = ()


class Silence(Step):
    """Silences alerts. The ``state`` is made or expired. Without a tier it is about the whole host."""

    name = "silence"
    state: str
    seconds: int = 0


class Backups(Step):
    """Pauses or resumes the backups ``of`` some tiers. A ``hurried`` step does not wait for one that runs."""

    name = "backups"
    state: str
    of: t.Sequence[str]
    hurried: bool = False

    def doing(self) -> str:
        return "pausing backups" if self.state == "held" else ""


class Work(Step):
    """Maintains a host."""

    name = "work"
    activity = "maintaining the host"


class CheckPeers(Step):
    """Fails if one of the ``peers`` cannot be reached."""

    name = "check the other hosts"
    activity = "checking the other hosts"
    peers: t.Sequence[str]


class Diagnose(Step):
    name = "diagnose"
    activity = "collecting diagnostics"


class Report(Step):
    """Adds ``problems`` to the run's."""

    name = "record the problem"
    problems: t.Sequence[str] = ()


class End(Report):
    name = "record the outcome"
    outcome: Outcome | t.Literal[""] = ""


def is_canary(step: Step) -> bool:
    """Tells whether a step watches how a new release serves its visitors."""
    return isinstance(step, (Canary, LocalCanary)) or (isinstance(step, Pages) and step.state == "watched")


def is_beside(step: Step) -> bool:
    """Tells whether a step compares two releases that both take requests on one host."""
    return isinstance(step, LocalCanary) or (isinstance(step, Canary) and step.beside)


def from_dict(given: Values) -> Step:
    """Decodes what Step.as_dict has made. What a driver has added for its display is left out."""
    kind: type[Step] = globals()[given["do"]]
    return kind(**{field.name: given[field.name] for field in dataclasses.fields(kind) if field.name in given})
