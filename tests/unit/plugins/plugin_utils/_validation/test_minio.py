# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes, drives and access keys of MinIO, and the arithmetic of its erasure sets."""

from __future__ import annotations

import typing as t

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import WARNING
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.minio import erasure, erasure_set_size
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import check_mistake, judge, only, platform, shrink


@pytest.mark.parametrize(
    ("host", "changes", "code", "text"),
    [
        ("data2", {"minio_drives": 4}, "MINIO_DRIVES_UNEVEN", "data2 4"),
        ("all", {"minio_parity": "EC:9"}, "MINIO_PARITY", "1 to 6"),
        ("all", {"minio_parity": 1}, "MINIO_HOST_LOSS", "writes need 11"),
        ("all", {"minio_root_user": "ab"}, "ACCESS_KEY_INVALID", "3 or more"),
        ("all", {"minio_users": [{"access_key": "api"}, {"access_key": "a,b"}]}, "ACCESS_KEY_INVALID", "minio_users[1].access_key"),
        ("all", {"api_minio_access_key": "api=1"}, "ACCESS_KEY_INVALID", "without '='"),
    ],
)
def test_one_mistake_gives_one_finding(host: str, changes: dict[str, t.Any], code: str, text: str) -> None:
    check_mistake(host, changes, code, text)


@pytest.mark.parametrize(
    ("members", "codes"),
    [
        ({"minio": ["data1", "data2"]}, {"MINIO_TOO_FEW_NODES", "MINIO_HOST_LOSS"}),
        ({"minio": ["data1", "data2", "data3"]}, {"MINIO_TOO_FEW_NODES"}),
    ],
)
def test_nodes_of_minio(members: dict[str, list[str]], codes: set[str]) -> None:
    findings = shrink(**members)
    assert set(findings.codes()) == codes, report(findings.sorted())


def test_three_drives_make_no_erasure_set() -> None:
    hosts, groups = platform(all={"minio_drives": 1})
    groups["minio"] = ["data1", "data2", "data3"]
    findings = judge({name: values for name, values in hosts.items() if name not in ("data4", "data5", "data6")}, groups)
    assert findings.codes() == ["MINIO_TOO_FEW_NODES", "MINIO_ERASURE_SET"]
    assert "4 to 16 drives" in str(only(findings, "MINIO_ERASURE_SET").accepted)


def test_two_minio_nodes_are_told_what_is_accepted() -> None:
    finding = only(shrink(minio=["data1", "data2"]), "MINIO_TOO_FEW_NODES")
    assert finding.accepted == "4 or more nodes"
    assert finding.hosts == ["data1", "data2"]
    assert "MINIO_TOO_FEW_NODES" in str(finding.fix)


def test_a_zone_that_minio_cannot_lose_is_named_with_the_reason() -> None:
    hosts, groups = platform()
    groups["minio"] = ["data1", "data2", "data3", "data4"]
    finding = only(judge({name: values for name, values in hosts.items() if name not in ("data5", "data6")}, groups), "MINIO_ZONE_LOSS")
    assert finding.level == WARNING
    assert "zone a" in finding.message and "data1 and data4, 4 of 8 drives" in finding.message and "writes need 5" in finding.message


@pytest.mark.parametrize(
    ("nodes", "drives", "size", "parity", "quorum"),
    [
        (4, 1, 4, 2, 3),
        (4, 2, 8, 4, 5),
        (5, 1, 5, 2, 3),
        (6, 1, 6, 3, 4),
        (7, 1, 7, 3, 4),
        (6, 2, 12, 4, 8),
        (4, 4, 16, 4, 12),
        (8, 4, 16, 4, 12),
        (5, 4, 10, 4, 6),
        (3, 2, 6, 3, 4),
        (2, 2, 4, 2, 3),
        (9, 2, 9, 4, 5),
    ],
)
def test_erasure_arithmetic(nodes: int, drives: int, size: int, parity: int, quorum: int) -> None:
    plan = erasure([f"n{number}" for number in range(nodes)], drives)
    assert plan is not None
    assert (plan.size, plan.parity, plan.write_quorum) == (size, parity, quorum)


def test_no_erasure_set_divides_a_prime_number_of_drives() -> None:
    assert erasure_set_size(17, 1) is None
    assert erasure([], 2) is None


@given(nodes=st.integers(4, 16), drives=st.integers(1, 8))
def test_four_nodes_or_more_survive_the_loss_of_any_one(nodes: int, drives: int) -> None:
    names = [f"n{number}" for number in range(nodes)]
    plan = erasure(names, drives)
    if plan is None or plan.size < 4 or plan.size % nodes:
        return
    assert sum(sum(members.values()) for members in plan.sets) == nodes * drives
    left = min(plan.left_without([name]) for name in names)
    assert left == plan.size - plan.size // nodes
    assert (left >= plan.write_quorum) == (plan.size // nodes <= plan.size - plan.write_quorum)


@pytest.mark.parametrize(
    ("changes", "codes"),
    [
        ({"minio_drives": 1}, set()),
        ({"minio_drives": 1, "minio_parity": "EC:1"}, {"MINIO_PARITY"}),
        ({"minio_drives": 2}, {"MINIO_ERASURE_SET"}),
        ({"minio_drives": 4}, {"MINIO_HOST_LOSS"}),
    ],
)
def test_a_single_node(changes, codes):
    hosts, groups = platform(all=changes)
    found = judge(hosts, {**groups, "minio": ["data1"]}).codes()
    assert {code for code in found if code.startswith("MINIO")} == {"MINIO_TOO_FEW_NODES", *codes}
