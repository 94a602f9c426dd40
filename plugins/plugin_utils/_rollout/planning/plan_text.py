# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A plan for people: as a table for the terminal, and as sentences for notifications and reports.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ....module_utils._gate.contract import WAIT
from ..._base.tables import aligned
from ..model import Plan, Values
from .members import BEHIND, OUTSIDE, Member, Tier

Planned = t.Mapping[str, Values]
COLUMNS = ("tier", "step", "host", "role", "change")
NOTHING = "Nothing to change"


def changing(tier: Tier, planned: Values) -> list[Member]:
    members = {member.host: member for member in tier.members}
    return [members[host] for host in (*planned["new"], *planned["roll"])]


def table(tiers: t.Sequence[Tier], planned: Planned, dry: bool) -> list[str]:
    """A row for each member that changes, then what else is to be known of its tier."""
    rows: list[tuple[str, ...]] = []
    notes: list[str] = []
    for tier in tiers:
        own = planned[tier.name]
        for member in changing(tier, own):
            step = "start" if member.host in own["new"] else "together" if tier.together else str(own["roll"].index(member.host) + 1)
            role = ", ".join(filter(None, [*member.leads, member.holds, "canary" if member.host == own["canary"] else ""]))
            rows.append((tier.name, step, member.host, role, member.why or member.state))
        known = [*filter(None, [", ".join(costs(own))]), *filter(None, map(staying, changing(tier, own))), *cautions(tier, dry)]
        notes += [f"{tier.name}: {note}" for note in known if changing(tier, own)]
    return [*aligned([COLUMNS, *rows]), *notes] if rows else []


def sentences(tiers: t.Sequence[Tier], planned: Planned, dry: bool) -> list[str]:
    return [line for tier in tiers if changing(tier, planned[tier.name]) for line in lines_of(tier, planned[tier.name], dry)]


def lines_of(tier: Tier, planned: Values, dry: bool) -> t.Iterator[str]:
    """One line for the tier, one for each member that something is done to, and what is waited for before."""
    new, members = planned["new"], changing(tier, planned)
    names = [f"{each.named} as canary" if each.host == planned["canary"] else each.named for each in members if each.host not in new]
    steps = [f"start {', '.join(new)}{' together' if len(new) > 1 else ''}"] if new else []
    if tier.together and len(names) > 1:
        steps.append(f"{', '.join(names)} together")
    elif names:
        steps.append(", then ".join(filter(None, [", ".join(names[:-1]), names[-1]])))
    yield f"{tier.name}: {', '.join(['; '.join(steps), *costs(planned)])}"
    details = [line for member in members for line in (f"{member.host}: {member.why or member.state}", staying(member)) if line]
    yield from (f"    {line}" for line in [*details, *cautions(tier, dry)])


def costs(planned: Values) -> list[str]:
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
    for result in tier.gates.values() if tier.stopping else ():
        for reason in result.get("reasons") or ():
            if reason["verdict"] == WAIT:
                yield f"{waits}: {' '.join(filter(None, [reason.get('subject'), reason['text']]))}"
    if dry and tier.descriptor["update"]["checks_data"] and any(member.other_release for member in tier.rolled):
        yield "not checked: migrations. Whether the new release fits the data is asked by the rollout itself, before its first change."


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
    behind = [f"{tier.name} on {each.host}: {BEHIND}." for tier in tiers for each in tier.members if each.why == BEHIND]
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
    rows = [line for line in plan["table"] if not line.startswith(NOTHING)]
    changes = plan["changes"] + len(lines)
    return {**plan, "changes": changes, "text": "\n".join([*lines, *text]), "table": [*rows, *lines]}
