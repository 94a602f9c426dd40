# SPDX-License-Identifier: GPL-3.0-or-later
"""Words a plan: as a table, as sentences for notifications and reports, and in short for a deployment's output."""

from __future__ import annotations

import math
import typing as t

from ....module_utils._gate.contract import WAIT
from ..._base.tables import aligned
from ..model import Plan, PlannedMember, PlannedTier
from .members import BEHIND, OUTSIDE, Member, Tier

Planned = t.Mapping[str, PlannedTier]
COLUMNS = ("tier", "step", "host", "role", "change")
NOTHING = "Nothing to change"
LONGEST_CHANGE = 100


def changing(tier: Tier, planned: PlannedTier) -> list[Member]:
    members = {member.host: member for member in tier.members}
    return [members[host] for host in (*planned["new"], *planned["roll"])]


def step_of(planned: PlannedTier, host: str) -> str:
    """Returns the number of a member's turn. The first member is alone."""
    return str(1 + math.ceil(planned["roll"].index(host) / planned.get("batch", 1)))


def rows(tiers: t.Sequence[Tier], planned: Planned) -> list[str]:
    """Returns the table's heading, and a row for each member that changes."""
    found: list[tuple[str, ...]] = []
    for tier in tiers:
        own = planned[tier.name]
        # By change, the first host that gets it.
        first: dict[str, str] = {}
        for member in changing(tier, own):
            step = "start" if member.host in own["new"] else "together" if tier.together else step_of(own, member.host)
            role = ", ".join(filter(None, [*member.leads, member.holds, "canary" if member.host == own["canary"] else ""]))
            is_repeated = member.other_release and first.setdefault(member.why, member.host) != member.host
            change = f"as on {first[member.why]}" if is_repeated and member.why else member.why or member.state
            found.append((tier.name, step, member.host, role, change))
    return aligned([COLUMNS, *found]) if found else []


def notes(tiers: t.Sequence[Tier], planned: Planned, dry: bool) -> t.Iterator[str]:
    """Yields what else is to be known of each tier that changes."""
    for tier in tiers:
        if members := changing(tier, planned[tier.name]):
            known = [", ".join(costs(planned[tier.name])), *map(staying, members), *cautions(tier, dry)]
            yield from (f"{tier.name}: {note}" for note in known if note)


def short_lines(plan: Plan) -> list[str]:
    """Returns a line for each change, with the tiers that get it, and then the notes."""
    tiers_by_change: dict[str, list[str]] = {}
    for tier, planned in plan["tiers"].items():
        changes = dict.fromkeys(in_short(planned["members"][host]) for host in planned["roll"])
        starts = [f"start on {', '.join(planned['new'])}" if planned["roll"] else "start"] if planned["new"] else []
        if hosts := [*planned["new"], *planned["roll"]]:
            tiers_by_change.setdefault(f"{', '.join(hosts)}: {'; '.join([*starts, *changes])}", []).append(tier)
    return [*(f"{', '.join(tiers)} on {change}" for change, tiers in tiers_by_change.items()), *plan.get("notes", ())]


def in_short(member: PlannedMember) -> str:
    shown = dict.fromkeys(change["short"] for change in member.get("changes", ()) if change["short"])
    text = "; ".join(shown) or member["why"]
    return text if len(text) <= LONGEST_CHANGE else f"{text[: LONGEST_CHANGE - 3]}..."


def sentences(tiers: t.Sequence[Tier], planned: Planned, dry: bool) -> list[str]:
    return [line for tier in tiers if changing(tier, planned[tier.name]) for line in lines_of(tier, planned[tier.name], dry)]


def lines_of(tier: Tier, planned: PlannedTier, dry: bool) -> t.Iterator[str]:
    """Yields a line for the tier, one for all members with the same change, and what is waited for first."""
    new, members = planned["new"], changing(tier, planned)
    names = [f"{each.named} as canary" if each.host == planned["canary"] else each.named for each in members if each.host not in new]
    steps = [f"start {', '.join(new)}{' together' if len(new) > 1 else ''}"] if new else []
    if tier.together and len(names) > 1:
        steps.append(f"{', '.join(names)} together")
    elif len(names) > 2 and (batch := planned.get("batch", 1)) > 1:
        steps.append(f"{names[0]}, then {', '.join(names[1:])}, up to {batch} at a time")
    elif names:
        steps.append(", then ".join(filter(None, [", ".join(names[:-1]), names[-1]])))
    yield f"{tier.name}: {', '.join(['; '.join(steps), *costs(planned)])}"
    hosts: dict[str, list[str]] = {}
    for member in members:
        hosts.setdefault(member.why or member.state, []).append(member.host)
    details = [*(f"{', '.join(hosts[change])}: {change}" for change in hosts), *filter(None, map(staying, members))]
    yield from (f"    {line}" for line in [*details, *cautions(tier, dry)])


def costs(planned: PlannedTier) -> list[str]:
    # A single member has nobody to hand over to. Its outage says what clients notice.
    elections = planned["elections"] if len(planned["members"]) > 1 else 0
    return list(filter(None, [f"{elections} election{'s' if elections > 1 else ''}" if elections else "", planned["outage"]]))


def staying(member: Member) -> str:
    return f"{member.host} cannot be rolled back: {member.stays}" if member.stays else ""


def cautions(tier: Tier, dry: bool) -> t.Iterator[str]:
    if tier.tested.get("note"):
        yield tier.tested["note"]
    if tier.off:
        later = ", and after_deploy runs then" if "after_deploy" in tier.descriptor.get("hooks", ()) else ""
        yield f"{', '.join(tier.off)} is off. Deploy again when it is back{later}."
    # Members that go together are not asked before.
    waits = "not waited for" if tier.together else "waits first"
    if tier.stopping:
        yield from (f"{waits}: {finding}" for finding in tier.findings if finding.verdict == WAIT)
    if dry and tier.checks_data and any(member.other_release for member in tier.rolled):
        yield "not checked: migrations. Whether the new release fits the data is asked by the rollout itself, before its first change."


def capped_limits(tier: Tier) -> list[str]:
    """Says where an application gets fewer processors than its entry asks for."""
    hosts: dict[int, list[str]] = {}
    for member in tier.members:
        if member.capped_cpus and tier.descriptor["kind"] == "application":
            hosts.setdefault(member.capped_cpus, []).append(member.host)
    cause = "since a container cannot have more processors than its host"
    return [f"{tier.name} on {', '.join(hosts[count])}: cpus is limited to {count}, {cause}." for count in hosts]


def ending(tiers: t.Sequence[Tier], refused: t.Sequence[str], left: t.Sequence[str], changes: int) -> list[str]:
    lines = []
    if left:
        lines += ["Refused, these tiers are left as they are:", *(f"    {sentence}" for sentence in left)]
    if refused:
        lines += ["Refused, nothing is changed:", *(f"    {sentence}" for sentence in refused)]
    states = [member.state for tier in tiers for member in tier.members]
    outside = states.count(OUTSIDE)
    if not refused and not changes:
        lines.append(f"{NOTHING}: {len(states) - outside} members run what they should.")
    lines += [line for tier in tiers for line in capped_limits(tier)]
    behind = [f"{tier.name} on {each.host}: {BEHIND}." for tier in tiers for each in tier.members if each.is_left_behind]
    lines += behind
    off = len(behind) + sum(len(tier.off) for tier in tiers)
    if outside > off:
        lines.append(f"Outside --limit, and left as they are: {outside - off} members.")
    if down := [tier.name for tier in tiers if tier.off and len(tier.off) == len(tier.members)]:
        lines.append(f"Not compared, because their only host is off: {', '.join(down)}.")
    return lines


def with_changes(plan: Plan, lines: t.Sequence[str]) -> Plan:
    """Returns the plan with further changes, which are no turns of members. Each has one line."""
    text = [line for line in plan["text"].splitlines() if not line.startswith(NOTHING)]
    table = [line for line in plan["table"] if not line.startswith(NOTHING)]
    below = [line for line in plan.get("notes", ()) if not line.startswith(NOTHING)]
    changed: Plan = {**plan, "changes": plan["changes"] + len(lines), "text": "\n".join([*lines, *text])}
    return with_notes({**changed, "table": table, "notes": below}, lines)


def with_notes(plan: Plan, lines: t.Sequence[str]) -> Plan:
    """Returns the plan with further lines below its table."""
    return {**plan, "table": [*plan["table"], *lines], "notes": [*plan.get("notes", ()), *lines]}
