# SPDX-License-Identifier: GPL-3.0-or-later
"""A migration comes before the applications that need it."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import APP_ROLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import model
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import members
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import DONE, Run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import outcome, release, turns

CHANGED = {"state": "changed", "release": "new", "current": "old", "proven": [{"release": "old"}], "starts_first": True}
NEW = {"state": "new", "release": "new", "current": ""}
ENTRY = {"image": "shop", "hosts": "app", "port": 80}


def run_of(web, worker=CHANGED, related=True):
    apps = {"blog": ENTRY, "worker": ENTRY, "web": {**ENTRY, "before_deploy": "migrate", **web}}
    catalog = with_applications([], apps, APP_ROLE, {"app": ["a"]}, {}, "")[0]
    facts = {"a": {"app_blog_release": CHANGED, "app_worker_release": worker, "app_web_release": CHANGED}}
    gates = dict.fromkeys(apps, {"verdict": "pass", "margin": 1})
    record = Record({"plan": plan(catalog, members.collected(catalog, facts), gates, {}, {})})
    record.relatives = [["web", "worker"]] if related else []
    record.orders = {name: entry.get("order", 0) for name, entry in apps.items()}
    return Run(catalog, facts, record)


def sequence(run, **options):
    taken = [turn for together in turns.forward(run, **options) for turn in together]
    return ["migration" if turn.kind == model.CHORE else turn.tier for turn in taken if turn.kind != model.CLUSTER]


@pytest.mark.parametrize("in_parallel", [True, False])
@pytest.mark.parametrize(
    ("web", "worker", "related", "first"),
    [
        ({}, CHANGED, True, True),
        ({}, NEW, True, True),
        ({"uses": ["worker"]}, CHANGED, True, True),
        ({"uses": ["worker"]}, NEW, True, False),
        ({"order": 1}, CHANGED, True, False),
        ({"order": 1}, CHANGED, False, False),
    ],
)
def test_the_place_of_a_migration(web, worker, related, first, in_parallel):
    found = sequence(run_of(web, worker, related), in_parallel=in_parallel)
    assert (found.index("migration") < found.index("worker")) == first
    assert found.index("migration") < found.index("web") and found.count("migration") == 1


def test_a_relative_that_came_first_by_its_order_is_rolled_back_if_the_migration_fails():
    run = run_of({"order": 1})
    migration = next(turn for (turn,) in turns.forward(run) if turn.kind == model.CHORE)
    failed = release.after_failure(migration, "a", outcome.Failure({"msg": "no"})).outcome
    parts = model.Part.MEMBERS, model.Part.WHOLE
    done = [(model.Subject(name, part), DONE) for name in ("blog", "worker") for part in parts]
    run.record.apply("a", {"outcomes": [*done, (migration.subject, failed)]})
    assert [(turn.tier, turn.members["a"].release) for turn in turns.backward(run)] == [("worker", "old")]
    assert run.passed("a") == ["blog"]
