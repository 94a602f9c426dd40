# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of tiers and applications in the variables of monitoring."""

from __future__ import annotations

import pytest
from applications import surveyed

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.prometheus import check_monitored_names


@pytest.mark.parametrize(
    ("values", "accepted"),
    [
        ({"healing_excluded": ["redis"], "prometheus_uptime_objectives": {"api": 99}}, []),
        ({"healing_excluded": ["reddis"]}, ["redis, api"]),
        ({"prometheus_uptime_objectives": {"redis": 99}}, ["api"]),
        ({"healing_excluded": 1}, []),
    ],
)
def test_a_name_must_exist(values, accepted):
    findings = Findings()
    check_monitored_names(findings, {"a": values}, surveyed({"redis": ["a"], "api": ["a"]})[0])
    assert [finding.accepted for finding in findings.sorted()] == accepted
