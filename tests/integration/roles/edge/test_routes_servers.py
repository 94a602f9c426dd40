# SPDX-License-Identifier: GPL-3.0-or-later
"""Kinds of routes, large headers and error pages, with real nginx and HAProxy."""

from __future__ import annotations

import pytest

pytestmark = pytest.mark.servers

BROWSER = {"Accept": "text/html,*/*"}
APPS = {
    "shop": {
        "port": 80,
        "max_body_mib": 1,
        "sticky": True,
        "tcp_ports": {22222: 22},
        "routes": [{"path": "/a.b", "strip": True}, "/shop", {"path": "/old", "redirect": "/shop/new"}, {"host": "*.org.test"}],
    },
    "rpc": {"port": 80, "protocol": "grpc", "routes": ["/a.B/"]},
    "admin": {"port": 80, "routes": [{"path": "/admin", "login": True}], "logins": {"ana": "a-long-password"}},
    "down": {"port": 80, "sticky": "address", "retry": False, "routes": ["/down"]},
}


@pytest.fixture(scope="module", params=["basic", "standard"])
def edge(request, make_edge):
    pages = {413: "<p>Too much: %STATUS%, $host é</p>"}
    settings = {"edge_error_pages": pages, "edge_serves_files": False, "__edge_login_files": {}}
    with make_edge(apps=APPS, platform_security_profile=request.param, **settings) as running:
        running.profile = request.param
        yield running


def test_a_prefix_is_taken_off_and_a_path_is_redirected(edge):
    assert [edge.ask(path).json()["path"] for path in ("/a.b", "/a.b/x%20y?z=1", "/shop/a.b")] == ["/", "/x%20y?z=1", "/shop/a.b"]
    assert [edge.ask(path).status for path in ("/aXb", "/a.b/.platform/ready")] == [404, 404]
    moved = edge.ask("/old/x?y=1", "POST")
    assert (moved.status, moved.headers["Location"]) == (308, "/shop/new?y=1")


def test_a_route_with_a_login_asks_for_it(edge):
    assert [edge.ask(path).status for path in ("/admin", "//admin/x", "/shop/../admin")] == [401] * 3


def test_a_wildcard_passes_the_name_on(edge):
    assert edge.ask("/", headers={"Host": "a.b.org.test"}).json()["headers"]["host"] == "a.b.org.test"


def test_long_cookies_and_underscores_arrive_and_forged_headers_do_not(edge):
    forged = dict.fromkeys(["X_Forwarded_For", "X-Forwarded_Host", "X_Real_IP", "X-Platform-Token", "X-Platform-Assets"], "1")
    cookie = "; ".join(f"c{number}={'x' * 3400}" for number in range(3))
    seen = edge.ask("/shop", headers={"Cookie": cookie, "Api_Key": "1", **forged}).json()["headers"]
    assert (seen["cookie"], seen["api_key"]) == (cookie, "1") and not {name.lower() for name in forged} & set(seen)


def test_a_browser_gets_errors_as_pages_and_a_program_as_json(edge):
    page, problem = (edge.ask("/nothing", headers=headers) for headers in (BROWSER, {}))
    assert (page.status, page.headers.get_content_type(), problem.status, problem.json()["title"]) == (404, "text/html", 404, "Not Found")
    assert b"<h1>Not Found</h1>" in page.body and page.headers["X-Request-ID"].encode() in page.body
    own = edge.ask("/shop", "POST", None, {**BROWSER, "Content-Length": "2000000"})
    assert (own.status, own.body.decode()) == (413, "<p>Too much: 413, $host é</p>")
    if edge.profile != "basic":
        blocked = edge.ask("/shop?q=<script>alert(1)</script>", headers=BROWSER)
        assert (blocked.status, blocked.headers.get_content_type()) == (403, "text/html")


@pytest.mark.parametrize("method", ["GET", "POST"])
def test_an_application_that_is_down_gets_the_same_pages(edge, method):
    edge.tell_haproxy(";".join(f"set server app_down/{host}-{slot} state maint" for host in ("a1", "a2") for slot in "ab"))
    page, problem = (edge.ask("/down", method, headers=headers) for headers in (BROWSER, {}))
    assert (page.status, page.headers["Retry-After"], problem.status, problem.json()["title"]) == (503, "2", 503, "Service Unavailable")
    assert b"No member can take the request now." in page.body
