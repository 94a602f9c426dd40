# SPDX-License-Identifier: GPL-3.0-or-later
"""The one verdict on the platform's health, for `status`, status.yml and `doctor`. Pure. Private to this collection."""

from __future__ import annotations

import dataclasses
import shlex
import typing as t

from ...module_utils._base.files import Json
from ...module_utils._desired import reconcile
from ...module_utils._host.backup_health import BACKUP, DRILL, FAULTS, TIMER
from ...module_utils._host.conditions import CERTIFICATE, DISK
from .._host.people import kept_access

# Makes a command of `corrente` from its words, in backticks.
Command = t.Callable[[str], str]
# By the kind of a host's condition: the command that helps, and what it does.
ADVICE = {
    DISK: ("playbook clean", "removes unused images"),
    BACKUP: ("backups --now", "makes a new one"),
    TIMER: ("deploy", "starts the timers, unless backup_paused is set"),
    DRILL: ("playbook restore_drill", "repeats it"),
}
# These do not count against a single application.
OF_THE_PLATFORM = (*FAULTS, CERTIFICATE)


@dataclasses.dataclass(frozen=True)
class Member:
    """A tier on a host, with a sentence for each fault. One that ``is_behind`` waits for a deployment or a restore."""

    tier: str
    host: str
    faults: t.Sequence[str] = ()
    is_behind: bool = False


@dataclasses.dataclass(frozen=True)
class Observed:
    """All that the verdict depends on."""

    members: t.Sequence[Member] = ()
    # By host, the result of `conditions.report`. A host of an earlier version lacks some keys.
    reports: t.Mapping[str, Json] = dataclasses.field(default_factory=dict)
    # By host, why it gave no report.
    silent: t.Mapping[str, str] = dataclasses.field(default_factory=dict)
    # The hosts and clusters that are known to lack their first deployment.
    bare: t.Collection[str] = ()
    # From the inventory: the hosts of each tier, and each host's platform_people.
    placed: reconcile.Placement = dataclasses.field(default_factory=dict)
    people: t.Mapping[str, t.Sequence[t.Mapping[str, t.Any]]] = dataclasses.field(default_factory=dict)
    # The holders of the platform's lock that are still at work.
    runs: t.Sequence[Json] = ()
    # Sentences from further checks, such as the gates of the clusters.
    further: t.Sequence[str] = ()


@dataclasses.dataclass(frozen=True)
class Verdict:
    """``problems`` has all that is wrong, with advice. ``unhealthy`` names the tiers that have a faulty member."""

    problems: list[str]
    unhealthy: list[str]
    notes: list[str]
    # Whether all that is wrong is that the inventory, or a part of it, has not been deployed yet.
    is_undeployed: bool

    @property
    def ok(self) -> bool:
        return not self.problems

    @property
    def summary(self) -> str:
        if self.unhealthy:
            return f"Not healthy: {', '.join(self.unhealthy)}."
        return "Everything is healthy." if self.ok else "Not everything is healthy."


def holders_of(reports: t.Mapping[str, Json], lock_hosts: t.Sequence[str]) -> list[Json]:
    """Returns the runs that may have a majority of the lock hosts. A host that was off can have an ended run's lock."""
    holders = {report["holder"]["run"]: report["holder"] for report in reports.values() if report["holder"]}
    held = [(reports[host]["holder"] or {}).get("run") for host in lock_hosts if host in reports]
    found = []
    for run, holder in holders.items():
        # A run can name another single lock host by `-e rollout_keeper`.
        if len(lock_hosts) <= 1 or 2 * (len(held) - held.count(run)) < len(lock_hosts):
            found.append(holder)
    return found


def conditions_of(seen: Observed, command: Command, only: str) -> list[str]:
    """Returns the problems of the hosts' disks, certificates, backups and drills."""
    found = []
    for host, report in seen.reports.items():
        for each in report["conditions"]:
            if not only or each["kind"] not in OF_THE_PLATFORM:
                words, effect = ADVICE.get(each["kind"], ("", ""))
                found.append(f"{host}: {each['text']}" + (f" {command(words)} {effect}." if words else ""))
    return found


def worse_releases(seen: Observed, command: Command, only: str) -> list[str]:
    """Returns the new releases that are worse than the one before, each with the command that rolls it back."""
    hosts: dict[tuple[str, str], list[str]] = {}
    for host, report in seen.reports.items():
        for app, sentence in report.get("worse", {}).items():
            if only in ("", app):
                hosts.setdefault((app, sentence), []).append(host)
    found = []
    for (app, sentence), names in hosts.items():
        found.append(f"{', '.join(names)}: {sentence} {command(f'rollback {app}')} rolls it back.")
    return found


def left_by_runs(seen: Observed, command: Command, only: str) -> list[str]:
    """Returns the access that a host should have removed, and the switches that a rollout has not finished."""
    access = {host: report["people"] for host, report in seen.reports.items() if "people" in report}
    found = [] if only or not seen.people else kept_access(access, seen.people, command("deploy"))
    for host, report in seen.reports.items():
        # The record has the applications, and knows which command finishes their switch.
        recorded = report.get("compared", {}).get("desired", {}).get("apps", {})
        for tier in report["switching"]:
            if tier not in recorded and only in ("", tier):
                ways = f"{command('deploy')} finishes it, and {command(f'rollback {tier}')} undoes it."
                cause = f"A rollout has ended during the switch of {tier}, so two releases may run."
                found.append(f"{host}: {cause} {ways}")
    return found


def differences_of(seen: Observed, only: str) -> list[reconcile.Action]:
    """Returns how the hosts differ from the record of what should run, and from the inventory."""
    compared = {host: report.get("compared", {}) for host, report in seen.reports.items()}
    actions = reconcile.from_reports(compared, seen.placed)
    return [each for each in actions if only in ("", each.name) or each.kind == reconcile.FINISH]


def is_new(seen: Observed, tier: str, host: str) -> bool:
    """Tells whether a host has never had a release of this tier."""
    return host in seen.bare or tier not in seen.reports.get(host, {}).get("deployed", [tier])


def evaluate(seen: Observed, command: Command, only: str = "") -> Verdict:
    """Decides whether the platform is healthy, or ``only`` one of its tiers."""
    faulty = [member for member in seen.members if member.faults]
    notes = [f"A rollout by {run.get('person') or run['user']} is under way." for run in seen.runs]
    if only:
        notes += [f"The disks of {host} were not checked. {cause}" for host, cause in seen.silent.items()]
    else:
        notes += [f"{host}: {note}" for host, report in seen.reports.items() for note in report.get("notes", ())]
    silent = {} if only else seen.silent
    others = [*seen.further, *conditions_of(seen, command, only), *worse_releases(seen, command, only)]
    others += [] if seen.runs else left_by_runs(seen, command, only)
    actions = [] if seen.runs else differences_of(seen, only)

    # The comparison with the record knows why a member is behind, and which command helps.
    problems = [fault for member in faulty if not (actions and member.is_behind) for fault in member.faults]
    problems += [*silent.values(), *others]
    problems += reconcile.in_words(actions, lambda words: command(shlex.join(words)).strip("`"))
    if (answering := [member for member in faulty if member.host not in seen.silent]) and not actions:
        problems.append(f"Read {command(f'logs {answering[0].tier}')}. {command('deploy')} starts what is missing.")

    is_undeployed = (
        bool(problems)
        and not others
        and all(host in seen.bare for host in silent)
        and all(is_new(seen, member.tier, member.host) for member in faulty)
        and all(each.cause in (reconcile.NOT_YET_HERE, reconcile.STILL_HERE) for each in actions)
    )
    unhealthy = list(dict.fromkeys(member.tier for member in faulty))
    return Verdict(list(dict.fromkeys(problems)), unhealthy, notes, is_undeployed)
