# SPDX-License-Identifier: GPL-3.0-or-later
"""Risks that an operator accepts."""

from __future__ import annotations

import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import ERROR
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.risks import accept_risks
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import check_mistake, shrink


@pytest.mark.parametrize(
    ("host", "changes", "code", "text"),
    [
        ("all", {"platform_accept_risks": ["MINIO_TO_FEW_NODES"]}, "RISK_UNKNOWN", "MINIO_TOO_FEW_NODES"),
        ("all", {"platform_accept_risks": ["SECRET_WEAK"]}, "RISK_UNKNOWN", "cannot be accepted"),
    ],
)
def test_one_mistake_gives_one_finding(host: str, changes: dict[str, t.Any], code: str, text: str) -> None:
    check_mistake(host, changes, code, text)


def test_accepted_risks_become_warnings() -> None:
    findings = shrink(minio=["data1", "data2", "data3"])
    result = accept_risks(findings.sorted(), {"data1": {"platform_accept_risks": ["MINIO_TOO_FEW_NODES"]}})
    assert [(item.code, item.level, item.accepted_risk) for item in result] == [("MINIO_TOO_FEW_NODES", "warning", True)]
    assert report(result).splitlines()[1:] == ["Accepted risks: MINIO_TOO_FEW_NODES"]


def test_a_risk_must_be_accepted_for_each_host_concerned() -> None:
    findings = Findings()
    findings.add("DISK_FULL", "x", ["a", "b"])
    hosts = {"a": {"platform_accept_risks": ["DISK_FULL"]}, "b": {}}
    assert accept_risks(findings.sorted(), hosts)[0].level == ERROR


def test_errors_that_may_not_be_accepted_stay() -> None:
    findings = Findings()
    findings.add("SECRET_WEAK", "x", ["a"])
    assert accept_risks(findings.sorted(), {"a": {"platform_accept_risks": ["SECRET_WEAK"]}})[0].level == ERROR
