# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine against modelled hosts: every fault at every call. simulated_hosts.py has the promises."""

import dataclasses

import pytest
import simulation
from simulated_hosts import CRASHES, ERRS, FAIL, LOSES_PAGES, UNMIGRATED, UNREADY, Broken, Member

from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import Place
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.fingerprints import leave_alone
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import engine
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import updating
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run import aftermath
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.survey import Survey
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import calls, recovery_point, steps
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import release, turns

ROLLBACK = ""
KILLS = ("kill", "kill after", "hang")
AROUND = {"_rollout_lock taken", "_rollout_lock renewed", "_rollout_lock released", "command", "app_gate preflight"}
AROUND |= {"_probe_program start", "_probe_program baseline", "_probe_program stop", "desired_state"}
AROUND |= {"migrate_project", "load_authority", "save_authority", "escrow", "report", "app_pages counted"}
DEPLOYS = {"inspect", "findings", "checkout", "push", "release staged", "app_command", "converged", "recipes"}
DEPLOYS |= {"app_pages sampled", "app_pages replayed"}
SWITCH = {"release active", "app_gate after", "haproxy_server drained", "haproxy_server ready"}
PASSED = {"release retired", "app_gate final", "release proven"}


def kinds_of(made):
    found = set()
    for call in made:
        detail = call.arguments.get("state") or call.arguments.get("phase") or call.arguments.get("do")
        found.add(" ".join(filter(None, [call.module or "command", detail])))
    return found


@pytest.mark.parametrize("platform", ["one host", "three hosts"])
@pytest.mark.parametrize(
    ("wanted", "covered"),
    [
        ("new", {*DEPLOYS, "cleanup", *SWITCH, *PASSED}),
        (ERRS, {*DEPLOYS - {"converged", "recipes"}, *SWITCH, "diagnostics", "release reverted"}),
        (ROLLBACK, {"release reported", "_app_copy recall", *SWITCH, *PASSED}),
    ],
    ids=["a release", "a failed release", "a rollback"],
)
def test_every_fault_at_every_call(platform, wanted, covered):
    assert kinds_of(simulation.with_every_fault(platform, wanted)) == AROUND | covered


@pytest.mark.parametrize(
    ("platform", "wanted", "call"),
    [
        ("one host", CRASHES, "release reverted"),
        ("one host", UNREADY, "release reverted"),
        ("one host", UNMIGRATED, "app_command"),
        ("all commands", "new", "app_command"),
        ("stop first", "new", "alert_silence expired"),
        ("stop first", CRASHES, "release reverted"),
        ("stop first", ERRS, "app_pages watched"),
        ("stop first", LOSES_PAGES, "release reverted"),
        ("one host", LOSES_PAGES, "release reverted"),
        ("stop first", ROLLBACK, "app_gate before"),
    ],
)
def test_other_releases(platform, wanted, call):
    assert call in kinds_of(simulation.with_every_fault(platform, wanted))


@pytest.mark.parametrize("platform", ["one host", "three hosts", "stop first"])
def test_no_visitor_reaches_a_release_that_fails_the_replay(platform):
    world = simulation.World(simulation.catalog_of(platform), ["web"] * (platform == "stop first"))
    run = simulation.Attempt(world, 0).run(LOSES_PAGES)
    assert run.rolls_back() and world.running() == world.ever_reached == {"old"} and world.is_tidy()


@pytest.mark.parametrize("platform", ["one host", "three hosts"])
def test_every_fault_in_a_run_that_hands_tasks_to_ansible(platform):
    inventory = simulation.WithChangedHosts
    made = simulation.simulate(platform, "new", 0, inventory=inventory).made
    handed = [number for number, call in enumerate(made) if call.module == "tasks"]
    assert {made[number].arguments["name"] for number in handed} == {"certificates", "hosts", "services"}
    for number in handed:
        for fault in simulation.FAULTS:
            simulation.simulate(platform, "new", 0, fault, number, inventory=inventory)


@pytest.mark.parametrize("seed", range(3))
def test_applications_that_are_updated_in_parallel(seed):
    made = simulation.with_every_fault("two applications", "new", seed, faults=("fail", "kill after"))
    assert sum(call.arguments.get("state") == "retired" for call in made) == 4


@pytest.mark.parametrize("platform", ["one host", "three hosts"])
@pytest.mark.parametrize(("first", "then"), [("new", "newer"), (ERRS, "new"), ("new", ROLLBACK)])
def test_a_killed_run_is_followed_by_another_kind(platform, first, then):
    assert simulation.with_every_fault(platform, first, then=then, faults=KILLS)


def test_a_seed_decides_the_order_of_calls():
    def order(seed):
        return [(call.host, call.module) for call in simulation.simulate("three hosts", "new", seed).made]

    assert order(1) == order(1) != order(2)


def test_a_rollback_that_its_test_found_unsafe_warns_and_goes_on():
    world = simulation.World(simulation.catalog_of("one host"), [])
    attempt = simulation.Attempt(world, 0)
    attempt.run(ROLLBACK)
    assert world.running() == {"older"} and "NOT safe. `corrente rollback --with-data`" in attempt.engine.warnings[0]


class Recovering(simulation.Platform):
    """The hosts are empty, and a recovery holds `web`."""

    def __init__(self, *given):
        super().__init__(*given)
        leave_alone(self.run.record.unchanged, self.tiers["web"], {})
        for host, facts in self.run.record.unchanged.staged.items():
            self.note(host, facts)

    def survey(self):
        return Survey(dict.fromkeys(self.hosts, ()), is_first=True)


def test_a_first_deployment_does_not_stage_an_application_that_a_recovery_holds():
    attempt = simulation.Attempt(without_members(), 0, inventory=Recovering)
    assert attempt.run("new").succeeded()
    staged = [call for call in attempt.made if call.arguments.get("state") == "staged"]
    assert sorted((call.host, call.arguments["tier"]) for call in staged) == [("a", "api"), ("b", "api")]


@pytest.mark.parametrize("hosts", ["one host", "three hosts"])
@pytest.mark.parametrize(("wanted", "outcome"), [("new", "succeeded"), (ERRS, "rolled_back")])
def test_the_entry_page_learns_what_became_of_a_release(hosts, wanted, outcome):
    world = simulation.World(simulation.catalog_of(hosts), [])
    (found,) = list(aftermath.releases(simulation.Attempt(world, 0).run(wanted)).values())
    assert wanted in found["image"] and found["outcome"] == outcome


def number_of(platform, text):
    """Of the first call that has the text."""
    return next(number for number, call in enumerate(simulation.simulate(platform, "new", 0).made) if text in str(call))


@pytest.mark.parametrize("platform", ["one host", "three hosts", "all commands"])
@pytest.mark.parametrize("fault", ["sleep", "take over"])
def test_a_run_that_loses_the_lock_during_the_recovery_point_does_not_migrate(platform, fault):
    world = simulation.World(simulation.catalog_of(platform), [])
    run = simulation.Attempt(world, 0, fault, number_of(platform, "platform-backup")).run("new")
    assert "new" not in world.migrated and world.running() == {"old"}
    assert "lock" in run.problems()[0] and not updating.has_failed(run)


def test_a_backup_host_that_is_down_stops_a_migration():
    world = simulation.World(simulation.catalog_of("three hosts"), [])
    run = simulation.Attempt(world, 0, "hang", number_of("three hosts", "platform-backup")).run("new")
    assert "new" not in world.migrated and "the backup host cannot be reached" in run.problems()[0]


@pytest.mark.parametrize(("platform", "has_point"), [("a backfill", True), ("stop first", False)])
def test_after_deploy_has_a_recovery_point_although_the_image_stays(monkeypatch, platform, has_point):
    monkeypatch.setattr(Member, "image_of", staticmethod(lambda _release: "web:1"))
    attempt = simulation.Attempt(simulation.World(simulation.catalog_of(platform), []), 0)
    assert attempt.run("new").succeeded()
    assert any("platform-backup" in call.command for call in attempt.made) == has_point


@pytest.mark.parametrize("wanted", ["new", ROLLBACK])
def test_the_first_record_is_not_made_without_a_host_that_cannot_be_observed(wanted):
    world = simulation.World(simulation.catalog_of("three hosts"), [])
    observe = world.on_desired_state
    world.on_desired_state = lambda own, *given, **more: FAIL if own == "c" else observe(own, *given, **more)
    run = simulation.Attempt(world, 0).run(wanted)
    assert "on c could not be checked" in run.plan["refused"][0] and world.running() == {"old"}


def without_lock(planned):
    def faulty(*given, **options):
        found = planned(*given, **options)
        for place, turn in enumerate(found):
            if isinstance(turn.steps[-1], steps.Migrate):
                found[place] = dataclasses.replace(turn, steps=turn.steps[-1:])
        return found

    return faulty


def without(kind):
    planned = release.member_steps
    return lambda *given: [step for step in planned(*given) if not isinstance(step, kind)]


def without_undrain(decide):
    return lambda *given: release.Decision(**{**vars(decide(*given)), "undrain": []})


def rolling_back_for_lost_hosts(decide):
    return lambda turn, host, failure: decide(turn, host, failure._replace(unreachable=False, silent=()))


@pytest.mark.parametrize(
    ("owner", "name", "faulty", "broken"),
    [
        (release, "member_steps", without(steps.Drain), "stopped while it got requests"),
        (release, "member_steps", without(steps.Lock), "without a check of the lock"),
        (calls, "old_slot", lambda at, _run: at.switched.get("slot", "a"), "stopped while it got requests"),
        (release, "after_failure", without_undrain(release.after_failure), "no server left|left a drain"),
        (release, "after_failure", rolling_back_for_lost_hosts(release.after_failure), "lost host has caused"),
        (turns, "migration", lambda *_given, **_fields: [], "before its migration"),
        (turns.points, "may_migrate", lambda _run, _app: False, "one recovery point first"),
        (turns, "change_turns", without_lock(turns.change_turns), "migration began without a check of the lock"),
        (turns.points, "LOCK", steps.Lock(), "without a check of the lock"),
        (recovery_point, "RETRIES", 0, "cost a migration its recovery point"),
        (turns.points, "has_failed", lambda _answer: False, "without its recovery point"),
        (turns, "to_roll_back", lambda _run, _tier: {}, "failed run has left"),
        (Run, "passed", lambda _run, _host: [], "not the last known good"),
        (engine.Engine, "repair", lambda *_given, **_options: (yield from ()), "left a drain"),
    ],
    ids=[
        "no drain",
        "no lock",
        "wrong slot",
        "no undrain",
        "blame",
        "no migration",
        "no recovery point",
        "a migration without the lock",
        "a lock that nobody confirms",
        "no second try of the recovery point",
        "a failed recovery point is ignored",
        "no rollback",
        "no record",
        "no repair",
    ],
)
def test_it_finds_a_fault_in_the_engine(monkeypatch, owner, name, faulty, broken):
    monkeypatch.setattr(owner, name, faulty)
    with pytest.raises(Broken, match=broken):
        for platform in ("one host", "three hosts"):
            simulation.with_every_fault(platform, "new")
            simulation.with_every_fault(platform, ERRS)


def without_members():
    world = simulation.World(simulation.catalog_of("two applications"), [])
    for member in world.members.values():
        vars(member).update(here=Place("", "a"), slots={}, known_good=[])
    # Nobody is served before the first start.
    world.check_serving = lambda: None
    return world


@pytest.mark.parametrize("seed", range(8))
def test_applications_that_start_together_each_pass_their_final_gate(seed):
    world = without_members()
    attempt = simulation.Attempt(world, seed)
    assert attempt.run("new").succeeded()
    gated = {call.arguments["tier"] for call in attempt.made if call.arguments.get("phase") == "final"}
    assert gated == {"web", "api"}
    assert [member.known_good[0]["release"] for member in world.members.values()] == ["new"] * 4


@pytest.mark.parametrize("fault", ["fail", "drop", "kill", "kill after"])
def test_the_next_run_finishes_a_first_start_with_a_fault_at_any_call(fault):
    clean = simulation.Attempt(without_members(), 0)
    clean.run("new")
    for number in range(len(clean.made)):
        world = without_members()
        simulation.Attempt(world, 0, fault, number).run("new")
        assert simulation.Attempt(world, 1).run("new").succeeded()
        assert {member.known_good[0]["release"] for member in world.members.values()} == {"new"}


@pytest.mark.parametrize("refusal", ["", "This checkout lacks it."])
def test_a_renewal_checks_its_checkout_and_does_not_record_it(refusal):
    world = simulation.World(simulation.catalog_of("one host"), [])
    world.on_checkout = lambda _host, _dry, deployed: {"refusal": refusal} if refusal else {"checkout": {"commit": "a"}}
    platform, attempt = simulation.Platform(world.catalog, "new"), simulation.Attempt(world, 0)
    platform.run.apart = True
    attempt.drive(engine.Engine(platform, platform.tiers, platform.hosts, platform.hosts[0]).open())
    assert [refusal in problem for problem in platform.run.problems()] == [True] * bool(refusal)
    assert "checkout" in kinds_of(attempt.made) and not any(call.arguments.get("checkout") for call in attempt.made)
