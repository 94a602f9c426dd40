# SPDX-License-Identifier: GPL-3.0-or-later
"""From one host to three: which groups grow, which applications stay, and in which order members restart."""

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import ownership, records, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import APP_ROLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import growth
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import model
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import members
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import turns

ONE = {name: ["a"] for name in ("all", "app", "edge", "postgresql", "minio", "backup", "registry")}
THREE = {**ONE, **dict.fromkeys(("all", "app", "postgresql"), ["a", "b", "c"])}
WEB = {"image": "r/shop:1", "hosts": "app", "port": 80, "routes": ["/"], "uses": ["postgresql"]}
FILES = {**WEB, "volumes": {"files": "/f"}}
APART = {**WEB, "volumes": {"files": {"path": "/f", "per_host": True}}}
BORROWER = {"image": "r/shop:1", "hosts": "app", "volumes": {"files": {"path": "/f", "from": "web"}}}


def catalog_of(apps, groups):
    catalog, problems = with_applications(own_sources(), apps, APP_ROLE, groups, {}, "")
    assert problems == []
    return catalog


def wanted(apps, groups=ONE, declared=()):
    catalog, parsed = catalog_of(apps, groups), {name: spec.parse(name, entry)[0] for name, entry in apps.items()}
    return {name: records.wanted_of(parsed[name], catalog, bool, declared, "shop.example") for name in apps}


def planned(apps, declared=()):
    running, inventory = wanted(apps, declared=declared), wanted(apps, declared=None)
    causes = {name: growth.why_it_stays(spec.parse(name, apps[name])[0], running[name], inventory) for name in apps}
    staying = {name: causes[name] for name in apps if causes[name]}
    return growth.plan("a", ["b", "c"], ONE, catalog_of(apps, ONE), staying)


@pytest.mark.parametrize(
    ("apps", "declared", "staying", "pinned"),
    [
        ({"web": WEB}, (), [], []),
        ({"web": WEB}, ["/data"], ["web"], []),
        ({"web": FILES, "worker": BORROWER}, (), ["web", "worker"], []),
        ({"web": APART, "worker": BORROWER}, (), [], []),
        ({"web": FILES, "blog": {**WEB, "routes": ["/blog/"]}}, (), ["web"], ["web"]),
    ],
)
def test_an_application_with_a_volume_stays_unless_it_is_told_otherwise(apps, declared, staying, pinned):
    found = planned(apps, declared)
    assert (list(found.staying), found.pinned, "app" in found.joins) == (staying, pinned, len(apps) > len(staying))


def test_clusters_grow_and_services_get_a_standby():
    both = ["b", "c"]
    expected = {"edge": both, "postgresql": both, "app": both, "backup": ["b"], "registry": ["c"]}
    assert planned({"web": WEB}).joins == expected
    assert "minio" not in planned({"web": {**WEB, "hosts": "minio"}}).joins
    assert growth.free_names(["node1", "node3"], 2) == ["node2", "node4"]


@pytest.mark.parametrize(
    ("entry", "hosts", "is_refused"),
    [(FILES, "a", True), (APART, "a", False), (WEB, "a", False), (FILES, "ab", False)],
)
def test_an_edit_that_spreads_a_volume_is_refused(entry, hosts, is_refused):
    running = {host: wanted({"web": entry}) if host in hosts else {} for host in "abc"}
    found = [problem.problem for problem, _host in ownership.problems(running, wanted({"web": entry}, THREE), ())]
    assert found == ["would start on b, c without the volume web/files on a"] * is_refused


@pytest.mark.parametrize(("old", "is_late"), [("a", True), ("ab", False)])
def test_the_only_member_of_a_service_restarts_after_its_clients_know_the_new_ones(old, is_late):
    catalog = {name: catalog_of({"web": WEB}, THREE)[name] for name in ("postgresql", "web")}
    changed, new = {"state": "changed", "release": "2", "current": "1"}, {"state": "new", "release": "2", "current": ""}
    names = [f"{entry['prefix']}_release" for entry in catalog.values()]
    facts = {host: dict.fromkeys(names, changed if host in old else new) for host in "abc"}
    gates = dict.fromkeys(catalog, {"verdict": "pass", "margin": 1})
    run = Run(catalog, facts, Record({"plan": plan(catalog, members.collected(catalog, facts), gates, {}, {})}))
    taken = [(turn.kind, turn.tier) for together in turns.forward(run) for turn in together]
    assert taken[0] == (model.START, "postgresql") and taken.count((model.CLUSTER, "postgresql")) == 1
    assert (taken.index((model.MEMBER, "postgresql")) > taken.index((model.CLUSTER, "web"))) == is_late
