# SPDX-License-Identifier: GPL-3.0-or-later
"""Which applications are updated at the same time, and which hosts a run of one of them needs."""

from __future__ import annotations

import pytest
from applications import BASE, surveyed

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Source, build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import members
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run, concerned
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps.steps import Migrate
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import turns


def rounds(apps, hosts="1", available_mib=4096, in_parallel=True):
    """Returns what happens, in its order. The tiers that share their time are joined by +. A migration has a !."""
    entries = {name: {**BASE, "port": 80, "routes": [f"/{name}"], **keys} for name, keys in apps.items()}
    catalog, problems = surveyed({"app": list(hosts), "edge": ["1"]}, platform_apps=entries)
    assert not problems
    catalog = {name: entry for name, entry in catalog.items() if name in apps}
    staged = {"state": "changed", "release": "new", "current": "old", "available_mib": available_mib}
    own = {f"app_{name}_release": {**staged, "starts_first": "strategy" not in keys} for name, keys in apps.items()}
    facts = dict.fromkeys(hosts, own)
    gates = {name: {"verdict": "pass", "margin": 1} for name in apps}
    run = Run(catalog, facts, Record({"plan": plan(catalog, members.collected(catalog, facts), gates, {}, {})}))
    found = []
    for together in turns.forward(run, in_parallel=in_parallel):
        if any(isinstance(step, Migrate) for step in together[0].steps):
            found.append(f"{together[0].tier}!")
        elif names := [each.tier for each in together if each.kind == "member"]:
            found.append("+".join(dict.fromkeys(names)))
    return " ".join(found)


@pytest.mark.parametrize(
    ("apps", "options", "expected"),
    [
        ({"a": {}, "b": {}}, {}, "a+b"),
        ({"a": {}, "b": {}}, {"hosts": "123"}, "a+b"),
        ({"a": {}, "b": {}}, {"in_parallel": False}, "a b"),
        ({"a": {"order": 1}, "b": {}}, {}, "b a"),
        ({"a": {}, "b": {"uses": ["a"]}}, {}, "a b"),
        ({name: {} for name in "abcdef"}, {}, "a+b+c+d e+f"),
        ({"a": {"before_deploy": "x"}, "b": {"before_deploy": "x", "after_deploy": "x"}}, {}, "a! b! a+b b!"),
        # Each needs 512 MiB, and some for its proxy.
        ({"a": {}, "b": {}, "c": {}}, {"available_mib": 1400}, "a+b c"),
        ({"a": {}, "b": {}}, {"available_mib": 100}, "a b"),
        ({"a": {"replicas": 4}, "b": {"replicas": 4}}, {}, "a b"),
        ({"a": {}, "b": {"strategy": "stop_first"}}, {"available_mib": 0}, "a+b"),
    ],
)
def test_independent_applications_share_their_time_as_far_as_the_memory_allows(apps, options, expected):
    assert rounds(apps, **options) == expected


@pytest.mark.parametrize("kind", ["data", "application"])
def test_other_tiers_that_run_are_updated_one_at_a_time(kind):
    sources = [Source(name, OWN, "", {"kind": kind, "order": 10, "calls": ["gate"]}, ("gate",), name) for name in "ab"]
    catalog = build(sources, {"a": ["1"], "b": ["2"]})
    staged = {"state": "changed", "release": "new", "current": "old", "available_mib": 4096}
    facts = {"1": {"a_release": staged}, "2": {"b_release": staged}}
    gates = {name: {"verdict": "pass", "margin": 1} for name in catalog}
    run = Run(catalog, facts, Record({"plan": plan(catalog, members.collected(catalog, facts), gates, {}, {})}))
    assert [len(together) for together in turns.forward(run)] == [1] * 4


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
