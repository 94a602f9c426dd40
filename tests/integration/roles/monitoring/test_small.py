# SPDX-License-Identifier: GPL-3.0-or-later
"""The small form of monitoring on one host."""

from __future__ import annotations

import pytest
from monitoring_hosts import Site, answering, needs, until
from ports import free_ports

from ansible_collections.novacorrente.platform.programs.watch import metrics

APPS = {"shop": {"image": "shop:1", "hosts": "edge", "port": 80, "routes": ["/"]}}
SMALL = {"platform_small_monitoring": True, "platform_apps": APPS}
SERVERS = ("prometheus-alertmanager", "prometheus-blackbox-exporter", "prometheus")


def test_it_heals_and_changes_no_limit_on_two_gib(tmp_path):
    groups = dict.fromkeys(["prometheus", "edge", "registry", "backup", "postgresql", "redis"], ["node1"])
    site = Site(tmp_path, groups, **SMALL, platform_host_memory_mib=1945)
    asked = "{{ [__prometheus_on, __platform_catalog.shop.size] }}"
    parts, size = site.value("prometheus", asked, "node1")
    assert ([name for name, on in parts.items() if on], size) == (["page", "self_healing"], "small")


@pytest.mark.servers
@needs(*SERVERS, "prometheus-node-exporter")
def test_an_expiring_certificate_a_failed_backup_and_a_stopped_application_reach_a_receiver(tmp_path):
    (port, closed), received = free_ports(2), set()

    def receive(request):
        received.update((each["labels"]["alertname"], each["labels"].get("tier")) for each in request.body["alerts"])
        return 200, ""

    channels = [{"name": "team", "webhook": f"http://127.0.0.1:{port}/"}]
    groups = dict.fromkeys(["prometheus", "edge", "backup", "redis"], ["node1"])
    with answering(port, receive), Site(tmp_path, groups, **SMALL, prometheus_channels=channels) as site:
        own = "|".join(map(str, [port, *site.ports.values()]))
        replace = {
            r'(for"?: "?)\d+m': r"\g<1>1s",
            r'(interval: |scrape_timeout: |"group_wait": ")(15s|30s|1m)': r"\g<1>3s",
            # The members that this test does not run.
            rf"(?<=127\.0\.0\.1:)(?!{own})\d+": str(closed),
        }
        site.install("node1", "prometheus", "private", "files", "exporter", "exporter-private", replace=replace)
        # It is valid for one day.
        leaf = site.authority.leaf("platform.test")
        site.enter_context(answering(site.ports[443], lambda _request: (200, ""), leaf))
        failed = metrics.Sample("backup_last_result", 0, {"tier": "redis"})
        metrics.publish(site.path("node1", "var/lib/platform-backup"), "redis", [failed])
        for unit in ("platform-exporter", *SERVERS):
            site.start("node1", unit)
        until(lambda: received >= {("CertificateEnds", "edge"), ("BackupFailing", "redis"), ("MemberDown", "shop")})
        assert ("MemberDown", "edge") not in received
        assert site.query("node1", "node_filesystem_avail_bytes")
        assert site.query("node1", "alertmanager_notifications_failed_total")
        assert not site.query("node1", "prometheus_build_info")
