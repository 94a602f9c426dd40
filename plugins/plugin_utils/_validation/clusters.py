# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the inventory has the groups that are needed, each with enough members; then each tier's own rule.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Groups, Hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry, Flags, described
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import too_few_code, zone_loss_code
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.risks import risks_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier, Tiers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import closest, listing, quantity, show
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.zones import several_zones, zones_of

UNUSED = "SERVICE_UNUSED"


def required_tiers(catalog: t.Mapping[str, Entry], known: t.Mapping[str, Entry]) -> dict[str, list[str]]:
    """Tiers that others cannot run without, and those others."""
    edges = [name for name, entry in known.items() if entry["kind"] == "edge"]
    found: dict[str, list[str]] = {}
    for name, entry in catalog.items():
        for needed in dict.fromkeys([*entry["validation"]["requires"], *(edges if entry["routes"] else ())]):
            found.setdefault(needed, []).append(name)
    return found


def check_groups(findings: Findings, groups: Groups, catalog: t.Mapping[str, Entry], known: t.Mapping[str, Entry], asked: t.Iterable[str] = ()) -> None:
    """Tiers that were ``asked`` for, or that others need, must have hosts. ``known`` has all tiers that the inventory could have."""
    taken = {"all", "ungrouped", *(entry["group"] for entry in (*known.values(), *catalog.values()))}
    wanted = {**{name: [] for name in asked if name not in catalog}, **required_tiers(catalog, known)}
    for name, clients in wanted.items():
        if name in described(catalog):
            continue
        group = known[name]["group"] if name in known else name
        guess = closest(group, [other for other in groups if other not in taken]) if group not in groups else None
        problem = f"The group {group} {'is empty' if group in groups else 'does not exist'}" + f", and {listing(clients)} cannot run without it" * bool(clients)
        findings.add(
            "GROUP_MISSING",
            problem + (f"; did you mean the group {guess}?" if guess else "."),
            variable=f"group {group}",
            value="no hosts",
            accepted=f"{known[name]['members']['minimum'] if name in known else 1} or more hosts",
            fix=f"Rename the group {guess} to {group}." if guess else f"Add the group {group} with its hosts to the inventory.",
        )
    if not catalog and not wanted:
        findings.add(
            "GROUP_MISSING",
            "No host of the inventory runs a tier or an application.",
            variable="groups",
            value=show(sorted(groups)),
            accepted=f"an entry in platform_apps, or hosts in one of the groups {', '.join(sorted(taken - {'all', 'ungrouped'}))}",
            fix="Check the path after -i, and the names of the groups.",
        )


def check_unused_groups(findings: Findings, groups: Groups, known: t.Mapping[str, Entry], flags: Flags) -> None:
    """A group with the name of a tier that is off by default: it is the user's own, or the variable was forgotten."""
    for name, entry in known.items():
        switch = entry["enabled"]
        if switch and not switch["default"] and (undecided := [host for host in groups.get(name, ()) if flags(host, switch["variable"]) is None]):
            findings.add(
                "GROUP_UNUSED",
                f"The platform does not run {entry['title']} on the hosts of the group {name}.",
                undecided,
                variable=switch["variable"],
                value="not set",
                accepted="true or false",
                fix=f"Set {switch['variable']}: true in group_vars/all to run it, or false if the group is for something else.",
            )


def check_clusters(findings: Findings, hosts: Hosts, tiers: Tiers) -> None:
    for name, tier in tiers.items():
        if tier.kind != "service":
            check_members(findings, name, tier, list(tier.hosts), hosts)
        if tier.rule is not None:
            tier.rule(findings, name, tier, list(tier.hosts), hosts)
        if tier.is_unused and not all(UNUSED in risks_of(hosts.get(host, {})) for host in tier.hosts):
            findings.add(
                UNUSED,
                f"No application has {name} in its uses.",
                tier.hosts,
                variable=f"group {tier.group}",
                value=show(list(tier.hosts)),
                fix=f"Delete the group {tier.group} from hosts.yml, and deploy. Its data stay on the hosts. "
                f"If other clients use it, add {UNUSED} to platform_accept_risks.",
            )


def check_members(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    """Enough members for the loss of one; after the loss of any zone one is left."""
    if len(members) < tier.minimum:
        findings.add(
            too_few_code(name, tier.noun),
            f"The cluster {name} has {quantity(len(members), tier.noun.lower().rstrip('s'))} ({listing(members)}): {tier.why}.",
            members,
            variable=f"group {tier.group}",
            value=show(list(members)),
            accepted=f"{tier.minimum} or more {tier.noun.lower()}",
            fix=f"Add hosts to the group {tier.group}, or accept the risk: platform_accept_risks: [{too_few_code(name, tier.noun)}].",
        )
    elif (tier.rule is None or tier.kind == "application") and tier.minimum > 1:
        zones = zones_of(hosts, members)
        if len(zones) == 1 and len(next(iter(zones.values()))) == len(members) and several_zones(hosts):
            zone = next(iter(zones))
            findings.add(
                zone_loss_code(name),
                f"The cluster {name} does not survive the loss of zone {zone}: all of its members ({listing(members)}) are there.",
                members,
                variable="platform_zone",
                value=show(zone),
                accepted="members in two or more zones",
                fix=f"Spread the hosts of the group {tier.group} over the zones.",
            )
