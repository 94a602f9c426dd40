# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the plan of a rollout from what staging and the gates have reported: which member is updated when.

The plan refuses what is known to go wrong. It promises nothing: each member's gate is asked again before its turn.
"""

from __future__ import annotations

import math
import typing as t

from ....module_utils._gate.contract import POLICIES, STRICT
from ....module_utils._release.model import RELOAD
from ..._apps.tier import ROLE
from ..._catalog.descriptor import complete
from ..model import Plan, PlannedTier, Values
from . import plan_text
from .members import Member, Reported, Tier, tier_of
from .refusals import refusals, shortage

Zones = t.Mapping[str, str | None]


def plan(
    catalog: t.Mapping[str, Values],
    members: Reported,
    gates: Values,
    zones: Zones,
    leaders: t.Mapping[str, t.Container[str]],
    policy: str = STRICT,
    dry: bool = False,
    apart: bool = False,
    outages: t.Container[str] = (),
    tests: t.Mapping[str, t.Mapping[str, str]] | None = None,
    objections: t.Sequence[str] = (),
    failed: t.Mapping[str, t.Sequence[str]] | None = None,
    batches: bool = False,
) -> Plan:
    """Decodes the JSON and makes the plan, see the filter rollout_plan. A tier outside `catalog` gets the defaults."""
    if policy not in POLICIES:
        raise ValueError(f"policy is {policy!r}; accepted is {', '.join(POLICIES)}.")
    tiers = []
    for name, hosts in members.items():
        known = (leaders.get(name) or (), (failed or {}).get(name, ()), (tests or {}).get(name, {}))
        tiers.append(tier_of(name, catalog.get(name) or complete({}), hosts, gates.get(name), *known))
    fixing = {tier.name for tier in tiers if tier.fixed}
    against = {tier.name: list(refusals(tier, fixing, policy, outages)) for tier in tiers}
    refused = [sentence for sentences in against.values() for sentence in sentences]
    refused += objections
    left: list[str] = []
    if apart:
        refused, left = left, refused
        tiers = [tier for tier in tiers if not against[tier.name]]
    planned = {tier.name: planned_tier(tier, zones, stagger(tier, tiers)) for tier in tiers}
    for tier in tiers if batches else ():
        planned[tier.name]["batch"] = batch_of(tier)
    changes = sum(len(tier["new"]) + len(tier["roll"]) for tier in planned.values())
    ending = plan_text.ending(tiers, refused, left, changes)
    text = "\n".join([*plan_text.sentences(tiers, planned, dry), *ending])
    notes = [*plan_text.notes(tiers, planned, dry), *ending]
    table = [*plan_text.rows(tiers, planned), *notes]
    return Plan(changes=changes, refused=refused, left=left, tiers=planned, text=text, table=table, notes=notes)


def cost(member: Member) -> int:
    """Rates a member's update: lowest for a reload or a broken member, highest if a role has to be handed over.

    The holder of the virtual address is last with a reload too, since clients get its files.
    """
    if member.state == RELOAD:
        return 4 if member.holds else 0
    if member.broken:
        return 1
    if member.leads or member.holds:
        return 4
    return 3 if member.votes else 2


def order(members: t.Sequence[Member], zones: Zones) -> list[Member]:
    """Sorts by cost, then zone by zone, with the zones of leaders last. The leader of Neo4j's `system` is last."""
    late = {zones.get(member.host) for member in members if cost(member) == 4}
    sequence = sorted(dict.fromkeys(zones.get(member.host) for member in members), key=lambda zone: zone in late)
    return sorted(members, key=lambda each: (cost(each), each.leads_system, len(each.leads), sequence.index(zones.get(each.host))))


def stagger(tier: Tier, tiers: t.Sequence[Tier]) -> int:
    """Returns how many members further a tier begins, so that applications are updated on different hosts at once."""
    equals = [each.name for each in tiers if each.starts_first and each.rolled and each.descriptor["order"] == tier.descriptor["order"]]
    return equals.index(tier.name) % len(tier.rolled) if tier.name in equals and len(set(map(cost, tier.rolled))) == 1 else 0


def planned_tier(tier: Tier, zones: Zones, further: int) -> PlannedTier:
    ordered = order(tier.rolled, zones)
    rolled = ordered[further:] + ordered[:further]
    watched = tier.descriptor["update"]["canary"] and not tier.together
    if watched:
        # A canary whose run was killed is watched again, before the others go.
        rolled.sort(key=lambda member: not member.unfinished)
    changing = [member.host for member in rolled if member.other_release and not member.only_scales]
    # With whom a canary is compared: members that are still to come. The last of them has nobody.
    compared = changing[1:] if watched else []
    # Without them, the old release on its own host serves for that.
    local = watched and tier.starts_first and "local_canary" in tier.descriptor.get("hooks", ())
    elections = elections_of(tier)
    return {
        "new": [member.host for member in tier.new],
        "roll": [member.host for member in rolled],
        "together": tier.together,
        "starts_first": tier.starts_first,
        "at_once": tier.descriptor["update"]["together"],
        "canary": changing[0] if compared or (local and changing) else "",
        "compared": compared,
        "elections": elections,
        "outage": outage_of(tier, elections),
        "unavailable": is_unavailable(tier),
        "baseline": sorted({finding.key for finding in tier.findings}),
        "members": {
            member.host: {
                "state": member.state,
                "leader": bool(member.leads or member.holds),
                "why": member.why,
                "changes": [dict(vars(change)) for change in member.changes],
                "stays": member.stays,
                "broken": member.broken,
            }
            for member in tier.members
        },
    }


def batch_of(tier: Tier) -> int:
    """Returns half of the members if their old releases serve until the new ones do. The others keep warm caches."""
    is_replaced = tier.starts_first and tier.descriptor["role"] == ROLE
    return math.ceil(len(tier.members) / 2) if is_replaced and all(each.other_release for each in tier.rolled) else 1


def elections_of(tier: Tier) -> int:
    """Counts how often the lead moves. MongoDB's gate adds the return of a primary with the highest priority."""
    handed_over = 0 if tier.together else sum(len(member.leads) for member in tier.stopping)
    return max([handed_over, *(gate.elections for gate in tier.gates.values())]) if handed_over else 0


def is_short(tier: Tier) -> bool:
    """Tells whether a restart leaves the tier with too few members."""
    return bool(tier.stopping) and any(any(shortage(name, tier, gate)) for name, gate in tier.gates.items())


def restarts_only_member(tier: Tier) -> bool:
    """Tells whether the only member of a tier with clients stops. An unhealthy one may still serve some of them."""
    has_clients = tier.descriptor["kind"] != "application" or any(tier.descriptor.get(key) for key in ("routes", "backend", "clients"))
    stops = any(member.state != RELOAD for member in tier.rolled) and not (tier.starts_first or tier.descriptor["remote"])
    return len(tier.members) == 1 and has_clients and stops


def is_unavailable(tier: Tier) -> bool:
    """Tells whether the tier does not answer during its turns. An election is no outage: clients wait for it."""
    return tier.together or is_short(tier) or restarts_only_member(tier) or bool(tier.stopping and tier.outage)


def outage_of(tier: Tier, elections: int) -> str:
    """Says what clients notice even if all goes well. Empty if they notice nothing."""
    if tier.together and len(tier.members) > 1:
        return "some seconds without it, as all restart at once"
    announced = [*(gate.outage for gate in tier.gates.values()), tier.outage] if tier.stopping else []
    if is_short(tier) or (restarts_only_member(tier) and not any(announced)):
        return "out of service during each restart"
    if any(announced):
        return "; ".join(filter(None, announced))
    return f"about {elections} s without writes" if elections else ""
