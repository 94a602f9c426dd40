# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of tiers and applications in the variables of monitoring."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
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
    check_monitored_names(findings, {"a": values}, build(own_sources(), {"redis": ["a"], "api": ["a"]}))
    assert [finding.accepted for finding in findings.sorted()] == accepted
