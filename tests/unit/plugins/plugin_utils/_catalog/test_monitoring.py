# SPDX-License-Identifier: GPL-3.0-or-later
"""What Prometheus scrapes and checks of an application and of a tier from outside."""

from __future__ import annotations

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import catalog, monitoring, sources

WEB = {
    "update": {"slots": {"a": 8101, "b": 8102}},
    "ports": [{"port": port, "tls": True, "monitored": True} for port in (8101, 8102)],
    "certificate": {},
    "backend": {"health": "/ready"},
}


def watched(name, descriptor):
    tiers = catalog.build([*sources.own_sources(), catalog.Source(name, "role", "", {**descriptor, "group": "some"})], {"some": ["h1"]})
    return monitoring.monitoring(tiers, ["h1"], {"h1": "192.0.2.1"}.__getitem__, {})


def test_both_slots_of_an_application_are_asked_for_their_health():
    found = watched("shop", WEB)
    assert [(*check["targets"], check["labels"]["slot"], check["labels"]["__param_module"]) for check in found["checks"]] == [
        ("https://192.0.2.1:8101/ready", "a", "health"),
        ("https://192.0.2.1:8102/ready", "b", "health"),
    ]
    assert found["jobs"] == []


def test_an_application_with_metrics_is_scraped_under_a_name_that_is_free():
    (job,) = watched("hosts", {**WEB, "metrics": {"path": "/m"}})["jobs"]
    assert (job["name"], job["path"], job["trust"]) == ("tier_hosts", "/m", "member")
    assert [(*target["targets"], target["labels"]["instance"]) for target in job["targets"]] == [("192.0.2.1:8101", "h1-a"), ("192.0.2.1:8102", "h1-b")]


def test_a_tier_without_a_certificate_is_reached_without_tls():
    rule = {"alert": "CacheFull", "expr": "cache_free == 0"}
    found = watched("cache", {"ports": [{"port": 11211, "monitored": True}], "metrics": {"port": 9150}, "alerts": [rule]})
    assert [(*check["targets"], check["labels"]["__param_module"]) for check in found["checks"]] == [("192.0.2.1:11211", "plain")]
    assert [(job["trust"], job["targets"][0]["targets"]) for job in found["jobs"]] == [("plain", ["192.0.2.1:9150"])]
    assert [(group["name"], group["rules"]) for group in found["rule_groups"]] == [("cache", [rule])]
    assert found["scraped_only"] == []


def test_further_ports_are_told_apart_by_a_label():
    (job,) = watched("cache", {"metrics": {"port": 9150, "further_ports": [9151]}})["jobs"]
    assert [(*target["targets"], target["labels"].get("port")) for target in job["targets"]] == [("192.0.2.1:9150", None), ("192.0.2.1:9151", "9151")]


def test_only_marked_ports_count_as_on_demand():
    ports = [{"port": 11211}, {"port": 9150, "on_demand": True}]
    assert watched("cache", {"ports": ports})["on_demand"] == ["192.0.2.1:9150"]
