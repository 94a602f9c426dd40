# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts' list of clusters, and what a run finds in one that has left the inventory."""

import pytest
from applications import surveyed
from kubernetes_store import CLUSTER, Stored, wanted

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import UNREACHABLE, ClusterError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import known_clusters, target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes import former
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.releases import Member

ENTRY = {"context": "eu", "namespace": "shop", "networks": ["192.0.2.1"]}
SHOP, BLOG = ({"prod": {"entry": ENTRY, "uses": {name: ["redis"]}}} for name in ("shop", "blog"))
BOTH = {"prod": {"entry": ENTRY, "uses": {"shop": ["redis"], "blog": ["redis"]}}}


def test_the_list_has_the_clusters_with_applications_and_leads_to_them_again():
    given = {"prod": {"context": "eu", "namespace": "shop", "addresses": ["192.0.2.1"]}, "idle": {}}
    apps = {"shop": {"image": "r/shop:1", "kubernetes": "prod", "uses": ["redis"]}}
    catalog = surveyed({"redis": ["d"]}, platform_apps=apps, platform_kubernetes=given)[0]
    clusters = {name: target.cluster_of(name, entry, "platform") for name, entry in given.items()}
    assert known_clusters.wanted(clusters, catalog) == SHOP
    assert known_clusters.former(SHOP, clusters, "platform") == {}
    again = known_clusters.former(SHOP, {}, "platform")["prod"]
    assert again == {**clusters["prod"], "addresses": [], "uses": {"shop": ["redis"]}}


@pytest.mark.parametrize(
    ("lists", "final", "at_first", "at_the_end"),
    [
        ({"a": {}, "b": {}}, {}, {}, {}),
        ({"a": {}, "b": {}}, SHOP, {"a": SHOP, "b": SHOP}, {}),
        ({"a": SHOP, "b": SHOP}, SHOP, {}, {}),
        ({"a": SHOP, "b": SHOP}, {}, {}, {"a": {}, "b": {}}),
        ({"a": SHOP, "b": {}}, {}, {"b": SHOP}, {"a": {}, "b": {}}),
        ({"a": SHOP}, BLOG, {"a": BOTH}, {"a": BLOG}),
    ],
)
def test_the_list_grows_before_a_rollout_and_shrinks_after_it(lists, final, at_first, at_the_end):
    assert [known_clusters.to_write(lists, final, has_ended) for has_ended in (False, True)] == [at_first, at_the_end]


class Lost(Stored):
    def get(self, kind, name):
        raise ClusterError(UNREACHABLE, "no route")


def cluster_with_shop(uid):
    api, release = Stored(), wanted()
    Member(api, CLUSTER, "my_shop").activate(release.id, release)
    api.objects["Namespace", "platform"]["metadata"]["uid"] = uid
    return api


@pytest.mark.parametrize(("present", "left"), [([], ["my_shop"]), (["other"], ["my_shop"]), (["other", "renamed"], [])])
def test_a_cluster_that_has_only_another_name_keeps_its_applications(present, left):
    apis = {"prod": cluster_with_shop("1"), "renamed": cluster_with_shop("1"), "other": cluster_with_shop("2")}
    states = former.states_in(CLUSTER, [{"name": name} for name in present], lambda cluster: apis[cluster["name"]])
    assert list(states) == left and not any("warning" in state for state in states.values())


def test_a_lost_cluster_keeps_its_firewall_rules_during_the_run_and_gets_a_warning():
    (state,) = former.states_in({**CLUSTER, "uses": {"shop": ["redis"]}}, [], lambda _cluster: Lost()).values()
    assert state["uses"] == ["redis"] and "shop is not removed from the cluster prod" in state["warning"]
