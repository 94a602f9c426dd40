# SPDX-License-Identifier: GPL-3.0-or-later
"""Which plans the rollout of an update refuses."""

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import updating
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run

IMAGES = {"web": ["haproxy"], "blog": ["haproxy"], "edge": ["haproxy", "nginx|frontend"], "redis": ["redis"]}
WEB = {"name": "web", "apps": ["web"], "followers": [], "image": "shop@new", "replaces": ["old"]}
REDIS = {**WEB, "name": "redis", "apps": []}
HAPROXY = {**REDIS, "name": "haproxy"}


def refusals(changes, update, accepted=()):
    """``changes`` has the digests of each tier before and after, or `reload`. The edge has one member."""
    catalog, facts, tiers = {}, {}, {}
    for tier, change in changes.items():
        kind = "application" if tier in ("web", "blog") else "data"
        catalog[tier] = {"name": tier, "prefix": tier, "kind": kind, "images": IMAGES[tier]}
        old, _arrow, new = change.partition("->")
        images = {"1": [f"image@{each}" for each in old.split()], "2": [f"image@{each}" for each in new.split()]}
        facts[f"{tier}_release"] = {"current": "1", "release": "2", "release_images": images}
        members = {"a": {"state": "changed" if new else "reload"}}
        tiers[tier] = {"new": [], "roll": ["a"], "members": members, "unavailable": tier == "edge" and bool(new)}
    return updating.refusals(Run(catalog, {"a": facts}, Record()), {"tiers": tiers}, update, accepted)


CASES = {
    "an application": ({"web": "old p -> new p", "edge": "reload"}, WEB, ""),
    "another application": ({"web": "old -> new", "blog": "b -> b"}, WEB, "changes of blog"),
    "its proxy too": ({"web": "old p -> new q"}, WEB, "changes of web"),
    "a database": ({"redis": "old -> new"}, REDIS, ""),
    "an application's image with it": ({"redis": "old -> new", "web": "b -> a"}, REDIS, "changes of web"),
    "an application's settings with it": ({"redis": "old -> new", "web": "a -> a"}, REDIS, "changes of web"),
    "a follower": ({"redis": "old -> new", "web": "old -> new"}, {**REDIS, "followers": ["web"]}, ""),
    "the proxies": ({"web": "a old -> a new", "blog": "b older -> b new"}, HAPROXY, ""),
    "a proxy and its application": ({"web": "b old -> a new"}, HAPROXY, "changes of web"),
    "an outage": ({"edge": "old n -> new n"}, HAPROXY, "would interrupt edge"),
    "a newer application meanwhile": ({"web": "newer p -> new p"}, WEB, "changed the image of web meanwhile"),
    "a newer database meanwhile": ({"redis": "newer -> new"}, REDIS, "changed the image of redis meanwhile"),
}


@pytest.mark.parametrize(("changes", "update", "refusal"), CASES.values(), ids=CASES)
def test_a_plan_with_more_than_the_update_is_refused(changes, update, refusal):
    assert [refusal in text for text in refusals(changes, update)] == [True] * bool(refusal)


def test_an_outage_can_be_accepted():
    assert not refusals({"edge": "old n -> new n"}, HAPROXY, ["edge"])
