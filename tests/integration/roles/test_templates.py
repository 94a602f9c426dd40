# SPDX-License-Identifier: GPL-3.0-or-later
"""The platform's alert rules, evaluated by promtool."""

from __future__ import annotations

import itertools
import json
import pathlib
import shutil
import subprocess

import pytest
from templates import inventory, render

RULES, PLATFORM_RULES = "etc/prometheus/platform/rules/backup.yml", "etc/prometheus/platform/rules/platform.yml"
# Series as promtool writes them, a value a minute, of each where they differ; what is asked, when; who is warned of then.
SILENT = 'api_pipeline_silent_seconds{part="worker",instance="app1-a"} api_dependency_up{dependency="redis",instance="app1-a"}'
DISK = "node_filesystem_avail_bytes node_filesystem_size_bytes node_filesystem_readonly"
INODES = "node_filesystem_files_free node_filesystem_files node_filesystem_readonly"
RARE = "backup_recovery_point_timestamp_seconds backup_deadline_timestamp_seconds"
WARNINGS = {
    "all is well": ("backup_recovery_point_timestamp_seconds", "mongodb", "0+60x60", "BackupLate", "60m", []),
    "late": ("backup_recovery_point_timestamp_seconds", "mongodb", "0x60", "BackupLate", "21m", ["warning"]),
    "very late": ("backup_recovery_point_timestamp_seconds", "mongodb", "0x60", "BackupLate", "41m", ["warning", "critical"]),
    "a rare schedule": (RARE, "mongodb", "0x90; 4800x90", "BackupLate", "79m", []),
    "late on a rare schedule": (RARE, "mongodb", "0x90; 4800x90", "BackupLate", "82m", ["warning", "critical"]),
    "buckets have longer": ("backup_recovery_point_timestamp_seconds", "minio", "0x60", "BackupLate", "41m", []),
    "failed once": ("backup_last_result", "redis", "1x10 0x5 1x60", "BackupFailing", "30m", []),
    "fails": ("backup_last_result", "redis", "1x10 0x60", "BackupFailing", "30m", ["warning"]),
    "an oplog as short as a dump": ("backup_oplog_seconds backup_base_seconds", "mongodb", "4000x400", "BackupOplogShort", "370m", ["warning"]),
    "a hole in the oplog": ("backup_gap_timestamp_seconds", "mongodb", "600x60", "BackupGap", "20m", ["warning"]),
    "a hole of yesterday": ("backup_gap_timestamp_seconds", "mongodb", "-90000+0x60", "BackupGap", "20m", []),
    "old ones go": ("backup_snapshots", "redis", "100x60 60x60", "BackupSnapshotsGone", "90m", []),
    "somebody removes them": ("backup_snapshots", "redis", "100x60 40x60", "BackupSnapshotsGone", "90m", ["critical"]),
    "a damaged repository": ("backup_repository_damaged", "redis", "0x5 1x60", "BackupDamaged", "10m", ["critical"]),
    "a damaged repository was read": (
        'backup_repository_damaged{tier="redis"} backup_repository_check_timestamp_seconds{tier="redis"}',
        "",
        "1x2000",
        "BackupUnchecked",
        "1900m",
        [],
    ),
    "a repository that nobody reads": ("backup_repository_check_timestamp_seconds", "redis", "0x2000", "BackupUnchecked", "1900m", ["warning"]),
    "the disk of the copies": ('backup_free_bytes{instance="copies"} backup_bytes{instance="sets"}', "", "1000x60", "BackupDiskFull", "30m", ["warning"]),
    "a small set": ("backup_bytes", "minio", "1000x1440 5000x60", "BackupSizeChanged", "1470m", []),
    "a set that is gone": ("backup_bytes", "minio", "1000000000x1440 5000x60", "BackupSizeChanged", "1470m", ["warning"]),
    "a drill that failed": ("restore_drill_last_result", "mongodb", "0x60", "RestoreDrillFailed", "10m", ["critical"]),
    "a member that answers": ("probe_success", "mongodb", "1x60", "MemberDown", "10m", []),
    "a member that is restarted": ("probe_success", "mongodb", "1x5 0x2 1x20", "MemberDown", "8m", []),
    "a member that is down": ("probe_success", "mongodb", "1x5 0x20", "MemberDown", "12m", ["warning"]),
    "one of two slots answers": ('probe_success{member="1",slot="a"} probe_success{member="1",slot="b"}', "", "0x20; 1x20", "MemberDown", "10m", []),
    "no slot answers": ('probe_success{member="1",slot="a"} probe_success{member="1",slot="b"}', "", "0x20", "MemberDown", "10m", ["warning"]),
    "an exporter that is gone": ("probe_success", "exporter", "1x5 0x20", "MemberDown", "12m", ["warning"]),
    "no exporter answers": ('probe_success{tier="exporter",member="1"} probe_success{tier="exporter",member="2"}', "", "0x20", "TierDown", "10m", []),
    "a disk with room": (DISK, "", "11x60; 100x60; 0x60", "DiskFull", "30m", []),
    "a disk that fills": (DISK, "", "20x10 9x60; 100x90; 0x90", "DiskFull", "30m", ["warning"]),
    "a disk that is full for a moment": (DISK, "", "9x10 20x60; 100x90; 0x90", "DiskFull", "20m", []),
    "a full image": (DISK, "", "0x60; 100x60; 1x60", "DiskFull", "30m", []),
    "a disk without room for files": (INODES, "", "9x60; 100x60; 0x60", "InodesFull", "30m", ["warning"]),
    "a disk that does not count files": (INODES, "", "0x60; 0x60; 0x60", "InodesFull", "30m", []),
    "a disk that cannot be seen": ('node_filesystem_device_error{device="/dev/sdb1"}', "", "1x60", "DiskUnmeasured", "30m", ["warning"]),
    "nobody answers": ('probe_success{tier="redis",member="1"} probe_success{tier="redis",member="2"}', "", "0x20", "TierDown", "4m", ["critical"]),
    "no API answers": ('probe_success{tier="api",member="1"} probe_success{tier="api",member="2"}', "", "0x20", "TierDown", "4m", ["critical"]),
    "all restart together": ('probe_success{tier="api",member="1"} probe_success{tier="api",member="2"}', "", "0x2 1x20", "TierDown", "4m", []),
    "the only one does not answer": ("probe_success", "neo4j", "0x20", "TierDown", "10m", []),
    "nobody asks": ('up{job="members"}', "", "0x20", "ProbesMissing", "5m", ["critical"]),
    "a new certificate": ("probe_ssl_earliest_cert_expiry", "redis", f"{25 * 86400}x60", "CertificateEnds", "40m", []),
    "a certificate that is not renewed": ("probe_ssl_earliest_cert_expiry", "redis", f"{20 * 86400}x60", "CertificateEnds", "40m", ["warning"]),
    "an API that fails": ('haproxy_backend_http_responses_total{proxy="app_api",code="5xx"}', "", "0+60x60", "ApplicationFailing", "20m", ["critical"]),
    "an API that hardly anybody asks": ('haproxy_backend_http_responses_total{proxy="app_api",code="5xx"}', "", "0+1x60", "ApplicationFailing", "20m", []),
    "nobody measures the edge": ('up{job="haproxy",member="1"} up{job="haproxy",member="2"}', "", "0x20", "EdgeUnmeasured", "5m", ["critical"]),
    "an edge is restarted": ('up{job="haproxy"}', "", "1x5 0x2 1x20", "EdgeUnmeasured", "8m", []),
    "no worker is heard of": (SILENT, "", "0+60x20; 1x20", "TierDown", "8m", ["critical"]),
    "Redis is away": (SILENT, "", "300x20; 0x20", "TierDown", "8m", []),
    "a worker is there": (SILENT, "", "20x20; 1x20", "TierDown", "8m", []),
    "a slow drill": ("restore_drill_rto_seconds", "mongodb", "10000x60", "RestoreSlow", "10m", ["warning"]),
}


@pytest.mark.skipif(shutil.which("promtool") is None, reason="needs promtool (Debian: prometheus)")
def test_prometheus_warns_of_trouble(tmp_path: pathlib.Path) -> None:
    for name in (RULES, PLATFORM_RULES, "etc/prometheus/platform/rules/tiers.yml"):
        (tmp_path / pathlib.Path(name).name).write_text(render("prometheus", name, "files", groups=inventory()[0]), encoding="utf-8")
    tests = [
        {
            "name": name, "interval": "1m",
            "input_series": [
                {"series": one + f'{{tier="{tier}"}}' * bool(tier), "values": numbers}
                for one, numbers in zip(series.split(), itertools.cycle(values.split("; ")), strict=False)
            ],
            "promql_expr_test": [
                {
                    "expr": f'count by (severity) (ALERTS{{alertname="{alert}", alertstate="firing"}})', "eval_time": when,
                    "exp_samples": [{"labels": f'{{severity="{severity}"}}', "value": 1} for severity in severities],
                }
            ],
        }
        for name, (series, tier, values, alert, when, severities) in WARNINGS.items()
    ]  # fmt: skip
    # Evaluating all rules for each minute of a day would take most of this test's time.
    days = [test for test in tests if int(test["promql_expr_test"][0]["eval_time"].removesuffix("m")) > 1000]
    minutes = [test for test in tests if test not in days]
    assert days and minutes
    files = ["backup.yml", "platform.yml", "tiers.yml"]
    for name, interval, some in (("days", "10m", days), ("minutes", "1m", minutes)):
        (tmp_path / name).write_text(json.dumps({"rule_files": files, "evaluation_interval": interval, "tests": some}), encoding="utf-8")
    command = ["promtool", "test", "rules", str(tmp_path / "days"), str(tmp_path / "minutes")]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
