# SPDX-License-Identifier: GPL-3.0-or-later
"""An application on Kubernetes as a tier: its keys, and what the edge, the firewall, monitoring and a rollout make of it."""

from __future__ import annotations

import types

import pytest
from applications import BASE, DOMAIN, GROUPS

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import leftovers, spec, target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import certificates, firewall, monitoring, routing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import release, turns

NODES = ["192.0.2.1", "192.0.2.2"]
WEB = {"port": 8000, "routes": ["/"], "uses": {"redis": {}}}
HOSTS = {**GROUPS, "ops": ["a1"], "all": ["e1", "a1", "a2", "o1", "d1", "d2"]}


def survey(keys, cluster=None, **others):
    given = {"shop": {"image": BASE["image"], "kubernetes": "prod", **keys}, **others}
    clusters = {"prod": target.cluster_of("prod", {"addresses": NODES} if cluster is None else cluster, "My Platform")}
    catalog, problems = with_applications(own_sources(), given, "roles/app", HOSTS, {}, DOMAIN, clusters=clusters)
    return catalog, {problem.variable for problem in [*problems, *spec.parse("shop", given["shop"])[1]]}


def sources(catalog, host, port):
    network = firewall.Network(catalog, HOSTS, str, lambda _host: ())
    return {source for rule in firewall.host_rules(network, host, {}) if port in rule["ports"] for source in rule["sources"]}


def test_defaults():
    app, problems = spec.parse("shop", {"image": "shop", "kubernetes": "prod"})
    own = app["kubernetes"]
    assert (problems, app["replicas"], app["memory_mib"], app["cpus"], own["request_memory_mib"], own["request_cpus"]) == ([], 3, 2048, 2.0, 512, 0.5)
    assert spec.parse("shop", {"image": "shop", "kubernetes": "prod", "memory_mib": 64})[0]["kubernetes"]["request_memory_mib"] == 64
    assert target.cluster_of("prod", None, "My Platform")["namespace"] == "my-platform"


@pytest.mark.parametrize(
    ("keys", "key"),
    [
        ({"hosts": "app"}, "hosts"),
        ({"kubernetes": "pord"}, "kubernetes"),
        ({"kubernetes": {"cluster": "prod", "autoscal": {}}}, "kubernetes.autoscal"),
        ({"kubernetes": {"cluster": "prod", "autoscale": {"min": 2}}}, "kubernetes.autoscale.max"),
        ({"kubernetes": {"cluster": "prod", "autoscale": {"min": 3, "max": 2}}}, "kubernetes.autoscale.min"),
        ({"kubernetes": {"cluster": "prod", "request_cpus": 3}}, "kubernetes.request_cpus"),
        ({"kubernetes": {"cluster": "prod", "address": "192.0.2.9"}}, "kubernetes.address"),
        ({"kubernetes": {"cluster": "prod", "service": "LoadBalancer", "address": "192.0.2.999"}}, "kubernetes.address"),
        ({"kubernetes": {"cluster": "prod", "service": "LoadBalancer", "address": "a b"}}, "kubernetes.address"),
        ({"kubernetes": {"cluster": "prod", "internal": False}}, "kubernetes.internal"),
        ({"kubernetes": {"cluster": "prod", "source_ranges": ["10.0.0.0/8"]}}, "kubernetes.source_ranges"),
        ({"kubernetes": {"cluster": "prod", "annotations": {"a b": "c"}}}, "kubernetes.annotations"),
        ({"kubernetes": {"cluster": "prod", "autoscale": {"max": 2, "queue": {"per_replica": 1}}}}, "kubernetes.autoscale.queue"),
        ({"kubernetes": {"cluster": "prod", "autoscale": {"max": 2, "queue": {"name": "jobs"}}}}, "kubernetes.autoscale.queue.name"),
        ({"volumes": {"data": "/data"}}, "volumes"),
        ({"kubernetes": {"cluster": "prod", "health": "/health"}}, "kubernetes.health"),
        ({"files": {"/a": "a" * 2**19}, "secret_files": {"b": "é" * 2**18 + "b"}}, "files"),
        ({"drain_first": True}, "drain_first"),
        ({"user": "root"}, "user"),
        ({"capabilities": ["NET_RAW"]}, "capabilities"),
        ({"port": 8443}, "port"),
        ({"port": 9000, "uses": ["s3"]}, "port"),
        ({"schedule": "0 0 */2 * 1"}, "schedule"),
    ],
)
def test_a_wrong_key_is_named(keys, key):
    assert survey(keys)[1] == {f"platform_apps.shop.{key}"}


def test_what_a_cluster_lacks_is_named():
    assert survey(WEB, {})[1] == {"platform_kubernetes.prod.addresses", "platform_kubernetes.prod.networks"}
    with pytest.raises(Problem) as refused:
        target.cluster_of("prod", {"networks": ["nodes.example.org"]}, "platform")
    assert refused.value.variable == ".networks[0]"


def test_two_applications_cannot_share_a_node_port():
    own = {"port": 80, "kubernetes": {"cluster": "prod", "node_port": 30080}}
    assert survey(own, blog={"image": "blog", **own})[1] == {"platform_apps.blog.kubernetes.node_port"}


@pytest.mark.parametrize(
    ("given", "written"), [("@daily", "0 0 * * *"), ("*/20 2 * * 7", "0,20,40 2 * * 0"), ("0 0 1 jan mon", "0 0 1 1 1"), ("0 0 1-31 * mon", "0 0 * * *")]
)
def test_schedules(given, written):
    assert target.schedule_of(given) == written


def test_the_edge_and_prometheus_reach_the_nodes():
    catalog, problems = survey({**WEB, "kubernetes": {"cluster": "prod", "node_port": 30080}})
    backend = next(each for each in routing.routing(catalog, DOMAIN, str, {})["backends"] if each["name"] == "app_shop")
    assert (problems, [(server["address"], server["host"]) for server in backend["servers"]]) == (set(), [(f"{node}:30080", "a1") for node in NODES])
    assert [check["targets"] for check in monitoring.checks_of(catalog["shop"], str, {})] == [[f"https://{node}:30080/.platform/ready"] for node in NODES]
    assert certificates.certificate_table(catalog, DOMAIN, "", {})["shop"]["addresses"] == NODES


def test_the_edge_and_prometheus_look_up_a_load_balancer_s_host_name():
    name = "shop-1f.elb.example.org"
    catalog, problems = survey({**WEB, "kubernetes": {"cluster": "prod", "service": "LoadBalancer", "address": name}})
    assert problems == set()
    (server,) = routing.backend_of(catalog["shop"], str, {})["servers"]
    assert (server["address"], server["resolved"]) == (f"{name}:443", True)
    assert monitoring.checks_of(catalog["shop"], str, {})[0]["targets"] == [f"https://{name}:443/.platform/ready"]
    assert certificates.certificate_table(catalog, DOMAIN, "", {})["shop"]["names"] == [name]


def test_with_a_gateway_the_edge_has_no_route():
    catalog, problems = survey(WEB, {"gateway": {"name": "public"}, "networks": ["10.0.0.0/8"]})
    assert (problems, catalog["shop"]["routes"], catalog["shop"]["backend"]) == (set(), [], None)


def test_the_firewall_opens_only_what_it_uses():
    catalog = survey(WEB)[0]
    assert sources(catalog, "d1", 6380) >= set(NODES) and not sources(catalog, "d1", 27017) & set(NODES)


def test_an_application_that_moves_keeps_its_rules_in_the_old_place():
    catalog = survey(WEB)[0]
    facts = {"a1": {"apps": {"shop": {"ports": [{"port": 15000, "from": ["edge"]}], "uses": ["mongodb"]}}}}
    assert leftovers.leftovers(catalog, facts) == {"a1": {"members": ["shop"], "jobs": []}}
    assert sources(leftovers.with_leftovers(catalog, facts), "a1", 15000) == {"e1"}
    left = [{"name": "shop", "cluster": "old", "uses": ["mongodb"], "networks": ["10.0.0.0/8"]}]
    assert "10.0.0.0/8" in sources(leftovers.with_leftovers(catalog, {}, left), "d1", 27017)


def test_its_steps_are_hooks_of_its_role():
    entry, staged = survey(WEB)[0]["shop"], {"state": "changed", "starts_first": True}
    assert [step.hook for step in release.member_steps(entry, staged, release.FORWARD)] == ["", "switch", "gate", "retire"]
    assert [getattr(step, "state", "") for step in release.member_steps(entry, staged, release.REVERT)] == ["", "reverted", ""]


def test_a_smoke_test_follows_the_gate():
    entry, staged = survey({"smoke_test": "check"})[0]["shop"], {"state": "changed", "starts_first": True}
    hooks = [step.hook for step in release.member_steps(entry, staged, release.FORWARD)]
    assert hooks == ["", "switch", "gate", "smoke_test", "retire"]


@pytest.mark.parametrize(
    ("back_to", "phase", "keys"),
    [
        ("", "expand", ["before_deploy"]),
        ("", "migrate", ["after_deploy"]),
        ("", "plan", []),
        ("set1", "expand", []),
        ("set1", "migrate", []),
        ("set1", "plan", ["before_rollback"]),
    ],
)
def test_a_migration_is_a_hook_of_its_role(back_to, phase, keys):
    entry = survey(dict.fromkeys(["before_deploy", "after_deploy", "before_rollback"], "migrate"))[0]["shop"]
    run = types.SimpleNamespace(back_to=back_to, record=types.SimpleNamespace(scope=[]))
    assert [(step.key, step.hook) for step in turns.migration(run, entry, phase)] == [(key, "migrate") for key in keys]


@pytest.mark.parametrize(
    ("cluster", "wrong"),
    [
        (None, set()),
        ({"networks": ["10.0.0.0/8"]}, {"platform_kubernetes.prod.addresses"}),
        ({"gateway": {"name": "public"}}, {"platform_apps.blog.uses.shop"}),
    ],
)
def test_a_caller_needs_a_way_to_the_proxy_in_its_pods(cluster, wrong):
    assert survey({"port": 8000}, cluster, blog={**BASE, "uses": ["shop"]})[1] == wrong


def test_its_callers_reach_the_old_place_while_it_moves():
    catalog = survey({"port": 8000}, blog={**BASE, "hosts": "other", "uses": ["shop"]})[0]
    facts = {"a1": {"apps": {"shop": {"ports": [{"port": 15000, "from": ["clients"]}], "uses": []}}}}
    assert sources(leftovers.with_leftovers(catalog, facts), "a1", 15000) == {"o1"}
