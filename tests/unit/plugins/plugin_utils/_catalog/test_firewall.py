# SPDX-License-Identifier: GPL-3.0-or-later
"""Who may connect to a host, by the descriptors."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import catalog, firewall
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import sources as catalog_sources

GROUPS = {"edge": ["e1", "e2"], "app": ["a1"], "web-shop": ["x1"], "mongodb": ["d1"], "registry": ["o1"], "prometheus": ["o1"], "spare": ["s1"]}
GROUPS["all"] = sorted({host for hosts in GROUPS.values() for host in hosts})
SHOP = {"group": "app", "uses": ["mongodb"], "ports": [{"port": port, "from": ["self", "edge"]} for port in (8101, 8102)]}
CATALOG = catalog.build([*catalog_sources.own_sources(), catalog.Source("web-shop", "app", "", SHOP)], GROUPS)


def network(installed=None):
    return firewall.Network(CATALOG, GROUPS, str, lambda host: (installed or {}).get(host, ()), ["198.51.100.0/24", "2001:db8::/32"])


def opened(host, variables=None, extra=(), installed=None):
    return {port: rule["sources"] for rule in firewall.host_rules(network(installed), host, variables or {}, extra) for port in rule["ports"]}


def test_an_application_is_opened_on_its_hosts_and_not_on_a_group_of_its_name():
    assert opened("a1") == {8101: ["a1", "e1", "e2"], 8102: ["a1", "e1", "e2"], 9110: ["o1"]}
    assert opened("x1") == {}
    assert [rule["name"] for rule in firewall.host_rules(network(), "a1", {})] == ["web_shop_1", "exporter_2"]


def test_clients_and_ipv4_operators_reach_a_tier():
    assert opened("d1")[27017] == ["198.51.100.0/24", "a1", "d1", "o1"]


def test_a_host_that_is_leaving_keeps_its_rule_and_its_access():
    installed = {"s1": ["mongodb"]}
    assert "s1" in opened("d1", installed=installed)[27017] and "d1" in opened("s1", installed=installed)[27017]
    assert 27017 not in opened("s1")


@pytest.mark.parametrize(("value", "port"), [("192.0.2.1:5443", 5443), (5001, 5001), ("registry.example.org", 5000), ("", 5000)])
def test_a_variable_replaces_a_port(value, port):
    assert opened("o1", {"platform_registry": value})[port] == ["198.51.100.0/24", "a1", "d1", "e1", "e2", "o1"], "hosts in no tier are not admitted"


@pytest.mark.parametrize(("tier", "hosts"), [("all", GROUPS["all"]), ("app", ["a1"]), ("web-shop", ["x1"]), ("nobody", [])])
def test_an_extra_rule_names_groups_first(tier, hosts):
    extra = [{"tier": tier, "ports": [1234], "from": ["spare"], "networks": ["10.0.0.0/8"]}]
    found = {host: opened(host, extra=extra).get(1234) for host in GROUPS["all"]}
    assert {host: sources for host, sources in found.items() if sources} == {host: ["10.0.0.0/8", "s1"] for host in hosts}


def test_only_the_edge_hosts_take_vrrp():
    assert [firewall.vrrp_peers(network(), host) for host in ("e1", "a1")] == [["e1", "e2"], []]
