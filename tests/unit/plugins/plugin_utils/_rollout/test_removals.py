# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment removes an application only when it is told to."""

import histories
import pytest
from histories import Step

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.leftovers import removed
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import playbook_options


def entries(hosts=("a",), **data_names):
    return {name: {"hosts": hosts, "backup": {"data_name": each}} for name, each in data_names.items()}


RUNNING = {"web": {"data_name": "web"}, "blog": {"data_name": "news"}}
CASES = {
    "nothing has changed": (entries(web="web", blog="news"), RUNNING, []),
    "an empty file": ({}, RUNNING, ["blog", "web"]),
    "an empty group": (entries((), web="web", blog="news"), RUNNING, ["blog", "web"]),
    "a rename": (entries(shop="web", blog="news"), RUNNING, []),
    "a rename back": (entries(web="web", news="news"), RUNNING, []),
    "another application with other data": (entries(shop="shop", blog="news"), RUNNING, ["web"]),
    "one that runs takes the data": (entries(blog="web"), RUNNING, ["web"]),
    "a record without a data name": (entries(shop="web"), {"web": {}, "old": {}}, ["old"]),
}


@pytest.mark.parametrize(("catalog", "running", "names"), CASES.values(), ids=CASES)
def test_which_applications_are_removed(catalog, running, names):
    assert removed(catalog, running) == names


@pytest.fixture(name="world")
def world_with_a_job():
    with histories.laboratory() as new_world:
        yield new_world("three hosts with a job")


def without_job(world, **options):
    for each in (world.placement, world.versions):
        each.pop("job", None)
    return world.attempt(Step("deploy"), "deploy", **options)


def has_job(world):
    return bool(world.hosts["c"].running("job"))


@pytest.mark.parametrize("confirmed", [None, "jbo"])
def test_a_removal_is_refused_before_any_change_and_its_advice_goes_on(world, confirmed):
    world.versions["web"], before = "v9", world.running()["web"]
    made = without_job(world, remove_apps=confirmed)
    assert not made.succeeded and has_job(world) and world.running()["web"] == before and "plan" not in made.run.rollout
    assert "`corrente deploy --remove job`" in made.run.problems()[0] and made.run.record.unconfirmed == ["job"]
    assert without_job(world, remove_apps="job").succeeded and not has_job(world)


def test_a_host_that_was_off_during_the_removal_needs_no_second_confirmation(world):
    world.take(Step("off", "c"))
    assert without_job(world, remove_apps=["job"]).succeeded
    world.hosts["c"].boot()
    assert without_job(world).succeeded and not world.hosts["c"].containers


def test_an_application_that_has_never_served_goes_unasked():
    with histories.laboratory() as new_world:
        world = new_world("three hosts")
        world.placement["job"], world.versions["job"] = "c", "v1errs"
        assert not world.attempt(Step("deploy"), "deploy").succeeded and has_job(world)
        assert without_job(world).succeeded and not has_job(world)


def test_an_application_of_the_inventory_cannot_be_named():
    given = {"groups": {}, "remove_apps": "old,web"}
    (problem,) = playbook_options.refused(given, ["web"], [])
    assert problem.startswith("remove_apps names web, which the inventory still has")
