# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who is changed when in a rollout. What staging and the gates reported goes in, the plan comes out.

The plan refuses what it knows to go wrong, before anything is changed. It promises nothing: each member's gate is asked again before it goes.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._gate.contract import POLICIES, STRICT
from ....module_utils._release.model import RELOAD
from ..._catalog.descriptor import complete
from ..model import Plan, PlannedTier, Values
from . import plan_text
from .members import OUTSIDE, Member, Reported, Tier, tier_of, with_failures
from .refusals import refusals, shortage, unsupported

# What a member leads that is the last of its cluster to go.
SYSTEM = "leads system"


def plan(
    catalog: t.Mapping[str, Values],
    members: Reported,
    gates: Values,
    zones: Values,
    leaders: Values,
    policy: str = STRICT,
    dry: bool = False,
    apart: bool = False,
    outages: t.Container[str] = (),
    tests: Values | None = None,
    objections: t.Sequence[str] = (),
    failed: t.Mapping[str, t.Sequence[str]] | None = None,
) -> Plan:
    """The plan of a rollout, see the filter rollout_plan. A tier that `catalog` does not have gets the defaults of a descriptor."""
    if policy not in POLICIES:
        raise ValueError(f"policy is {policy!r}; accepted is {', '.join(POLICIES)}.")
    tiers = [tier_of(name, catalog.get(name) or complete({}), hosts, gates.get(name), leaders.get(name) or ()) for name, hosts in members.items()]
    tiers = [dataclasses.replace(tier, tested=(tests or {}).get(tier.name, {})) for tier in tiers]
    tiers = [with_failures(tier, (failed or {}).get(tier.name, ())) for tier in tiers]
    fixing = {tier.name for tier in tiers if tier.fixed}
    against = {
        tier.name: [*unsupported(tier.name, tier.descriptor, members[tier.name], policy), *refusals(tier, fixing, policy, outages), *split_by_limit(tier)]
        for tier in tiers
    }
    refused = [sentence for sentences in against.values() for sentence in sentences]
    refused += objections
    left: list[str] = []
    if apart:
        refused, left = left, refused
        tiers = [tier for tier in tiers if not against[tier.name]]
    planned = {tier.name: planned_tier(tier, zones, stagger(tier, tiers)) for tier in tiers}
    changes = sum(len(tier["new"]) + len(tier["roll"]) for tier in planned.values())
    ending = plan_text.ending(tiers, refused, left, changes)
    text = "\n".join([*plan_text.sentences(tiers, planned, dry), *ending])
    table = [*plan_text.table(tiers, planned, dry), *ending]
    return Plan(changes=changes, refused=refused, left=left, tiers=planned, text=text, table=table)


def split_by_limit(tier: Tier) -> list[str]:
    outside = ", ".join(each.host for each in tier.members if each.state == OUTSIDE and each.host not in tier.off)
    return [f"{tier.name}: all members must restart together, and --limit leaves out {outside}. Add them to the limit."] if outside and tier.together else []


# Who goes when


def cost(member: Member) -> int:
    """How much its going costs: nothing for a reload or where it is away already, most where something has to be handed over.

    Who holds the virtual address is last with a reload, too: clients meet its files.
    """
    if member.state == RELOAD:
        return 4 if member.holds else 0
    if member.broken:
        return 1
    if member.leads or member.holds:
        return 4
    return 3 if member.votes else 2


def order(members: t.Sequence[Member], zones: Values) -> list[Member]:
    """The cheapest first, zones one after another, and those of leaders at the end. Who leads Neo4j's database system is the last of its cluster."""
    late = {zones.get(member.host) for member in members if cost(member) == 4}
    sequence = sorted(dict.fromkeys(zones.get(member.host) for member in members), key=lambda zone: zone in late)
    return sorted(members, key=lambda each: (cost(each), SYSTEM in each.leads, len(each.leads), sequence.index(zones.get(each.host))))


def stagger(tier: Tier, tiers: t.Sequence[Tier]) -> int:
    """How many members further a tier begins. Applications that share their hosts can then be updated in parallel, each on another host."""
    equals = [each.name for each in tiers if each.starts_first and each.rolled and each.descriptor["order"] == tier.descriptor["order"]]
    return equals.index(tier.name) % len(tier.rolled) if tier.name in equals and len(set(map(cost, tier.rolled))) == 1 else 0


def planned_tier(tier: Tier, zones: Values, further: int) -> PlannedTier:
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
        "baseline": sorted({reason["key"] for result in tier.gates.values() for reason in result.get("reasons") or ()}),
        "members": {
            member.host: {
                "state": member.state,
                "leader": bool(member.leads or member.holds),
                "why": member.why,
                "stays": member.stays,
                "broken": member.broken,
            }
            for member in tier.members
        },
    }


def elections_of(tier: Tier) -> int:
    """How many times another member takes the lead. MongoDB's gate knows of a second time, when a primary with the highest priority comes back."""
    handed_over = 0 if tier.together else sum(len(member.leads) for member in tier.stopping)
    expected = [int((result.get("observed") or {}).get("expected_elections", 0)) for result in tier.gates.values()]
    return max([handed_over, *expected]) if handed_over else 0


def is_short(tier: Tier) -> bool:
    """Whether a restart leaves the tier with too few members."""
    return bool(tier.stopping) and any(any(shortage(name, tier, result)) for name, result in tier.gates.items())


def restarts_only_member(tier: Tier) -> bool:
    """Whether the only member of a tier with clients stops. One that is unhealthy may still serve some of them."""
    has_clients = tier.descriptor["kind"] != "application" or any(tier.descriptor.get(key) for key in ("routes", "backend", "clients"))
    stops = any(member.state != RELOAD for member in tier.rolled) and not (tier.starts_first or tier.descriptor["remote"])
    return len(tier.members) == 1 and has_clients and stops


def is_unavailable(tier: Tier) -> bool:
    """Whether the plan announces that the tier does not answer during its turns. An election is no such outage: clients wait for it."""
    is_stated = bool(tier.stopping and tier.descriptor["update"]["outage"])
    return tier.together or is_short(tier) or restarts_only_member(tier) or is_stated


def outage_of(tier: Tier, elections: int) -> str:
    """What clients notice even if all goes well; empty where that is nothing."""
    if tier.together and len(tier.members) > 1:
        return "some seconds without it, as all restart at once"
    announced = [(result.get("observed") or {}).get("outage") for result in tier.gates.values() if tier.stopping]
    if tier.stopping:
        announced.append(tier.descriptor["update"]["outage"])
    if is_short(tier) or (restarts_only_member(tier) and not any(announced)):
        return "out of service during each restart"
    if any(announced):
        return "; ".join(filter(None, announced))
    return f"about {elections} s without writes" if elections else ""
