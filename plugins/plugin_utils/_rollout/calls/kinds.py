# SPDX-License-Identifier: GPL-3.0-or-later
"""Defines each kind of call, with its arguments and the type of its answer."""

from __future__ import annotations

import typing as t

from ..model import Json
from . import answers
from .requests import Call, TypedCall


class Command(TypedCall):
    """Runs a shell command, which is the first argument."""


class BackupCommand(Command):
    answer = answers.ProgramAnswer


class Gate(Call):
    """Asks a gate other than that of applications. Its own options come from a role."""


# The driver answers these itself


class Say(TypedCall, module="say"):
    lines: t.Sequence[str]
    plain: bool = False


class Clock(TypedCall, module="clock"):
    answer = answers.ClockAnswer
    wait: float = 0


class AdmitCheckout(TypedCall, module="checkout"):
    answer = answers.CheckoutAnswer
    deployed: Json


class Probe(TypedCall, module="_probe_program"):
    answer = answers.ProbeAnswer
    do: t.Literal["start", "baseline", "stop"]
    hosts_change: bool = False


class LoadAuthority(TypedCall, module="load_authority"):
    """Takes the CA from the hosts, if it ``asks``. The answer is `refused` if they cannot be asked."""

    validates: bool
    asks: bool


class SaveAuthority(TypedCall, module="save_authority"):
    """Stores the CA on the hosts, if it has changed."""


class MigrateProject(TypedCall, module="migrate_project"):
    """Fails if the project must not work on hosts of these ``formats``. Otherwise it marks the project."""

    formats: t.Mapping[str, int]


class CheckRecovery(TypedCall, module="check_recovery"):
    """Fails if the inventory leaves out a setting that empty hosts cannot tell."""


class Inspect(TypedCall, module="inspect"):
    answer = answers.InspectionAnswer
    online: bool


class ShowFindings(TypedCall, module="findings"):
    """Fails if validation has found an error."""


class PushImages(TypedCall, module="push"):
    """Copies the images that the registry lacks."""


class IssueCertificates(TypedCall, module="issue_certificates"):
    """Issues the certificates of these ``hosts`` that are due."""

    hosts: t.Sequence[str]


class RenewCertificates(TypedCall, module="renew_certificates"):
    """Stores the successors of a host's certificates there. If it ``orders``, the host gets its public ones instead."""

    orders: bool = False


class WriteTrees(TypedCall, module="write_trees"):
    """Writes those trees of a ``role`` that read the applications."""

    role: str


class UpdateEscrow(TypedCall, module="escrow"):
    records: bool


class Publish(TypedCall, module="report"):
    """Shows and stores the report, and notifies people."""


class Notify(TypedCall, module="notify"):
    """Notifies people of a change that has succeeded, and was no rollout of members."""

    text: str


class RecordConverged(TypedCall, module="converged"):
    """Stores the fingerprints on the hosts, and the list of the stores on the controller."""


class RenewRecipes(TypedCall, module="recipes"):
    """Tells the backup hosts how a drill starts the new releases."""


class Silence(TypedCall, module="alert_silence"):
    answer = answers.SilenceAnswer
    state: str
    url: str
    id: str | None = None
    labels: t.Mapping[str, str] | None = None
    seconds: int | None = None
    comment: str | None = None
    created_by: str | None = None


class TakeLock(TypedCall, module="_rollout_lock", state="taken"):
    answer = answers.LockAnswer
    lock_hosts: t.Mapping[str, str]


class LockNotes(t.TypedDict, total=False):
    checkout: Json
    desired: Json
    intention: Json
    summary: Json


class UpdateLock(TypedCall, module="_rollout_lock"):
    """Renews or releases the lock, and stores the notes in ``options`` on the lock hosts."""

    answer = answers.LockAnswer
    state: str
    lock_hosts: t.Mapping[str, str]
    run: str
    options: LockNotes


# For one member


class MemberCall(TypedCall):
    tier: str
    root: str


class ReleaseCall(MemberCall, module="release"):
    """Stages, switches or reports the release of a member."""


class StageRelease(ReleaseCall, state="staged"):
    """Stages a release. ``options`` has its images and rendered files, which come from the tier's role."""

    answer = answers.ReleaseAnswer
    options: Json
    restarted_since: float | None = None


class ReportRelease(ReleaseCall, state="reported"):
    answer = answers.ReleaseAnswer


class Switch(ReleaseCall):
    state: str
    release: str
    wait_timeout: float
    set: str | None = None
    generation: float | None = None
    restarted_since: float | None = None


class Retire(ReleaseCall, state="retired"):
    """Stops the old release."""


class RemoveMember(ReleaseCall, state="removed"):
    """Removes a member's containers and releases. Its data stay."""


class RecordAsGood(ReleaseCall, state="proven", keep_releases=0):
    answer = answers.ReleaseAnswer
    set: str


class ClusterRelease(TypedCall, module="_kubernetes_release"):
    answer = answers.ReleaseAnswer
    state: t.Literal["reported", "proven", "stopped"]
    tier: str
    set: str | None = None


class AppCommand(MemberCall, module="app_command"):
    key: str
    release: str
    timeout: int


class Question(t.TypedDict, total=False):
    """Holds the options that all gates share."""

    phase: str
    target: str
    required: bool
    wait: bool
    policy: str
    forced_because: str
    baseline: list[str]
    expect_version: str
    not_before: float
    interval: float
    successes: int
    min_healthy_time: float
    healthy_deadline: float
    progress_deadline: float
    hard_deadline: float


class AskGate(MemberCall, module="app_gate"):
    answer = answers.GateAnswer
    options: Question
    member: t.Mapping[str, str] | None
    peers: t.Mapping[str, str]
    slots: t.Mapping[str, int]
    enough_requests: int
    canary: bool
    beside_seconds: float | None = None


class PagesArguments(t.TypedDict, total=False):
    """Describes the change of a member from the release ``old`` to ``new``. ``since`` alone is for `counted`."""

    tier: str
    old: str
    new: str
    # A killed run has begun it.
    unfinished: bool
    member: t.Mapping[str, str]
    slots: t.Mapping[str, int]
    # The name of its pods in the edge's HAProxy.
    backend: str
    site: Json
    settings: Json
    seconds: float
    since: float


class Pages(TypedCall, module="app_pages"):
    state: str
    root: str
    details: PagesArguments


class Diagnose(MemberCall, module="diagnostics"):
    told: Json


# For a host


class Drain(TypedCall, module="haproxy_server", state="drained"):
    root: str
    servers: t.Sequence[str]
    timeout: int
    why: str
    instead: t.Sequence[str] | None = None


class Undrain(TypedCall, module="haproxy_server", state="ready"):
    root: str
    servers: t.Sequence[str]
    wait_up: bool = True


class HandOver(TypedCall, module="edge_handover"):
    """Moves the visitors of an edge host to the others."""

    state: t.Literal["expected", "left", "drained"]
    options: Json


class Repair(TypedCall, module="_journal", state="repaired"):
    root: str
    names: t.Sequence[str] | None = None


class MigrateHost(TypedCall, module="migration"):
    root: str


class StateOptions(t.TypedDict, total=False):
    histories: bool
    closes: bool
    resumed: list[str]
    backends: list[str]


class ExchangeState(TypedCall, module="desired_state"):
    answer = answers.StateAnswer
    root: str
    desired: Json
    apps: t.Sequence[str]
    options: StateOptions

    def __post_init__(self) -> None:
        super().__post_init__()
        vars(self)["arguments"]["host"] = self.host


class RecallTest(TypedCall, module="_app_copy", do="recall"):
    answer = answers.CopyAnswer
    request: str


class Cleanup(TypedCall, module="cleanup"):
    answer = answers.CleanupAnswer
    root: str
    tiers: t.Mapping[str, list[str] | None]
    wanted: t.Sequence[str]
    spared: t.Sequence[str]
    registry: bool
