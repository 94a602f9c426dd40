# SPDX-License-Identifier: GPL-3.0-or-later
"""An application's alerts, dashboard, metrics_port, probe_session and options of routes, from entry to consumer."""

from __future__ import annotations

import json
import re

import pytest
import yaml
from ansible.template import trust_as_template
from applications import BASE, DOMAIN, GROUPS, catalog_with
from templates import evaluate, render

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import misfits, records, spec, tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import descriptor, probes, routing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import dashboards
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.inventory import watched_routes

PASSWORD = "password of the probe"
SESSION = {
    "login": {"path": "/api/auth/token", "json": {"password": PASSWORD}},
    "reads": ["/api/runs?limit=1"],
    "write": {"path": "/api/insights/{name}", "json": {"title": "Probe"}},
    "websocket": "/ws/runs",
}
ROUTES = [
    {"path": "/api/auth/", "passwords": True},
    "/api/",
    "/ws/",
    {"path": "/health", "exact": True},
    {"path": "/ready", "exact": True, "hidden": True},
    {"path": "/api/internal", "hidden": True},
]
WEB = {"port": 80, "routes": ROUTES}
API = {**WEB, "health": "/ready", "probe": ["/health"], "security_headers": "api", "probe_session": SESSION}
RULE = {"alert": "QueueLong", "expr": 'queue{name="a)"} > 1', "annotations": {"summary": "On {{ $labels.member }}."}}
DASHBOARD = {"title": "Mail", "panels": [{"title": "Queue", "query": "queue", "legend": "{member}"}]}
WORKER = {"alerts": [RULE], "dashboard": DASHBOARD, "metrics_port": 9102, "replicas": 2}


def parsed(keys):
    app, problems = spec.parse("a", {**BASE, **keys})
    assert problems == []
    return app


def catalog(**apps):
    found, problems = catalog_with(apps, without=["api"])
    assert problems == []
    return found


@pytest.mark.parametrize(
    ("keys", "variable", "said"),
    [
        ({"alerts": [{"alert": "A"}]}, "alerts[0].expr", "is missing"),
        ({"alerts": [{**RULE, "alert": "Queue long"}]}, "alerts[0].alert", "such as QueueLong"),
        ({"alerts": [{**RULE, "expr": "sum(rate(a[5m))]"}]}, "alerts[0].expr", "without its partner"),
        ({"alerts": [{**RULE, "for": 5}]}, "alerts[0].for", "such as 5m"),
        ({"alerts": [{**RULE, "labels": {"severity": "page"}}]}, "alerts[0].labels.severity", "critical or warning"),
        ({"alerts": [{**RULE, "annotations": {"a": "{{ $value"}}]}, "alerts[0].annotations.a", "without }}"),
        ({"dashboard": {"title": "A", "panels": [{"title": "B"}]}}, "dashboard.panels[0].query", "is missing"),
        ({"port": 80, "metrics_port": 81}, "metrics_port", "for workers"),
        ({"schedule": "@daily", "metrics_port": 81}, "metrics_port", "for workers"),
        ({**WEB, "security_headers": "none"}, "security_headers", "own or api"),
        ({**WEB, "routes": [{"path": "/a", "hidden": True}]}, "routes", "only hidden"),
        ({**WEB, "routes": [{"path": "/a", "hidden": True, "login": True}]}, "routes[0]", "is hidden"),
        ({**WEB, "routes": [{"path": "/a", "exact": True, "strip": True}]}, "routes[0]", "one of exact and strip"),
        ({**WEB, "probe": ["/api/internal/a"]}, "probe", "none of its routes"),
        ({**WEB, "probe": ["/health/a"]}, "probe", "none of its routes"),
        ({"probe_session": {}}, "probe_session", "needs a port"),
        ({**WEB, "probe_session": {"login": PASSWORD}}, "probe_session.login", "not a dictionary"),
        ({**WEB, "probe_session": {"write": {"path": "/api/a"}}}, "probe_session.write.path", "lacks {name}"),
        ({**WEB, "probe_session": {"reads": ["/ready"]}}, "probe_session.reads[0]", "none of its routes"),
        ({**WEB, "probe_session": {"reads": ["/api/auth/me"]}}, "probe_session.reads[0]", "with passwords"),
    ],
)
def test_bad_input_is_refused(keys, variable, said):
    (problem,) = spec.parse("a", {**BASE, **keys})[1]
    assert problem.key == variable
    assert said in str(problem) and PASSWORD not in str(problem)


@pytest.mark.parametrize("keys", [API, WORKER])
def test_the_descriptor_is_valid(keys):
    assert descriptor.problems(tier.descriptor_of(parsed(keys), {})) == []


def test_a_gateway_refuses_what_only_the_edge_does():
    keys = "security_headers probe_session routes[0].passwords routes[3].exact routes[4].hidden routes[4].exact"
    assert [problem.key for problem in misfits.gateway_misfits(parsed(API))] == [*keys.split(), "routes[5].hidden"]


def test_an_application_on_kubernetes_keeps_its_alerts_and_dashboard():
    app = parsed({"hosts": None, "kubernetes": "c", "alerts": [RULE], "dashboard": DASHBOARD})
    cluster = {"name": "c", "gateway": None, "networks": []}
    found = tier.remote_source(app, "roles/app", GROUPS, {}, {}, cluster).descriptor
    assert ([rule["alert"] for rule in found["alerts"]], found["dashboard"]["title"]) == (["QueueLong"], "Mail")


def test_an_api_shares_its_host_name_with_a_frontend():
    found = catalog(api=API, frontend={"port": 80, "routes": ["/"]})
    site = routing.routing(found, DOMAIN, str, {})["sites"][""]
    assert [match for match, route in site.items() if route["login"]] == ["/api/auth/"]
    hidden = [match for match, route in site.items() if route["hidden"]]
    assert hidden == ["/api/internal/", "= /api/internal", "= /ready"]
    assert (site["= /health"]["tier"], site["/"]["tier"], "/health/" in site) == ("api", "frontend", False)
    assert (found["api"]["backend"]["headers"], found["api"]["backend"]["through"]) == ("api", "/health")


def test_routes_that_are_hidden_or_take_passwords_are_not_probed():
    assert [each["path"] for each in records.public_requests(parsed(WEB), DOMAIN)] == ["/api/", "/ws/", "/health"]


@pytest.mark.parametrize(
    ("name", "is_kept"),
    [
        *((name, True) for name in ("pipeline_runs_total", "applier_lag_changes", "uploads")),
        *((name, False) for name in ("process_open_fds", "python_info", "up", "probe_success", "member:up")),
    ],
)
def test_a_worker_cannot_replace_the_series_of_the_platform(name, is_kept):
    assert bool(re.fullmatch(catalog(mail=WORKER)["mail"]["collector"]["keep"], name)) is is_kept


def test_dashboards_come_from_applications_and_can_need_them():
    found = catalog(applier=WORKER)
    assert "tier-applier" not in dashboards.definitions(found, [])
    shown = dashboards.definitions(found, ["platform_service_metrics"])
    (panel,) = dashboards.dashboard_of("tier-applier", shown["tier-applier"])["panels"]
    assert panel["targets"][0]["legendFormat"] == "{{member}}"
    assert "applier_lag_changes" in [each["query"] for each in shown["tier-neo4j"]["panels"]]


@pytest.mark.parametrize(
    ("name", "session", "planned", "kinds"),
    [
        ("api", SESSION, {}, "api_read api_write websocket neo4j"),
        ("api", {"reads": ["/api/"]}, {}, "api_read"),
        ("api", SESSION, {"new": ["a1"], "members": ["a1"]}, ""),
        ("shop", SESSION, {}, "shop_read shop_write shop_websocket"),
        ("shop", {"write": SESSION["write"]}, {}, "shop_read shop_write"),
    ],
)
def test_kinds_follow_from_the_parts_of_a_session(name, session, planned, kinds):
    found = catalog(**{name: {**API, "probe_session": session}, "applier": {}})
    plan = probes.probe_plan(found, {}, {}, {name: planned}, {name: session})
    assert list(plan["session_kinds"]) == kinds.split()
    assert plan["rates"].keys() - {name, "mongodb", "redis", "s3"} == set(kinds.split())
    assert PASSWORD not in repr([found, plan])


@pytest.mark.parametrize(("starts_first", "limits"), [(True, {"failed": 0, "gap": 0}), (False, {})])
def test_a_session_depends_on_what_its_application_uses(starts_first, limits):
    found = catalog(shop={**API, "hosts": "other", "uses": ["mongodb"]}, shop_read={"port": 80, "routes": ["/"]})
    found["edge"]["hosts"].append("e2")
    plan = probes.probe_plan(found, {}, {}, {"shop": {"starts_first": starts_first}}, {"shop": SESSION})
    assert (plan["through"]["shop_read"], plan["limits"]["shop_read"]) == (["shop", "edge", "mongodb"], limits)
    assert "shop_read_http" in plan["http"]


def test_an_application_that_has_to_stay_stopped_is_not_asked():
    plan = probes.probe_plan(catalog(api=API, applier={}), {}, {}, {}, {"api": SESSION})
    assert set(watched_routes.extended(plan, {}, {}, ["api"])["rates"]) == {"mongodb", "redis", "s3"}


def variables_with(**apps):
    groups = {name: ["h1"] for name in ("all", "app", "edge", "mongodb", "neo4j", "prometheus")}
    entries = {name: {**BASE, **keys} for name, keys in apps.items()}
    own = {"groups": groups, "inventory_hostname": "h1", "platform_address": "127.0.0.1", "platform_apps": entries}
    own["mongodb_admin_password"] = "password of MongoDB"
    return {"of": (groups, {"h1": own}), "platform_app_secret": "a seed"}


def test_an_alert_reaches_the_rule_file_as_it_was_written():
    variables = variables_with(mail={**WEB, "alerts": [RULE]})
    text = render("prometheus", "etc/prometheus/platform/rules/tiers.yml", "files", **variables)
    (group,) = (each for each in yaml.safe_load(text)["groups"] if each["name"] == "mail")
    assert group["rules"][0]["alert"] == "ApplicationFailing"
    assert group["rules"][1:] == [{**RULE, "labels": {"severity": "warning", "tier": "mail"}}]


@pytest.mark.parametrize(("uses", "user"), [(["neo4j"], "api"), ([], "neo4j")])
def test_only_the_client_gets_the_password(uses, user):
    login = {**SESSION["login"], "json": {"password": trust_as_template("{{ vault_probe }}")}}
    variables = variables_with(api={**API, "uses": uses, "probe_session": {**SESSION, "login": login}}, applier={})
    names = "[__probe_plan, __probe_sessions, __probe_systems, lookup('novacorrente.platform._app', 'api')]"
    plan, sessions, systems, settings = evaluate("probe", "{{ " + names + " }}", vault_probe=PASSWORD, **variables)
    assert sessions["api"]["login"]["json"] == {"password": PASSWORD}
    assert user in systems["neo4j"]["username"] and "neo4j" in plan["session_kinds"]
    assert PASSWORD not in json.dumps([plan, settings])
