# SPDX-License-Identifier: GPL-3.0-or-later
"""The tier's alerts under promtool. Each situation differs from a healthy cluster by some series."""

from __future__ import annotations

import json
import shutil
import subprocess

import pytest
import yaml
from plays import REPOSITORY

pytestmark = pytest.mark.skipif(shutil.which("promtool") is None, reason="needs promtool (Debian: prometheus)")

RULES = yaml.safe_load((REPOSITORY / "roles/postgresql/meta/tier.yml").read_text())["alerts"]
# The values of the primary and of the two replicas.
HEALTHY = {
    'up{port="8008"': (1, 1, 1),
    'patroni_primary{port="8008"': (1, 0, 0),
    'patroni_postgres_streaming{port="8008"': (0, 1, 1),
    'patroni_xlog_location{port="8008"': (9e9, 0, 0),
    'patroni_xlog_replayed_location{port="8008"': (0, 9e9, 9e9),
    'patroni_is_paused{port="8008"': (0, 0, 0),
    'patroni_failsafe_mode_is_active{port="8008"': (0, 0, 0),
    'pg_replication_slots_pg_wal_lsn_diff{slot_name="backup"': (1e8, 1e8, 1e8),
    'pg_settings_max_slot_wal_keep_size_bytes{server="x"': (4e9, 4e9, 4e9),
    'pg_stat_database_numbackends{datname="shop"': (100, 1, 1),
    'pg_settings_max_connections{server="x"': (200, 200, 200),
    'pg_database_wraparound_age_datfrozenxid_seconds{datname="shop"': (2e8, 2e8, 2e8),
}
SITUATIONS = [
    ({}, []),
    ({"up": (1,), "patroni_primary": (1,), "patroni_postgres_streaming": (0,)}, []),
    ({"patroni_primary": (0, 0, 0)}, ["NoPrimary critical", "ReplicaMissing warning"]),
    ({"patroni_postgres_streaming": (0, 1, 0)}, ["ReplicaMissing warning"]),
    ({"up": (1, 0, 0), "patroni_postgres_streaming": (0,)}, ["ReplicaMissing critical"]),
    ({"patroni_xlog_replayed_location": (0, 9e9, 8e9)}, ["ReplicaLagging warning"]),
    ({"patroni_is_paused": (1, 1, 1)}, ["FailoverDisabled warning"]),
    ({"patroni_failsafe_mode_is_active": (1, 0, 0)}, ["FailoverDisabled warning"]),
    ({"pg_replication_slots_pg_wal_lsn_diff": (2.1e9, 2.1e9, 2.1e9)}, ["WalAccumulating critical"]),
    ({"pg_stat_database_numbackends": (180, 1, 1)}, ["ConnectionsFull warning"]),
    ({"pg_database_wraparound_age_datfrozenxid_seconds": (1.1e9, 1.1e9, 1.1e9)}, ["Wraparound critical"]),
]


def case(changes, firing):
    series = [
        {"series": f'{name},tier="postgresql",member="pg{number}"}}', "values": f"{value:.0f}+0x20"}
        for name, healthy in HEALTHY.items()
        for number, value in enumerate(changes.get(name.partition("{")[0], healthy))
    ]
    samples = [{"labels": '{{alertname="Postgresql{}",severity="{}"}}'.format(*each.split()), "value": 1} for each in firing]
    asked = {"expr": 'group by (alertname, severity) (ALERTS{alertstate="firing"})', "eval_time": "15m", "exp_samples": samples}
    return {"name": str(changes), "interval": "1m", "input_series": series, "promql_expr_test": [asked]}


def test_each_alert_fires_in_its_situation_and_in_no_other(tmp_path):
    assert {f"Postgresql{each}" for _changes, firing in SITUATIONS for each in firing} == {f"{rule['alert']} {rule['labels']['severity']}" for rule in RULES}
    (tmp_path / "rules.yml").write_text(json.dumps({"groups": [{"name": "postgresql", "rules": RULES}]}))
    (tmp_path / "test.yml").write_text(json.dumps({"rule_files": ["rules.yml"], "tests": [case(*situation) for situation in SITUATIONS]}))
    done = subprocess.run(["promtool", "test", "rules", "test.yml"], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
