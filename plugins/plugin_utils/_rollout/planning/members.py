# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The members of tiers, as staging and the gates report them.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._gate.contract import UNKNOWN
from ....module_utils._mongodb import gate as mongodb
from ....module_utils._neo4j import gate as neo4j
from ....module_utils._release.model import CHANGED, CURRENT, DRIFTED, NEW, RELOAD, only_renewed
from ..model import Values

# Results of module release by tier and host. A host that did not answer has None.
Reported = t.Mapping[str, t.Mapping[str, Values | None]]

# The state of a member without a result of staging: its host did not answer, or a task has failed there.
SILENT = "silent"
# The state of a member that --limit excludes, or whose host is off. OFF is the reason of the latter.
OUTSIDE, OFF = "outside", "its host is off"
# The reason of one that a rollback leaves out.
BEHIND = "it cannot run that release, and is stopped until the next deployment"
# Roles that a cluster gives up its writes for when their holder goes.
LEADING = ("primary", "master", "leader")
# What differs between two releases where only a certificate was renewed.
CERTIFICATE = "certificate"


@dataclasses.dataclass(frozen=True)
class Member:
    """A member with what is known of it.

    ``broken``: it serves nobody now, so that nothing is lost by working on it. ``leads``: what another
    has to be elected for, such as ``primary`` or ``cache master``. ``holds``: what moves without an election, such as the virtual address. ``votes``:
    whether it counts in its cluster. ``stays``: why it cannot be rolled back to its last known good release once it has left it. ``unfinished``: a killed run
    has begun its switch.
    """

    host: str
    state: str
    why: str
    other_release: bool = False
    broken: bool = False
    leads: tuple[str, ...] = ()
    holds: str = ""
    votes: bool = True
    stays: str = ""
    unfinished: bool = False
    only_scales: bool = False
    # It is SILENT although its host has answered.
    has_failed: bool = False

    @property
    def named(self) -> str:
        roles = ", ".join(filter(None, [*self.leads, self.holds]))
        return f"{self.host} ({roles})" if roles else self.host


@dataclasses.dataclass(frozen=True)
class Tier:
    """All members of a tier in the order of the inventory. ``gates`` has the result of its gate by cluster; a gate may check several."""

    name: str
    descriptor: Values
    members: tuple[Member, ...]
    gates: t.Mapping[str, Values]
    starts_first: bool
    # What the test of its release has found: a note, and maybe a refusal.
    tested: t.Mapping[str, str] = dataclasses.field(default_factory=dict)

    @property
    def new(self) -> list[Member]:
        return [member for member in self.members if member.state == NEW]

    @property
    def rolled(self) -> list[Member]:
        return [member for member in self.members if member.state in (CHANGED, DRIFTED, RELOAD)]

    @property
    def stopping(self) -> list[Member]:
        """Members that serve now and have to stop for the change."""
        return [member for member in self.rolled if member.state != RELOAD and not member.broken]

    @property
    def fixed(self) -> set[str]:
        """Hosts of the members that are away now and come back with this rollout."""
        return {member.host for member in self.members if member.state == NEW or (member.broken and member.state in (CHANGED, DRIFTED))}

    @property
    def off(self) -> list[str]:
        return [member.host for member in self.members if (member.state, member.why) == (OUTSIDE, OFF)]

    @property
    def together(self) -> bool:
        return self.descriptor["update"]["together"] and any(member.other_release for member in self.stopping)


def collected(catalog: t.Mapping[str, Values], hostvars: Values, acts_on: Values | None = None) -> dict[str, dict[str, Values | None]]:
    """What the members of these tiers reported, by tier and host, see the filter rollout_members."""
    found: dict[str, dict[str, Values | None]] = {}
    for tier, entry in catalog.items():
        for host in entry["hosts"]:
            told = hostvars[host].get(f"{entry['prefix']}_release") or {}
            left = tier in (acts_on or {}) and kind_of(told) not in (acts_on or {})[tier]
            member = {**told, "state": CURRENT, "certificate_waits": renews(told)} if left else told
            found.setdefault(tier, {})[host] = member if "state" in told else None
    return found


def failed_hosts(catalog: t.Mapping[str, Values], hostvars: Values, reported: Reported) -> dict[str, list[str]]:
    """By tier, the hosts that have answered, and whose member has no result because a task has failed."""
    found: dict[str, list[str]] = {}
    for tier, hosts in reported.items():
        for host in [host for host, told in hosts.items() if told is None]:
            result = hostvars[host].get(f"{catalog[tier]['prefix']}_release") or {}
            has_failed = result.get("failed") and not (result.get("lost") or result.get("unreachable"))
            if has_failed or hostvars[host].get("__rollout_failed"):
                found.setdefault(tier, []).append(host)
    return found


def with_failures(tier: Tier, hosts: t.Container[str]) -> Tier:
    members = []
    for member in tier.members:
        failed = dataclasses.replace(member, why="could not be prepared", has_failed=True)
        members.append(failed if member.host in hosts else member)
    return dataclasses.replace(tier, members=tuple(members))


def within_limit(reported: Reported, left_out: t.Container[str]) -> Reported:
    """Members outside --limit were not staged. They stay as they are, and the gates still count them."""
    return {tier: {host: {"state": OUTSIDE} if host in left_out else told for host, told in hosts.items()} for tier, hosts in reported.items()}


def without_hosts(reported: Reported, off: t.Container[str]) -> Reported:
    """The members on hosts that are off stay as they are too."""
    absent = {"state": OUTSIDE, "reasons": [OFF]}
    return {tier: {host: absent if host in off else hosts[host] for host in hosts} for tier, hosts in reported.items()}


def kind_of(told: Values) -> str:
    """The member's state; ``certificate`` where another release differs by nothing else."""
    if told.get("state") == RELOAD and told.get("release") != told.get("current"):
        # A run that only renews certificates must not change routes.
        return CHANGED
    differs = [str(reason) for reason in told.get("reasons") or () if not str(reason).startswith("release ")]
    return CERTIFICATE if told.get("state") == CHANGED and only_renewed(differs) else str(told.get("state"))


def renews(told: Values) -> bool:
    """Whether a member that runs would get a new certificate, whatever else."""
    return told.get("state") != NEW and bool(told.get("renews"))


def clusters_of(name: str, gate: Values | None) -> dict[str, Values]:
    """What the gate of the tier ``name`` found, by cluster. One that checks several has an answer for each; of others the tier is the cluster."""
    return dict(gate.get("clusters") or {name: gate}) if gate else {}


def tier_of(name: str, descriptor: Values, hosts: t.Mapping[str, Values | None], gate: Values | None, leaders: t.Collection[str]) -> Tier:
    gates = clusters_of(name, gate)
    members = tuple(member_of(name, descriptor, host, staged, gates, host in leaders) for host, staged in hosts.items())
    return Tier(name, descriptor, members, gates, any(bool((staged or {}).get("starts_first")) for staged in hosts.values()))


def member_of(tier: str, descriptor: Values, host: str, staged: Values | None, gates: t.Mapping[str, Values], leader: bool) -> Member:
    if not staged or "state" not in staged:
        return Member(host, SILENT, "did not answer", broken=True)
    facts = {cluster: (result.get("observed") or {}).get("members", {}).get(host) or {} for cluster, result in gates.items()}
    roles = [str(seen["role"]) if cluster == tier else f"{cluster} {seen['role']}" for cluster, seen in facts.items() if seen.get("role") in LEADING]
    reasons = [str(reason) for reason in staged.get("reasons") or ()]
    # One that the gate alone cannot see may well serve.
    unseen = any(host_of(reason) == host and reason["verdict"] == UNKNOWN for result in gates.values() for reason in result.get("reasons") or ())
    unhealthy = staged["state"] == DRIFTED and not staged.get("serving")
    return Member(
        host,
        str(staged["state"]),
        "; ".join(reasons),
        other_release=staged["state"] == CHANGED and staged.get("current") != staged.get("release"),
        broken=unhealthy or (not unseen and any(seen.get("error") for seen in facts.values())),
        leads=tuple(databases_led(gates, host) or roles),
        holds=descriptor["update"]["holds"] if leader else "",
        votes=all(seen.get("votes", 1) and seen.get("priority", 1) for seen in facts.values()),
        stays=why_no_rollback(descriptor["update"]["downgrade"], staged, facts.get(tier) or {}),
        unfinished=bool(staged.get("unfinished")),
        only_scales=bool(staged.get("only_scales")),
    )


def why_no_rollback(rule: str, staged: Values, seen: Values) -> str:
    """Why the data of a member that has taken up the new release cannot be opened by its last known good one; empty where they can, or nobody knows."""
    known_good = staged.get("proven") or [{}]
    before = str(known_good[0].get("version") or "")
    if rule == "never" and before and staged.get("version"):
        return neo4j.path_problem(str(staged["version"]), before)
    if rule == "compatible" and before and seen.get("fcv") and not mongodb.runs_with(before, str(seen["fcv"])):
        return f"version {before} cannot start on data of featureCompatibilityVersion {seen['fcv']}"
    return ""


def databases_led(gates: t.Mapping[str, Values], host: str) -> list[str]:
    """Databases whose leader the host is: each has one of its own, and the member's role is about one of them."""
    databases = {name: facts for result in gates.values() for name, facts in ((result.get("observed") or {}).get("databases") or {}).items()}
    return [f"leads {name}" for name, facts in databases.items() if host in facts["leader"]]


def host_of(reason: Values) -> str:
    """The host that a finding is about; a subject may name a database of it."""
    return str(reason.get("subject") or "").partition("/")[0]


def observer_of(members: t.Mapping[str, Values | None]) -> str:
    """The member from which the tier's gate is asked before the plan. Empty where no running member has to stop."""
    states = {host: told["state"] for host, told in members.items() if told and told["state"] != OUTSIDE}
    return next(host for host, state in states.items() if state != NEW) if {CHANGED, DRIFTED} & set(states.values()) else ""
