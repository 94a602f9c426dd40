# SPDX-License-Identifier: GPL-3.0-or-later
"""Which tiers an inventory has, and what is said about a role that is no tier."""

from __future__ import annotations

import pytest
import role_tiers
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import catalog, descriptor, sources

TASKS = {"tasks/main.yml": [], "tasks/gate.yml": []}


@pytest.mark.parametrize("source", sources.own_sources(), ids=lambda source: source.name)
def test_the_descriptors_of_the_collection_are_valid(source):
    assert descriptor.problems(source.descriptor) == []


def test_tiers_with_hosts_are_listed_in_the_order_of_a_rollout():
    found = catalog.build(role_tiers.SOURCES, {"api": ["a"], "edge": ["e"], "redis": ["r1", "r2"], "mongodb": [], "registry": ["o"]})
    assert list(found) == ["registry", "redis", "edge", "api"]
    assert list(catalog.rolled(found)) == ["redis", "edge", "api"]
    assert list(catalog.on_host(found, "r2")) == ["redis"]
    assert (found["redis"]["clients"], found["redis"]["role"], found["redis"]["prefix"]) == (["api"], "novacorrente.platform.redis", "redis")
    assert {"gate", "drain"} <= set(found["redis"]["hooks"])


def test_a_role_from_outside_is_a_tier(tmp_path):
    write_files(tmp_path, {**TASKS, "meta/tier.yml": {"group": "caches", "ports": [{"port": 11211, "from": ["clients"]}]}})
    (entry,) = catalog.build(sources.extra_sources({"memcached": str(tmp_path)}), {"caches": ["c1"]}).values()
    assert (entry["name"], entry["hosts"], entry["role"], entry["hooks"]) == ("memcached", ["c1"], str(tmp_path), ["gate", "main"])
    assert (entry["ports"][0]["to"], entry["certificate"], entry["update"]["canary"]) == ("", None, False)


@pytest.mark.parametrize(
    ("name", "files", "said"),
    [
        ("redis", {**TASKS, "meta/tier.yml": {}}, "cannot name a tier"),
        ("my-tier", {**TASKS, "meta/tier.yml": {}}, "cannot name a tier"),
        ("mine", {}, "no role that can be found"),
        ("mine", TASKS, "cannot be read"),
        ("mine", {**TASKS, "meta/tier.yml": "ports: ["}, "cannot be read"),
        ("mine", {**TASKS, "meta/tier.yml": {"prots": []}}, "prots"),
        ("mine", {**TASKS, "meta/tier.yml": {"ports": [{"from": ["any"]}]}}, "missing required arguments: port"),
        ("mine", {"tasks/main.yml": [], "meta/tier.yml": {}}, "no tasks/gate.yml"),
    ],
)
def test_a_role_that_is_no_tier_is_refused(tmp_path, name, files, said):
    write_files(tmp_path / "role", files)
    with pytest.raises(Problem, match=said) as raised:
        sources.extra_sources({name: str(tmp_path / "role")})
    assert raised.value.variable == f"platform_extra_tiers.{name}"


EXAMPLE = {"api": ["a"], "mongodb": ["m"], "neo4j": ["n1", "n2"]}


@pytest.mark.parametrize(
    ("groups", "values", "hosts"),
    [
        (EXAMPLE, {}, ["n1", "n2"]),
        (EXAMPLE, {"n1": False}, ["n2"]),
        (EXAMPLE, {"n1": False, "n2": False}, None),
        ({**EXAMPLE, "api": []}, {}, None),
        ({**EXAMPLE, "mongodb": []}, {}, None),
        ({**EXAMPLE, "api": []}, {"n2": True}, ["n2"]),
        ({**EXAMPLE, "neo4j": []}, {"n1": True}, None),
    ],
)
def test_a_variable_and_other_tiers_decide_where_a_tier_runs(groups, values, hosts):
    found = catalog.build(sources.own_sources(), groups, lambda host, variable: {"neo4j_applier": values}.get(variable, {}).get(host))
    assert found.get("applier", {}).get("hosts") == hosts


def test_a_tier_that_replaces_the_example_has_no_applier():
    assert "applier" not in catalog.build([*sources.own_sources(), catalog.Source("api", "other", "/other", {})], EXAMPLE)
