# SPDX-License-Identifier: GPL-3.0-or-later
"""Ports and memory of a host."""

from __future__ import annotations

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import PROXY_MEMORY_MIB
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Source
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.resources import memory_of, ports_of
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import judge, platform, shrink, table


def test_two_tiers_want_one_port() -> None:
    hosts, groups = platform(data2={"platform_registry": "192.0.2.20:9000"})
    groups["registry"] = ["data2"]
    findings = judge(hosts, groups)
    assert set(findings.codes()) == {"PORT_CONFLICT"}, report(findings.sorted())


def test_minio_shares_a_host_with_the_virtual_address() -> None:
    findings = shrink(edge=["edge1", "data2"])
    assert not findings.codes(), report(findings.sorted())


def test_each_host_has_an_exporter_where_there_is_a_prometheus() -> None:
    groups = {"worker": ["app1"], "prometheus": ["ops1"]}
    assert [port["port"] for port in ports_of("app1", {}, table(groups))] == [9110]
    assert ports_of("app1", {}, table({"worker": ["app1"]})) == []


def test_memory_of_a_host() -> None:
    values = {
        "redis_cache_memory_limit": "384m",
        "redis_cache_maxmemory": "256mb",
        "neo4j_memory_mib": "x",
        "edge_nginx_memory_mib": "1g",
    }
    assert memory_of(values, table(dict.fromkeys(["redis", "api", "neo4j", "registry"], ["app1"]))) == {
        "redis_cache_memory_limit": 384,
        "api": 1024 + PROXY_MEMORY_MIB,
    }


def test_ports_and_memory_of_an_application_count():
    shop = Source("shop", "app", "", {"group": "app", "memory_mib": 600, "ports": [{"port": 8001}]})
    hosts, groups = platform()
    assert judge(hosts, {**groups, "app": ["data1"]}, shop).codes() == []
    assert judge(hosts, {**groups, "app": ["app1"]}, shop).codes() == ["PORT_CONFLICT"]
    assert memory_of({}, table({"app": ["app1"]}, shop)) == {"shop": 600}
