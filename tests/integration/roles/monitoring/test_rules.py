# SPDX-License-Identifier: GPL-3.0-or-later
"""Each alerting rule fires for one input, and stays quiet for a similar one. promtool evaluates them, from the time 0."""

from __future__ import annotations

import json
import re
import subprocess

import pytest
import yaml
from monitoring_hosts import Site, needs
from templates import REPOSITORY

pytestmark = [pytest.mark.servers, needs("promtool")]

HOSTS = ["h1", "h2"]
GROUPS = dict.fromkeys(["prometheus", "backup", "edge", "api", "worker", "scheduler", "minio", "mongodb", "neo4j", "redis", "web"], HOSTS)
APPS = {"shop": {"image": "shop:1", "hosts": "web", "port": 80, "routes": ["/shop"]}, "nightly": {"image": "job:1", "hosts": "web", "schedule": "0 2 * * *"}}
DAY, NOW = 86400, "0+60x2000"


def one(series, fires, quiet, minutes=20, **others):
    """A rule that one series decides."""
    beside = others.get("beside", {})
    return minutes, {**beside, series: fires}, {**beside, series: quiet}


def probe(tier, member="h1"):
    return f'probe_success{{tier="{tier}",member="{member}"}}'


def answers(proxy):
    good, bad = (f'haproxy_backend_http_responses_total{{proxy="{proxy}",code="{code}"}}' for code in ("2xx", "5xx"))
    return one(bad, "0+20x60", "0+5x60", beside={good: "0+1000x60"})


UP = 'uptime_probe_success{app="shop"}'
DISK = {"node_filesystem_size_bytes": 40 * 2**30, "node_filesystem_files": 10**6, "node_filesystem_readonly": 0}
HOST = {'up{job="hosts",member="h1"}': 1}
OTHERS = {probe("exporter", "h2"): 1, probe("exporter", "h3"): 1}
# By alert, or by alert and severity, `for` or tier: minutes, the series that fire it, and those that do not. A number is a constant.
CASES = {
    "AlertmanagerAlone": one("alertmanager_cluster_members", 1, 2),
    "AlertmanagerAlone again": one(probe("exporter", "h2"), 1, 0, beside={"alertmanager_cluster_members": 1}),
    "ApplicationFailing": answers("TIER"),
    "AuditTrailLarge": one('platform_logs_bytes{kind="audit"}', 101, 99, beside={'platform_logs_limit_bytes{kind="audit"}': 100}),
    "BackupDamaged": one("backup_repository_damaged", 1, 0),
    "BackupDiskFull": one("backup_free_bytes", 299, 301, beside={"backup_bytes": 100}),
    "BackupFailing": one("backup_last_result", 0, "0x10 1x20"),
    "BackupFailing 30m": one("backup_silent_hosts", 1, "1x20 _x20", 35),
    "BackupGap": one("backup_gap_timestamp_seconds", 0, -DAY),
    "BackupLate": one('backup_recovery_point_timestamp_seconds{tier="TIER"}', 0, "0+60x60", 57),
    "BackupMissing": (20, {'backup_last_success_timestamp_seconds{tier="other"}': 1}, {'backup_last_success_timestamp_seconds{tier="TIER"}': 1}),
    "BackupOplogShort": one("backup_oplog_seconds", 299, 301, 365, beside={"backup_base_seconds": 100}),
    "BackupSizeChanged": one("backup_bytes", "1e9x1430 4e8x30", "1e6x1430 4e5x30", 1445),
    "BackupSnapshotsGone": one("backup_snapshots", "100x5 49x20", "100x5 51x20"),
    "BackupUnchecked": one("backup_repository_check_timestamp_seconds", -30 * 3600, -29 * 3600),
    "BackupUnchecked 30h": one("backup_repository_check_timestamp_seconds", "_", 1, 1805, beside={"backup_last_success_timestamp_seconds": 1}),
    "CertificateEnds warning": one("probe_ssl_earliest_cert_expiry", 20 * DAY, 22 * DAY),
    "CertificateEnds warning again": one('probe_ssl_earliest_cert_expiry{tier="edge"}', 11 * DAY, 14 * DAY),
    "CertificateEnds critical": one("probe_ssl_earliest_cert_expiry", 6 * DAY, 8 * DAY),
    "CollectorFailing": one(probe("redis"), 1, 0, beside={'platform_collector_up{tier="redis",member="h1"}': 0}),
    "CollectorFailing again": one('platform_collector_timestamp_seconds{member="h1"}', 0, NOW, beside=HOST),
    "ConnectionsExhausted": one("mongodb_connections", 91, 89, beside={"mongodb_connections_limit": 100}),
    "ContainerRestarting": one("platform_container_restarts_total", "0+1x30", "7x10 8x20"),
    "DiskExhausted": one("node_filesystem_avail_bytes", 500 * 2**20, 520 * 2**20, 1, beside=DISK),
    "DiskExhausted again": one("node_filesystem_files_free", 999, 1001, 1, beside=DISK),
    "DiskFull": one("node_filesystem_avail_bytes", 9, 11, beside={"node_filesystem_size_bytes": 100, "node_filesystem_readonly": 0}),
    "DiskUnmeasured": one('node_filesystem_device_error{device="/dev/sda"}', 1, 0),
    "EdgeUnmeasured": one('up{job="haproxy",member="h2"}', 0, 1, beside={'up{job="haproxy",member="h1"}': 0}),
    # Ten minutes without a success are an outage, unless the application has never been up.
    "ErrorBudgetBurning critical": one(UP, "1x5 0x10 1x5", "0x15 1x5", 18),
    "ErrorBudgetBurning warning": one(UP, "1 0x4 1x30", "1 0x3 1x30", 25),
    "GraphHostDown": one(probe("exporter"), 0, 1, beside={probe("neo4j"): 0, **OTHERS}),
    "GraphHostDown again": one(probe("neo4j", "h2"), "_", 1, beside={probe("neo4j"): 0, **OTHERS}),
    "HealerStalled": one('platform_healing_checked_timestamp_seconds{member="h1"}', 0, NOW, beside=HOST),
    "HealingBlocked": (20, {'platform_healing_blocked{reason="quorum"}': 1}, {'platform_healing_blocked{reason="gave_up"}': 1}),
    "HealingGaveUp": one("platform_healing_gave_up", 1, 0),
    "HostDown": one(probe("exporter"), 0, 1, beside={probe("redis"): 0}),
    "ImageScanMissed": one("platform_image_scan_due_seconds", 0, DAY),
    "InodesFull": one("node_filesystem_files_free", 9, 11, beside={"node_filesystem_files": 100, "node_filesystem_readonly": 0}),
    "JobFailed": one('platform_job_last_success{app="nightly"}', 0, 1),
    "JobMissed": one('platform_job_next_run_timestamp_seconds{app="nightly"}', 0, DAY),
    "LogSearchBehind": one("platform_logs_indexed_timestamp_seconds", 0, NOW),
    "LogsMissing": one('platform_logs_received_timestamp_seconds{source="h1",member="h2"}', 0, NOW, beside=HOST),
    "LogsMissing again": one('up{job="hosts",member="h1"}', 1, 0, beside={'platform_logs_received_timestamp_seconds{source="h1",member="h2"}': 0}),
    "MemberBehind": one("platform_member_behind", 1, "1x5 stale"),
    "MemberDown again": one('platform_member_behind{tier="api",member="h1"}', "_", 1, beside={probe("api"): 0}),
    "MemberDown": one(probe("redis"), 0, "1x17 0x5"),
    "MetricsNotStored": one("up", "1x16", 1),
    "MinIODriveOffline": one(probe("minio"), 1, 0, beside={'minio_cluster_drive_offline_total{tier="minio"}': 1}),
    "MongoDBLagging": one("mongodb_replication_lag_seconds", 61, 59),
    "MongoDBNoPrimary": one('mongodb_primary_known{member="h2"}', 0, 1, beside={'mongodb_primary_known{member="h1"}': 0}),
    "NotificationsFail": one("alertmanager_notifications_failed_total", "0+1x30", 3),
    "PipelineFailed": one('pipeline_runs_total{status="failed"}', "0x10 1x10", 1),
    "ProbesMissing": one('up{job="members"}', 0, 1),
    "RedisFull": one('redis_memory_used_bytes{server="queue"}', 91, 89, beside={'redis_memory_max_bytes{server="queue"}': 100}),
    "RedisReplicaDisconnected": one("redis_master_link_up", 0, 1),
    "ReleaseWorse": one("platform_release_worse", 1, "1x5 stale"),
    "RestoreDrillFailed": one("restore_drill_last_result", 0, 1),
    "RestoreNotProven": one("restore_drill_last_success_timestamp_seconds", -35 * DAY, -34 * DAY),
    "RestoreNotProven 1d": one("restore_drill_last_success_timestamp_seconds", "_", 1, 1445),
    "RestoreSlow warning": one("restore_drill_rto_seconds", 9001, 8999),
    "RestoreSlow critical": one("restore_drill_rto_seconds", 12001, 11999),
    "SingletonDown": one('platform_singleton_active{a="b"}', "1x5 stale", 1, beside={"platform_singleton_active": 0}),
    "TierDown": one(probe("redis", "h2"), 0, 1, beside={probe("redis"): 0}),
    "TierDown worker": one('api_pipeline_silent_seconds{part="TIER"}', 121, 119, beside={'api_dependency_up{dependency="redis"}': 1}),
    "TierDown scheduler": one('api_dependency_up{dependency="redis"}', 1, 0, beside={'api_pipeline_silent_seconds{part="TIER"}': 121}),
    "UptimeUnmeasured": one("uptime_report_timestamp_seconds", -1800, NOW, 35, beside={UP: 1, 'uptime_probe_success{app="api"}': 1}),
    # Its only way to be quiet is not to exist, which test_configuration.py checks.
    "Watchdog": (1, {}, None),
}


@pytest.fixture(scope="module")
def rules(tmp_path_factory):
    given = {
        "platform_observability": True,
        "platform_apps": APPS,
        "platform_images": {"api": "a", "pipeline": "p", "logsearch": "l"},
        "prometheus_heartbeat_url": "http://127.0.0.1",
        "tls_acme_directory": "https://127.0.0.1/directory",
    }
    site = Site(tmp_path_factory.mktemp("rules"), GROUPS, **given)
    templates = (REPOSITORY / "roles/prometheus/templates/files/etc/prometheus/platform/rules").iterdir()
    files = [yaml.safe_load(site.value("prometheus", path.read_text(encoding="utf-8"), "h1")) for path in sorted(templates)]
    return [rule for file in files for group in file["groups"] for rule in group["rules"]]


def case_of(rule):
    details = (rule.get("for"), rule["labels"].get("severity"), rule["labels"].get("tier"))
    return next((name for detail in details if (name := f"{rule['alert']} {detail}") in CASES), rule["alert"])


def test_every_rule_has_a_case_and_every_case_a_rule(rules):
    assert {case_of(rule) for rule in rules if "alert" in rule} == {name.removesuffix(" again") for name in CASES}


@pytest.mark.parametrize("name", CASES)
def test_a_rule_fires_for_its_cause_only(rules, name, tmp_path):
    minutes, *inputs = CASES[name]
    for rule in (rule for rule in rules if "alert" in rule and case_of(rule) == name.removesuffix(" again")):
        tier = "".join(re.findall(r'(?:tier|part|proxy)="(\w+)"', rule["expr"])[:1])
        recorded = [each for each in rules if each.get("record", "-").partition(":")[0] + ":" in rule["expr"]]
        (tmp_path / "rules.yml").write_text(json.dumps({"groups": [{"name": "all", "rules": [*recorded, rule]}]}), encoding="utf-8")
        tests = [
            {
                "name": "fires" if fires else "stays quiet",
                "interval": "1m",
                "input_series": [
                    {"series": key.replace("TIER", tier), "values": values if isinstance(values, str) else f"{values}x{minutes}"}
                    for key, values in series.items()
                ],
                "promql_expr_test": [{"expr": 'group(ALERTS{alertstate="firing"})', "eval_time": f"{minutes}m", "exp_samples": [{"value": 1}] * fires}],
            }
            for fires, series in zip((True, False), inputs, strict=True)
            if series is not None
        ]
        step = "10s" if "app:" in rule["expr"] else "1m"
        (tmp_path / "test.yml").write_text(json.dumps({"rule_files": ["rules.yml"], "evaluation_interval": step, "tests": tests}), encoding="utf-8")
        done = subprocess.run(["promtool", "test", "rules", "test.yml"], cwd=tmp_path, capture_output=True, text=True, check=False)
        assert done.returncode == 0, f"{rule}\n{done.stdout}{done.stderr}"


def test_every_query_of_a_dashboard_is_valid(tmp_path):
    site = Site(tmp_path, GROUPS, platform_observability=True)
    boards = site.value("prometheus", "{{ __prometheus_dashboards }}", "h1").values()
    queries = [target["expr"] for board in boards for target in [*board["annotations"]["list"], *(panel["targets"][0] for panel in board["panels"])]]
    (tmp_path / "rules.yml").write_text(json.dumps({"groups": [{"name": "all", "rules": [{"record": "panel", "expr": query} for query in queries]}]}))
    done = subprocess.run(["promtool", "check", "rules", "--lint=none", "rules.yml"], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 0 and f"{len(queries)} rules found" in done.stdout, done.stdout + done.stderr
