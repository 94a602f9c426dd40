# SPDX-License-Identifier: GPL-3.0-or-later
"""The overview page and the page of alerts in a real browser, served by a real Prometheus and Alertmanager."""

from __future__ import annotations

import json
import time

import entry_page
import pytest
from monitoring_hosts import PASSWORD, Site, answering, needs, until
from playwright.sync_api import expect

from ansible_collections.novacorrente.platform.plugins.module_utils._base import files
from ansible_collections.novacorrente.platform.programs.watch import rollouts, uptime

pytestmark = [pytest.mark.servers, needs("prometheus", "prometheus-alertmanager", "chromium")]

MARKUP = '<img src=x onerror="document.title=1"> & \\ ação'


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    """Redis is down, and the exporters are stand-ins."""
    groups = {"prometheus": ["ops1"], "mongodb": ["ops1"], "redis": ["ops1"]}
    with Site(tmp_path_factory.mktemp("pages"), groups, platform_observability=True) as site, pytest.MonkeyPatch.context() as patch:
        quick = {r"for: 3m": "for: 1s", r"(interval: |scrape_timeout: )1?5s": r"\g<1>1s"}
        site.install("ops1", "prometheus", "private", "files", "dashboards", "uptime", replace=quick)
        for path, text in site.value("prometheus", "{{ __prometheus_dashboard_files }}", "ops1").items():
            files.write(site.path("ops1", path), text)
        now, reports = time.time(), site.path("ops1", "var/lib/platform-reports")
        patch.setattr(uptime, "probes_of", lambda *_given: [(now - 10 * age, not 10 <= age < 16) for age in range(6000)])
        uptime.update({**files.read_json(site.path("ops1", "etc/platform-watch/uptime.json")), "objectives": {"shop": 99.9}}, now)
        rollouts.record(
            reports, {"run": "first", "outcome": "succeeded", "started": now - 900, "text": "api: 2 members", "report": "<h1>All is fine</h1>"}, now
        )
        rollouts.record(reports, {"run": "second", "outcome": "rolled_back", "started": now - 60, "text": MARKUP, "report": ""}, now)
        text = "".join(path.read_text() for path in site.path("ops1", "var/lib").glob("platform-*/metrics/*.prom"))
        text += f'backup_recovery_point_timestamp_seconds{{tier="mongodb"}} {now - 300}\nbackup_last_result{{tier="mongodb"}} 1\n'
        text += 'platform_container_running{tier="worker",service="worker"} 1\nplatform_healing_restarts_total{tier="worker"} 0\n'
        text += 'uptime_probe_success{app="shop"} 1\n'
        site.enter_context(answering(site.ports[9110], lambda request: (200, text), site.authority.leaf("127.0.0.1")))
        site.enter_context(answering(site.ports[9115], lambda request: (200, f"probe_success {int('6379' not in request.path)}\n")))
        site.start("ops1", "prometheus-alertmanager")
        site.start("ops1", "prometheus", "--rules.alert.resend-delay=5s")
        until(lambda: site.query("ops1", 'ALERTS{alertname="MemberDown",alertstate="firing"} and on () uptime_30d_ratio'))
        # Each target has its own moment for a scrape, and an increase needs two of them.
        others = 'member:up{tier="mongodb"} and on () increase(platform_healing_restarts_total[1d])'
        until(lambda: site.query("ops1", others))
        yield site


@pytest.fixture(scope="module")
def browser():
    with entry_page.chromium() as browser:
        yield browser


@pytest.fixture
def page(browser):
    login = {"username": "platform", "password": PASSWORD}
    with browser.new_context(ignore_https_errors=True, http_credentials=login, viewport={"width": 390, "height": 800}) as context:
        page, errors = context.new_page(), []
        page.on("pageerror", lambda error: errors.append(error))
        yield page
        assert errors == []


def rows(page, section):
    return [" ".join(text.split()) for text in page.locator(f"#{section} tbody tr").all_inner_texts()]


def test_the_overview_shows_health_uptime_alerts_backups_and_rollouts(site, page, tmp_path):
    page.goto(site.url("ops1", 9090) + "/consoles/index.html")
    page.screenshot(path=tmp_path / "overview.png", full_page=True)
    assert page.title() == "test: overview"
    expect(page.locator("#status")).to_contain_text("redis is down.")
    assert "warning MemberDown redis ops1" in rows(page, "alerts")
    assert rows(page, "uptime") == ["shop up 99.900 % 99.9 % 1m 0s 98 %"]
    assert {"mongodb ops1", "redis ops1 is down", "worker ops1 0"} <= set(rows(page, "health"))
    assert rows(page, "backups")[0].endswith("succeeded never")
    assert [row[17:] for row in rows(page, "rollouts")] == [f"rolled back {MARKUP}", "succeeded api: 2 members first"]
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")


def test_its_links_lead_to_the_reports_and_the_dashboards(site, page):
    page.goto(site.url("ops1", 9090) + "/consoles/index.html")
    with page.expect_download() as download:
        page.get_by_role("link", name="mongodb").click()
    assert json.loads(download.value.path().read_text())["title"] == "MongoDB"
    page.get_by_role("link", name="first").click()
    expect(page.locator("h1")).to_have_text("All is fine")
    page.go_back()
    page.locator("#uptime a").last.click()
    expect(page.locator("h1")).to_contain_text("Uptime of test")


@pytest.mark.parametrize(("port", "path"), [(9090, "/consoles/index.html"), (9090, "/user/rollouts/first.html"), (9093, "/")])
def test_the_pages_need_the_login(site, browser, port, path):
    with browser.new_context(ignore_https_errors=True) as context:
        assert context.request.get(site.url("ops1", port) + path).status == 401


def test_an_alert_is_acknowledged_with_a_button(site, page):
    site.ask("ops1", 9093, "/api/v2/alerts", [{"labels": {"alertname": "Mine", "severity": "critical"}, "annotations": {"summary": MARKUP}}])

    def state():
        return json.loads(site.ask("ops1", 9093, "/api/v2/alerts?filter=alertname%3DMine"))[0]["status"]["state"]

    page.goto(site.url("ops1", 9093))
    alert = page.locator("article", has_text="Mine")
    expect(alert).to_contain_text(MARKUP)
    alert.get_by_role("button", name="Acknowledge").click()
    expect(page.get_by_role("alert")).to_have_text("Enter your name first.")
    page.get_by_label("Your name").fill("Ana")
    alert.get_by_role("button", name="Acknowledge").click()
    expect(alert).to_contain_text("Acknowledged: Ana")
    assert state() == "suppressed"
    alert.get_by_role("button", name="Notify again").click()
    expect(alert.get_by_role("button")).to_have_text("Acknowledge")
    assert state() == "active"
