# SPDX-License-Identifier: GPL-3.0-or-later
"""The old member of a store that was recovered while its host was off."""

import pytest
from simulated_playbooks import Playbook
from simulated_restore import catalog
from simulation import Platform

from ansible_collections.novacorrente.platform.plugins.module_utils._desired import reconcile
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import Desired, Host
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.scheduler import Branch, advance
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.desired import intent
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import objections
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import selected
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.replaced import Replaced


def engine_with(replaced, off=()):
    """MongoDB is on d alone."""
    tiers = selected(catalog())
    platform = Platform({**tiers, "mongodb": {**tiers["mongodb"], "hosts": ["d"]}}, "new")
    record = platform.run.record
    platform.run.off = list(off)
    record.rollout = {"run": "r", "started": 1, "keeper": "d", "keeper_root": "/srv"}
    record.desired, record.written = Desired(replaced=replaced), Desired(replaced=replaced).copy()
    return Playbook(platform, platform.tiers, [host for host in platform.hosts if host not in off], "d")


def drive(generator):
    due = list(advance(Branch(generator), None, None))
    while due:
        due += advance(due.pop(0)[0], {"since": 1}, None)


@pytest.mark.parametrize(
    ("recovered", "off", "replaced"),
    [(["mongodb"], ["a"], {"mongodb": ["a"]}), (["mongodb"], [], {}), ([], ["a"], {})],
)
def test_a_recovery_records_the_host_that_is_off(recovered, off, replaced):
    engine = engine_with({}, off)
    drive(Replaced(engine).fence(recovered))
    assert engine.run.record.written.replaced == replaced


@pytest.mark.parametrize(
    ("host", "off", "has_failed", "set_aside", "stays"),
    [
        pytest.param("a", [], False, True, False, id="it is back"),
        pytest.param("a", ["a"], False, False, True, id="it is still off"),
        pytest.param("a", [], True, True, True, id="its data could not be moved"),
        pytest.param("d", [], False, False, True, id="a checkout still has it in the group"),
    ],
)
def test_the_fence_ends_only_when_the_old_data_are_set_aside(host, off, has_failed, set_aside, stays):
    engine = engine_with({"mongodb": [host]}, off)
    work = Replaced(engine).set_aside()
    assert [each.options["tiers"] for each in work] == [{host: ["mongodb"]}] * set_aside
    if has_failed:
        engine.problem("It has failed.")
    drive(Replaced(engine).forget())
    assert bool(engine.run.record.written.replaced) == stays


def test_a_checkout_that_would_start_the_old_member_is_refused():
    run = engine_with({"mongodb": ["d"]}).run
    run.record.rollout["plan"] = {"tiers": {"mongodb": {"new": [], "roll": ["d"]}}}
    (refusal,) = objections.against(run, "", [], True)
    assert refusal.startswith(f"mongodb on d {reconcile.REPLACED}. Run `git pull`")


def test_status_advises_a_deployment_once_the_host_answers():
    desired = Desired(replaced={"mongodb": ["a"]})
    assert reconcile.reconcile(desired, {"b": Host()}) == []
    assert reconcile.advice(reconcile.reconcile(desired, {"a": Host()})) == [("deploy",)]


def test_the_fence_ends_for_a_host_or_a_store_that_has_left_the_inventory():
    run = engine_with({"mongodb": ["a", "gone"], "minio": ["a"]}).run
    intent.place(run.desired, run, {})
    assert run.desired.replaced == {"mongodb": ["a"]}
