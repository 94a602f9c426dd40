# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine against modelled databases and a modelled edge. simulated_clusters.py has the promises."""

import dataclasses

import cluster_simulation
import pytest
from cluster_simulation import HOSTS, RESTART, ROLLBACK, ClusterPlatform, attempt, simulate, world_of
from simulated_clusters import DIES, MISROUTED, REROUTED
from simulated_hosts import CRASHES, UNREADY, Broken
from simulation import FAULTS, Attempt

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import AFTER, BEFORE
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import Place
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import outside_turns
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import hooks, steps
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps.calls import CONTROLLER
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.tiers import neo4j
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.tiers.member import Member
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import release, turns

MAIN_FAULTS = ("fail", "hang", "kill after")
ONE_AT_A_TIME = [tier for tier in HOSTS if tier != "minio"]


def switched(made, state="active"):
    return "".join(call.host for call in made if call.module == "release" and call.arguments["state"] == state)


@pytest.mark.parametrize(
    ("tier", "wanted", "faults", "module"),
    [
        ("redis", "new", FAULTS, "redis_failover"),
        ("postgresql", "new", FAULTS, "postgresql_drain"),
        ("postgresql", DIES, FAULTS, "diagnostics"),
        ("neo4j", "new", FAULTS, "neo4j_settings"),
        ("edge", "new", FAULTS, "edge_handover"),
        ("edge", MISROUTED, MAIN_FAULTS, "diagnostics"),
        ("mongodb", "new", MAIN_FAULTS, "mongodb_step_down"),
        ("minio", RESTART, MAIN_FAULTS, "haproxy_server"),
    ],
)
def test_faults_at_every_call(tier, wanted, faults, module):
    assert module in {call.module for call in cluster_simulation.with_every_fault(tier, wanted, faults=faults)}


@pytest.mark.parametrize("tier", ["redis", "mongodb", "postgresql", "edge"])
@pytest.mark.parametrize("wanted", ["new", RESTART, ROLLBACK])
def test_the_leader_goes_last(tier, wanted):
    assert switched(simulate(tier, wanted).made) == "bca"


@pytest.mark.parametrize("tier", ONE_AT_A_TIME)
@pytest.mark.parametrize("wanted", [CRASHES, UNREADY, DIES])
def test_a_bad_release_reaches_one_member(tier, wanted):
    made = simulate(tier, wanted).made
    assert len(switched(made)) == 1 and switched(made, "reverted") == switched(made)


@pytest.mark.parametrize(("wanted", "reverted"), [("new", ""), (CRASHES, "abcd")])
def test_a_release_of_minio_restarts_all_nodes_as_the_plan_announces(wanted, reverted):
    made, run = attempt(world_of("minio"), wanted)
    assert run.plan["tiers"]["minio"]["unavailable"]
    assert sorted(switched(made.made)) == list("abcd") and sorted(switched(made.made, "reverted")) == list(reverted)


def test_a_reload_of_the_edge_leaves_the_virtual_address_where_it_is():
    world = world_of("edge")
    made, run = attempt(world, REROUTED)
    assert run.succeeded() and switched(made.made) == "bca"
    assert world.cluster.leader == "a" and not world.cluster.expecting


@pytest.mark.parametrize("tier", ONE_AT_A_TIME)
def test_a_member_that_is_down_starts_before_another_one_stops(tier):
    assert switched(simulate(tier, "new", is_stopped=True).made)[0] == HOSTS[tier][-1]


@pytest.mark.parametrize("tier", ONE_AT_A_TIME)
def test_a_member_that_was_down_has_to_stay_healthy_before_another_one_stops(tier):
    made, run = attempt(world_of(tier, is_stopped=True), DIES)
    assert not run.succeeded() and set(switched(made.made)) == {HOSTS[tier][-1]}


@pytest.mark.parametrize("tier", [tier for tier in HOSTS if tier != "edge"])
def test_no_member_stops_while_another_one_lags(tier):
    assert not switched(simulate(tier, RESTART, is_stuck=True).made)
    assert len(switched(simulate(tier, RESTART, is_behind=True).made)) == len(HOSTS[tier])


@pytest.mark.parametrize("tier", HOSTS)
def test_no_member_stops_while_a_host_is_off(tier):
    made, run = attempt(world_of(tier, is_stopped=True), "new", off=HOSTS[tier][-1:])
    assert "is off" in run.problems()[0] and not switched(made.made)


def test_a_gate_on_the_controller_that_gives_no_answer_has_not_passed():
    made = simulate("neo4j", "new").made
    number = next(number for number, call in enumerate(made) if call.arguments.get("phase") == BEFORE)
    assert made[number].host == CONTROLLER
    again, run = attempt(world_of("neo4j"), "new", fault="drop", number=number)
    assert not run.succeeded() and not switched(again.made)


@pytest.mark.parametrize(("new", "reads_outbox"), [("mongodb", False), ("applier", False), ("redis", True)])
def test_the_gate_of_neo4j_reads_no_outbox_that_nobody_follows_yet(monkeypatch, new, reads_outbox):
    platform = ClusterPlatform("neo4j", cluster_simulation.catalog_of("neo4j"), "new")
    platform.run.record.rollout["plan"] = {"tiers": {new: {"new": ["a"], "members": {"a": {}}}}}
    monkeypatch.setattr(neo4j, "gate_options", lambda _member: {"outbox": {"uri": "mongodb://a"}})
    at = outside_turns(steps.Gate(tier="neo4j", phase=AFTER), "a")
    call = next(neo4j.gate(Member(at, platform.context("a"))))
    assert (call.host, "outbox" in call.arguments) == (CONTROLLER, reads_outbox)


class WithNewApplication(ClusterPlatform):
    """The edge gets other routes, and the application `web` a first release that crashes."""

    def __init__(self, catalog, wanted, off):
        super().__init__("edge", catalog, wanted, off)
        self.tiers, self.run.record.unchanged.tiers = catalog, []

    def staging(self, tier, host):
        (call,) = super().staging(tier, host)
        return [dataclasses.replace(call, arguments={**call.arguments, "release": CRASHES}) if tier == "web" else call]


def test_a_new_application_that_fails_does_not_hold_up_the_edge():
    world = world_of("edge")
    vars(world.members["web", "a"]).update(here=Place("", "a"), slots={}, known_good=[])
    run = Attempt(world, 0, inventory=WithNewApplication).run(REROUTED)
    assert not run.succeeded() and world.running() == {f"{REROUTED}-without-web"}


def without(kind, phase):
    planned = release.member_steps

    def faulty(*given):
        return [step for step in planned(*given) if not (isinstance(step, kind) and step.phase == phase)]

    return faulty


def two_at_once(planned):
    def faulty(*given):
        rounds = planned(*given)
        first = next(number for number, (turn,) in enumerate(rounds) if turn.members)
        (one,), (other,) = rounds[first : first + 2]
        both = {"hosts": [*one.hosts, *other.hosts], "members": {**one.members, **other.members}}
        rounds[first : first + 2] = [[dataclasses.replace(one, **both)]]
        return rounds

    return faulty


@pytest.mark.parametrize("tier", ["redis", "mongodb", "postgresql"])
@pytest.mark.parametrize(
    ("owner", "name", "faulty", "broken"),
    [
        (release, "member_steps", without(steps.Gate, BEFORE), "More members are away"),
        (release, "member_steps", without(steps.Drain, AFTER), "before it had handed over|while it had clients"),
        (turns, "forward", two_at_once(turns.forward), "More members are away"),
        (release, "member_steps", without(steps.Gate, AFTER), "More members are away"),
        (turns, "has_unwatched", lambda *_given: False, "More members are away"),
    ],
    ids=["no gate before", "no drain", "two members at once", "no gate after", "no watch of a started member"],
)
def test_it_finds_a_fault_in_the_rollout_of_a_database(monkeypatch, tier, owner, name, faulty, broken):
    def simulate_all():
        for seed in range(3):
            simulate(tier, "new", seed)
        simulate(tier, DIES)
        simulate(tier, "new", is_stuck=True)
        simulate(tier, DIES, is_stopped=True)

    simulate_all()
    monkeypatch.setattr(owner, name, faulty)
    with pytest.raises(Broken, match=broken):
        simulate_all()


def nothing(_member):
    yield from ()
    return {}


@pytest.mark.parametrize(
    ("tier", "hook", "broken"),
    [
        ("edge", "drain", "before it had handed over"),
        ("edge", "undrain", "left a drain"),
        ("minio", "drain", "while it had clients"),
        ("minio", "undrain", "left a drain"),
        ("postgresql", "undrain", "More members are away"),
    ],
)
def test_it_finds_a_hook_that_does_nothing(monkeypatch, tier, hook, broken):
    monkeypatch.setitem(hooks.HOOKS[tier], hook, nothing)
    with pytest.raises(Broken, match=broken):
        simulate(tier, RESTART)


@pytest.mark.parametrize("missing", [[], ["postgis"]])
def test_a_rollback_needs_the_extensions_that_are_in_use(missing):
    world, asked = world_of("postgresql"), set()

    def check(_host, _dry, image, **_):
        asked.add(image)
        return {"failed": True, "missing": missing} if missing else {}

    world.on_postgresql_image = check
    for node in world.cluster.nodes.values():
        images = {"release_images": {"old": ["postgresql:gis"], "older": ["postgresql:plain"]}}
        node.history = lambda history=node.history, images=images: {**history(), **images}
    made, run = attempt(world, ROLLBACK)
    assert asked == {"postgresql:plain"} and switched(made.made) == ("" if missing else "bca")
    assert ("the databases use: postgis" in str(run.plan["refused"])) == bool(missing)
