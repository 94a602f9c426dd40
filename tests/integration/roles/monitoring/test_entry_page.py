# SPDX-License-Identifier: GPL-3.0-or-later
"""The entry page in Chromium, with real HAProxy, Prometheus, Alertmanager, VictoriaLogs and Zipkin. No edge runs."""

from __future__ import annotations

import contextlib
import http.client
import http.server
import json
import os
import socketserver
import threading
import time

import entry_page
import pytest
from entry_page import acknowledge, find_request, row
from log_stores import IMAGES
from monitoring_hosts import PASSWORD, Site, answering, needs, until
from playwright.sync_api import expect
from ports import free_ports

from ansible_collections.novacorrente.platform.plugins.module_utils._base import web
from ansible_collections.novacorrente.platform.programs.watch import log_rows, rollouts
from ansible_collections.novacorrente.platform.programs.watch.log_server import Server

pytestmark = [
    pytest.mark.servers,
    needs("haproxy", "prometheus", "prometheus-alertmanager", "chromium", "victoria-logs-prod", "java"),
    pytest.mark.skipif("ZIPKIN_HOME" not in os.environ, reason="needs ZIPKIN_HOME"),
]

PASSWORDS = {role: f"{role}: $x '#%[a]\" 0123456789" for role in ("viewer", "deployer", "admin")}
GROUPS = {"prometheus": ["ops1", "ops2"], **{tier: ["ops1"] for tier in ("edge", "api", "worker", "minio", "mongodb", "redis")}}
TAGGED, LOGGED = "a1" * 16, "b2" * 16
ODD_ID = 'a"b\\ <i>&#'


def metrics():
    """In place of the exporters. A quarter of the API's requests fail."""
    seconds = time.time()
    text = f"""
haproxy_backend_http_responses_total{{proxy="app_api",code="2xx"}} {seconds * 30}
haproxy_backend_http_responses_total{{proxy="app_api",code="5xx"}} {seconds * 10}
haproxy_backend_response_time_average_seconds{{proxy="app_api"}} 0.042
uptime_30d_budget_left_ratio{{app="api"}} 0.2
backup_recovery_point_timestamp_seconds{{tier="mongodb"}} {seconds - 300}
backup_last_result{{tier="mongodb"}} 1
"""
    for tier, tag in {"api": ":1.4.2", "worker": "", "mongodb": ":8.0", "redis": ":8.2"}.items():
        labels = f'tier="{tier}",service="server",container="{tier}-1"'
        text += f"platform_container_running{{{labels}}} 1\nplatform_container_memory_bytes{{{labels}}} {2**27}\n"
        text += f'platform_container_info{{{labels},image="registry.test:5000/{tier}{tag}@sha256:{"3f" * 32}"}} 1\n'
    return text


def line(message, age=60, **fields):
    received = log_rows.timestamp(time.time() - age)
    return log_rows.row_of({"host": "ops1", "received": received, "message": message, **fields})


def spans(trace, tags):
    shared = {"traceId": trace, "timestamp": int(time.time() * 1e6), "localEndpoint": {"serviceName": "api"}}
    return [
        {**shared, "id": "1" * 16, "kind": "SERVER", "name": "get /insights", "duration": 9000, "tags": tags},
        {**shared, "id": "2" * 16, "parentId": "1" * 16, "kind": "CLIENT", "name": "mongodb find", "duration": 4000},
    ]


def fill_stores(site):
    logs = Server(site.ports[9428])
    lines = [
        line("the cart is broken", tier="api", request_id=ODD_ID, trace_id=LOGGED),
        line("during the rollout", age=7200, tier="api"),
        line("slow query", tier="mongodb"),
        line("out of memory", tier="redis"),
        line("snapshot saved", unit="platform-backup@mongodb.service"),
    ]
    until(logs.started)
    logs.insert(lines)
    until(lambda: len(logs.query("*")) == len(lines))
    until(lambda: web.fetch("127.0.0.1", site.ports[9411], "/health"), 300)
    body = json.dumps(spans(TAGGED, {"request.id": "tagged"}) + spans(LOGGED, {})).encode()
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", site.ports[9411])) as zipkin:
        zipkin.request("POST", "/api/v2/spans", body, {"Content-Type": "application/json"})
        assert zipkin.getresponse().status == 202


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    with Site(
        tmp_path_factory.mktemp("entry"),
        GROUPS,
        platform_observability=True,
        platform_images=IMAGES,
        platform_people=[{"name": role, "role": role, "keys": []} for role in PASSWORDS],
        platform_people_passwords=PASSWORDS,
        prometheus_grafana_image="registry.test/grafana:12",
        logstore_retention_days=14,
        logstore_max_mib=16,
    ) as site:
        more = dict(zip((9096, 9411, 9428), free_ports(3), strict=True))
        site.ports.update(more)
        local = {rf"(?<=[:=]){port}\b": str(free) for port, free in more.items()}
        local.update({"for: 3m": "for: 1s", r"(interval: |scrape_timeout: )15s": r"\g<1>5s"})
        local.update({"/opt/platform-tracestore/current": os.environ["ZIPKIN_HOME"], " -Ws ": " -db "})
        # No member runs, so none is scraped.
        local["(?s)  # A slot that does not run.*"] = ""
        local["unix@.*"] = f"unix@{site.home}/socket"
        for role in ("tracestore", "logsearch"):
            site.install("ops1", role, "files", replace=local)
            site.start("ops1", f"platform-{role}")
        for host in GROUPS["prometheus"]:
            site.install(host, "prometheus_portal", "files", "private", tier="prometheus", replace=local)
            site.start(host, "platform-watch-portal")
        site.install("ops1", "prometheus", "private", "files", "dashboards", replace=local)
        now, reports = time.time(), site.path("ops1", "var/lib/platform-reports")
        rollout = {"run": "first", "outcome": "succeeded", "started": now - 7260, "text": "api", "report": "All fine"}
        rollouts.record(reports, rollout, now - 6900)
        recorded, leaf = (reports / "metrics/rollouts.prom").read_text(), site.authority.leaf("127.0.0.1")
        site.enter_context(answering(site.ports[9110], lambda _request: (200, metrics() + recorded), leaf))
        probes = answering(site.ports[9115], lambda asked: (200, f"probe_success {int('6379' not in asked.path)}\n"))
        site.enter_context(probes)
        site.start("ops1", "prometheus-alertmanager")
        site.start("ops1", "prometheus")
        fill_stores(site)
        until(lambda: site.query("ops1", 'ALERTS{tier="redis",alertstate="firing"} and on () app:errors:rate5m'))
        yield site


@pytest.fixture(scope="module")
def browser():
    with entry_page.chromium() as browser:
        yield browser


@pytest.fixture
def role():
    return "viewer"


@pytest.fixture
def page(site, browser, role, tmp_path):
    with entry_page.logged_in(browser, site.url("ops1", 9096), f"person_{role}", PASSWORDS[role]) as page:
        yield page
        page.screenshot(path=tmp_path / "end.png", full_page=True)


@pytest.mark.parametrize("width", [360, 1280])
def test_applications_and_databases_fit_the_screen(page, width):
    page.set_viewport_size({"width": width, "height": 800})
    words = row(page, "applications", "api").inner_text().split()
    assert float(words.pop(3).removesuffix("/s")) > 0
    assert " ".join(words) == "api failing 1.4.2 25.0 % 42 ms 20 % logs traces"
    assert row(page, "applications", "worker").inner_text().split()[:3] == ["worker", "healthy", "3f3f3f3"]
    expect(row(page, "databases", "redis")).to_contain_text("redis down 8.2 0 of 1 128 MiB")
    assert page.locator("html, section").evaluate_all("all => all.every(each => each.scrollWidth <= each.clientWidth)")


@pytest.mark.parametrize(
    ("section", "name", "shown", "hidden"),
    [
        ("applications", "failing", "the cart is broken", "during the rollout"),
        ("databases", "mongodb", "slow query", "the cart is broken"),
        ("backups", "mongodb", "snapshot saved", "slow query"),
        ("alerts", "redis", "out of memory", "slow query"),
        ("rollouts", "first", "during the rollout", "the cart is broken"),
    ],
)
def test_a_row_leads_to_its_log_lines_of_that_time(page, section, name, shown, hidden):
    row(page, section, name).first.get_by_role("link", name="logs").click()
    expect(page.locator("body")).to_contain_text(shown)
    expect(page.locator("body")).not_to_contain_text(hidden)


def test_an_application_leads_to_its_traces(page):
    row(page, "applications", "api").get_by_role("link", name="traces").click()
    expect(page.get_by_text("get /insights")).to_have_count(2)


@pytest.mark.parametrize(("identifier", "trace"), [("tagged", TAGGED), (ODD_ID, LOGGED)])
def test_a_request_id_leads_to_its_trace_with_database_spans(page, identifier, trace):
    find_request(page, identifier, "Trace")
    expect(page.locator("body")).to_contain_text("mongodb find")
    assert page.url.endswith(trace)


def test_a_request_id_leads_to_its_log_lines(page):
    find_request(page, ODD_ID, "Log lines")
    expect(page.locator("body")).to_contain_text("the cart is broken")
    find_request(page, "during the rollout", "Log lines")
    expect(page.locator(".vm-group-logs-row")).to_contain_text("during the rollout")


def test_an_unknown_request_is_named_as_text(page):
    find_request(page, "<b>none</b>", "Trace")
    expect(page.get_by_role("status")).to_contain_text("No trace was found for <b>none</b>.")


@pytest.mark.parametrize(
    ("role", "shown", "state"),
    [("viewer", "cannot silence", "active"), ("deployer", "Acknowledged: Somebody", "suppressed")],
)
def test_a_viewer_reads_an_alert_and_only_others_silence_it(site, page, role, shown, state):
    site.ask("ops1", 9093, "/api/v2/alerts", [{"labels": {"alertname": role}}])
    acknowledge(page, role)
    expect(page.locator("body")).to_contain_text(shown)
    assert page.request.get(f"/api/v2/alerts?filter=alertname%3D{role}").json()[0]["status"]["state"] == state


@pytest.mark.parametrize(
    ("role", "method", "path", "status"),
    [
        ("viewer", "GET", "/graph", 200),
        ("viewer", "GET", "/logs", 200),
        ("viewer", "GET", "/user/rollouts/first.html", 200),
        ("viewer", "POST", "/alertmanager/api/v2/alerts", 403),
        ("viewer", "DELETE", "/api/v2/silence/1", 403),
        ("viewer", "GET", "/api/v2/status", 403),
        ("admin", "GET", "/api/v2/status", 200),
        ("admin", "POST", "/logs/insert/jsonline", 403),
        ("admin", "GET", "/logs/internal/force_merge", 403),
        ("admin", "GET", "/logs/select/%2e%2e%2fmetrics", 400),
        ("admin", "POST", "/zipkin/api/v2/spans", 403),
        ("admin", "POST", "/grafana/api/datasources/proxy/uid/platform-traces/api/v2/spans", 403),
    ],
)
def test_what_a_role_may_ask(page, method, path, status):
    assert page.request.fetch(path, method=method).status == status


@pytest.mark.parametrize("role", ["admin"])
def test_another_site_cannot_use_the_login_to_write(page):
    assert page.request.post("/api/v2/alerts", data=[], headers={"Sec-Fetch-Site": "cross-site"}).status == 403


@pytest.mark.parametrize(("name", "password"), [("person_viewer", PASSWORD), ("person_gone", PASSWORD), ("", "")])
def test_every_page_needs_the_login(site, browser, name, password):
    with entry_page.logged_in(browser, site.url("ops1", 9096), name, password) as page:
        paths = ("/", "/graph", "/api/v2/alerts", "/logs/select/vmui/", "/zipkin/", "/grafana/")
        assert {page.request.get(path).status for path in paths} == {401}


def test_links_name_the_proxy_only_on_the_port_of_prometheus(site, page):
    for port, start in {9090: site.url("ops1", 9096), 9096: ""}.items():
        page.goto(site.url("ops1", port) + "/consoles/index.html")
        assert page.locator(".links a").first.get_attribute("href").startswith(f"{start}/logs/")


def test_the_second_host_shows_the_traces_of_the_first(site):
    assert "mongodb find" in site.ask("ops2", 9096, f"/zipkin/api/v2/trace/{TAGGED}")


class Grafana(http.server.BaseHTTPRequestHandler):
    """Answers with the headers that Grafana trusts (Grafana, commit 054baf07, pkg/services/authn/clients/proxy.go)."""

    def do_GET(self):
        seen = [self.headers.get_all(name) for name in ("X-Webauth-User", "X-Webauth-Role", "Authorization")]
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps(seen).encode())


def test_grafana_gets_the_name_and_the_role_of_the_login(site, page):
    with socketserver.UnixStreamServer(f"{site.home}/socket", Grafana) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        answer = page.request.get("/grafana/", headers={"X-Webauth-User": "platform", "X-Webauth-Role": "Admin"})
    assert answer.json() == [["person_viewer"], ["Viewer"], None]
