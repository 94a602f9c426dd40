# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications stop before those that they use, and start after them."""

import itertools
import re

import pytest
from applications import GROUPS, catalog_with

from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import holds
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import teardown


def chain(names, **keys_of_the_last):
    """Each application uses the next one. The last is a database."""
    apps = {name: {"ports": [9000], "uses": [used]} for name, used in itertools.pairwise(names)}
    return {**apps, names[-1]: {"ports": [3306], "stateful": True, **keys_of_the_last}}


@pytest.mark.parametrize("reverse", [False, True])
@pytest.mark.parametrize(
    "apps",
    [chain(["worker", "db"]), chain(["a", "z", "m"]), chain(["worker", "db"], order=9), chain(list("abcdefghijklm"))],
    ids=["a worker", "a chain", "the last order", "more links than orders"],
)
def test_callers_stop_first_and_start_last(apps, reverse):
    callers_first = list(apps)
    catalog, problems = catalog_with(dict(reversed(apps.items())) if reverse else apps)
    assert not problems
    held = holds.users(catalog, ["volumes"], "", {name: {"data": []} for name in catalog if name not in apps})
    assert held == callers_first[::-1]
    assert holds.stop_order(catalog, set(held)) == callers_first
    command = holds.stopping(catalog, catalog[held[0]]["hosts"][0], held)
    assert re.findall(r"novacorrente.tier=(\w+)", command) == callers_first
    assert teardown.stop(catalog, sorted(apps))["tiers"] == callers_first
    assert teardown.removal({}, catalog, GROUPS, "gone", sorted(apps))["first"] == callers_first


def test_a_caller_with_data_of_its_own_starts_after_one_without():
    catalog = catalog_with(chain(["web", "php", "db"]))[0]
    records = {name: {"data": [{"tier": "volumes", "name": f"{name}/data"}]} for name in ("web", "db")}
    records.update({name: {"data": []} for name in catalog if name not in records})
    assert holds.users(catalog, ["volumes"], "", records) == ["db", "php", "web"]
