# SPDX-License-Identifier: GPL-3.0-or-later
"""What the probe asks, by the descriptors."""

from __future__ import annotations

import pytest
from applications import surveyed
from templates import evaluate

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import catalog, probes

EXAMPLE = {name: ["h1", "h2"] for name in ("edge", "api", "minio", "redis", "mongodb", "neo4j")}
OF_API = "api api_read api_write websocket neo4j"


def application(name):
    descriptor = {"group": "app", "uses": ["redis"], "update": {"slots": {"a": 1, "b": 2}}, "probe": {"requests": [{"path": "/"}]}}
    return catalog.Source(name, "app", "", descriptor, prefix=f"app_{name}")


def plan(groups, *names, rates=None, budget=None, planned=None):
    tiers = {**surveyed(groups)[0], **catalog.build(list(map(application, names)), groups)}
    session = {"reads": ["/api/"], "websocket": "/ws/", "write": {"path": "/api/a"} if "mongodb" in groups else None}
    sessions = {"api": session} if "api" in groups else {}
    return probes.probe_plan(tiers, rates or {}, budget or {}, planned or {}, sessions)


@pytest.mark.parametrize(
    ("absent", "kinds"),
    [
        ([], "api api_read api_write websocket neo4j mongodb redis s3"),
        (["mongodb"], "api api_read websocket redis s3"),
        (["api"], "mongodb redis s3"),
        (["api", "edge"], "mongodb redis"),
        (list(EXAMPLE), ""),
    ],
)
def test_kinds_follow_from_the_tiers(absent, kinds):
    assert plan({name: hosts for name, hosts in EXAMPLE.items() if name not in absent})["rates"] == dict.fromkeys(kinds.split(), 5)


@pytest.mark.parametrize(
    ("single", "free"),
    [("api", "api"), ("mongodb", f"{OF_API} mongodb"), ("neo4j", OF_API), ("edge", f"{OF_API} s3")],
)
def test_a_single_host_lifts_the_budget_for_announced_outages_only(single, free):
    found = plan({**EXAMPLE, "app": ["h1"], single: ["h1"]}, "shop")
    assert {kind for kind, allowed in found["limits"].items() if not allowed} == {"shop", *free.split()}
    assert found["budget"] == plan({**EXAMPLE, "app": ["h1"]}, "shop")["budget"] and all(found["budget"].values())


def test_an_application_depends_on_the_edge_and_on_what_it_uses():
    assert plan({**EXAMPLE, "app": ["h1"]}, "shop")["through"]["shop"] == ["shop", "edge", "redis"]


@pytest.mark.parametrize(("new", "asked"), [(["h1", "h2"], False), (["h2"], True), ([], True)])
def test_an_application_that_does_not_run_yet_is_not_asked(new, asked):
    found = plan({"edge": ["h1"], "app": ["h1", "h2"]}, "shop", "blog", planned={"blog": {"new": new, "members": {"h1": {}, "h2": {}}}})
    assert ("blog" in found["rates"], "blog" in found["http"], found["new"]) == (asked, asked, [] if asked else ["blog"])


def test_an_application_has_rate_and_budget_by_its_name():
    found = plan({"edge": ["h1", "h2"], "app": ["h1"]}, "shop", "blog", rates={"shop": "20"}, budget={"blog": {"gap": 1}})
    assert (found["rates"], found["budget"]) == ({"shop": 20, "blog": 5}, {"shop": {"failed": 0}, "blog": {"failed": 0, "gap": 1}})
    assert (found["http"]["shop"], found["roles"]) == ([{"path": "/", "host": "", "below": 400, "contains": "", "json": "", "tier": "shop"}], [])


def test_many_applications_share_a_rate():
    assert sum(plan({"edge": ["h1"], "app": ["h1"]}, *"abcdefghij")["rates"].values()) == probes.HTTP_RATE


def test_the_name_of_an_application_takes_no_other_kind_away():
    assert set(plan({"edge": ["h1"], "minio": ["h1"], "app": ["h1"]}, "s3", "api")["rates"]) == {"s3", "s3_http", "api"}


def test_a_tier_that_names_the_kinds_of_a_session_does_not_stop_the_probe():
    groups = {"edge": ["h1"], "own": ["h1"]}
    kinds = [{"name": name} for name in probes.OF_A_SESSION]
    own = catalog.Source("own", "own", "", {"group": "own", "probe": {"kinds": kinds}}, prefix="own")
    assert probes.probe_plan({**surveyed(groups)[0], **catalog.build([own], groups)}, {}, {}, {})["rates"] == {}


@pytest.mark.parametrize(
    ("settings", "asks_s3"),
    [
        ({}, True),
        ({"edge_load_balancer_networks": ["10.0.1.0/28"]}, False),
        ({"edge_load_balancer_networks": ["10.0.1.0/28"], "platform_s3_address": "10.0.1.5"}, True),
    ],
)
def test_behind_a_load_balancer_s3_is_asked_only_at_an_address_of_its_own(settings, asks_s3):
    rates = evaluate("probe", "{{ __probe_plan.rates }}", rollout={}, **settings)
    assert ("s3" in rates) == asks_s3 and "redis" in rates
