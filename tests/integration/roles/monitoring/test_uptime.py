# SPDX-License-Identifier: GPL-3.0-or-later
"""The uptime figure, from real probes of a server that fails for a while."""

from __future__ import annotations

import json
import time

import pytest
from monitoring_hosts import Site, answering, needs, until

from ansible_collections.novacorrente.platform.plugins.module_utils._base import files
from ansible_collections.novacorrente.platform.programs.watch import metrics, uptime


@pytest.mark.servers
@needs("prometheus", "prometheus-blackbox-exporter")
def test_probes_through_the_edge_become_the_report(tmp_path):
    """The probes come every second instead of every ten. The stand-in for the edge fails six of them."""
    asked = []

    def edge(request):
        asked.append((request.headers["Host"], request.path))
        return 503 if 3 < len(asked) <= 9 else 404, ""

    apps = {"shop": {"image": "shop:1", "hosts": "edge", "port": 80, "host_port": 8100, "routes": [{"host": "shop.platform.test", "path": "/store"}]}}
    with Site(tmp_path, {"prometheus": ["ops1"], "edge": ["ops1"]}, platform_uptime=True, platform_apps=apps) as site:
        quick = {"scrape_interval: 10s": "scrape_interval: 1s", "scrape_timeout: 6s": "scrape_timeout: 1s", '"interval": 10': '"interval": 1'}
        site.install("ops1", "prometheus", "private", "files", "uptime", replace={**quick, ":810[01]": f":{site.ports[8404]}"})
        site.enter_context(answering(site.ports[443], edge, site.authority.leaf("shop.platform.test")))
        site.start("ops1", "prometheus-blackbox-exporter")
        site.start("ops1", "prometheus")
        until(lambda: len(asked) > 12)
        uptime.update(files.read_json(site.path("ops1", "etc/platform-watch/uptime.json")), time.time() + uptime.LAG)
        assert site.query("ops1", 'probe_success{app="shop"} or probe_ssl_earliest_cert_expiry{app="shop"}') == []
    reports = [json.loads(path.read_text())["applications"]["shop"] for path in site.path("ops1", "var/lib/platform-reports/uptime").glob("*.json")]
    published = {sample.name: sample.value for sample in metrics.parse(site.path("ops1", "var/lib/platform-uptime/metrics/uptime.prom").read_text())}
    assert set(asked) == {("shop.platform.test", "/store")}
    assert sum(report["down_seconds"] for report in reports) == pytest.approx(published["uptime_30d_down_seconds"]) == pytest.approx(6, abs=1)
