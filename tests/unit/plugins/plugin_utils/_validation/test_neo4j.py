# SPDX-License-Identifier: GPL-3.0-or-later
"""Editions, members and memory of Neo4j."""

from __future__ import annotations

import copy
import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import judge, only, platform


def with_neo4j(members: list[str], **values: t.Any) -> tuple[dict[str, dict[str, t.Any]], dict[str, list[str]]]:
    """The good platform with members of Neo4j as the role's defaults resolve on them."""
    hosts, groups = platform()
    groups["neo4j"] = members
    for host in members:
        defaults = {"neo4j_edition": "community", "neo4j_accept_license": False, "neo4j_applier": True, "neo4j_settings": {}}
        defaults.update(neo4j_memory_mib=1024, neo4j_heap_mib=288, neo4j_page_cache_mib=288)
        hosts[host].update({**defaults, **copy.deepcopy(values)})
    return hosts, groups


ENTERPRISE = {"neo4j_edition": "enterprise", "neo4j_accept_license": True}
# members, values on each of them, the codes that must come out, and what a finding must say
NEO4J: list[tuple[list[str], dict[str, t.Any], list[str], str]] = [
    (["data1", "data2"], {}, [], ""),
    (["data1"], {"neo4j_applier": False}, ["NEO4J_SINGLE"], "data1 alone"),
    (["data1"], {}, ["NEO4J_SINGLE"], "data1 alone"),
    (["data1", "data4"], {}, ["NEO4J_ZONE_LOSS"], "zone a: all members are there"),
    (["data1", "data2"], {"neo4j_applier": False}, ["NEO4J_NO_OUTBOX"], "nothing keeps the members equal"),
    (["data1", "data2"], {"neo4j_edition": "enterprise"}, ["NEO4J_LICENSE", "NEO4J_TOO_FEW_NODES"], "not accepted"),
    (["data1", "data2", "data3"], {"neo4j_edition": "enterprise"}, ["NEO4J_LICENSE"], "not accepted"),
    (["data1", "data2", "data3"], ENTERPRISE, [], ""),
    (["data1", "data2", "data4"], ENTERPRISE, ["NEO4J_ZONE_LOSS"], "zone a: it holds data1 and data4, 2 of 3 members, and 2 are a majority"),
    (["data1"], ENTERPRISE, ["NEO4J_TOO_FEW_NODES"], "1 primary (data1)"),
    (["data1", "data2", "data3"], {**ENTERPRISE, "neo4j_settings": {"dbms.cluster.discovery.log_level": "DEBUG"}}, [], ""),
    (["data1", "data2"], {"neo4j_settings": {"dbms.cluster.discovery.resolver_type": "LIST"}}, ["NEO4J_CLUSTER_SETTING"], "resolver_type"),
    (["data1", "data2"], {"neo4j_settings": {"initial.dbms.default_primaries_count": 3}}, ["NEO4J_CLUSTER_SETTING"], "primaries_count"),
    (["data1", "data2"], {"neo4j_settings": {"initial.dbms.default_database": "graph"}}, [], ""),
    (["data1", "data2"], {"neo4j_heap_mib": 700}, ["NEO4J_MEMORY"], "leave 36 MiB"),
    (["data1", "data2"], {"neo4j_heap_mib": 544}, [], ""),
    (["data1", "data2"], {"neo4j_heap_mib": 545}, ["NEO4J_MEMORY"], "leave 191 MiB"),
    # what has no accepted type or value is reported as such, and says nothing here
    (["data1", "data2"], {"neo4j_edition": "free", "neo4j_heap_mib": "much", "neo4j_settings": "none"}, [], ""),
]


@pytest.mark.parametrize(("members", "values", "codes", "says"), NEO4J)
def test_neo4j(members: list[str], values: dict[str, t.Any], codes: list[str], says: str) -> None:
    findings = judge(*with_neo4j(members, **values))
    assert sorted(set(findings.codes())) == codes, report(findings.sorted())
    assert says in " ".join(finding.message for finding in findings.sorted())


def test_members_of_neo4j_are_of_one_edition() -> None:
    hosts, groups = with_neo4j(["data1", "data2", "data3"])
    hosts["data2"].update(ENTERPRISE)
    assert "data1 community, data2 enterprise, data3 community" in only(judge(hosts, groups), "NEO4J_EDITION").message


WRITER = {"backend": {"uses": {"neo4j": {}}}, "web": {"uses": {"redis": {}}}, "bare": {}, "wrong": None}


@pytest.mark.parametrize(
    ("members", "values", "steps"),
    [
        (["data1", "data2"], {}, ["leave one host", "neo4j_applier: false"]),
        (["data1", "data2"], {"neo4j_applier": False}, ["leave one host"]),
        (["data1"], {}, ["neo4j_applier: false"]),
        (["data1", "data2", "data3"], ENTERPRISE, ["neo4j_applier: false"]),
    ],
    ids=["an outbox pair", "independent members", "one member with the outbox", "a cluster with the outbox"],
)
def test_a_direct_writer_is_told_how_to_get_one_writer(members: list[str], values: dict[str, t.Any], steps: list[str]) -> None:
    (found,) = (each for each in judge(*with_neo4j(members, platform_apps=WRITER, **values)).sorted() if each.code == "NEO4J_DIRECT_WRITER")
    assert (found.level, found.variable) == ("error", "platform_apps.backend.uses.neo4j")
    assert "application backend" in found.message
    assert [step for step in ("leave one host", "neo4j_applier: false") if step in str(found.fix)] == steps


@pytest.mark.parametrize(("members", "values", "codes"), [(["data1"], {}, ["NEO4J_SINGLE"]), (["data1", "data2", "data3"], ENTERPRISE, [])])
def test_a_direct_writer_is_accepted_with_one_writer(members: list[str], values: dict[str, t.Any], codes: list[str]) -> None:
    assert judge(*with_neo4j(members, platform_apps=WRITER, neo4j_applier=False, **values)).codes() == codes


def test_the_outage_of_a_single_member_is_announced() -> None:
    findings = judge(*with_neo4j(["data1"], neo4j_applier=False))
    assert findings.codes() == ["NEO4J_SINGLE"]
    assert "The plan announces" in str(only(findings, "NEO4J_SINGLE").fix)
