# SPDX-License-Identifier: GPL-3.0-or-later
"""A refusal asks for a host to be brought back only if that host did not answer."""

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.module_cache import LOST
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import members, plan

CHANGED = {"redis_release": {"state": "changed", "release": "new", "current": "old"}}
CASES = {
    "no answer": ({}, True),
    "a lost connection": ({"redis_release": LOST}, True),
    "unreachable": ({"redis_release": {"failed": True, "unreachable": True}}, True),
    "a failed module": ({"redis_release": {"failed": True, "msg": "The disk is full."}}, False),
    "another failed task": ({"__rollout_failed": True}, False),
    "an unhealthy member": ({"redis_release": {"state": "current"}}, False),
}


@pytest.mark.parametrize(("facts", "is_blamed"), CASES.values(), ids=CASES)
def test_only_a_host_that_did_not_answer_is_blamed(facts, is_blamed):
    catalog = {"redis": build(own_sources(), {"redis": ["a", "b"]})["redis"]}
    hostvars = {"a": CHANGED, "b": facts}
    reported = members.collected(catalog, hostvars)
    gate = {"verdict": "pass", "margin": 0, "observed": {"members": {"b": {"error": "connection refused"}}}}
    failed = members.failed_hosts(catalog, hostvars, reported)
    said = " ".join(plan.plan(catalog, reported, {"redis": gate}, {}, {}, failed=failed)["refused"])
    assert ("b did not answer" in said, "Bring b back" in said) == (is_blamed, is_blamed)
    assert ("Repair redis on b" in said) != is_blamed
