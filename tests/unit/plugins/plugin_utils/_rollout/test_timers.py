# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts get a job's timer, and when."""

import pytest
from applications import catalog_with

from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.fingerprints import Unchanged
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import members
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.place import needs_tasks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps.steps import Configure
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import turns

SAME = {"state": "current", "release": "old", "current": "old", "proven": [{"release": "old"}]}
NEW = {"state": "new", "release": "new"}


@pytest.mark.parametrize(
    ("singleton", "staged", "unchanged", "hosts"),
    [
        (False, NEW, Unchanged(), ["a1"]),
        (True, NEW, Unchanged(), ["a1", "a2"]),
        # Only its schedule has changed.
        (True, SAME, Unchanged(services=True), ["a1", "a2"]),
        (True, SAME, Unchanged(tiers=["report"], services=True), []),
    ],
)
def test_each_host_that_may_run_a_job_gets_its_timer_without_a_role(singleton, staged, unchanged, hosts):
    catalog = {"report": catalog_with({"report": {"schedule": "@daily", "singleton": singleton}})[0]["report"]}
    facts = {host: {"app_report_release": staged} for host in catalog["report"]["hosts"]}
    planned = plan(catalog, members.collected(catalog, facts), {}, {}, {})
    run = Run(catalog, facts, Record({"plan": planned}, unchanged=unchanged))
    taken = [turn for together in turns.forward(run) for turn in together]
    scheduling = [turn for turn in taken if any(isinstance(step, Configure) for step in turn.steps)]
    assert sorted(host for turn in scheduling for host in turn.hosts) == hosts
    assert not any(map(needs_tasks, taken))
