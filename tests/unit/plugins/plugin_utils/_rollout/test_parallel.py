# SPDX-License-Identifier: GPL-3.0-or-later
"""Which applications are updated at the same time, and which hosts a run of one of them needs."""

from __future__ import annotations

import pytest
from applications import surveyed

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Source, build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import members
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run, concerned
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import turns


def rounds(apps, in_parallel=True):
    """`apps` has hosts, descriptor and whether it starts first. Each member's turn as tier@host, those that share their time joined by +."""
    sources = [
        Source(name, "any.role", "", {"order": 50, "update": {"canary": True}, **keys}, ("gate",), name) for name, (_hosts, keys, _first) in apps.items()
    ]
    catalog = build(sources, {name: list(hosts) for name, (hosts, _keys, _first) in apps.items()})
    facts = {}
    for name, (hosts, _keys, first) in apps.items():
        for host in hosts:
            facts.setdefault(host, {})[f"{name}_release"] = {"state": "changed", "release": "new", "current": "old", "starts_first": first}
    planned = plan(catalog, members.collected(catalog, facts), {name: {"verdict": "pass", "margin": 1} for name in apps}, {}, {})
    run = Run(catalog, facts, Record({"plan": planned}))
    groups = turns.forward(run, in_parallel=in_parallel)
    return " ".join("+".join(f"{each.tier}@{each.hosts[0]}" for each in group) for group in groups if group[0].kind == "member")


@pytest.mark.parametrize(
    ("apps", "expected"),
    [
        ({"a": ("12", {}, True), "b": ("12", {}, True)}, "a@1 b@2 a@2+b@1"),
        ({"a": ("123", {}, True), "b": ("123", {}, True), "c": ("123", {}, True)}, "a@1 b@2 c@3 a@2+b@3+c@1 a@3+b@1+c@2"),
        ({"a": ("12", {}, True), "b": ("12", {}, True), "c": ("12", {}, True)}, "a@1 b@2 c@1 a@2+b@1 c@2"),
        ({"a": ("1", {}, True), "b": ("2", {}, True)}, "a@1+b@2"),
        ({"a": ("1", {}, True), "b": ("1", {}, True)}, "a@1 b@1"),
        ({"a": ("12", {"order": 51}, True), "b": ("12", {}, True)}, "b@1 b@2 a@1 a@2"),
        ({"a": ("1", {}, True), "b": ("2", {"uses": ["a"]}, True)}, "a@1 b@2"),
        ({"a": ("12", {}, False), "b": ("34", {}, False)}, "a@1 a@2 b@3 b@4"),
    ],
)
def test_independent_members_that_start_first_share_their_time(apps, expected):
    assert rounds(apps) == expected


def starts(tiers, in_parallel=True):
    """The rounds in which new tiers start on one host. `tiers` has each one's role and descriptor."""
    sources = []
    for name, (role, keys) in tiers.items():
        sources.append(Source(name, role, "", {"calls": ["gate"], **keys}, ("gate",), name))
    catalog = build(sources, {name: ["1"] for name in tiers})
    facts = {"1": {f"{name}_release": {"state": "new", "release": "new"} for name in tiers}}
    planned = plan(catalog, members.collected(catalog, facts), {}, {}, {})
    groups = turns.forward(Run(catalog, facts, Record({"plan": planned})), in_parallel=in_parallel)
    started = [[each.tier for each in group if each.kind == "start"] for group in groups]
    return " ".join("+".join(names) for names in started if names)


OWN, FOREIGN = "novacorrente.platform.any", "any.role"
APP, EDGE = {"kind": "application", "order": 50}, {"kind": "edge", "order": 60}


@pytest.mark.parametrize(
    ("tiers", "expected"),
    [
        ({"a": (OWN, {"order": 10}), "b": (OWN, {"order": 20}), "c": (OWN, APP)}, "a+b c"),
        ({"a": (OWN, {"order": 10}), "b": (OWN, {"order": 20, "uses": ["a"]})}, "a b"),
        ({"a": (OWN, {"order": 10}), "b": (FOREIGN, {"order": 20})}, "a b"),
        ({"a": (OWN, {"order": 10}), "b": (OWN, {"order": 20, "calls": []})}, "a b"),
        ({"a": (OWN, APP), "b": (OWN, {**APP, "order": 51}), "e": (OWN, EDGE)}, "a b+e"),
        ({"a": (OWN, {"order": 10}), "e": (OWN, EDGE)}, "a e"),
    ],
)
def test_new_tiers_that_do_not_depend_on_each_other_start_together(tiers, expected):
    assert starts(tiers) == expected
    assert starts(tiers, in_parallel=False) == expected.replace("+", " ")


def test_it_can_be_turned_off():
    assert rounds({"a": ("1", {}, True), "b": ("2", {}, True)}, in_parallel=False) == "a@1 b@2"


@pytest.mark.parametrize(("tier", "hosts"), [("api", "ea"), ("worker", "w"), ("redis", "eawro"), ("", "eawro"), ("unknown", "eawro")])
def test_a_run_of_one_application_needs_its_hosts_and_the_edge(tier, hosts):
    groups = {"all": list("eawrox"), "edge": ["e"], "api": ["a"], "worker": ["w"], "redis": ["r"], "ops": ["o"]}
    assert "".join(concerned(surveyed(groups)[0], groups, tier)) == hosts


@pytest.mark.parametrize("in_parallel", [True, False])
@pytest.mark.parametrize(
    ("old_images", "part_of", "expected"),
    [
        (["store:1", "api:1"], "store", "part store api"),
        (["store:0"], "store", "store api part"),
        (["store:1", "api:1"], "", "store api part"),
    ],
)
def test_a_part_starts_before_its_service_drops_it(old_images, part_of, expected, in_parallel):
    tiers = {"store": {"order": 10}, "api": APP, "part": {**APP, "part_of": part_of, "uses": ["store"]}}
    sources = [Source(name, FOREIGN, "", keys, ("gate",), name) for name, keys in tiers.items()]
    catalog = build(sources, {name: ["1"] for name in tiers})
    changed = {"state": "changed", "release": "new", "current": "old"}
    store = {**changed, "release_images": {"old": old_images, "new": ["store:1"]}}
    facts = {"1": {"store_release": store, "api_release": changed, "part_release": {"state": "new", "release": "new"}}}
    gates = {name: {"verdict": "pass", "margin": 1} for name in tiers}
    planned = plan(catalog, members.collected(catalog, facts), gates, {}, {})
    groups = turns.forward(Run(catalog, facts, Record({"plan": planned})), in_parallel=in_parallel)
    assert " ".join(each.tier for group in groups for each in group if each.kind in ("start", "member")) == expected
