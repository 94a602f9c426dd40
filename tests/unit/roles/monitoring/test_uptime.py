# SPDX-License-Identifier: GPL-3.0-or-later
"""The uptime figure: from tables, and from real probes of a server that fails for a while."""

from __future__ import annotations

import calendar
import json
import os
import time

import pytest
from monitoring_hosts import Site, answering, needs, until
from platform_watch import files, ledger, metrics, uptime

NEW_YEAR = calendar.timegm((2027, 1, 1, 0, 0, 0))


def probes(pattern, begin=NEW_YEAR):
    """One every ten seconds: + passed, - failed, and a space was not made."""
    return [(begin + 10 * number, sign == "+") for number, sign in enumerate(pattern) if sign != " "]


@pytest.mark.parametrize(
    ("pattern", "up", "outages"),
    [("++------++", 40, [60]), ("---++", 20, []), ("+-+--", 20, [10, 20]), ("+-   -+", 20, [10, 10])],
    ids=["a minute", "not deployed yet", "two outages", "a gap"],
)
def test_outages_are_counted(pattern, up, outages):
    found = ledger.summary(ledger.counted({}, probes(pattern), 10), *ledger.month_span("2027-01"), 99.9)
    assert (found["measured_seconds"] - found["down_seconds"], [outage["seconds"] for outage in found["outages"]]) == (up, outages)
    assert found["budget_left"] == pytest.approx(1 - sum(outages) / 2678.4)


def test_a_probe_counts_once_however_it_is_fetched():
    given = probes("++---++--")
    assert ledger.counted(ledger.counted({}, given[:4], 10), given[2:], 10) == ledger.counted({}, given, 10)


def test_an_outage_at_midnight_belongs_to_both_months_and_a_past_report_is_final(tmp_path, monkeypatch):
    monkeypatch.setattr(uptime, "probes_of", lambda *_given: probes("+++------+++", NEW_YEAR - 50))
    settings = {"directory": tmp_path, "reports": tmp_path, "platform": "<b>", "interval": 10, "retention_days": 15}
    uptime.update({**settings, "objectives": {"shop": 50}}, NEW_YEAR + 100)
    for month in ("2026-12", "2027-01"):
        os.utime(tmp_path / f"{month}.html", (NEW_YEAR + 100, NEW_YEAR + 100))
    uptime.update({**settings, "objectives": {"shop": 99.9}}, NEW_YEAR + 400)
    reports = [files.read_json(tmp_path / f"{month}.json")["applications"]["shop"] for month in ("2026-12", "2027-01")]
    assert [(report["down_seconds"], report["objective"], report["met"]) for report in reports] == [(20, 50, True), (40, 99.9, False)]
    assert "<b>" not in (tmp_path / "2027-01.html").read_text()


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
