# SPDX-License-Identifier: GPL-3.0-or-later
"""The key `allow` of a route, from the entry to the probe and the edge's routing."""

import re

import pytest
from applications import BASE, DOMAIN, catalog_with

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import misfits, records, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import routing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import uptime

OFFICE = ["192.0.2.0/24"]
ADMIN = {"path": "/admin", "allow": OFFICE}


def read(*routes, **keys):
    return spec.parse("shop", {**BASE, "port": 80, "routes": list(routes), **keys})


def catalog_of(*routes, **keys):
    catalog, problems = catalog_with({"shop": {"port": 80, "routes": list(routes), **keys}}, without=["api"])
    assert problems == []
    return catalog


@pytest.mark.parametrize(
    ("given", "networks"),
    [
        ("192.0.2.7", ["192.0.2.7/32"]),
        (["2001:DB8:0::/32", "10.0.0.0/8", "10.0.0.0/8"], ["10.0.0.0/8", "2001:db8::/32"]),
        (["::1", "0.0.0.0/0"], ["0.0.0.0/0", "::1/128"]),
    ],
)
def test_networks_get_one_spelling_and_order(given, networks):
    app, problems = read({"allow": given})
    assert (problems, app["routes"][0]["allow"]) == ([], networks)


@pytest.mark.parametrize(
    ("route", "key", "said"),
    [
        ({"allow": []}, ".allow", "is empty"),
        ({"allow": None}, ".allow", "is empty"),
        ({"path": "/hooks", "allow": ["0.0.0.0"]}, ".allow[0]", "a route without allow for everybody"),
        ({"allow": ["::"]}, ".allow[0]", "is no visitor's address"),
        ({"allow": ""}, ".allow[0]", "is not a network"),
        ({"allow": [*OFFICE, "office.example.org"]}, ".allow[1]", "such as 192.0.2.7"),
        ({"allow": [7]}, ".allow[0]", "is not a network"),
        ({"allow": ["192.0.2.0/33"]}, ".allow[0]", "is not a network"),
        ({"allow": ["192.0.2.1, 192.0.2.2"]}, ".allow[0]", "is not a network"),
        ({"allow": ["fe80::1%eth0"]}, ".allow[0]", "is not a network"),
        ({"allow": ["192.0.2.7/24"]}, ".allow[0]", "192.0.2.7 or 192.0.2.0/24"),
        ({"allow": ["::ffff:192.0.2.7"]}, ".allow[0]", "the form 192.0.2.7"),
        ({**ADMIN, "redirect": "/other"}, "", "redirect without"),
        ({**ADMIN, "hidden": True}, "", "is hidden"),
    ],
)
def test_bad_input_is_refused(route, key, said):
    (problem,) = read(route)[1]
    assert problem.key == f"routes[0]{key}" and said in str(problem)


def test_a_session_cannot_use_the_route():
    (problem,) = read("/", ADMIN, probe_session={"reads": ["/admin/users"]})[1]
    assert problem.key == "probe_session.reads[0]" and "a route with allow" in str(problem)


def test_a_gateway_refuses_it():
    assert [problem.key for problem in misfits.gateway_misfits(read("/", ADMIN)[0])] == ["routes[1].allow"]


@pytest.mark.parametrize(
    ("routes", "keys", "public", "smoke"),
    [
        ([ADMIN, "/"], {}, ["/"], ["/"]),
        ([ADMIN], {}, [], ["/admin"]),
        ([ADMIN, "/"], {"probe": ["/admin/a", "/b"]}, ["/b"], ["/admin/a", "/b"]),
    ],
)
def test_only_the_smoke_test_asks_the_route(routes, keys, public, smoke):
    app = read(*routes, **keys)[0]
    assert [each["path"] for each in records.public_requests(app, DOMAIN)] == public
    assert [each["path"] for each in app["smoke"]] == smoke


def test_neither_the_gate_of_the_edge_nor_the_uptime_check_asks_it():
    entry = catalog_of({"allow": OFFICE}, health="/health")["shop"]
    assert (entry["backend"]["through"], uptime.request_of(entry)) == ("", None)


@pytest.mark.parametrize(
    ("root", "route", "refused", "served"),
    [
        ({}, ADMIN, ["/ADMIN", "/Admin/a", "/admin;a"], ["/administration", "/a/admin"]),
        ({}, {**ADMIN, "exact": True}, ["/ADMIN", "/admin/", "/admin;a"], ["/admin/a"]),
        ({"allow": ["10.0.0.0/8"]}, ADMIN, ["/ADMIN"], ["/a"]),
        ({"allow": OFFICE}, ADMIN, [], ["/ADMIN"]),
    ],
)
def test_other_spellings_do_not_pass_by_a_wider_route(root, route, refused, served):
    site = routing.routing(catalog_of({"path": "/", **root}, route), DOMAIN, str, {})["sites"][""]
    found = []
    for path in [*refused, *served]:
        if any(re.search(pattern, path, re.IGNORECASE) for pattern in site["/"]["lookalikes"]):
            found.append(path)
    assert found == refused
