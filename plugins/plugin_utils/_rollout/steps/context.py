# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes what the engine reads of Ansible's variables."""

# The private variables of roles are keys of Settings.
# pylint: disable=unused-private-member
from __future__ import annotations

import shlex
import typing as t

from ..calls.requests import Call
from ..model import Json, Rollout, Values
from ..planning.members import Reported
from ..run.state import Run


class Unresolved(Exception):
    """Tells that a variable which a call needs is missing or wrong."""


class Settings(t.TypedDict, total=False):
    """Lists the variables of a host that the engine reads. The roles platform and rollout document them."""

    backup_extra_repositories: list[Json]
    backup_home: str
    groups: t.Mapping[str, list[str]]
    inventory_dir: str
    platform_name: str
    platform_domain: str
    platform_root: str
    platform_pki_dir: str
    platform_restart: str
    platform_images: t.Mapping[str, str]
    platform_canary_seconds: float
    platform_canary_patience: float
    platform_canary_requests: int
    platform_canary_metrics: Json
    platform_scrape_seconds: float
    platform_prometheus_url: str
    platform_prometheus_username: str
    platform_prometheus_password: str
    probe_host: str
    registry_clean: bool
    remove_apps: str | list[str]
    resume_apps: str | list[str]
    rollback_to: str
    rollout: Rollout
    rollout_only: str
    rollout_cleans: bool
    rollout_policy: str
    rollout_forced_because: str
    rollout_accept_outages: list[str]
    rollout_start_deadline: float
    rollout_gate_interval: float
    rollout_gate_deadline: float
    rollout_gate_healthy_time: float
    rollout_recovery_point_seconds: float
    __platform_prometheus: list[str]
    __platform_run: str
    __recovery_holds: bool
    __rollout_backup_seconds: int
    __platform_quick_interval: float


class Application(t.NamedTuple):
    """Holds what the catalog lacks of an application. ``addresses`` has those of its hosts."""

    addresses: t.Mapping[str, str]
    drain_seconds: int
    before_deploy_seconds: int
    has_tcp_ports: bool
    # The patterns of the pages that are `changed` on purpose, and those to `exclude` from a replay or `include`.
    pages: Json


class Context(t.Protocol):
    """Provides what the calls for one host are made from. Read ``variables`` through `settings_of`."""

    @property
    def run(self) -> Run: ...

    @property
    def variables(self) -> Values: ...

    @property
    def reported(self) -> Reported:
        """Returns what staging has said of the members that the run is about."""

    @property
    def origin(self) -> str:
        """Returns what tells this checkout from others."""

    def flag(self, name: str, default: bool = False) -> bool: ...

    def application(self, name: str) -> Application: ...

    def addresses(self, hosts: t.Sequence[str]) -> list[str]: ...

    def role_value(self, tier: str, name: str, **variables: object) -> t.Any:
        """Returns a variable as the tier's role has it with further ``variables``. Raises Unresolved."""

    def job_timer(self, tier: str) -> Call:
        """Returns the call that schedules a job on this host. Raises Unresolved."""

    def tier_staging(self, tier: str, variables: Json) -> Call:
        """Returns the call that stages the release of one of the collection's own tiers. Raises Unresolved."""


def settings_of(context: Context) -> Settings:
    """Returns the host's variables with their types. Each is still resolved only when it is read."""
    return t.cast(Settings, context.variables)


def corrente(settings: Settings, words: t.Sequence[str]) -> str:
    """Returns a command of `corrente` for this inventory."""
    environment = str(settings.get("inventory_dir") or "").rpartition("/")[2]
    return shlex.join(["corrente", *(["-e", environment] if environment else []), *words])
