# SPDX-License-Identifier: GPL-3.0-or-later
"""The web application firewall, with real nginx, ModSecurity and rules."""

from __future__ import annotations

import contextlib
import hashlib
import json
import random
import tarfile
import urllib.parse

import pytest
from edge_servers import docker, wait_for
from waf_samples import PORTUGUESE, SAMPLES

pytestmark = pytest.mark.servers

JSON, FORM = {"Content-Type": "application/json"}, {"Content-Type": "application/x-www-form-urlencoded"}
BINARY = {"Content-Type": "application/octet-stream"}
SCRIPT, SQL = SAMPLES["script"], SAMPLES["sql"]
EXCLUSIONS = [
    {"application": "shop", "path": "/shop/editor", "targets": ["ARGS:json.html", "ARGS:page[body]"], "reason": "Pages are written in HTML."},
    {"application": "shop", "path": "/shop/reports", "rules": [942100], "reason": "Reports are SQL."},
    {"application": "shop", "path": "/shop/search", "rules": [942100], "targets": ["ARGS:q"], "reason": "People search for SQL."},
    {"application": "shop", "path": "/shop/hook", "reason": "The sender signs its requests."},
]


@pytest.fixture(scope="module")
def edge(make_edge):
    modes = {"blog": "detect", "wiki": False}
    # With files to serve, a path without a route is checked too. Otherwise it gets 404 at once.
    settings = {"platform_security_profile": "strict", "edge_ban_after": 0, "edge_serves_files": True}
    with make_edge(**settings, edge_waf_applications=modes, edge_waf_exclusions=EXCLUSIONS) as running:
        yield running


def matches(edge, answer):
    """The targets by rule, once the last rule has been logged."""
    request = answer.headers["X-Request-ID"]
    wait_for("the verdict is logged", lambda: any(event.get("rule") == 949110 for event in edge.events(request)), 50)
    return {event["rule"]: event["target"] for event in edge.events(request) if "waf" in event}


@pytest.mark.parametrize("category", SAMPLES)
def test_a_sample_of_each_category_is_blocked_by_its_rules(edge, category):
    sample = SAMPLES[category]
    answer = edge.ask(f"/api/v1/tables?{sample.query}", sample.method, headers=sample.headers)
    assert answer.status == 403
    assert answer.headers["X-Request-ID"] in answer.json()["detail"]
    assert sample.rules in {rule // 1000 for rule in matches(edge, answer)}


@pytest.mark.parametrize("path", ["/shop", "/files/x", "/api/v1/auth/token", "/no/route"])
def test_queries_and_bodies_are_checked_everywhere(edge, path):
    assert edge.ask(f"{path}?{SQL.query}").status == 403
    assert edge.ask(path, "POST", SQL.query, FORM).status == 403
    assert edge.ask(path, "POST", json.dumps({"a": [{"b": SCRIPT.value}]}), JSON).status == 403
    assert edge.ask(path, "POST", "{not json", JSON).status == 403


def test_a_block_is_logged_and_counted_without_what_the_request_held(edge):
    before, secret = edge.refused("waf.shop"), "s3cr3t-canary"
    headers = {**JSON, "Authorization": f"Bearer {secret}", "Cookie": f"session={secret}"}
    answer = edge.ask(f"/shop/a?token={secret}", "POST", json.dumps({"note": f"{secret}{SCRIPT.value}"}), headers)
    assert matches(edge, answer)[941110] == "ARGS:json.note"
    (line,) = (event for event in edge.events(answer.headers["X-Request-ID"]) if "status" in event)
    assert (line["status"], line["refused"], line["application"], line["path"]) == (403, "waf", "shop", "/shop/a")
    wait_for("the block is counted", lambda: edge.refused("waf.shop") == before + 1, 50)
    assert secret not in edge.log() + edge.log("haproxy")


def test_each_application_has_its_mode(edge):
    detected, ignored = edge.ask(f"/blog?{SQL.query}"), edge.ask(f"/wiki?{SQL.query}")
    assert (detected.status, matches(edge, detected)[942100]) == (200, "ARGS:q")
    assert ignored.status == 200
    assert not [event for event in edge.events(ignored.headers["X-Request-ID"]) if "waf" in event]
    assert edge.ask("/blog", "POST", "{not json", JSON).status == 200
    assert edge.ask(f"/wiki/../shop?{SQL.query}").status == 403


@pytest.mark.parametrize(
    ("path", "arguments", "status"),
    [
        ("/shop/editor/1", {"page[body]": SCRIPT.value}, 200),
        ("/shop/editor/1", {"title": SCRIPT.value}, 403),
        ("/shop/editorial", {"page[body]": SCRIPT.value}, 403),
        ("/shop/reports", {"any": SQL.value}, 200),
        ("/shop/reports", {"any": SCRIPT.value}, 403),
        ("/shop/search", {"q": SQL.value}, 200),
        ("/shop/search", {"other": SQL.value}, 403),
        ("/shop/hook", {"any": SCRIPT.value}, 200),
        ("/shop/hook/../cart", {"any": SCRIPT.value}, 403),
        ("/shop/hook/%2e%2e/cart", {"any": SCRIPT.value}, 403),
    ],
)
def test_an_exclusion_covers_what_it_names_and_no_more(edge, path, arguments, status):
    assert edge.ask(path, "POST", urllib.parse.urlencode(arguments), FORM).status == status


def test_the_requests_of_the_example_application_pass(edge):
    token = {**JSON, "Authorization": "Bearer eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhZG1pbiJ9.c2ln", "If-None-Match": 'W/"0123abc"'}
    filters = ["date:ge:2012-01-01", "weather:in:rain,sun", "city:like:São%", "wind:lt:-3.5", "name:eq:d'Ávila", "state:ne:OR"]
    query = urllib.parse.urlencode({"limit": 100, "offset": 0, "order_by": "-date,wind", "columns": "date,temp_max", "filter": filters}, doseq=True)
    requests = [
        ("GET", "/health", None, {}),
        ("POST", "/api/v1/auth/token", urllib.parse.urlencode({"grant_type": "password", "username": "admin", "password": SQL.value}), FORM),
        ("POST", "/api/v1/auth/token", json.dumps({"username": "admin", "password": SCRIPT.value}), JSON),
        ("OPTIONS", "/api/v1/runs", None, {"Origin": "https://app.example.org", "Access-Control-Request-Method": "POST"}),
        ("GET", "/api/v1/tables", None, token),
        ("GET", f"/api/v1/tables/us_employment?{query}", None, token),
        ("GET", "/api/v1/runs?limit=20", None, token),
        ("POST", "/api/v1/runs", None, token),
        ("POST", "/api/v1/runs", json.dumps({"tables": ["weather"]}), token),
        ("POST", "/api/v1/insights", json.dumps({"title": "Rain", "text": "", "table": None, "tags": []}), token),
        ("PATCH", "/api/v1/insights/a-1", json.dumps({"table": None}), {**token, "Content-Type": "application/merge-patch+json", "If-Match": '"3"'}),
        ("PUT", "/api/v1/insights/a-1/links/next/a-2", None, token),
        ("GET", "/api/v1/insights/a-1/neighbours?depth=2", None, token),
        ("DELETE", "/api/v1/insights/a-1", None, token),
    ]
    assert [(method, path) for method, path, body, headers in requests if edge.ask(path, method, body, headers).status != 200] == []


@pytest.mark.parametrize("text", PORTUGUESE, ids=range(len(PORTUGUESE)))
def test_portuguese_text_passes(edge, text):
    for escaped in (True, False):
        body = json.dumps({"title": text[:40], "text": text, "tags": ["produção"]}, ensure_ascii=escaped).encode()
        answer = edge.ask("/api/v1/insights/a", "PUT", body, {"Content-Type": "application/json; charset=utf-8"})
        assert answer.status == 200, matches(edge, answer)
    answer = edge.ask("/shop", "POST", urllib.parse.urlencode({"texto": text}), FORM)
    assert answer.status == 200, matches(edge, answer)


@pytest.mark.parametrize("path", ["/ws/runs", "/files/ws"])
def test_a_websocket_passes(edge, path):
    with contextlib.closing(edge.connect()) as connection, connection.sock.makefile("rb") as stream:
        upgrade = "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ=="
        connection.sock.sendall(f"GET {path} HTTP/1.1\r\nHost: example.org\r\n{upgrade}\r\n\r\n".encode())
        assert b" 101 " in list(iter(stream.readline, b"\r\n"))[0]
        connection.sock.sendall("olá\n".encode())
        assert stream.readline().decode() == "olá\n"


@pytest.mark.parametrize(("path", "kib"), [("/shop", 900), ("/files", 900), ("/files", 80 * 1024)], ids=["small", "small limit raised", "above the tmpfs"])
def test_an_upload_arrives_whole(edge, path, kib):
    head = '--b\r\nContent-Disposition: form-data; name="file"; filename="relatório de março.xlsx"\r\nContent-Type: application/zip\r\n\r\n'
    body = head.encode() + random.Random(1).randbytes(1024) * kib + b"\r\n--b--\r\n"
    answer = edge.ask(path, "POST", body, {"Content-Type": "multipart/form-data; boundary=b"})
    assert (answer.status, answer.json().get("sha256")) == (200, hashlib.sha256(body).hexdigest())


def test_a_file_as_the_whole_body_passes(edge):
    body = random.Random(1).randbytes(100_000)
    for path, sent in (("/shop/a", body), ("/files/a", body), ("/files/a", iter([body]))):
        answer = edge.ask(path, "PUT", sent, BINARY)
        assert answer.status == 200, matches(edge, answer)
        assert answer.json()["sha256"] == hashlib.sha256(body).hexdigest()


def test_a_body_that_goes_around_the_firewall_does_not_take_the_query_with_it(edge):
    before = edge.refused("waf.files")
    assert edge.ask(f"/files?{SQL.query}", "PUT", iter([b"a"]), BINARY).status == 403
    assert edge.ask(f"/files?{SQL.query}", "PUT", headers={**BINARY, "Content-Length": "5000000"}).status == 403
    wait_for("both are counted", lambda: edge.refused("waf.files") == before + 2, 50)


def test_a_body_that_is_too_large_to_parse_is_blocked(edge):
    assert edge.ask("/shop", "POST", json.dumps({"text": "a" * 140_000}), JSON).status == 403
    assert edge.ask("/blog", "POST", json.dumps({"text": "a" * 140_000}), JSON).status == 200


def test_other_refusals_keep_their_answers(edge):
    assert edge.ask("/shop", "PUT", headers={**BINARY, "Content-Length": "5000000"}).json()["status"] == 413
    assert [edge.ask(path).status for path in ("/.platform/edge", "/.platform/refused", "/.platform/waf/app_files", "/metrics")] == [200, 404, 404, 404]


def test_it_blocks_and_logs_after_a_reload(edge):
    docker("exec", edge.container("nginx"), "nginx", "-t", "-q", "-c", "/etc/platform/config/nginx/nginx.conf")
    workers = docker("top", edge.container("nginx"))
    (old,) = (line.split()[1] for line in workers.splitlines() if "worker process" in line)
    docker("exec", edge.container("nginx"), "bash", "-c", "kill -HUP 1")
    wait_for("the worker is replaced", lambda: f" {old} " not in docker("top", edge.container("nginx")))
    assert 942100 in matches(edge, edge.ask(f"/files?{SQL.query}"))


def test_rules_from_an_archive_replace_those_of_the_image(edge, make_edge, tmp_path):
    docker("cp", f"{edge.container('nginx')}:/usr/share/modsecurity-crs", str(tmp_path / "crs"))
    docker("cp", f"{edge.container('nginx')}:/etc/modsecurity/crs/crs-setup.conf", str(tmp_path / "crs/crs-setup.conf.example"))
    (tmp_path / "crs/rules/REQUEST-948-NEWER.conf").write_text('SecRule ARGS:q "@streq newer" "id:948000,phase:2,deny,status:403"\n')
    with tarfile.open(tmp_path / "crs.tar.gz", "w:gz") as archive:
        archive.add(tmp_path / "crs", "coreruleset-9.9.9")
    pinned = {"src": str(tmp_path / "crs.tar.gz"), "sha256": hashlib.sha256((tmp_path / "crs.tar.gz").read_bytes()).hexdigest()}
    # It is off for all but one.
    settings = {"platform_security_profile": "basic", "edge_waf_applications": {"shop": "block"}}
    with make_edge(**settings, edge_waf_rule_set=pinned) as newer:
        assert [newer.ask(path).status for path in ("/shop?q=newer", f"/shop?{SQL.query}", "/shop?q=a", "/blog?q=newer")] == [403, 403, 200, 200]
    assert edge.ask("/shop?q=newer").status == 200
