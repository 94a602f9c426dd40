# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications among the other tiers: order, hosts, collisions, routes, and what is left of removed ones."""

from __future__ import annotations

import pytest
from applications import DOMAIN, catalog_with

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import leftovers, spec, tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import descriptor, firewall, routing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources

WEB = {"port": 80, "routes": ["/web"]}


@pytest.mark.parametrize("keys", [{}, {"schedule": "@daily"}, {**WEB, "metrics": "/web/m", "health": "/web/h"}])
def test_the_descriptor_of_an_application_is_valid(keys):
    assert descriptor.problems(tier.descriptor_of(spec.parse("a", {"image": "a", "hosts": "app", **keys})[0], {})) == []


def test_applications_come_between_the_data_and_the_edge():
    found, problems = catalog_with({"my-web": {**WEB, "uses": ["s3"], "before_deploy": "migrate"}, "nightly": {"schedule": "@daily"}})
    order = list(found)
    assert (problems, order[order.index("neo4j") :]) == ([], ["neo4j", "api", "applier", "my-web", "nightly", "edge"])
    web, job = found["my-web"], found["nightly"]
    assert (web["prefix"], web["hosts"]) == ("app_my_web", ["a2", "a1"])
    checks = ["gate", "canary", "local_canary", "compare_pages"]
    assert web["hooks"] == ["main", *checks, "drain", "undrain", "migrate", "restored"]
    assert (job["hosts"], job["hooks"], job["images"]) == (["a1"], ["main", "gate", "settle"], [])
    assert "my-web" in found["minio"]["clients"] and "my-web" not in found["redis"]["clients"]


@pytest.mark.parametrize(
    ("apps", "images", "is_preset"),
    [({"api": {}}, ["api"], False), ({"web": {"hosts": "api"}}, ["api"], True), ({"web": {"hosts": "api"}}, [], None)],
    ids=["same name", "same hosts", "same hosts without the example's image"],
)
def test_the_example_gives_way(apps, images, is_preset):
    found, problems = catalog_with(apps, images=images)
    assert (problems, found.get("api", {}).get("example")) == ([], is_preset)


@pytest.mark.parametrize(
    ("apps", "variable", "said"),
    [
        ({"redis": {}}, "redis", "a part of the platform"),
        ({"journal": {}}, "journal", "a part of the platform"),
        ({"a-x": {}, "a_x": {}}, "a_x", "the application a-x"),
        ({"a": "nginx"}, "a", "not a dictionary"),
        ({"a": {"hosts": "apps"}}, "a.hosts", "did you mean app?"),
        ({"a": WEB, "b": {"port": 80, "routes": [{"host": DOMAIN, "path": "/web/"}]}}, "b.routes", "also a route of a"),
        ({"a": {"port": 80, "routes": ["/api"]}}, "a.routes", "also a route of api"),
        ({"a": {"port": 80, "host_port": 9000}, "b": {"port": 80, "host_port": 9001}}, "b.host_port", "a has 9001"),
        ({"a": {"port": 80, "host_port": 8000}}, "a.host_port", "api has 8001"),
    ],
)
def test_what_collides_is_refused(apps, variable, said):
    (problem,) = catalog_with(apps)[1]
    assert (problem.variable, said in str(problem)) == (f"platform_apps.{variable}", True), str(problem)


def test_ports_collide_on_one_host_only_and_routes_need_an_edge():
    assert catalog_with({"a": {"port": 80, "host_port": 9000}, "b": {"port": 80, "host_port": 9000, "hosts": "other"}})[1] == []
    assert [problem.code for problem in catalog_with({"a": WEB}, without=["edge", "api"])[1]] == ["APP_ROUTE"]
    assert [problem.code for problem in catalog_with({}, without=["edge"])[1]] == ["APP_ROUTE"], "the preset api"


def test_routes_become_locations():
    apps = {
        "web": {"port": 80, "routes": ["/", "/docs", "/ready"], "metrics": "/stats", "host_port": 9100},
        "v2": {"port": 80, "routes": ["/api/v2/", {"host": "v2.example.org"}]},
    }
    catalog, problems = catalog_with(apps)
    found = routing.routing(catalog, DOMAIN, str.upper, {"app_api": {"timeout_seconds": "7"}})
    sites = {host: {match: None if route["hidden"] else route["backend"]["name"] for match, route in site.items()} for host, site in found["sites"].items()}
    assert (problems, sites["v2.example.org"]) == ([], {"/": "app_v2"})
    assert sites[""] == {
        **dict.fromkeys(["/", "= /docs", "/docs/", "= /ready", "/ready/"], "app_web"),
        **dict.fromkeys(["/api/", "/api/v1/auth/", "/ws/", "= /health"], "app_api"),
        **dict.fromkeys(["= /metrics", "= /stats"]),
        "/api/v2/": "app_v2",
    }
    backends = {backend["name"]: backend for backend in found["backends"]}
    assert [(each["name"], each["address"]) for each in backends["app_web"]["servers"]][:2] == [("a2-a", "A2:9100"), ("a2-b", "A2:9101")]
    assert ([each["name"] for each in backends["s3"]["servers"]], backends["app_api"]["timeout_seconds"]) == (["d1", "d2"], 7)


def test_what_the_inventory_no_longer_has_is_left_over_and_keeps_its_firewall_rules():
    before = catalog_with({"old": {**WEB, "uses": ["mongodb"], "host_port": 9100}, "moved": {"port": 80, "host_port": 9200}})[0]
    stored = {name: {key: before[name][key] for key in ("ports", "uses")} for name in ("old", "moved")}
    catalog = catalog_with({"moved": {"port": 80, "host_port": 9200, "hosts": "other"}, "former": {}, "job": {"schedule": "@daily"}})[0]
    idle = {"ports": [], "uses": []}
    facts = {"a2": {"apps": {**stored, "former": idle}, "jobs": ["former"]}, "a1": {"apps": {"job": idle}, "jobs": ["job"]}, "o1": {}}
    assert leftovers.leftovers(catalog, facts) == {"a2": {"members": ["moved", "old"], "jobs": ["former"]}}

    def rules(tiers, host):
        found = firewall.host_rules(firewall.Network(tiers, {"all": []}, str, lambda _host: ()), host, {})
        return {port: rule["sources"] for rule in found for port in rule["ports"]}

    kept = leftovers.with_leftovers(catalog, facts)
    assert (rules(catalog, "a2"), "a2" in rules(catalog, "d1")[27017]) == ({}, False)
    assert ("e1" in rules(kept, "a2")[9100], "e1" in rules(kept, "a2")[9201], "a2" in rules(kept, "d1")[27017]) == (True, True, True)


def test_an_application_is_a_client_of_a_tier_that_a_variable_turns_on():
    apps, groups = {"web": {"image": "example.org/web:1", "hosts": "app", "uses": ["postgresql"]}}, {"app": ["a"], "postgresql": ["b"]}
    found, problems = tier.with_applications(own_sources(), apps, "", groups, {}, DOMAIN)
    assert (problems, found["postgresql"]["clients"]) == ([], ["web"])


def test_an_application_that_is_called_comes_first_and_admits_its_callers():
    found, problems = catalog_with({"shop": {**WEB, "uses": ["pdf"]}, "pdf": {"port": 80, "hosts": "other", "uses": ["fonts"]}, "fonts": {"port": 80}})
    assert (problems, [name for name in found if name in ("shop", "pdf", "fonts")]) == ([], ["fonts", "pdf", "shop"])
    assert (found["pdf"]["clients"], "clients" in found["pdf"]["ports"][0]["from"], "drain" in found["pdf"]["hooks"]) == (["shop"], True, True)


def test_applications_that_call_each_other_keep_their_order():
    found, problems = catalog_with({"a": {"port": 80, "uses": ["a", "b"]}, "b": {"port": 80, "uses": ["a"]}, "c": {"uses": ["b"]}})
    assert (problems, [found[name]["order"] for name in "abc"]) == ([], [50, 50, 51])


@pytest.mark.parametrize(
    ("apps", "variable"),
    [
        ({"a": {"uses": ["b"]}, "b": {}}, "a.uses.b"),
        ({"a": {"uses": ["b"]}, "b": {"port": 80, "hosts": "nowhere"}}, "b.hosts"),
        ({"a": {"uses": ["b"]}, "b": {"prot": 80}}, "b.prot"),
        ({"a": {"port": 80, "tcp_ports": [443]}}, "a.tcp_ports"),
        ({"a": {"port": 80, "tcp_ports": [22]}}, "a.tcp_ports"),
        ({"a": {"port": 80, "tcp_ports": [2222]}, "b": {"port": 80, "tcp_ports": {2222: 22}}}, "b.tcp_ports"),
    ],
)
def test_calls_and_ports_that_do_not_fit_have_one_problem(apps, variable):
    assert [problem.variable for problem in catalog_with(apps)[1]] == [f"platform_apps.{variable}"]


def test_the_edge_opens_tcp_ports_and_routes_public_buckets():
    s3 = {"uses": {"s3": {"buckets": ["one", "two"], "public_host": "files.example.org"}}}
    found, problems = catalog_with({"git": {"port": 80, "tcp_ports": {2222: 22}, **s3}, "tasks": s3})
    assert (problems, found["edge"]["ports"][-1]["port"], found["edge"]["ports"][-1]["from"]) == ([], 2222, ["any"])
    site = routing.routing(found, DOMAIN, str, {})["sites"]["files.example.org"]
    assert (list(site), {route["backend"]["name"] for route in site.values()}) == (["/one/", "/two/", "= /one", "= /two"], {"s3_public"})
    assert catalog_with({})[0]["minio"]["routes"] == []
