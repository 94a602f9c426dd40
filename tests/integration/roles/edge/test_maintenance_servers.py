# SPDX-License-Identifier: GPL-3.0-or-later
"""The maintenance page, with real nginx and HAProxy."""

import asyncio
import subprocess

import aiohttp
import pytest
from applications import catalog_with
from edge_servers import DOMAIN, TOKENS, docker, release_files
from templates import evaluate

from ansible_collections.novacorrente.platform.plugins.action.release import mode_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import maintenance
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import page_switch
from ansible_collections.novacorrente.platform.programs.probe import client

SECRET = "the secret of the applications"
TOKEN = maintenance.token(SECRET, "my-shop")
ROUTES = ["/shop", {"host": "shop.test"}, {"path": "/old", "redirect": "/blog"}]
OPEN = {
    "my-shop": {"port": 80, "routes": ROUTES, "max_body_mib": 5, "health": "/shop/up"},
    "wiki": {"port": 80, "routes": ["/wiki"]},
    "blog": {"port": 80, "routes": ["/blog", "/shop/blog"]},
}
CLOSED = {name: {**app, "maintenance": name != "blog"} for name, app in OPEN.items()}
SETTINGS = {"platform_app_secret": SECRET, "platform_operations_networks": ["127.0.0.9/32"], "edge_serves_files": False}


def test_only_the_switches_change_and_the_token_is_in_a_secret_file():
    before, after = (release_files(apps, **SETTINGS) for apps in (OPEN, CLOSED))
    (secret,) = (name for name, text in after.items() if TOKEN in text)
    changed = {name for name in after if before.get(name) != after[name]}
    assert changed == {"live/switches/maintenance-my-shop", "live/switches/maintenance-wiki"}
    # Reloadable files belong to root, so nginx could not read a secret one.
    assert secret.startswith("live/") and mode_of(secret) == "0400"


@pytest.mark.parametrize("routes", [[], ROUTES[2:]])
def test_it_needs_a_route(routes):
    (problem,) = catalog_with({"shop": {"port": 80, "routes": routes, "maintenance": True}})[1]
    assert "needs a route" in str(problem)


@pytest.fixture(scope="module", params=["basic", "strict"])
def edge(request, make_edge):
    with make_edge(apps=CLOSED, platform_security_profile=request.param, **SETTINGS) as running:
        yield running


@pytest.mark.servers
@pytest.mark.parametrize("accept", ["text/html", "application/problem+json"])
def test_visitors_get_the_page(edge, accept):
    for method, body in (("GET", None), ("POST", b"x" * 2_000_000)):
        page = edge.ask("/shop/cart?a=b", method, body, {"Accept": accept})
        assert (page.status, page.headers["Retry-After"], page.headers["Cache-Control"]) == (503, "60", "no-store")
        assert page.headers.get_content_type() == accept and b"Down for Maintenance" in page.body


@pytest.mark.servers
def test_other_routes_operators_and_the_uptime_probe_go_on(edge):
    assert [edge.ask(path).status for path in ("/shop/blog", "/.platform/edge", "/old")] == [200, 200, 308]
    assert edge.ask("/shop", client="127.0.0.9").json()["path"] == "/shop"
    assert edge.ask("/shop/up", headers={"User-Agent": "Blackbox Exporter/0.26.0"}).status == 204
    for headers in ({"X-Forwarded-For": "127.0.0.9"}, {"X-Platform-Maintenance": "1"}):
        assert edge.ask("/shop", headers=headers).status == 503


@pytest.mark.servers
def test_a_link_opens_one_application_and_is_not_logged(edge):
    links = maintenance.links("my-shop", catalog_with(CLOSED)[0]["my-shop"]["routes"], DOMAIN, SECRET)
    for link, start in zip(links, ["/shop", "/"], strict=True):
        host, path = link.removeprefix("https://").split("/", 1)
        assert "Set-Cookie" not in edge.ask(f"/{path[:-1]}", headers={"Host": host}).headers
        opened = edge.ask(f"/{path}", headers={"Host": host})
        assert (opened.status, opened.headers["Location"]) == (303, start)
        cookie = "a=b; " + opened.headers["Set-Cookie"].split(";")[0]
        assert edge.ask(start, headers={"Host": host, "Cookie": cookie}).status == 200
    assert edge.ask("/wiki", headers={"Cookie": cookie, "X-Platform-Maintenance": TOKEN}).status == 503
    passed = edge.ask("/shop", headers={"X-Platform-Maintenance": TOKEN})
    assert passed.status == 200 and edge.events(passed.headers["X-Request-ID"])
    assert TOKEN not in edge.log() + edge.log("haproxy") + passed.body.decode()


@pytest.mark.servers
def test_the_probe_passes_in_the_run_that_turns_it_off_and_does_not_count_the_page(edge):
    async def probe(secret):
        given = {"platform_ca_certificate": "", "__platform_catalog": catalog_with(OPEN)[0]}
        tokens = evaluate("probe", "{{ __probe_client.maintenance_tokens }}", platform_app_secret=secret, **given)
        requests = [{"host": "", "path": "/shop", "below": 300, "tier": "my-shop"}]
        connector = aiohttp.TCPConnector(ssl=edge.context, resolver=client.Resolver("127.0.0.1"))
        async with aiohttp.ClientSession(connector=connector) as session:
            await client.http(session, f"https://{DOMAIN}:{edge.ports[8443]}", requests, tokens)(0)

    asyncio.run(probe(SECRET))
    with pytest.raises(client.NotAsked):
        asyncio.run(probe("another secret"))


def switch(edge, app, is_on):
    """Runs the command that the engine gives to a host of the edge. Returns whether that has the switch."""
    command = page_switch.command_of(str(edge.home), app, is_on)
    return bool(subprocess.run(["sh", "-c", command], capture_output=True, check=True).stdout)


@pytest.mark.servers
def test_the_switch_needs_no_reload_and_retries_are_not_banned(make_edge):
    limits = [{"application": "wiki", "rate": 1, "per": "minute"}]
    with make_edge(apps=OPEN, **SETTINGS, edge_ban_after=2, edge_limits=limits) as edge:
        assert edge.ask(f"/.platform/maintenance/my-shop?token={TOKEN}").status == 404
        assert switch(edge, "wiki", True) and not switch(edge, "wik", True)
        assert {edge.ask("/wiki", headers={"Accept": accept}).status for accept in ["text/html", "*/*"] * 5} == {503}
        assert (edge.ask("/blog").status, edge.refused("rate.wiki")) == (200, 0)
        # As when the release is staged.
        (edge.home / TOKENS).unlink()
        said = docker("exec", edge.container("nginx"), "nginx", "-tqc", "/etc/platform/config/nginx/nginx.conf")
        assert [line for line in said.splitlines() if "(rules loaded " not in line] == []
        assert switch(edge, "wiki", False) and edge.ask("/wiki").status == 200


@pytest.mark.servers
def test_the_longest_names_of_many_applications_fit(make_edge):
    apps = {f"a{number:031}": {"port": 80, "routes": [f"/{number}"]} for number in range(100)}
    with make_edge(apps=apps, **SETTINGS) as edge:
        assert switch(edge, max(apps), True)
        assert [edge.ask(path).status for path in ("/98", "/99")] == [200, 503]
        said = docker("exec", edge.container("nginx"), "nginx", "-tc", "/etc/platform/config/nginx/nginx.conf")
        assert "hash" not in said
