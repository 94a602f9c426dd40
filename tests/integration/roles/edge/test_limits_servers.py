# SPDX-License-Identifier: GPL-3.0-or-later
"""Limits and bans, with real nginx and HAProxy. Each test has client addresses of its own."""

from __future__ import annotations

import contextlib

import pytest
from edge_servers import wait_for
from waf_samples import SAMPLES

pytestmark = pytest.mark.servers

SETTINGS = {
    "edge_limits": [
        {"application": "shop", "path": "/shop/export", "rate": 1, "per": "minute", "burst": 2},
        {"application": "wiki", "rate": 1, "per": "minute", "burst": 0},
        {"application": "files", "connections": 3},
    ],
    "edge_ban_after": 8,
    "edge_ban_seconds": 6,
    "platform_operations_networks": ["127.0.1.1/32"],
    "edge_trusted_proxies": ["127.0.1.2/32"],
}


@pytest.fixture(scope="module")
def edge(make_edge):
    with make_edge(edge_waf_mode="block", **SETTINGS) as running:
        yield running


def statuses(edge, path, count, client, **more):
    return [edge.ask(path, client=client, **more).status for _number in range(count)]


def test_a_rate_holds_for_one_client_and_one_path(edge):
    assert statuses(edge, "/shop/export/a", 5, "127.0.0.2") == [200, 200, 200, 429, 429]
    assert statuses(edge, "/shop/%65xport", 1, "127.0.0.2") == [429]
    assert statuses(edge, "/shop/exports", 5, "127.0.0.2") == [200] * 5
    assert statuses(edge, "/shop/export/a", 3, "127.0.0.3") == [200] * 3
    wait_for("the refusals are counted", lambda: edge.refused("rate.shop") == 3, 50)
    refused = edge.ask(f"/shop/export?{SAMPLES['sql'].query}", client="127.0.0.2")
    assert (refused.status, refused.headers["Retry-After"]) == (429, "1"), "a limit comes before the web application firewall"


def test_slow_connections_of_one_client_cost_another_nothing(edge):
    with contextlib.ExitStack() as stack:
        for _number in range(30):
            stack.enter_context(contextlib.closing(edge.connect("127.0.0.4"))).sock.sendall(b"GET /files HTTP/1.1\r\nHost: exam")
        for _number in range(3):
            upload = b"PUT /files HTTP/1.1\r\nHost: example.org\r\nContent-Type: application/pdf\r\nContent-Length: 5000\r\n\r\nx"
            stack.enter_context(contextlib.closing(edge.connect("127.0.0.4"))).sock.sendall(upload)
        wait_for("the slow client is at its limit", lambda: edge.ask("/files", client="127.0.0.4").status == 429, 50)
        assert statuses(edge, "/files", 10, "127.0.0.4") == [429] * 10
        assert statuses(edge, "/files", 20, "127.0.0.5") == [200] * 20
        assert edge.ask("/blog", client="127.0.0.4").status == 200, "a limit of connections bans nobody"


def test_a_repeat_offender_is_banned_for_a_while(edge):
    assert statuses(edge, f"/shop?{SAMPLES['sql'].query}", 9, "127.0.0.6")[1:] == [403] * 8
    wait_for("the ban", lambda: b"banned" in edge.ask("/blog", headers={"X-Platform-Client": "127.0.0.7"}, client="127.0.0.6").body, 50)
    other = edge.ask("/blog", headers={"X-Platform-Client": "127.0.0.6"}, client="127.0.0.7")
    assert other.status == 200
    assert "x-platform-client" not in other.json()["headers"]
    assert edge.log("haproxy").count('"banned": "127.0.0.6"') == 1
    wait_for("the end of the ban", lambda: edge.ask("/blog", client="127.0.0.6").status == 200, 150)
    assert edge.refused("banned") > 0


@pytest.mark.parametrize("client", ["127.0.1.1", "127.0.1.2"], ids=["an operator", "a trusted proxy"])
def test_some_are_never_banned(edge, client):
    assert statuses(edge, "/wiki", 15, client)[1:] == [429] * 14
    assert statuses(edge, "/blog", 3, client) == [200] * 3


def test_behind_a_trusted_proxy_the_client_is_banned(edge):
    one, other = ({"X-Forwarded-For": address} for address in ("2001:db8::1", "2001:db8::2"))
    statuses(edge, "/wiki", 9, "127.0.1.2", headers=one)
    wait_for("the ban", lambda: statuses(edge, "/blog", 1, "127.0.1.2", headers=one) == [429], 50)
    assert statuses(edge, "/blog", 1, "127.0.1.2", headers=other) == [200]
