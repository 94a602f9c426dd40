# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs that go on without one host, and those after its return."""

import json

import pytest
from simulated_hosts import CRASHES, World
from simulation import Attempt, catalog_of

from ansible_collections.novacorrente.platform.plugins.module_utils._desired import reconcile
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import Desired
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import lock_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.desired.adoption import adopted
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import roll_call
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import members, plan, rollback

KNOWN = {"stdout": "Welcome\n" + json.dumps({"lock_hosts": ["a", "b", "c"], "addresses": {"c": "192.0.2.3"}})}
OFF = {"lost": True, "stderr": "ssh: connect to host 192.0.2.3 port 22: No route to host"}


@pytest.mark.parametrize(
    ("answers", "spared"),
    [
        ([KNOWN, KNOWN, OFF], ["c"]),
        ([{"stdout": ""}, KNOWN, OFF], ["c"]),
        ([KNOWN, KNOWN, KNOWN], []),
        ([KNOWN, OFF, OFF], []),
        ([KNOWN, OFF, KNOWN], []),
        ([KNOWN, KNOWN, {"lost": True, "stderr": "deploy@192.0.2.3: Permission denied (publickey)."}], []),
        ([{"stdout": ""}, {"stdout": "[]"}, OFF], []),
        ([{"stdout": '{"lock_host": "a", "addresses": {"c": "192.0.2.3"}}'}] * 2 + [OFF], []),
    ],
)
def test_which_host_a_run_goes_without(answers, spared):
    addresses = {"a": "192.0.2.1", "b": "192.0.2.2", "c": "192.0.2.3"}
    assert roll_call.spared(dict(zip("abc", answers, strict=True)), addresses) == spared


@pytest.mark.parametrize(
    ("managed", "ops", "keeper", "zones", "chosen"),
    [
        ("a", "a", "", "", "a"),
        ("ab", "b", "", "", "b"),
        ("abc", "c", "", "", "cab"),
        ("cba", "c", "", "", "cab"),
        ("abc", "", "", "", "abc"),
        ("abc", "c", "b", "", "b"),
        ("abcde", "e", "", "11231", "ecd"),
    ],
)
def test_the_lock_hosts(managed, ops, keeper, zones, chosen):
    zone_of = dict(zip(managed, zones or "1" * len(managed), strict=True)).get
    assert "".join(lock_hosts.chosen(managed, ops, keeper, zone_of)) == chosen


def attempt(world, release, off=""):
    made = Attempt(world, 0)
    run = made.run(release, list(off))
    assert not [call for call in made.made if call.host and call.host in off]
    return run, made.made


def running(world):
    return {host: member.here.release for (_tier, host), member in world.members.items()}


@pytest.mark.parametrize("off", "abc")
def test_a_host_that_misses_a_deployment_is_fenced_until_the_rollback(off):
    world = World(catalog_of("three hosts"), [])
    # It makes the record while all hosts are on.
    attempt(world, "old")
    for release, expected, cause in (("new", "new", reconcile.MISSED_ROLLOUT), ("", "old", "")):
        run, made = attempt(world, release, off)
        assert run.succeeded() and running(world) == {**dict.fromkeys("abc", expected), off: "old"}
        assert world.members["web", off].fence("old") == cause
        writes = [call.module == "_rollout_lock" and "desired" in call.arguments for call in made]
        noted = writes.index(True)
        assert set(made[noted].arguments["desired"]["apps"]["web"]["coming"][0]["releases"].values()) == {expected}
        assert not any(call.module == "app_command" or call.arguments.get("state") == "active" for call in made[:noted])


@pytest.mark.parametrize("release", ["new", ""], ids=["a deployment", "a rollback"])
def test_a_host_that_misses_the_first_run_with_a_record_is_fenced(release):
    world = World(catalog_of("three hosts"), [])
    assert attempt(world, release, "c")[0].succeeded()
    assert world.members["web", "c"].fence("old") == reconcile.MISSED_ROLLOUT


def test_a_rollback_stops_the_member_that_never_had_the_release():
    world = World(catalog_of("three hosts"), [])
    attempt(world, "new", "c")
    attempt(world, "newer")
    world.check_serving = lambda: None
    run, _made = attempt(world, "")
    assert world.running() == {"new"} and not world.members["web", "c"].slots and world.is_tidy()
    assert run.succeeded() and "web on c is stopped" in run.record.left[0] and run.record.advice == [["deploy"]]
    assert attempt(world, "new")[0].succeeded() and running(world) == dict.fromkeys("abc", "new")


def test_a_bad_release_is_rolled_back_without_the_host():
    world = World(catalog_of("three hosts"), [])
    run, _made = attempt(world, CRASHES, "c")
    assert not run.succeeded() and world.running() == {"old"} and world.is_tidy()


def test_the_host_catches_up_without_another_migration_and_then_rolls_back_with_the_others():
    world = World(catalog_of("three hosts"), [])
    attempt(world, "new", "c")
    run, made = attempt(world, "new")
    assert run.succeeded() and world.running() == {"new"}
    assert [call for call in made if call.module == "app_command"] == []
    assert attempt(world, "")[0].succeeded() and world.running() == {"old"}


def member(current, proven, undone=()):
    def sets(pairs):
        return [{"set": name, "release": release} for name, release in sorted(pairs, reverse=True)]

    found = {"state": "current", "current": current, "proven": sets(proven), "kept": sets([*proven, *undone])}
    return {**found, "release_images": {release: [release] for _name, release in (*proven, *undone)}}


def rolled_back(told):
    """Returns the set and the releases to which a rollback of an application leads, and its facts by host."""
    reported, desired = {"web": told}, Desired(apps={"web": adopted(told, is_app=True)})
    chosen, catalog = rollback.target(reported, desired), catalog_of("three hosts")
    facts = {host: rollback.member_facts(catalog, reported, desired, chosen, host) for host in told}
    return chosen.name, chosen.sets["web"].releases, facts


def test_no_rollback_leads_to_a_release_that_was_withdrawn_while_the_host_was_off():
    stayed = member("v1", [("0", "v0"), ("1", "v1"), ("3", "v1")], undone=[("2", "bad")])
    returned = member("v1", [("0", "v0"), ("1", "v1"), ("2", "bad"), ("3", "v1")])
    assert rolled_back({"a": stayed, "c": returned})[:2] == ("0", {"a": "v0", "c": "v0"})


def test_a_member_that_never_had_the_release_is_left_out():
    stayed, late = member("v3", [("1", "v1"), ("2", "v2"), ("3", "v3")]), member("v3", [("1", "v1"), ("4", "v3")])
    late["kept"][0]["caught_up_from"] = "1"
    name, releases, facts = rolled_back({"a": stayed, "c": late})
    assert (name, releases, facts["c"]["app_web_release"]["state"]) == ("2", {"a": "v2"}, "outside")


def test_members_that_were_unchanged_while_one_caught_up_roll_back_with_it():
    stayed = member("v3", [("1", "v1"), ("2", "v2"), ("4", "v3")])
    late = member("v3", [("1", "v1"), ("3", "v2"), ("4", "v3")])
    late["kept"][1]["caught_up_from"] = "1"
    name, releases, facts = rolled_back({"a": stayed, "c": late})
    assert (name, releases, facts["a"]["rollout_problems"]) == ("2", {"a": "v2", "c": "v2"}, [])


@pytest.mark.parametrize(("has", "state"), [("1", "new"), ("0", "outside")])
def test_a_rollback_starts_a_member_that_is_behind_only_if_that_has_the_release(has, state):
    held = {**member(f"v{has}", [(has, f"v{has}")]), "state": "new", "behind": True, "running": []}
    _name, releases, facts = rolled_back({"a": member("v2", [("0", "v0"), ("1", "v1"), ("2", "v2")]), "c": held})
    assert (releases["a"], facts["c"]["app_web_release"]["state"], facts["c"]["rollout_problems"]) == ("v1", state, [])


@pytest.mark.parametrize(("policy", "is_refused"), [("strict", True), ("no_worse", False)])
def test_only_applications_change_while_a_host_is_off(policy, is_refused):
    reported = members.without_hosts({"edge": {"a": {"state": "reload", "release": "r"}, "b": None}}, ["b"])
    refused = plan.plan(catalog_of("three hosts"), reported, {}, {}, {}, policy)["refused"]
    assert [each.partition(", and")[0] for each in refused] == ["edge would change while b is off"] * is_refused
