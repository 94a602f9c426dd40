# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps and turns of a rollout, what follows from a failure, and what a run comes to. The tiers are the collection's, and those of role_tiers.py."""

from __future__ import annotations

import pytest
from role_tiers import SOURCES

from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import App, ReleaseSet
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Source, build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import model
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import PROBE, Part, Subject, Turn
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import maintenance, members, rollback
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run, selected
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import steps as kinds
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import outcome, release, turns
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns.outcome import Failure

# An application: its group is not its name, and it shares its role.
SHOP = Source("my-shop", "any.role", "", {"order": 50, "group": "app", "update": {"canary": True}}, ("gate", "canary", "migrate"), "app_my_shop")
WEB = Source(
    "web",
    "any.role",
    "",
    {"kind": "application", "order": 50, "update": {"canary": True}, "routes": [{"path": "/"}]},
    ("gate", "canary", "local_canary", "drain", "undrain"),
)
GOOD = [{"set": "s1", "release": "old"}]
CHANGED = {"state": "changed", "release": "new", "current": "old", "proven": GOOD}
FIRST = {**CHANGED, "starts_first": True}
CURRENT = {**CHANGED, "state": "current", "release": "old"}
RELOAD = {**CURRENT, "state": "reload"}
NEW = {"state": "new", "release": "new", "current": ""}
SWITCHED = {"release": "new"}


def run_of(tiers, facts=None, back_to="", **options):
    """`tiers` has what was staged by tier and host, `facts` more facts, and events of the record, by host."""
    catalog = build([*SOURCES, SHOP, WEB], {SHOP.descriptor["group"] if tier == SHOP.name else tier: list(hosts) for tier, hosts in tiers.items()})
    catalog = {tier: entry for tier, entry in catalog.items() if tier in tiers}
    known = {host: dict((facts or {}).get(host, {})) for hosts in tiers.values() for host in hosts}
    for tier, hosts in tiers.items():
        for host, staged in hosts.items():
            known[host][f"{catalog[tier]['prefix']}_release"] = staged
    gates = {tier: {"verdict": "pass", "margin": 1, "observed": {"members": {"a": {"fcv": "8.0"}}}} for tier in tiers}
    planned = plan(catalog, members.collected(catalog, known), gates, {}, {}, "no_worse")
    record = Record({"plan": planned, "back_to": back_to})
    for host, events in known.items():
        record.apply(host, events)
    return Run(catalog, known, record, **options)


def forward(run, **options):
    return [turn for together in turns.forward(run, **options) for turn in together]


def words(steps):
    return ", ".join(" ".join(filter(None, ["lock" if isinstance(each, kinds.Lock) else each.name, detail(each)])) for each in steps)


def detail(step):
    return step.phase if step.name == "gate" else getattr(step, "migrate", "") or getattr(step, "state", "")


def told(planned):
    return [f"{each.tier} {' '.join(each.hosts)}: {words(each.steps)}" for each in planned]


def member_turns(run):
    return [each for each in forward(run) if each.kind in (model.MEMBER, model.START)]


def ended(**subjects):
    def subject(name):
        return Subject(name.removesuffix("_whole"), Part.WHOLE if name.endswith("_whole") else Part.MEMBERS)

    return {"outcomes": [(subject(name), value) for name, value in subjects.items()]}


STOPS_FIRST = "lock, silence made, gate before, drain, switch active, gate after"


@pytest.mark.parametrize(
    ("tier", "staged", "back_to", "steps"),
    [
        ("mongodb", CHANGED, "", STOPS_FIRST),
        ("edge", CHANGED, "", f"{STOPS_FIRST}, undrain"),
        ("scheduler", CHANGED, "", "lock, silence made, gate before, switch active, gate after"),
        ("api", FIRST, "", "lock, switch active, gate after, drain, canary, retire, undrain"),
        # The new one shows that it works before the old one goes.
        ("worker", FIRST, "", "lock, switch active, gate after, trial, drain, canary, retire, undrain"),
        # An older release is not compared with what people want to be rid of.
        ("worker", FIRST, "s1", "lock, switch active, gate after, drain, gate after, retire, undrain"),
        ("minio", CHANGED, "", "lock, switch active, gate after, undrain"),
        ("redis", RELOAD, "", "lock, switch active"),
        ("api", {**RELOAD, "starts_first": True}, "", "lock, switch active"),
        ("edge", RELOAD, "", "lock, switch active, gate after"),
        ("edge", {**RELOAD, "release": "new"}, "", "lock, gate before, switch active, gate after"),
        ("redis", NEW, "", "lock, switch active"),
    ],
)
def test_the_steps_of_a_member(tier, staged, back_to, steps):
    assert words(member_turns(run_of({tier: {"a": staged, "b": staged}}, back_to=back_to))[0].steps) == steps


@pytest.mark.parametrize(
    ("hosts", "serving", "steps"),
    [("a", False, "lock, switch active, gate after"), ("a", True, STOPS_FIRST), ("ab", False, STOPS_FIRST)],
)
def test_no_gate_waits_for_an_only_member_that_is_down(hosts, serving, steps):
    staged = {**CURRENT, "state": "drifted", "serving": serving}
    assert words(member_turns(run_of({"mongodb": dict.fromkeys(hosts, staged)}))[0].steps) == steps


@pytest.mark.parametrize(
    ("tier", "staged", "steps"),
    [
        # What it returns to has served beside it all the time, and has its load before it is checked.
        ("worker", FIRST, "lock, switch reverted, undrain, gate after"),
        ("mongodb", CHANGED, "lock, switch reverted, gate after"),
        ("edge", RELOAD, "lock, switch reverted, undrain, gate after"),
    ],
)
def test_the_steps_of_a_revert(tier, staged, steps):
    assert words(member_turns(run_of({tier: {"a": staged, "b": staged}}))[0].revert.steps) == steps


def test_an_application_migrates_before_its_first_member_and_watches_its_canary_itself():
    run = run_of({"my-shop": {"a": FIRST, "b": FIRST, "c": NEW}})
    assert told(forward(run)) == [
        "my-shop c: lock, migrate expand",
        "my-shop c: lock, switch active",
        "my-shop a: lock, switch active, gate after, canary, retire",
        "my-shop b: lock, switch active, gate after, retire",
        "my-shop a: lock, gate final",
        "my-shop a: lock, migrate migrate",
    ]
    canary = forward(run)[2].steps[3]
    assert (canary.hook, canary.role, canary.prefix) == ("canary", "any.role", "app_my_shop")
    assert [each.seen for each in member_turns(run)[1:]] == [["c"], ["c", "a"]]
    assert told(turns.dry_runs(run)) == ["my-shop a: migrate plan"]


def test_members_that_go_together_share_a_turn_only_with_equal_steps():
    assert [each.hosts for each in member_turns(run_of({"minio": {"a": CHANGED, "b": RELOAD, "c": CHANGED}}))] == [["b"], ["a", "c"]]


def test_an_empty_plan_only_configures_the_clusters():
    run = run_of({tier: {"a": CURRENT, "b": CURRENT} for tier in ("redis", "mongodb", "api")})
    assert told(forward(run)) == ["mongodb a: settle"]
    assert forward(run, configures=False) == turns.backward(run) == turns.dry_runs(run) == []
    assert outcome.after_success(forward(run)[0], "a", {}).outcome == ""
    run.record.unchanged.tiers = ["mongodb"]
    assert turns.forward(run, compares_all=False) == [] and told(forward(run)) == ["mongodb a: settle"]


def test_what_a_killed_run_has_left_gets_its_final_gate():
    run = run_of({"redis": {"a": {}, "b": {**CURRENT, "current": "new"}}})
    assert told(forward(run)) == ["redis b: lock, gate final"]


def test_a_dry_run_changes_no_member():
    run = run_of({"mongodb": {"a": CHANGED}, "minio": {"a": NEW}, "api": {"a": FIRST}}, dry=True)
    assert told(forward(run)) == ["mongodb a: settle"]
    assert told(turns.dry_runs(run)) == ["mongodb a: drain", "api a: drain"]


def test_backups_wait_from_the_first_member_to_the_last():
    run = run_of({"mongodb": {"a": CHANGED, "b": CHANGED}, "api": {"a": FIRST}})
    planned = told(forward(run))
    assert (planned[0], planned[3]) == ("mongodb a: backups held", "mongodb b: backups resumed")
    assert not [each for each in planned if each.startswith("api") and "backups" in each]


def test_new_members_of_neo4j_are_configured_before_another_one_goes():
    started, configured, rolled = told(forward(run_of({"neo4j": {"a": {**CHANGED, "release": "old"}, "b": {**NEW, "current": "new"}}})))[:3]
    assert started.startswith("neo4j b: lock, switch") and configured.endswith("settle_new") and rolled.startswith("neo4j a: lock, silence")


def gate_failed(code="", subject="", verdict="fail"):
    """The text always names a member, so that only the subject can tell."""
    return {"failed": True, "verdict": verdict, "msg": "a is slow", "reasons": [{"code": code, "subject": subject}]}


SPARED = "was not changed, and nothing is rolled back for it"
DOWNGRADE = {**CHANGED, "version": "8.0.4", "proven": [{"set": "s1", "release": "old", "version": "6.0.1"}]}


@pytest.mark.parametrize(
    ("tier", "staged", "failure", "expected"),
    [
        pytest.param("api", FIRST, Failure(gate_failed(), SWITCHED), "failed diagnose undrain revert", id="bad canary"),
        pytest.param("edge", CHANGED, Failure(gate_failed(), SWITCHED), "failed diagnose revert", id="bad release"),
        pytest.param("edge", RELOAD, Failure(gate_failed(), SWITCHED), "failed diagnose revert", id="bad live files"),
        pytest.param("redis", CHANGED, Failure({"msg": "a is slow"}, {"failed": True}), "failed diagnose revert", id="does not start"),
        pytest.param("api", FIRST, Failure(gate_failed(verdict="unknown"), SWITCHED), "unclear diagnose undrain", id="inconclusive"),
        pytest.param("mongodb", CHANGED, Failure(gate_failed(), SWITCHED, silent=["c"]), "lost", id="another host died"),
        pytest.param("minio", {**CHANGED, "release": "old"}, Failure(gate_failed(), unreachable=True), "lost undrain", id="lost while drained"),
        pytest.param("api", FIRST, Failure(gate_failed(), SWITCHED, unreachable=True), "lost undrain", id="lost while the old one stops"),
        pytest.param("edge", CHANGED, Failure({"msg": "a is slow"}), "unclear diagnose undrain", id="drain fails"),
        pytest.param("edge", CHANGED, Failure({"msg": "a is slow"}, lock_lost=True), "unclear diagnose", id="lock lost"),
        pytest.param("mongodb", CHANGED, Failure(gate_failed("MDB_STATE", "a")), "failed diagnose revert", id="kept by a member with the release"),
        pytest.param("neo4j", CHANGED, Failure(gate_failed("NEO_STATUS", "a/system")), "failed diagnose revert", id="kept by its database"),
        pytest.param("mongodb", CHANGED, Failure(gate_failed("MDB_STATE", "c")), "unclear diagnose", id="kept by another member"),
        pytest.param("mongodb", CHANGED, Failure(gate_failed("MDB_NO_PRIMARY")), "unclear diagnose", id="kept by the cluster"),
        pytest.param("mongodb", CHANGED, Failure(gate_failed("MDB_INDEX_BUILD", "a")), "unclear diagnose", id="index build"),
        pytest.param("minio", {**CHANGED, "release": "old"}, Failure(gate_failed("MINIO_HEALING", "a")), "unclear diagnose undrain", id="drives heal"),
    ],
)
def test_what_follows_when_the_second_member_fails(tier, staged, failure, expected):
    turn = member_turns(run_of({tier: dict.fromkeys("abc", staged)}))[1]
    decision = release.after_failure(turn, "b", failure)
    assert summary(decision) == expected
    assert decision.problems[0] == f"{tier} on b: a is slow"
    assert any(SPARED in problem for problem in decision.problems) == (decision.outcome == "unclear" and not failure.switched)
    assert ("c cannot be reached, so nothing is rolled back." in decision.problems) == bool(failure.silent)


def summary(decision):
    return " ".join([decision.outcome, *(name for name in ("diagnose", "undrain", "revert") if getattr(decision, name))])


def test_a_member_whose_data_the_older_server_cannot_open_keeps_its_release():
    (turn,) = member_turns(run_of({"mongodb": {"a": DOWNGRADE}}))
    decision = release.after_failure(turn, "a", Failure(gate_failed(), SWITCHED))
    assert summary(decision) == "failed diagnose" and decision.problems[1].startswith("mongodb on a keeps its release: version 6.0.1 cannot start")
    # A server that never started has not changed the data.
    assert release.after_failure(turn, "a", Failure(gate_failed(), {"failed": True})).revert


def test_the_end_of_a_revert():
    revert = member_turns(run_of({"redis": {"a": CHANGED, "b": CHANGED}}))[0].revert
    decision = outcome.after_success(revert, "a", {"switch": {"release": "old"}})
    assert (decision.outcome, decision.problems) == ("back", ["redis on a was rolled back to release old."])
    # The bad release stays known where nobody can tell whether the member is back.
    unknown = Failure(gate_failed(verdict="unknown"), SWITCHED)
    assert summary(release.after_failure(revert, "a", unknown)) == "failed diagnose" and outcome.suspects(revert, "a", unknown) == []


@pytest.mark.parametrize(
    ("failure", "suspects"),
    [(Failure({}, SWITCHED), ["b", "c"]), (Failure({}), ["b", "c"]), (Failure({}, {"failed": True}), []), (Failure({}, unreachable=True), [])],
)
def test_who_is_checked_after_a_failure(failure, suspects):
    assert outcome.suspects(member_turns(run_of({"redis": dict.fromkeys("abc", CHANGED)}))[0], "a", failure) == suspects


@pytest.mark.parametrize(
    ("current", "failure", "expected"),
    [
        ("", Failure({}), "failed diagnose"),
        ("old", Failure({}), "failed diagnose revert"),
        ("old", Failure({}, lock_lost=True), "unclear"),
        ("old", Failure({}, unreachable=True), "lost"),
    ],
)
def test_a_member_that_does_not_start(current, failure, expected):
    (turn,) = member_turns(run_of({"redis": {"a": {**NEW, "current": current}}}))
    assert summary(release.after_failure(turn, "a", failure)) == expected


@pytest.mark.parametrize(
    ("position", "failure", "expected"),
    [
        (0, Failure({}), "unclear"),
        (-2, Failure(gate_failed()), "failed"),
        (-2, Failure(gate_failed(verdict="unknown")), "unclear"),
        (-2, Failure(gate_failed(), silent=["b"]), "lost"),
        (-2, Failure({}, lock_lost=True), "unclear"),
        (-1, Failure({}), "unclear"),
    ],
    ids=["expand", "final gate", "inconclusive", "another host died", "lock lost", "migration"],
)
def test_what_a_failure_of_the_cluster_means(position, failure, expected):
    assert summary(release.after_failure(forward(run_of({"api": {"a": FIRST}}))[position], "a", failure)) == expected


def test_a_good_release_stays_where_its_data_cannot_be_migrated():
    decision = release.after_failure(forward(run_of({"api": {"a": FIRST}}))[-1], "a", Failure({"msg": "no graph"}))
    assert decision.problems == ["api as a whole: no graph", "api keeps its release, which is good. The next run goes on with the data."]
    run = run_of({"api": {"a": FIRST}}, {"a": ended(api="done", api_whole=decision.outcome)})
    assert rolled_back(run) == run.passed("a") == []


def test_a_loop_fails_by_its_items():
    failure = Failure({"msg": "One or more items failed", "results": [{"msg": "fine"}, gate_failed(verdict="unknown")]})
    assert (failure.cause, failure.inconclusive) == ("a is slow", True)


@pytest.mark.parametrize(
    ("apart", "facts", "stops"),
    [
        (True, {"outcomes": [(PROBE, "unclear")]}, True),
        (True, ended(mongodb_whole="failed"), True),
        (True, ended(edge="failed", mongodb="done", mongodb2="failed"), False),
        (False, ended(edge="failed"), True),
        (False, {"begins": [Subject("edge"), 0]}, True),
        # A service that could not be provided is reported at the end.
        (False, {"rollout_problems": ["exporter on a: no package"]}, False),
    ],
)
def test_what_stops_a_tier(apart, facts, stops):
    run = run_of({"mongodb": {"a": CHANGED}}, {"a": facts}, apart=apart)
    assert turns.is_due(run, Turn("member", "mongodb", ["a"], [])) is not stops
    assert turns.is_due(run, Turn("member", "mongodb", ["a"], [], way="back")) and not run.succeeded()


def test_a_refused_plan_has_no_turns():
    run = run_of({"mongodb": {"a": CHANGED}})
    run.plan["refused"].append("a member is missing")
    assert forward(run) == turns.dry_runs(run) == [] and run.problems() == ["a member is missing"]


def rolled_back(run):
    return [(each.tier, *each.hosts) for each in turns.backward(run) if each.kind == model.MEMBER]


@pytest.mark.parametrize(("end", "rolls_back"), [("back", True), ("failed", True), ("lost", False), ("unclear", False)])
def test_all_that_was_changed_is_rolled_back_newest_first(end, rolls_back):
    tiers = {"minio": dict.fromkeys("ab", CHANGED), "redis": dict.fromkeys("ab", CHANGED), "api": dict.fromkeys("abc", FIRST)}
    done = {"minio": "done", "redis": "done"}
    run = run_of(tiers, {"a": ended(**done, api="done", redis_whole="done"), "b": ended(**done, api=end)})
    assert rolled_back(run) == ([("api", "a"), ("redis", "b"), ("redis", "a"), ("minio", "b", "a")] if rolls_back else [])
    assert {member.release for each in turns.backward(run) for member in each.members.values()} <= {"old"}
    assert run.passed("b") == ([] if rolls_back else ["redis"])


def test_what_a_killed_run_has_changed_is_rolled_back_too():
    staged = {"a": {**CURRENT, "release": "new", "current": "new"}, "b": CHANGED, "c": {**CHANGED, "unfinished": True}, "d": CHANGED, "e": CURRENT}
    assert rolled_back(run_of({"redis": staged}, {"b": ended(redis="back")})) == [("redis", "a"), ("redis", "c")]


@pytest.mark.parametrize(("remote", "before"), [({}, ["on-hosts"]), ({"name": "prod"}, [])])
def test_a_failed_move_to_a_cluster_asks_it_for_no_release_of_the_hosts(remote, before):
    run = run_of({"web": {"a": NEW}}, {"a": ended(web="done", web_whole="failed")})
    run.catalog["web"] = {**run.catalog["web"], "remote": remote}
    run.desired.apps["web"] = App(hosts=["a"], set="s1", sets=[ReleaseSet("s1", {"a": "on-hosts"}, [], False)])
    assert [staged["release"] for staged in turns.to_roll_back(run, "web").values()] == before


def test_a_failed_final_gate_collects_diagnostics_and_names_who_cannot_be_rolled_back():
    run = run_of({"mongodb": {"a": DOWNGRADE, "b": CHANGED}}, {"a": ended(mongodb="done", mongodb_whole="failed"), "b": ended(mongodb="done")})
    planned = turns.backward(run)
    assert told(planned) == ["mongodb a b: diagnose", "mongodb a: ", "mongodb b: backups held", f"mongodb b: {STOPS_FIRST}", "mongodb b: backups resumed"]
    assert outcome.after_success(planned[1], "a", {}).problems[0].startswith("mongodb on a keeps its release")
    assert planned[2].steps[0].hurried


def test_backups_resume_after_a_rollout_that_stopped():
    assert told(turns.backward(run_of({"mongodb": dict.fromkeys("ab", CHANGED)}, {"a": ended(mongodb="unclear")}))) == ["mongodb a: backups resumed"]


@pytest.mark.parametrize(
    ("facts", "back_to", "report", "event", "text"),
    [
        ({}, "", {"blind": ["S3"], "noticed": ["API: slower"]}, "succeeded", "Not measured from the beginning: S3\nAPI: slower"),
        ({}, "s1", {"noticed": ["API: slower"]}, "rolled_back", "API: slower"),
        ({}, "s1", {"exceeded": ["3 failed"]}, "failed", "3 failed"),
        ({**ended(redis="back"), "rollout_problems": ["slow\nfrom a log"]}, "", {}, "rolled_back", "slow"),
        ({"begins": [Subject("redis", Part.WHOLE), 0]}, "", {}, "failed", "redis as a whole: a cannot be reached any more."),
    ],
)
def test_what_people_are_notified_of(facts, back_to, report, event, text):
    run = run_of({"redis": {"a": CHANGED}}, {"a": facts}, back_to)
    ending = run.ending(report)
    assert (ending["event"], ending["text"], ending["notifies"]) == (event, text if ending["findings"] else f"{run.plan['text']}\n{text}", True)


def test_a_run_without_a_change_notifies_nobody():
    run = run_of({"redis": {"a": CURRENT}})
    assert run.succeeded() and not run.ending({})["notifies"]


def test_a_host_waits_for_the_job_of_its_worker_before_anything_else_is_asked():
    due = {"host_due": {"due": {"reboot": ["a new kernel"]}}}
    run = run_of({tier: {"a": CURRENT, "b": CURRENT} for tier in ("edge", "worker")}, {"a": due, "b": {"host_due": {"due": {}}}})
    (turn,) = maintenance.host_turns(run)
    steps = "lock, drain, silence made, gate before, gate before, drain, work, undrain, undrain, gate after, gate after"
    assert (turn.hosts, words(turn.steps), turn.steps[1].tier) == (["a"], steps, "worker")
    assert {each.tier: each.since for each in turn.steps[-2:]} == {"edge": "", "worker": "reboot"}
    assert summary(release.after_failure(turn, "a", Failure({}))) == "failed diagnose undrain"
    assert summary(release.after_failure(turn, "a", Failure({}, unreachable=True, lock_lost=True))) == "lost"
    assert [maintenance.restart_facts(run, host)["worker_release"]["state"] for host in "ab"] == ["changed", "current"]
    run.record.apply("b", ended(host="unclear"))
    assert maintenance.host_turns(run) == []


def rollback_of(run, host, **options):
    """Returns the facts of a host, and the keys of the variable `rollout`."""
    reported = members.collected(run.catalog, run.facts)
    chosen, named = rollback.choose(reported, run.desired, **options)
    return {**rollback.member_facts(run.catalog, reported, run.desired, chosen, host), **named}


@pytest.mark.parametrize(("tier", "version"), [("mongodb", "8.0.3"), ("neo4j", "")])
def test_what_a_rollback_asks_of_each_member(tier, version):
    newest = {"set": "s2", "release": "new"}
    staged = {"state": "current", "release": "new", "current": "new", "proven": [newest, {**GOOD[0], "version": "8.0.3"}]}
    run = run_of({tier: {"a": staged, "b": {**staged, "proven": [newest]}}})
    old, young = (rollback_of(run, host) for host in "ab")
    assert [old[f"{tier}_release"][key] for key in ("state", "release", "version")] == ["changed", "old", version] and old["rollout_problems"] == []
    assert (young[f"{tier}_release"]["state"], young["rollout_younger"]) == ("current", [tier])
    assert young["rollout_problems"][0].startswith(f"{tier} on b keeps its release: it has none of set s1")
    assert run_of({tier: {"b": CURRENT}}, {"b": {**ended(**{f"{tier}_whole": "done"}), "rollout_younger": [tier]}}).passed("b") == []


def test_a_rollback_without_an_older_set_says_so():
    run = run_of({"redis": {"a": CURRENT}})
    assert "No release set of redis" in rollback_of(run, "a")["refusal"]


@pytest.mark.parametrize(("name", "tiers"), [("", ["redis", "my-shop"]), ("my-shop", ["my-shop"]), ("registry", [])])
def test_a_run_is_about_tiers_with_releases(name, tiers):
    assert list(selected(build([*SOURCES, SHOP], dict.fromkeys(("redis", "app", "registry"), ["a"])), name)) == tiers


@pytest.mark.parametrize(("states", "observer"), [(["new", "reload", "changed"], "b"), (["new", "reload"], ""), ([None, "drifted"], "b")])
def test_a_running_member_asks_the_gate_before_the_plan(states, observer):
    assert members.observer_of({host: state and {"state": state} for host, state in zip("abc", states, strict=False)}) == observer


def limited(tier, hosts, left_out):
    """The run of one tier under --limit. Hosts outside it have staged nothing."""
    catalog = build([*SOURCES, SHOP], {"app" if tier == SHOP.name else tier: list(hosts)})
    known = {host: {} if host in left_out else {f"{catalog[tier]['prefix']}_release": staged} for host, staged in hosts.items()}
    reported = members.within_limit(members.collected(catalog, known), left_out)
    planned = plan(catalog, reported, {tier: {"verdict": "pass", "margin": 1}}, {}, {})
    return Run(catalog, known, Record({"plan": planned})), reported[tier]


@pytest.mark.parametrize("tier", ["mongodb", "redis", "edge", SHOP.name])
def test_a_limit_rolls_the_named_hosts_and_asks_the_gate_from_one_of_them(tier):
    run, reported = limited(tier, dict.fromkeys("abc", CHANGED), {"a", "c"})
    assert (run.plan["refused"], members.observer_of(reported)) == ([], "b")
    assert {host for each in forward(run) for host in each.hosts} == {"b"}
    assert "gate final" in told(forward(run))[-1] and "left as they are: 2 members" in run.plan["text"]
    assert "migrate migrate" not in " ".join(told(forward(run))), "the others still run the old release"


def test_a_limit_leaves_a_tier_without_a_named_host_alone():
    run, _reported = limited("minio", dict.fromkeys("abcd", CHANGED), set("abcd"))
    assert (run.plan["refused"], forward(run), run.succeeded()) == ([], [], True)


def test_a_limit_cannot_split_members_that_restart_together():
    run, _reported = limited("minio", dict.fromkeys("abcd", CHANGED), {"d"})
    assert run.plan["refused"] == ["minio: all members must restart together, and --limit leaves out d. Add them to the limit."]


def test_the_plan_refuses_a_version_that_is_not_supported_before_any_turn():
    run = run_of({"redis": dict.fromkeys("abc", {**CHANGED, "version": "6.2.1"})})
    assert "6.2.1" in run.plan["refused"][0] and forward(run) == []


@pytest.mark.parametrize(
    ("end", "back_to", "title"),
    [
        ("done", "", "Succeeded"),
        ("done", "s1", "Rolled back as asked"),
        ("back", "", "Failed and rolled back"),
        ("failed", "", "Failed, and not all of it was rolled back"),
        ("lost", "", "Stopped before its end"),
    ],
)
def test_the_report_is_headed_by_the_outcome(end, back_to, title):
    problems = [] if end == "done" else ["redis on a: it crashed\na line of its log"]
    verdict = run_of({"redis": {"a": CHANGED, "b": CURRENT}}, {"a": {**ended(redis=end), "rollout_problems": problems}}, back_to).verdict()
    assert verdict == {"title": title, "good": end == "done", "causes": ["redis on a: it crashed"] * len(problems), "changes": ["redis: a"]}


@pytest.mark.parametrize(
    ("current", "wanted"),
    [(("good", "good"), None), (("bad", "good"), {"a": "good"}), (("bad", "bad"), {"a": "good", "b": "good"}), (("old", "old"), None), (("", "good"), None)],
    ids=["rolled itself back", "stopped halfway", "stopped at the end", "rolled back by hand", "nothing runs"],
)
def test_after_a_failed_rollout_only_what_it_left_is_rolled_back(current, wanted):
    known_good = [{"set": "s2", "release": "good"}, {"set": "s1", "release": "old"}]
    staged = {host: {"state": "current", "release": release, "current": release, "proven": known_good} for host, release in zip("ab", current, strict=True)}
    # A member that has never passed a gate has nothing to roll back to.
    run = run_of({"redis": {**staged, "c": {"state": "current", "release": "bad", "current": "bad", "proven": []}}})
    facts = {host: rollback_of(run, host, failed_only=True) for host in "abc"}
    told = {host: facts[host]["redis_release"] for host in facts}
    assert {host: each["release"] for host, each in told.items() if each["state"] != "current"} == (wanted or {})
    ending = facts["a"]["back_to"], facts["a"]["refusal"].partition(":")[0]
    assert ending == (("s2", "") if wanted else ("", "Nothing was rolled back"))


@pytest.mark.parametrize(
    ("staged", "options", "host"),
    [({"a": FIRST}, {}, "a"), ({"a": FIRST}, {"dry": True}, ""), ({"a": NEW}, {}, ""), ({"a": CURRENT}, {}, "")],
)
def test_the_probe_starts_where_a_running_member_changes(staged, options, host):
    assert turns.prober(run_of({"api": staged}, **options), ["a", "c"]) == host


@pytest.mark.parametrize(
    ("current", "old", "told"),
    [
        ("new", "r.example.org:5000/team/shop:2@sha256:" + "b" * 64, ["image shop:4 (aaaaaaaaaaaa) -> shop:2 (bbbbbbbbbbbb)"]),
        ("new", "shop:4@sha256:" + "a" * 64, []),
        # The tag has moved, so the inventory needs the digest.
        ("new", "shop:4@sha256:" + "b" * 64, ["image shop:4 (aaaaaaaaaaaa) -> shop:4@sha256:" + "b" * 64]),
        # After an interrupted switch.
        ("", "shop:2", ["image shop:2, proxy:1"]),
    ],
)
def test_a_rollback_names_the_images_that_come_back(current, old, told):
    images = {"new": ["shop:4@sha256:" + "a" * 64, "proxy:1"], "old": [old, "proxy:1"]}
    assert rollback.image_changes({"current": current, "release_images": images}, "old") == told


@pytest.mark.parametrize(
    ("staged", "back_to", "steps"),
    [
        pytest.param({"a": FIRST}, "", "local_canary, drain, retire, undrain", id="one host"),
        pytest.param({"a": {**FIRST, "unfinished": True}}, "", "local_canary, drain, retire, undrain", id="after a killed run"),
        pytest.param({"a": FIRST, "b": {**CURRENT, "starts_first": True}}, "", "local_canary, drain, retire, undrain", id="the last host"),
        pytest.param({"a": FIRST, "b": FIRST}, "", "gate after, drain, canary, retire, undrain", id="two hosts"),
        pytest.param({"a": {**FIRST, "release": "old"}}, "", "gate after, drain, retire, undrain", id="a restart"),
        pytest.param({"a": FIRST}, "s1", "gate after, drain, gate after, retire, undrain", id="a rollback"),
    ],
)
def test_a_member_without_peers_is_compared_with_the_old_release_before_that_is_drained(staged, back_to, steps):
    assert words(member_turns(run_of({"web": staged}, back_to=back_to))[0].steps) == f"lock, switch active, {steps}"


def test_a_failed_canary_gets_no_requests_again_before_it_is_removed():
    (turn,) = member_turns(run_of({"web": {"a": FIRST}}))
    decision = release.after_failure(turn, "a", Failure(gate_failed(), SWITCHED))
    assert decision.revert and [step.old_only for step in decision.undrain] == [True]
    assert not any(getattr(step, "old_only", False) for step in (*turn.revert.steps, *turn.revert.undrain))


@pytest.mark.parametrize(
    ("tier", "staged", "announced"),
    [
        ("edge", {"a": CHANGED}, True),
        ("edge", {"a": {**CURRENT, "state": "drifted"}}, True),
        ("edge", {"a": RELOAD}, False),
        ("edge", {"a": CHANGED, "b": CHANGED}, False),
        ("minio", {"a": CHANGED, "b": CHANGED}, True),
        ("web", {"a": CHANGED}, True),
        ("web", {"a": FIRST}, False),
        ("scheduler", {"a": CHANGED}, False),
    ],
)
def test_a_turn_is_an_outage_only_if_the_plan_says_so(tier, staged, announced):
    run = run_of({tier: staged})
    assert bool(run.plan["tiers"][tier]["outage"]) is announced
    assert outcome.timed(member_turns(run)[0], 1, 2) == [{"begin": 1, "end": 2, "tiers": [tier], "unavailable": [tier] if announced else []}]
    assert not any(outcome.timed(each, 1, 2) for each in turns.dry_runs(run))


def test_the_maintenance_of_the_only_host_is_an_announced_outage():
    run = run_of({"web": {"a": CHANGED}, "edge": {"a": CHANGED}}, {"a": {"host_due": {"due": {"reboot": ["a new kernel"]}}}})
    assert outcome.timed(maintenance.host_turns(run)[0], 1, 2)[0]["unavailable"] == ["web", "edge"]


@pytest.mark.parametrize(("staged", "end", "why"), [(NEW, "failed", "Without the routes of web it could"), (FIRST, "back", "stopped before its turn")])
def test_a_failed_run_says_what_it_has_not_applied_and_why(staged, end, why):
    run = run_of({"web": {"a": staged}, "edge": {"a": {**RELOAD, "reasons": ["live files differ"]}}}, {"a": ended(web=end)})
    (left,) = run.problems()
    assert left.startswith("Not applied: edge on a. ") and why in left and left.endswith("\nlive files differ")


def test_a_new_application_that_fails_does_not_hold_up_the_other_changes_of_the_edge():
    edge = {**RELOAD, "release": "new"}
    tiers = {"web": {"a": NEW}, "edge": {"a": edge, "b": edge}}

    def after(a, b):
        return run_of(tiers, {"a": {"rollout_restaged": True, **ended(web="failed", **a)}, "b": {"rollout_restaged": True, **ended(**b)}})

    stopped = run_of(tiers, {"a": ended(web="failed")})
    assert told(turns.restaging(stopped)) == ["edge a b: lock, without_routes"] and turns.restaged(stopped) == []
    assert turns.restaged(run_of(tiers, {"a": {"rollout_restaged": True, **ended(web="failed")}})) == [], "one member would differ from the other"
    planned = turns.restaged(after({}, {}))
    reloads = [f"edge {host}: lock, gate before, switch active, gate after" for host in "ab"]
    assert told(planned) == [*reloads, "edge a: lock, gate final", "edge a: lock, migrate migrate"]
    assert turns.is_due(after({}, {}), planned[0]) and not turns.is_due(after({"edge": "back"}, {}), planned[1])

    done = after({"edge": "done", "edge_whole": "done"}, {"edge": "done"})
    assert turns.backward(done) == [] and done.passed("b") == ["edge"] and not done.succeeded()
    assert [problem.partition(". ")[0] for problem in done.problems()] == ["Not applied: the routes of web"]
    assert [each.hosts for each in turns.backward(after({"edge": "done"}, {"edge": "back"}))] == [["a"]]


@pytest.mark.parametrize(
    ("tiers", "outcomes"),
    [
        ({"web": {"a": NEW}}, {"web": "done"}),
        ({"web": {"a": FIRST}}, {"web": "back"}),
        ({"web": {"a": NEW}, "api": {"a": FIRST}}, {"web": "failed"}),
        ({"web": {"a": NEW}, "redis": {"a": CHANGED}}, {"redis": "back"}),
    ],
)
def test_the_edge_is_not_staged_again_in_other_runs(tiers, outcomes):
    assert turns.restaging(run_of({**tiers, "edge": {"a": RELOAD}}, {"a": ended(**outcomes)})) == []


def test_the_edge_keeps_the_routes_of_an_application_whose_move_to_a_gateway_has_failed():
    run = run_of({"web": {"a": NEW}, "edge": {"a": RELOAD}}, {"a": ended(web="failed")})
    assert run.held_up() == ["edge"]
    run.catalog["web"] = {**run.catalog["web"], "remote": {"name": "prod"}, "backend": None}
    assert run.held_up() == []


def test_the_evidence_of_a_canary_is_in_the_report_and_the_notification():
    run = run_of({"web": {"a": FIRST}}, {"a": {**ended(web="done"), "rollout_notes": ["No visitor."]}})
    assert run.verdict()["changes"][-1] == run.ending({})["text"].splitlines()[-1] == "No visitor."


def test_a_rollback_drains_the_bad_release_at_the_first_answer_and_stops_it_after_the_gate():
    run = run_of({"web": {"a": FIRST}}, back_to="s1")
    shown = [(each.step, getattr(each, "once", False)) for each in member_turns(run)[0].steps[1:]]
    assert shown == [("switch", False), ("first answer", True), ("drain", False), ("gate after", False), ("drain", False), ("undrain", False)]
    assert turns.dry_runs(run) == []


@pytest.mark.parametrize(
    ("tier", "members", "once"),
    [("web", [FIRST, FIRST], True), ("web", [FIRST, NEW], False), ("web", [FIRST, CURRENT], False), ("redis", [CHANGED, CHANGED], False)],
)
def test_the_final_gate_asks_once_only_if_each_member_has_just_passed_its_own(tier, members, once):
    final = forward(run_of({tier: dict(zip("ab", members, strict=True))}))[-1].steps[-1]
    assert (final.phase, final.once) == ("final", once)
