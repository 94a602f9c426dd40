# SPDX-License-Identifier: GPL-3.0-or-later
"""A viewer on the entry page, in a browser. It runs last, since the API's outage spends error budget."""

from __future__ import annotations

import contextlib
import json
import uuid

import entry_page
import pytest
from entry_page import acknowledge, find_request, row
from playwright.sync_api import expect

from harness import observed, support

pytestmark = pytest.mark.long


def portal() -> str:
    return f"https://{support.address(observed.ops())}:9096"


@pytest.fixture(scope="module")
def password(observed_lab, tmp_path_factory):
    """Only monitoring learns of the viewer, so no host gets an account and no database is rolled."""
    secret, path = uuid.uuid4().hex, tmp_path_factory.mktemp("viewer") / "people.json"
    people = [{"name": "vera", "role": "viewer", "keys": []}]
    path.write_text(json.dumps({"platform_people": people, "platform_people_passwords": {"vera": secret}}))
    options = ("-i", str(observed.SETTINGS), "--limit", observed.ops())
    try:
        support.succeed("monitoring-viewer", *options, "-e", f"@{path}", playbook="playbooks/prometheus.yml")
        yield secret
    finally:
        support.succeed("monitoring-no-viewer", *options, playbook="playbooks/prometheus.yml")


@pytest.fixture(scope="module")
def browser():
    with entry_page.chromium() as browser:
        yield browser


@pytest.fixture
def page(password, browser, request):
    with entry_page.logged_in(browser, portal(), "person_vera", password) as page:
        yield page
        page.screenshot(path=support.OUTPUT / f"monitoring-{request.node.name}.png")


def logged_request(page) -> str:
    """The id of a new request that reads MongoDB, once the log store has the API's line."""
    identifier = uuid.uuid4().hex
    assert support.fetch("/api/v1/insights", {**observed.login(), "X-Request-ID": identifier})[0] == 200
    search = f"/logs/select/logsql/query?query=tier:api+request_id:{identifier}"
    support.wait_for("the log line", lambda: identifier in page.request.get(search).text(), 120, 2)
    return identifier


def test_a_request_id_leads_to_its_trace(page):
    identifier = logged_request(page)
    search = f"/zipkin/api/v2/traces?annotationQuery=request.id%3D{identifier}"
    support.wait_for("the spans", lambda: "mongodb find" in page.request.get(search).text(), 120, 2)
    find_request(page, identifier, "Trace")
    expect(page.locator("body")).to_contain_text("mongodb find")


def test_a_viewer_cannot_silence_an_alert(browser, page):
    """The alert ends by itself."""
    with entry_page.logged_in(browser, portal(), "platform", support.secrets()["prometheus_password"]) as admin:
        assert admin.request.post("/api/v2/alerts", data=[{"labels": {"alertname": "Seen", "severity": "info"}}]).ok
    acknowledge(page, "info: Seen")
    expect(page.get_by_role("alert")).to_contain_text("cannot silence")
    assert page.request.get("/api/v2/alerts?filter=alertname%3DSeen").json()[0]["status"]["silencedBy"] == []


def test_a_failing_application_leads_to_its_log_lines(page):
    expect(row(page, "applications", "api").locator("[data-name=Version]")).not_to_be_empty()
    identifier = logged_request(page)
    with contextlib.ExitStack() as undo:
        undo.callback(support.wait_for, "the API", lambda: set(observed.query('member:up{tier="api"}')) == {1}, 300, 3)
        for host in support.group("api"):
            container = observed.container(host, "api")["Id"]
            undo.callback(support.ssh, host, f"docker start {container}")
            support.ssh(host, f"docker stop -t 1 {container}")
        support.wait_for("the state down", lambda: "down" in row(page, "applications", "api").inner_text(), 120, 3)
        page.screenshot(path=support.OUTPUT / "monitoring-entry-page.png", full_page=True)
        row(page, "applications", "api").get_by_role("link", name="logs").click()
        expect(page.locator("body")).to_contain_text(identifier)
