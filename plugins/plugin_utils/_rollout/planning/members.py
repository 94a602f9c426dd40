# SPDX-License-Identifier: GPL-3.0-or-later
"""Decodes the JSON of descriptors, staging and gates into the tiers and members that a plan is made of."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._gate.contract import UNKNOWN
from ....module_utils._mongodb import gate as mongodb
from ....module_utils._neo4j import gate as neo4j
from ....module_utils._release.model import CERTIFICATE as CERTIFICATE  # pylint: disable=useless-import-alias
from ....module_utils._release.model import CHANGED, CURRENT, DRIFTED, NEW, RELOAD, Change, only_renewed
from ..model import Entry, Values

# Results of module release by tier and host. A host that did not answer has None.
Reported = t.Mapping[str, t.Mapping[str, Values | None]]

# The state of a member without a result of staging: its host did not answer, or staging has failed there.
SILENT = "silent"
# The state of a member that --limit excludes, whose host is off, or that a rollback leaves out.
OUTSIDE = "outside"
# The reason of the last.
BEHIND = "it cannot run that release, and is stopped until the next deployment"
# Roles that a cluster gives up its writes for when their holder goes.
LEADING = ("primary", "master", "leader")
# Rules for findings that any tier may have, as a descriptor's gate.findings has them.
COMMON = {"HTTP_THROUGH": {"follows": "self"}}


@dataclasses.dataclass(frozen=True)
class Finding:
    """What a gate has found. The last four fields are the descriptor's rule for its code (gate.findings)."""

    code: str
    verdict: str
    subject: str
    text: str
    key: str
    advice: str
    refuses: bool
    fixed: bool
    follows: str

    @property
    def host(self) -> str:
        return self.subject.partition("/")[0]

    def __str__(self) -> str:
        return f"{self.subject} {self.text}".strip()


@dataclasses.dataclass(frozen=True)
class Gate:
    """What a gate has answered about one cluster. ``failure`` says why it gave no verdict."""

    failure: str
    margin: int | None
    findings: tuple[Finding, ...]
    elections: int
    outage: str


@dataclasses.dataclass(frozen=True)
class Member:
    """A tier's member on one host."""

    host: str
    state: str
    changes: tuple[Change, ...]
    other_release: bool = False
    # It serves nobody now, so nothing is lost by updating it.
    broken: bool = False
    # The roles that another member has to be elected for, and what moves without an election (the virtual address).
    leads: tuple[str, ...] = ()
    holds: str = ""
    votes: bool = True
    # Why it cannot be rolled back once it has left its last known good release.
    stays: str = ""
    # A killed run has begun its switch.
    unfinished: bool = False
    only_scales: bool = False
    # The processors of its host, if its release asks for more.
    capped_cpus: int = 0
    # It is SILENT although its host has answered.
    has_failed: bool = False
    # It is OUTSIDE because its host is off, or because a rollback leaves it out.
    is_off: bool = False
    is_left_behind: bool = False
    # It leads Neo4j's database `system`.
    leads_system: bool = False
    # The staged version of its server, and those that it runs or can roll back to.
    version: str = ""
    versions_in_use: tuple[str, ...] = ()

    @property
    def why(self) -> str:
        return "; ".join(change.full for change in self.changes)

    @property
    def named(self) -> str:
        roles = ", ".join(filter(None, [*self.leads, self.holds]))
        return f"{self.host} ({roles})" if roles else self.host


@dataclasses.dataclass(frozen=True)
class Tier:
    """A tier's members in the order of the inventory, and its gate's answer for each cluster."""

    name: str
    descriptor: Entry
    members: tuple[Member, ...]
    gates: t.Mapping[str, Gate]
    starts_first: bool
    # What the test of its release has found: a note, and maybe a refusal.
    tested: t.Mapping[str, str]
    # The descriptor's `versions`, and the keys of its `update` that only a plan reads.
    versions: t.Mapping[str, str] | None
    outage: str
    checks_data: bool
    refused: t.Sequence[t.Mapping[str, str]]

    @property
    def findings(self) -> list[Finding]:
        return [finding for gate in self.gates.values() for finding in gate.findings]

    @property
    def new(self) -> list[Member]:
        return [member for member in self.members if member.state == NEW]

    @property
    def rolled(self) -> list[Member]:
        return [member for member in self.members if member.state in (CHANGED, DRIFTED, RELOAD)]

    @property
    def stopping(self) -> list[Member]:
        """Lists the members that serve now and have to stop for the change."""
        return [member for member in self.rolled if member.state != RELOAD and not member.broken]

    @property
    def fixed(self) -> set[str]:
        """Lists the hosts of the members that are away now and come back with this rollout."""
        return {member.host for member in self.members if member.state == NEW or (member.broken and member.state in (CHANGED, DRIFTED))}

    @property
    def off(self) -> list[str]:
        return [member.host for member in self.members if member.is_off]

    @property
    def together(self) -> bool:
        return self.descriptor["update"]["together"] and any(member.other_release for member in self.stopping)


def collected(catalog: t.Mapping[str, Values], hostvars: Values, acts_on: Values | None = None) -> dict[str, dict[str, Values | None]]:
    """Collects what the members have reported, by tier and host. See the filter rollout_members."""
    found: dict[str, dict[str, Values | None]] = {}
    for tier, entry in catalog.items():
        for host in entry["hosts"]:
            told = hostvars[host].get(f"{entry['prefix']}_release") or {}
            left = tier in (acts_on or {}) and kind_of(told) not in (acts_on or {})[tier]
            member = {**told, "state": CURRENT, "certificate_waits": renews(told)} if left else told
            found.setdefault(tier, {})[host] = member if "state" in told else None
    return found


def failed_hosts(catalog: t.Mapping[str, Values], hostvars: Values, reported: Reported) -> dict[str, list[str]]:
    """Lists by tier the hosts that have answered, but on which staging has failed."""
    found: dict[str, list[str]] = {}
    for tier, hosts in reported.items():
        for host in [host for host, told in hosts.items() if told is None]:
            result = hostvars[host].get(f"{catalog[tier]['prefix']}_release") or {}
            has_failed = result.get("failed") and not (result.get("lost") or result.get("unreachable"))
            if has_failed or hostvars[host].get("__rollout_failed"):
                found.setdefault(tier, []).append(host)
    return found


def within_limit(reported: Reported, left_out: t.Container[str]) -> Reported:
    """Marks the members outside --limit. They stay as they are, and the gates still count them."""
    return {tier: {host: {"state": OUTSIDE} if host in left_out else told for host, told in hosts.items()} for tier, hosts in reported.items()}


def without_hosts(reported: Reported, off: t.Container[str]) -> Reported:
    """Marks the members on hosts that are off. They stay as they are."""
    absent = {"state": OUTSIDE, "reasons": ["its host is off"], "is_off": True}
    return {tier: {host: absent if host in off else hosts[host] for host in hosts} for tier, hosts in reported.items()}


def changes_of(told: Values) -> tuple[Change, ...]:
    """Decodes a member's reasons. One without an entry in `changes`, such as a maintenance, has one wording."""
    known = {each["full"]: Change(each["full"], each["short"], each["kind"]) for each in told.get("changes") or ()}
    return tuple(known.get(reason) or Change.of(str(reason)) for reason in told.get("reasons") or ())


def kind_of(told: Values) -> str:
    """Returns the member's state, or CERTIFICATE if another release differs by nothing else."""
    if told.get("state") == RELOAD and told.get("release") != told.get("current"):
        # A run that only renews certificates must not change routes.
        return CHANGED
    return CERTIFICATE if told.get("state") == CHANGED and only_renewed(changes_of(told)) else str(told.get("state"))


def renews(told: Values) -> bool:
    """Tells whether a running member would get a new certificate."""
    return told.get("state") != NEW and bool(told.get("renews"))


def clusters_of(name: str, gate: Values | None) -> dict[str, Values]:
    """Splits a gate's answer by cluster. If it checks only one, that has the tier's ``name``."""
    return dict(gate.get("clusters") or {name: gate}) if gate else {}


def gate_of(answer: Values, descriptor: Values) -> Gate:
    rules: Values = {**COMMON, **{rule["code"]: rule for rule in reversed(descriptor["gate"]["findings"])}}
    observed = answer.get("observed") or {}
    return Gate(
        failure="" if "verdict" in answer else answer.get("msg") or "no reason was told",
        margin=answer.get("margin"),
        findings=tuple(finding_of(each, rules.get(each["code"], {})) for each in answer.get("reasons") or ()),
        elections=int(observed.get("expected_elections", 0)),
        outage=observed.get("outage") or "",
    )


def finding_of(reason: Values, rule: Values) -> Finding:
    found = (reason["code"], reason["verdict"], reason.get("subject") or "", reason.get("text", ""), reason["key"])
    advice, follows = rule.get("advice", ""), rule.get("follows", "")
    return Finding(*found, advice, bool(rule.get("refuses")), bool(rule.get("fixed")), follows)


def tier_of(
    name: str,
    descriptor: Values,
    hosts: t.Mapping[str, Values | None],
    gate: Values | None,
    leaders: t.Container[str],
    failed: t.Container[str],
    tested: t.Mapping[str, str],
) -> Tier:
    """Decodes a tier. ``failed`` has the hosts on which staging has failed."""
    clusters, members = clusters_of(name, gate), []
    for host, staged in hosts.items():
        if staged and "state" in staged:
            members.append(member_of(name, descriptor, host, staged, clusters, host in leaders))
        else:
            change = Change.of("could not be prepared" if host in failed else "did not answer")
            members.append(Member(host, SILENT, (change,), broken=True, has_failed=host in failed))
    return Tier(
        name,
        t.cast(Entry, descriptor),
        tuple(members),
        gates={cluster: gate_of(answer, descriptor) for cluster, answer in clusters.items()},
        starts_first=any(staged and staged.get("starts_first") for staged in hosts.values()),
        tested=tested,
        versions=descriptor["versions"],
        outage=descriptor["update"]["outage"],
        checks_data=descriptor["update"]["checks_data"],
        refused=descriptor["update"]["refused"],
    )


def member_of(tier: str, descriptor: Values, host: str, staged: Values, gates: Values, leader: bool) -> Member:
    facts = {cluster: (result.get("observed") or {}).get("members", {}).get(host) or {} for cluster, result in gates.items()}
    roles = [str(seen["role"]) if cluster == tier else f"{cluster} {seen['role']}" for cluster, seen in facts.items() if seen.get("role") in LEADING]
    # One that the gate alone cannot see may well serve.
    unseen = any(host_of(reason) == host and reason["verdict"] == UNKNOWN for result in gates.values() for reason in result.get("reasons") or ())
    unhealthy = staged["state"] == DRIFTED and not staged.get("serving")
    running = staged.get("current_version", None if staged["state"] in (NEW, CHANGED) else staged.get("version"))
    in_use = [running, *(each.get("version") for each in staged.get("proven") or ())]
    led = databases_led(gates, host)
    return Member(
        host,
        str(staged["state"]),
        changes_of(staged),
        other_release=staged["state"] == CHANGED and staged.get("current") != staged.get("release"),
        broken=unhealthy or (not unseen and any(seen.get("error") for seen in facts.values())),
        leads=tuple([f"leads {name}" for name in led] or roles),
        leads_system="system" in led,
        holds=descriptor["update"]["holds"] if leader else "",
        votes=all(seen.get("votes", 1) and seen.get("priority", 1) for seen in facts.values()),
        stays=why_no_rollback(descriptor["update"]["downgrade"], staged, facts.get(tier) or {}),
        unfinished=bool(staged.get("unfinished")),
        is_off=bool(staged.get("is_off")),
        is_left_behind=bool(staged.get("is_left_behind")),
        only_scales=bool(staged.get("only_scales")),
        capped_cpus=int(staged.get("capped_cpus") or 0),
        version=str(staged.get("version") or ""),
        versions_in_use=tuple(map(str, filter(None, in_use))),
    )


def why_no_rollback(rule: str, staged: Values, seen: Values) -> str:
    """Says why the last known good release cannot open the data after the new one has run. Empty if it may."""
    known_good = staged.get("proven") or [{}]
    before = str(known_good[0].get("version") or "")
    if rule == "never" and before and staged.get("version"):
        return neo4j.path_problem(str(staged["version"]), before)
    if rule == "compatible" and before and seen.get("fcv") and not mongodb.runs_with(before, str(seen["fcv"])):
        return f"version {before} cannot start on data of featureCompatibilityVersion {seen['fcv']}"
    return ""


def databases_led(gates: t.Mapping[str, Values], host: str) -> list[str]:
    """Lists the databases that the host leads. Each has its own leader."""
    databases = {name: facts for result in gates.values() for name, facts in ((result.get("observed") or {}).get("databases") or {}).items()}
    return [name for name, facts in databases.items() if host in facts["leader"]]


def host_of(reason: Values) -> str:
    """Returns the host that a finding is about. Its subject may also name a database."""
    return str(reason.get("subject") or "").partition("/")[0]


def observer_of(members: t.Mapping[str, Values | None]) -> str:
    """Chooses the member from which the gate is asked before the plan. Empty if no running member has to stop."""
    states = {host: told["state"] for host, told in members.items() if told and told["state"] != OUTSIDE}
    return next(host for host, state in states.items() if state != NEW) if {CHANGED, DRIFTED} & set(states.values()) else ""
