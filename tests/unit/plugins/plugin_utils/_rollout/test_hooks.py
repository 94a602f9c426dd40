# SPDX-License-Identifier: GPL-3.0-or-later
"""What the hooks of the collection's tiers and the measured canary decide."""

import pytest
from hook_calls import context_of, in_order, take

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.module_cache import LOST
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import hooks, steps
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.tiers import neo4j

HELD, FREE, ERROR = {"stdout": "2: eth0 inet 192.0.2.10/32\n"}, {"stdout": ""}, {"failed": True, "msg": "No."}
PASSED, BAD, UNKNOWN = ({"verdict": verdict, "msg": "Why."} for verdict in ("pass", "fail", "unknown"))
ALONE = {"a": {}}
BALANCED, APART = {"__edge_balanced": True}, {"__edge_apart": True}
HAND_OVER = ["ip", "expected on b", "expected on c", "left"]


def test_each_descriptor_names_the_hooks_of_its_tier():
    named = {source.name: source.descriptor.get("calls") for source in own_sources()}
    expected = {tier: sorted(own) for tier, own in hooks.HOOKS.items()}
    assert {tier: sorted(calls) for tier, calls in named.items() if calls} == expected


# The edge


@pytest.mark.parametrize(
    ("values", "answer", "leads"),
    [({}, HELD, True), ({}, FREE, False), ({}, LOST, False), (APART, HELD, False)],
)
def test_the_holder_of_a_shared_address_leads(values, answer, leads):
    _made, result = take(steps.FindLeader(tier="edge"), context_of("edge", **values), in_order(answer))
    assert result["facts"] == {"edge_leader": leads}


@pytest.mark.parametrize(
    ("staged", "values", "answers", "expected", "fails"),
    [
        pytest.param(None, {}, [HELD], HAND_OVER, False, id="the holder"),
        pytest.param(None, {}, [FREE], ["ip"], False, id="another member"),
        pytest.param(None, {}, [LOST, {}, {}, LOST], HAND_OVER, True, id="a lost member may hold it"),
        pytest.param(None, {}, [ERROR], ["ip"], True, id="ip fails"),
        pytest.param(None, {}, [HELD, LOST], HAND_OVER, False, id="another host is lost"),
        pytest.param(None, {}, [HELD, ERROR], HAND_OVER[:-1], True, id="another host is not prepared"),
        pytest.param(None, BALANCED, [], ["drained"], False, id="behind a load balancer"),
        pytest.param(None, APART, [], [], False, id="each has its own address"),
        pytest.param(ALONE, {}, [], [], False, id="the only member"),
        pytest.param(ALONE, BALANCED, [], [], False, id="the only member behind a load balancer"),
    ],
)
def test_the_drain_of_the_edge(staged, values, answers, expected, fails):
    made, result = take(steps.Drain(tier="edge"), context_of("edge", staged, **values), in_order(*answers))
    found = []
    for call in made:
        what = call.arguments["state"] if call.module else call.command.split()[0]
        found.append(f"{what} on {call.host}" if call.host else what)
    assert (found, bool(result.get("failed"))) == (expected, fails)


@pytest.mark.parametrize(
    ("staged", "fields", "expected"),
    [
        (None, {"phase": "preflight"}, ["own page and address"]),
        (ALONE, {"phase": "preflight"}, ["own page"]),
        (ALONE, {"phase": "final"}, ["own page and address"]),
        (None, {"phase": "before"}, ["own page and address", "/health"]),
        (None, {"phase": "before", "reloads": True}, ["/health"]),
        (None, {"phase": "after"}, ["own page and address", "/passed"]),
        (None, {"phase": "after", "reloads": True}, ["own page", "/passed"]),
    ],
)
def test_what_the_gate_of_the_edge_asks(staged, fields, expected):
    context = context_of("edge", staged)
    context.platform.note("a", {"edge_passes": ["/passed"]})
    made, _result = take(steps.Gate(tier="edge", **fields), context)
    found = []
    for call in made:
        path = call.arguments["path"].replace("/.platform/edge", "own page")
        found.append(f"{path} and address" if "through" in call.arguments else path)
    assert found == expected


@pytest.mark.parametrize(("answer", "noted"), [(PASSED, ["/health"]), (BAD, []), (UNKNOWN, [])])
def test_only_an_application_that_answers_before_a_turn_has_to_answer_after_it(answer, noted):
    _made, result = take(steps.Gate(tier="edge", phase="before"), context_of("edge"), in_order(PASSED, answer))
    assert result["facts"] == {"edge_passes": noted} and not result.get("failed")


def test_all_applications_are_asked_after_a_turn_although_one_fails():
    context = context_of("edge")
    context.platform.note("a", {"edge_passes": ["/one", "/two"]})
    answers = in_order(PASSED, {**ERROR, "msg": "One."}, {**ERROR, "msg": "Two."})
    _made, result = take(steps.Gate(tier="edge", phase="after"), context, answers)
    assert (result["failed"], result["msg"]) == (True, "One.; Two.")


@pytest.mark.parametrize(
    ("phase", "first", "values", "told"),
    [
        ("expand", "new", {}, ["holder", "drifted"]),
        ("expand", "changed", {}, []),
        ("migrate", "new", {}, []),
        ("expand", "new", BALANCED, []),
        ("expand", "new", APART, []),
    ],
)
def test_who_learns_of_a_new_member(phase, first, values, told):
    staged = {"a": {"state": first}, "holder": {"state": "reload"}, "drifted": {"state": "drifted"}, "silent": {}}
    made, result = take(steps.Migrate(tier="edge", migrate=phase), context_of("edge", staged, **values))
    assert [call.host for call in made] == told and bool(result.get("changed")) == bool(told)


def test_no_host_starts_that_a_lost_one_does_not_know():
    context = context_of("edge", {"a": {"state": "new"}, "holder": {"state": "reload"}})
    _made, result = take(steps.Migrate(tier="edge", migrate="expand"), context, in_order(LOST))
    assert result["failed"] and "may hold the virtual address" in result["msg"]


@pytest.mark.parametrize(
    ("answers", "is_restaged", "fails"),
    [
        pytest.param([{"stdout": '["example.org/api/"]'}, {"state": "reload"}], True, False, id="a new route"),
        pytest.param([{"stdout": '["example.org/"]'}], False, False, id="the route moves from another application"),
        pytest.param([ERROR], False, False, id="an older release has no list of routes"),
        pytest.param([{"stdout": "[]"}, ERROR], False, True, id="staging fails"),
    ],
)
def test_the_edge_is_staged_without_new_routes(answers, is_restaged, fails):
    step = steps.Restage(tier="edge", prefix="edge", unrouted=["web", "worker"])
    made, result = take(step, context_of("edge"), in_order(*answers))
    assert len(made) == len(answers) and bool(result.get("failed")) == fails
    restaged = {"edge_release": {"state": "reload"}, "rollout_restaged": True}
    assert result.get("facts") == (restaged if is_restaged else None)


# Neo4j

KNOWN_GOOD = [{"set": "s", "release": "r"}]
# One has run for long, one was started by a run that was killed, two start now, and one is lost.
GRAPHS = {
    "a": {"state": "changed", "current": "r", "proven": KNOWN_GOOD},
    "begun": {"state": "current", "current": "r", "proven": []},
    "started": {"state": "new", "current": "", "proven": []},
    "emptied": {"state": "new", "current": "r", "proven": KNOWN_GOOD},
    "lost": {"unreachable": True},
}


def test_members_that_are_new_are_configured_before_another_one_goes():
    context = context_of("neo4j", GRAPHS)
    assert neo4j.unconfigured(context.run, "neo4j") == ["begun", "started", "emptied"]
    (call,), _result = take(steps.ConfigureNew(tier="neo4j"), context)
    assert call.arguments["neo4j_members"] == ["begun", "started", "emptied"]


@pytest.mark.parametrize(("staged", "edition"), [(GRAPHS, "enterprise"), ({"a": GRAPHS["a"]}, "community")])
def test_neo4j_needs_nothing_early_in_a_cluster_or_without_new_members(staged, edition):
    assert take(steps.ConfigureNew(tier="neo4j"), context_of("neo4j", staged, neo4j_edition=edition)) == ([], {})


def test_a_new_member_that_cannot_be_configured_is_left_to_the_gate():
    _made, result = take(steps.ConfigureNew(tier="neo4j"), context_of("neo4j", GRAPHS), in_order(ERROR))
    assert result == {"said": ["begun, started, emptied: not configured yet. No."]}


# The measured canary

CANARY = steps.MeasuredCanary(tier="redis", step="canary", phase="after")


def measured(off=(), **changes):
    context = context_of("redis", {"a": {}, "b": {"slot": "b"}, "c": {}})
    context.run.off = off
    context.run.record.rollout["plan"] = {"tiers": {"redis": {"compared": ["b", "c"], "baseline": []}}}
    variables = {
        "groups": {"prometheus": ["p", "q"]},
        "__platform_prometheus": ["https://p", "https://q"],
        "platform_prometheus_url": "https://p:9090",
        "platform_prometheus_username": "platform",
        "platform_prometheus_password": "secret",
        "platform_canary_metrics": {"redis": []},
        "platform_scrape_seconds": 5,
        "platform_pki_dir": "/pki",
    }
    context.variables.update({**variables, **changes})
    return context


@pytest.mark.parametrize(
    ("off", "changes", "asked"),
    [
        ((), {}, "https://p:9090"),
        (("p",), {}, "https://q:9090"),
        (("p", "q"), {"platform_prometheus_url": "https://own"}, "https://own"),
        (("p", "q"), {}, "redis_gate"),
        ((), {"platform_canary_metrics": {}}, "redis_gate"),
        ((), {"groups": {}, "__platform_prometheus": [], "platform_prometheus_url": ""}, "redis_gate"),
    ],
)
def test_who_watches_the_canary(off, changes, asked):
    made, _result = take(CANARY, measured(off, **changes), lambda _call: {**PASSED, "time": 7})
    assert made[-1].arguments.get("url", made[-1].module) == asked


def test_the_canary_is_compared_with_the_slots_that_serve():
    (_clock, call), _result = take(CANARY, measured(), in_order({"time": 7}, PASSED))
    assert [member["label"] for member in call.arguments["members"]] == ["a", "b-b", "c"]
    expected = {"since": 7, "min_healthy_time": 44, "min_watch_time": 59, "healthy_deadline": 70, "required": False}
    assert {name: call.arguments[name] for name in expected} == expected and call.secret


@pytest.mark.parametrize(
    ("first", "then", "failures"),
    [
        (PASSED, [], None),
        (ERROR, [], None),
        (BAD, ["prometheus_gate"], 1),
        (UNKNOWN, ["say", "prometheus_gate"], 3),
    ],
)
def test_a_canary_that_has_not_passed_is_watched_for_longer(first, then, failures):
    last = {**BAD, "failed": True}
    made, result = take(CANARY, measured(), in_order({"time": 7}, first, last, last))
    assert [call.module for call in made[2:]] == then and result == (last if then else first)
    if then:
        options = made[-1].arguments
        assert (options["failures"], options["required"], options["healthy_deadline"]) == (failures, True, 300)
