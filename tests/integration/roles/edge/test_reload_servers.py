# SPDX-License-Identifier: GPL-3.0-or-later
"""Reloads of real nginx and HAProxy by the role's script."""

from __future__ import annotations

import collections
import concurrent.futures
import threading

import pytest
from edge_servers import APPS, release_files

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._haproxy.client import Haproxy

STANDARD = {"platform_security_profile": "standard", "edge_serves_files": False, "edge_unlimited_networks": ["127.0.0.1/32"]}
MORE = {**APPS, "news": {"port": 80, "routes": ["/news", {"host": "news.example.org", "path": "/"}]}}
RELOADED = ("config/nginx/", "config/haproxy/", "live/")
# Another application takes over a route.
RENAMED = {"store" if name == "shop" else name: app for name, app in APPS.items()}


@pytest.mark.parametrize(
    "change",
    [
        {"apps": MORE},
        {"apps": {}},
        {"edge_max_body_mib": 3},
        {"edge_request_rate": 7, "edge_limits": [{"application": "shop", "rate": 1}]},
        {"edge_waf_mode": "block", "edge_waf_exclusions": [{"application": "shop", "rules": [942100], "reason": "SQL"}]},
    ],
)
def test_routes_limits_and_exclusions_are_in_reloadable_files_only(change):
    before, after = release_files(**STANDARD), release_files(**STANDARD, **change)
    changed = [name for name in {*before, *after} if before.get(name) != after.get(name)]
    # The files in live/ are not part of a release.
    assert changed and [name for name in changed if not name.startswith(RELOADED)] == []


def post_until(edge, stop):
    """On one connection for as long as the answers allow. Nothing is repeated."""
    seen, connection = collections.Counter(), edge.connect()
    while not stop.wait(0.01) and seen.total() < 20_000:
        connection.request("POST", "/shop/a%2Fb", b"a=b", {"Content-Type": "application/x-www-form-urlencoded"})
        answer = connection.getresponse()
        seen[answer.status, b"/shop/a%2Fb" in answer.read()] += 1
        connection = edge.connect() if answer.will_close else connection
    connection.close()
    return seen


@pytest.mark.servers
def test_keep_alive_clients_see_no_failure_while_routes_change(make_edge):
    settings, stop = STANDARD, threading.Event()
    with make_edge(**settings) as edge, concurrent.futures.ThreadPoolExecutor() as pool:
        clients = [pool.submit(post_until, edge, stop) for _client in range(3)]
        try:
            for apps, status in ((MORE, 200), (RENAMED, 404), (MORE, 200)):
                edge.reload(apps=apps, **settings)
                assert edge.ask("/news").status == status
        finally:
            stop.set()
        seen = sum((client.result() for client in clients), collections.Counter())
        print(seen)
        assert list(seen) == [(200, True)]
        assert "app_store" not in edge.ask("/metrics", port=edge.ports[8404]).body.decode()
        assert edge.ask("/shop").headers["Connection"] == "keep-alive"


@pytest.mark.servers
def test_a_drained_server_stays_drained_and_takes_its_new_port(make_edge):
    with make_edge() as edge:
        haproxy = Haproxy(str(edge.home / "run/haproxy/admin.sock"), Journal(str(edge.home)))
        server = next(name for name in haproxy.servers() if name.startswith("app_shop/"))
        haproxy.drain([server], "test")
        edge.backend = edge.ports[8880]
        edge.reload(apps=MORE)
        assert haproxy.drained() == {server}
        assert {line.split()[18] for line in haproxy.ask("show servers state app_shop").splitlines()[2:] if line} == {str(edge.backend)}
