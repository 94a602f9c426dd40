# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members of Neo4j: what their edition allows, what they survive, and their memory.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import external
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values, number
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import listing, quantity, show
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.zones import several_zones, zones_of

# Names of settings that only a cluster has (Operations manual, "Cluster settings"); Community would stop at them when it starts.
NEO4J_CLUSTER_SETTINGS = (
    "causal_clustering.",
    "dbms.cluster.",
    "dbms.routing.",
    "dbms.ssl.policy.cluster.",
    "initial.dbms.automatically_enable_free_servers",
    "initial.dbms.default_primaries_count",
    "initial.dbms.default_secondaries_count",
    "initial.server.",
    "server.cluster.",
    "server.discovery.",
    "server.routing.",
)
# MiB that the JVM takes beside heap and page cache at least: 130 were seen on a small server without load.
NEO4J_OVERHEAD = 192


def check_neo4j(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    """Edition and what it allows, a majority or an outbox, zones, memory."""
    known = [host for host in members if hosts.get(host, {}).get("neo4j_edition") in ("community", "enterprise")]
    editions = {host: str(hosts[host]["neo4j_edition"]) for host in known}
    if len(set(editions.values())) > 1:
        detail = ", ".join(f"{host} {edition}" for host, edition in sorted(editions.items()))
        findings.add(
            "NEO4J_EDITION",
            f"The members of Neo4j are of different editions ({detail}).",
            members,
            variable="neo4j_edition",
            value=detail,
            accepted="the same edition on each member",
            fix="Set neo4j_edition for the group neo4j and not for single hosts.",
        )
        return
    for host in members:
        _check_neo4j_memory(findings, host, hosts.get(host, {}))
    if not known:
        return
    _check_direct_writers(findings, known, hosts)
    if next(iter(editions.values())) == "community":
        _check_neo4j_community(findings, name, tier, known, hosts)
    else:
        _check_neo4j_enterprise(findings, name, known, hosts)


def _check_direct_writers(findings: Findings, members: t.Sequence[str], hosts: Hosts) -> None:
    """An application writes to Neo4j itself. That needs one writer, and a graph that is not a copy of the outbox."""
    outbox = any(hosts[host].get("neo4j_applier") is True for host in members)
    independent = len(members) > 1 and hosts[members[0]]["neo4j_edition"] == "community"
    problems, steps = [], []
    if independent:
        problems.append(f"{listing(members)} are independent Community members, so each write would reach only one of them")
        edit = f"leave one host in the group neo4j, such as {members[-1]}"
        steps.append(f"{edit}, or use neo4j_edition: enterprise")
    if outbox:
        problems.append("the graph is a copy of the example API's outbox, so no backup would have the application's data and a restore would delete it")
        steps.append("set neo4j_applier: false, after which the example API no longer uses the graph")
    apps = hosts[members[0]].get("platform_apps")
    for app, entry in apps.items() if problems and isinstance(apps, t.Mapping) else ():
        uses = external.left_out(entry.get("uses")) if isinstance(entry, t.Mapping) else None
        if isinstance(uses, t.Mapping) and "neo4j" in uses:
            findings.add(
                "NEO4J_DIRECT_WRITER",
                f"The application {app} writes to Neo4j directly, but {', and '.join(problems)}.",
                members,
                variable=f"platform_apps.{app}.uses.neo4j",
                # The tier has no options, so any are meant for a server outside and may hold its password.
                value=show(uses["neo4j"], bool(uses["neo4j"])),
                accepted="Neo4j without the outbox: one Community member, or an Enterprise cluster",
                fix=f"Give Neo4j one writer: {'; '.join(steps)}. The steps are in roles/neo4j/README.md.",
            )


def _check_neo4j_memory(findings: Findings, host: str, values: Values) -> None:
    limit, heap, pages = (number(values.get(f"neo4j_{part}_mib"), 0) for part in ("memory", "heap", "page_cache"))
    if limit and heap + pages + NEO4J_OVERHEAD > limit:
        findings.add(
            "NEO4J_MEMORY",
            f"Heap ({heap:.0f} MiB) and page cache ({pages:.0f} MiB) leave {limit - heap - pages:.0f} MiB of neo4j_memory_mib for the JVM itself, "
            f"which needs {NEO4J_OVERHEAD}; the kernel would end the server.",
            host,
            variable="neo4j_memory_mib",
            value=f"{limit:.0f}",
            accepted=f"{heap + pages + NEO4J_OVERHEAD:.0f} or more",
            fix="Raise neo4j_memory_mib and leave neo4j_heap_mib and neo4j_page_cache_mib to their defaults, or lower these.",
        )


def _check_neo4j_community(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    for host in members:
        settings = hosts[host].get("neo4j_settings")
        wrong = [str(key) for key in settings if str(key).startswith(NEO4J_CLUSTER_SETTINGS)] if isinstance(settings, t.Mapping) else []
        for key in sorted(wrong):
            findings.add(
                "NEO4J_CLUSTER_SETTING",
                f"neo4j_settings has {key}, but the Community edition has no cluster.",
                host,
                variable=f"neo4j_settings.{key}",
                value=show(settings[key] if isinstance(settings, t.Mapping) else None),
                accepted="settings that Community knows",
                fix=f"Remove {key}, or set neo4j_edition: enterprise (which needs a licence).",
            )
    if len(members) == 1:
        _neo4j_single(findings, name, members[0], hosts[members[0]])
        return
    without = [host for host in members if hosts[host].get("neo4j_applier") is False]
    if without and not tier.is_unused:
        findings.add(
            "NEO4J_NO_OUTBOX",
            f"{listing(without)} of {len(members)} Community members have no applier: nothing keeps the members equal.",
            without,
            variable="neo4j_applier",
            value="false",
            accepted="one Community member, or the outbox of the example API (groups api and mongodb)",
            fix="Leave one host in the group neo4j, or use neo4j_edition: enterprise.",
        )
    zones = zones_of(hosts, members)
    if len(zones) == 1 and len(next(iter(zones.values()))) == len(members) and several_zones(hosts):
        _neo4j_zone(findings, members, next(iter(zones)), "all members are there", "members in two or more zones")


def _neo4j_single(findings: Findings, name: str, host: str, values: Values) -> None:
    outbox = values.get("neo4j_applier") is True
    effect = "what reads the graph answers 503. Changes are still accepted" if outbox else "applications can neither read nor write the graph"
    loss = " The same holds while that host is off. If its disk is lost, so are the writes since the last backup."
    findings.add(
        "NEO4J_SINGLE",
        f"Neo4j runs on {host} alone: while it is restarted, some 15 seconds a time, {effect}." + loss * (not outbox),
        host,
        variable=f"group {name}",
        value=show([host]),
        accepted="2 or more members" if outbox else "an Enterprise cluster",
        fix="The plan announces each restart.",
    )


def _check_neo4j_enterprise(findings: Findings, name: str, members: t.Sequence[str], hosts: Hosts) -> None:
    unlicensed = [host for host in members if hosts[host].get("neo4j_accept_license") is not True]
    if unlicensed:
        findings.add(
            "NEO4J_LICENSE",
            "neo4j_edition is enterprise, and the licence agreement is not accepted.",
            unlicensed,
            variable="neo4j_accept_license",
            value=show(hosts[unlicensed[0]].get("neo4j_accept_license")),
            accepted="true, by whoever holds a licence",
            fix="Set neo4j_accept_license: true if you have a licence of Neo4j Enterprise, or neo4j_edition: community.",
        )
    count = len(members)
    if count < 3:
        findings.add(
            "NEO4J_TOO_FEW_NODES",
            f"The cluster neo4j has {quantity(count, 'primary') if count == 1 else f'{count} primaries'} ({listing(members)}): "
            "a majority must be left after the loss of one.",
            members,
            variable=f"group {name}",
            value=show(list(members)),
            accepted="3 or more nodes",
            fix="Add hosts to the group neo4j, or accept the risk: platform_accept_risks: [NEO4J_TOO_FEW_NODES].",
        )
        return
    if not several_zones(hosts):
        return
    majority = count // 2 + 1
    for zone, names in sorted(zones_of(hosts, members).items()):
        if count - len(names) < majority:
            _neo4j_zone(
                findings,
                members,
                zone,
                f"it holds {listing(names)}, {len(names)} of {count} members, and {majority} are a majority",
                f"at most {count - majority} members of neo4j in one zone",
            )


def _neo4j_zone(findings: Findings, members: t.Sequence[str], zone: str, why: str, accepted: str) -> None:
    findings.add(
        "NEO4J_ZONE_LOSS",
        f"Neo4j does not survive the loss of zone {zone}: {why}.",
        members,
        variable="platform_zone",
        value=show(zone),
        accepted=accepted,
        fix="Spread the hosts of the group neo4j over the zones.",
    )
