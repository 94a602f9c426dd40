# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificates of a host, by the descriptors and the inventory's own table."""

from __future__ import annotations

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import catalog, certificates, sources

GROUPS = {"all": ["e1", "a1", "x1"], "edge": ["e1"], "app": ["a1"], "web-shop": ["x1"], "mail": ["x1"]}
SHOP = {"group": "app", "certificate": {}, "ports": [{"port": 8101, "tls": True}], "routes": [{"path": "/", "host": "shop.example.org"}, {"path": "/a"}]}


def leaves(host, groups=GROUPS, **given):
    tiers = catalog.build([*sources.own_sources(), catalog.Source("web-shop", "app", "", SHOP)], groups)
    table = certificates.certificate_table(tiers, "example.org", "192.0.2.10", {})
    return certificates.host_leaves(tiers, {**table, **given}, groups, host, "192.0.2.1", "example.org")


def test_an_application_has_a_certificate_on_its_hosts_only():
    names = ["a1", "web-shop.example.org", "localhost"]
    renewal = {"may_wait": False, "reserve": True, "restart": False}
    assert leaves("a1") == {"web-shop": {"names": names, "addresses": ["192.0.2.1", "127.0.0.1"], "usages": ["serverAuth"], "ports": [8101], **renewal}}
    assert leaves("x1") == {}


def test_the_edge_names_the_hosts_of_routes_also_where_the_inventory_replaces_its_entry():
    assert leaves("e1")["edge"]["names"][3:] == ["example.org", "shop.example.org"]
    assert "192.0.2.10" in leaves("e1")["edge"]["addresses"]
    assert leaves("e1", edge={"names": ["old.example.org"]})["edge"]["names"][3:] == ["old.example.org", "shop.example.org"]


def test_a_group_that_is_no_tier_can_get_one():
    assert leaves("x1", mail={"usages": ["clientAuth"]})["mail"]["usages"] == ["clientAuth"]


def test_only_the_certificate_of_an_agent_may_wait():
    found = leaves("a1", {**GROUPS, "prometheus": ["x1"]})
    assert {name: leaf["may_wait"] for name, leaf in found.items()} == {"web-shop": False, "exporter": True}
