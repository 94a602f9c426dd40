# SPDX-License-Identifier: GPL-3.0-or-later
"""The shape of a PostgreSQL cluster, and its settings."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.postgresql import check_postgresql
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier

ACCOUNT = {"name": "reports", "password": "a secret of reports", "database": "reports"}


def check(zones, **values):
    findings = Findings()
    hosts = {name: {"platform_zone": zone, **values} for name, zone in zones.items()}
    check_postgresql(findings, "postgresql", Tier(3), list(hosts), hosts)
    return findings


@pytest.mark.parametrize(
    ("zones", "codes"),
    [
        ({"a": "x"}, set()),
        ({"a": "x", "b": "y", "c": "z"}, set()),
        ({"a": "x", "b": "y"}, {"POSTGRESQL_EVEN"}),
        ({"a": "x", "b": "x", "c": "z"}, {"POSTGRESQL_ZONE_LOSS"}),
        ({"db-1": "x", "db.1": "y", "c": "z"}, {"POSTGRESQL_SETTING"}),
        ({"backup": "x"}, {"POSTGRESQL_SETTING"}),
    ],
)
def test_members(zones, codes):
    assert set(check(zones, postgresql_accounts=[ACCOUNT], postgresql_parameters={"jit": False}, postgresql_memory_limit="384m").codes()) == codes


@pytest.mark.parametrize(
    ("variable", "value", "text"),
    [
        ("postgresql_memory_limit", "128m", "256m or more"),
        ("postgresql_wal_keep_limit", "0", "256m or more"),
        ("postgresql_parameters", {"FSYNC": "off"}, "sets the parameter fsync itself"),
        ("postgresql_parameters", {"max_connections": 500}, "the variable postgresql_max_connections"),
        ("postgresql_parameters", {"search_path": ["a", "b"]}, "no plain value"),
        ("postgresql_accounts", [{**ACCOUNT, "name": "admin"}], "uses the name 'admin'"),
        ("postgresql_accounts", [{**ACCOUNT, "database": "ledger"}], "The backups use"),
        ("postgresql_accounts", [{**ACCOUNT, "database": "My-Shop"}], "'My-Shop'"),
        ("postgresql_accounts", [ACCOUNT, ACCOUNT], "listed 2 times"),
    ],
)
def test_settings(variable, value, text):
    findings = check({"a": "x"}, **{variable: value})
    shown = " ".join(report(findings.sorted()).split())
    assert set(findings.codes()) == {"POSTGRESQL_SETTING"} and text in shown and ACCOUNT["password"] not in shown
