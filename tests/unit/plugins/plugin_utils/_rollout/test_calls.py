# SPDX-License-Identifier: GPL-3.0-or-later
"""What a step asks of a gate, what the steps of an application call, and how Ansible's tasks follow the engine."""

import dataclasses
import subprocess

import pytest
import simulation

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import module_cache
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor import DESCRIPTOR, complete
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import model
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import HostStep, Turn
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import calls, results, steps
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import by_ansible, turns

SWITCHED = {"switch": {"slot": "b", "begun": 17}}
OLD = [{"set": "s1", "release": "old"}]
STAGED = {"state": "changed", "release": "new", "current": "old", "slot": "a", "starts_first": True, "proven": OLD}


def platform_of(name="three hosts", staged=STAGED, **keys):
    """``keys`` replace those of the catalog's entry."""
    catalog = dict(simulation.catalog_of(name))
    catalog["web"] = {**catalog["web"], **keys}
    platform = simulation.Platform(catalog, "new")
    platform.variables = {**simulation.VARIABLES, "rollout_accept_outages": ["web"]}
    for host in catalog["web"]["hosts"]:
        platform.run.facts[host]["app_web_release"] = staged
    platform.run.record.gates["web", "a"] = {"verdict": "pass"}
    platform.run.record.rollout = {"run": "r", "plan": platform.plan()}
    return platform


def task_of(step, kind=model.MEMBER):
    step = dataclasses.replace(step, tier="web")
    return HostStep(Turn(kind, "web", ["a"], [step]), "a", step, SWITCHED)


@pytest.mark.parametrize(
    ("keys", "platform", "expected"),
    [
        (
            {"phase": "preflight", "version": "8"},
            "one host",
            {"required": False, "expect_version": "8", "hard_deadline": 60},
        ),
        ({"phase": "before"}, "one host", {"policy": "forced", "target": "a"}),
        ({"phase": "before"}, "three hosts", {"policy": "strict"}),
        (
            {"phase": "after", "awaits": "health", "since": "switch"},
            "one host",
            {"not_before": 17, "min_healthy_time": 30},
        ),
        (
            {"phase": "after", "awaits": "health", "reloads": True},
            "one host",
            {"not_before": None, "min_healthy_time": 0},
        ),
        ({"phase": "final", "once": True}, "one host", {"successes": 1, "target": None}),
    ],
)
def test_the_question_of_a_step(keys, platform, expected):
    asked = calls.question(task_of(steps.Gate(**keys)), platform_of(platform))
    assert {name: asked.get(name) for name in expected} == expected


@pytest.mark.parametrize(
    ("step", "kind", "slots", "instead"),
    [
        (steps.Drain(), model.MEMBER, "a", ["app_web/a-b"]),
        (steps.Drain(slot="b"), model.MEMBER, "b", ["app_web/a-a"]),
        (steps.Drain(), model.MAINTENANCE, "ab", []),
        (steps.Undrain(), model.MEMBER, "ab", None),
        (steps.Undrain(old_only=True), model.MEMBER, "a", None),
    ],
)
def test_each_edge_drains_and_undrains_the_slots(step, kind, slots, instead):
    made = calls.of(task_of(step, kind), platform_of())
    found = [(call.host, call.arguments["servers"], call.arguments.get("instead")) for call in made]
    assert found == [(edge, [f"app_web/a-{slot}" for slot in slots], instead) for edge in "ab"]


def test_a_member_without_routes_drains_its_own_proxy():
    (call,) = calls.of(task_of(steps.Drain(slot="b")), platform_of(backend=None, clients=["other"]))
    assert "docker exec web-b-proxy-1 " in call.command and "drain.sh 30" in call.command and call.optional


def test_a_slot_that_does_not_run_is_passed_over_without_an_error():
    docker = """docker() {
      case "$*" in
        "ps "*=^web-b-proxy-1$) echo 0123abcd ;;
        "ps "*) ;;
        "exec web-b-proxy-1 "*) echo "$2 $6" >&2 ;;
        *) echo "No such container" >&2 ;;
      esac
    }"""
    shown = []
    for call in calls.of(task_of(steps.Undrain()), platform_of(backend=None, clients=["other"])):
        done = subprocess.run(["sh", "-c", f"{docker}\n{call.command}"], capture_output=True, text=True, check=True)
        shown.append(done.stderr)
    assert shown == ["", "web-b-proxy-1 undo\n"]


@pytest.mark.parametrize(("verdict", "drains"), [("fail", 2), ("unknown", 0)])
def test_a_canary_beside_the_old_release_is_drained_only_after_a_failure(verdict, drains):
    at = task_of(steps.LocalCanary(step="canary", phase="after"))
    made = results.perform(at, calls.of(at, platform_of()))
    gate = next(made)
    assert [gate.arguments[name] for name in ("beside_seconds", "min_healthy_time", "healthy_deadline")] == [
        60,
        30,
        200,
    ]
    later, answer = [], {"failed": True, "verdict": verdict, "msg": "slow"}
    with pytest.raises(StopIteration) as ended:
        while True:
            later.append(made.send(answer).arguments["servers"])
            answer = module_cache.LOST
    assert later == [["app_web/a-b"]] * drains and ended.value.value["msg"] == "slow"


def test_another_number_of_containers_needs_no_migration_and_no_canary():
    def names(staged):
        planned = turns.forward(platform_of("one host", staged).run)
        return {step.name for (turn,) in planned for step in turn.steps}

    assert names(STAGED) - names({**STAGED, "only_scales": True}) == {"migrate", "compare pages", "local_canary"}


def test_tasks_get_the_rest_of_a_turn_from_the_results_so_far():
    turn = next(turn for (turn,) in turns.forward(platform_of("one host").run) if turn.kind == model.MEMBER)
    turn = Turn.from_dict(turn.as_dict())

    def titles(*earlier):
        return [item["title"].partition(": ")[2] for item in by_ansible.items_of(turn, "a", earlier)]

    started = ["renew the lock", "compare pages", "drain", "switch", "first answer", "compare pages", "undrain"]
    assert titles() == [*started, "local_canary", "drain", "retire", "undrain", "record the outcome"]
    failed = ({}, {}, {}, {"slot": "b"}, {"failed": True})
    revert = ["renew the lock", "switch", "undrain", "gate after", "record the outcome"]
    assert titles(*failed) == ["record the outcome", "diagnose", "undrain", "drain", *revert]
    assert titles(*failed, {}, {}, {"failed": True}) == ["record the problem"]


def test_the_typed_entry_has_only_keys_of_the_catalog():
    entry = simulation.catalog_of("one host")["web"]
    parts = {"update": model.Update, "gate": model.GateRules, "backend": model.Backend, "backup": model.Backup}
    assert model.Entry.__annotations__.keys() <= entry.keys()
    for key, typed in {**parts, "offers": model.Offers}.items():
        assert typed.__annotations__.keys() <= complete({}, DESCRIPTOR[key]["options"]).keys()


def test_a_canary_is_watched_for_its_whole_time_whatever_its_label():
    asked = calls.question(task_of(steps.Canary(phase="after", step="any label")), platform_of())
    assert (asked["min_healthy_time"], asked["healthy_deadline"]) == (60, 300)
