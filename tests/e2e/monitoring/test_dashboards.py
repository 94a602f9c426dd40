# SPDX-License-Identifier: GPL-3.0-or-later
"""Each panel has data, the overview page works in a browser, and a second run changes nothing."""

from __future__ import annotations

import contextlib
import shutil

import pytest
from playwright.sync_api import expect, sync_playwright

from harness import observed, support

pytestmark = pytest.mark.long


def test_every_panel_has_data_or_says_why_not():
    support.fetch("/api/v1/insights", observed.login())
    support.ssh(observed.ops(), "systemctl start platform-watch-uptime.service platform-watch-log-retention.service")
    boards = [observed.get(f"/user/dashboards/{name}") for name in support.ssh(observed.ops(), "ls /var/lib/platform-reports/dashboards").split()]
    assert {"Overview", "Applications", "Backups", "MongoDB", "Neo4j", "Redis", "MinIO"} <= {board["title"] for board in boards}
    # A panel's description is its reason to be empty.
    queries = [panel["targets"][0]["expr"] for board in boards for panel in board["panels"] if not panel["description"]]
    queries.append(boards[0]["annotations"]["list"][0]["expr"])
    with contextlib.suppress(AssertionError):
        support.wait_for("data", lambda: all(map(observed.query, queries)), 120, 10)
    assert [query for query in queries if not observed.query(query)] == []
    assert set(observed.query("platform_collector_up")) == {1} and set(observed.query("node_textfile_scrape_error")) == {0}


def test_the_overview_page_in_a_browser():
    # The first converge has no probe, and so no report.
    restart = ("-i", str(observed.SETTINGS), "-e", "tier=scheduler", "-e", "platform_restart=scheduler")
    support.succeed("monitoring-restart", *restart, playbook="playbooks/tier.yml")
    support.wait_for("the report", lambda: "/user/rollouts/" in observed.read(observed.url("/consoles/index.html")), 60, 3)
    support.ssh(observed.ops(), "systemctl start platform-watch-uptime.service")
    support.wait_for("the uptime", lambda: bool(observed.query("uptime_30d_ratio")), 60, 5)
    login = {"username": "platform", "password": support.secrets()["prometheus_password"]}
    with sync_playwright() as driver, driver.chromium.launch(executable_path=shutil.which("chromium"), args=["--no-proxy-server"]) as browser:
        page = browser.new_context(ignore_https_errors=True, http_credentials=login).new_page()
        page.goto(observed.url("/consoles/index.html"))
        page.screenshot(path=support.OUTPUT / "monitoring-overview.png", full_page=True)
        for section, text in {"status": "As of", "health": "mongodb", "uptime": "99.9 %", "backups": "mongodb", "rollouts": "succeeded"}.items():
            expect(page.locator(f"#{section}")).to_contain_text(text)
        with page.expect_response("**/user/rollouts/*") as report:
            page.locator("#rollouts a[href^='/user/']").first.click()
        assert report.value.ok


def test_a_second_run_changes_nothing():
    assert observed.converge("again").changed() == {}
