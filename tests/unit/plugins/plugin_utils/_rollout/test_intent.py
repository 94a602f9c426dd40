# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs with --limit, and deployments of a release that was withdrawn."""

import pytest
from simulated_hosts import World
from simulation import Attempt, Platform, catalog_of

from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import Desired
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock.checkout import JOB
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import members


class Limited(Platform):
    """It leaves out the host c."""

    def __init__(self, *given):
        super().__init__(*given)
        self.hosts.remove("c")
        self.variables["groups"] = {"backup": ["b"]}

    @property
    def reported(self):
        return members.within_limit(super().reported, "c")


def entry(world):
    return Desired.of(world.desired).apps["web"]


@pytest.mark.parametrize("has_record", [True, False], ids=["with a record", "as the first run with one"])
@pytest.mark.parametrize(("then", "running"), [("new", "new"), ("newer", "newer"), ("", "old")])
def test_a_host_outside_the_limit_keeps_serving_until_a_run_has_it(has_record, then, running):
    world = World(catalog_of("three hosts"), [])
    assert not has_record or Attempt(world, 0).run("old").succeeded()
    assert Attempt(world, 0, inventory=Limited).run("new").succeeded()
    assert world.running() == {"new", "old"} and not world.members["web", "c"].fence("old")
    assert entry(world).current.pending == ["c"] * has_record

    again = Attempt(world, 0)
    assert again.run(then).succeeded() and world.running() == {running}
    assert any(call.module == "app_command" for call in again.made) == (then == "newer")
    assert not any(each.pending for each in entry(world).sets if not each.withdrawn)


def test_no_rollback_leads_to_the_mixture_that_a_limited_run_has_left():
    world = World(catalog_of("three hosts"), [])
    for release, inventory in (("old", Platform), ("new", Limited), ("newer", Platform), ("", Platform)):
        assert Attempt(world, 0, inventory=inventory).run(release).succeeded()
    assert world.running() == {"old"}


def checkout(origin, overwrites=False):
    def flag(_self, name):
        return overwrites and name == "deploy_overwrite"

    return type("Checkout", (Platform,), {"origin": origin, "flag": flag})


@pytest.mark.parametrize(
    ("rolled_back_by", "deployer", "release", "is_refused"),
    [
        ("ana", checkout("ana"), "old", False),
        ("ana", checkout("ben"), "old", True),
        ("ana", checkout("ben"), "new", False),
        ("ana", checkout("ben", overwrites=True), "old", False),
        ("ana", checkout(JOB), "old", True),
        (JOB, checkout("ana"), "old", True),
        (JOB, checkout(JOB), "old", True),
        (JOB, checkout(JOB), "older", False),
        (JOB, checkout(JOB, overwrites=True), "old", False),
    ],
)
def test_who_may_bring_a_withdrawn_release_back(rolled_back_by, deployer, release, is_refused):
    world = World(catalog_of("one host"), [])
    assert Attempt(world, 0, inventory=checkout(rolled_back_by)).run("").succeeded()
    run = Attempt(world, 0, inventory=deployer).run(release)
    assert ["was rolled back from old" in each for each in run.problems()] == [True] * is_refused
    assert world.running() == {"older" if is_refused else release}
