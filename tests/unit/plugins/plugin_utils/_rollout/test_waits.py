# SPDX-License-Identifier: GPL-3.0-or-later
"""How long each member of a release is watched, and which members change together."""

import types

import pytest
from simulation import VARIABLES

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import ROLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Source, build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import HostStep
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import members
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import calls
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import turns

WORKER = {"kind": "application", "update": {"canary": True}}
TIERS = {
    "web": (ROLE, {**WORKER, "ports": [{"port": 80, "purpose": "slot a", "from": ["edge"]}]}, True),
    "worker": (ROLE, WORKER, True),
    "stop_first": (ROLE, WORKER, False),
    "singleton": (ROLE, {"kind": "application", "update": {"singleton": True}}, False),
    "store": ("novacorrente.platform.any", {"calls": ["gate"]}, False),
    "foreign": ("any.role", {}, False),
}


def planned_run(kind, hosts, by_evidence, release="new"):
    role, keys, starts_first = TIERS[kind]
    catalog = build([Source("a", role, "", {"order": 50, **keys}, ("gate",), "a")], {"a": list(hosts)})
    staged = {"state": "changed", "release": release, "current": "old", "starts_first": starts_first}
    facts = {host: {"a_release": staged} for host in hosts}
    gates = {"a": {"verdict": "pass", "margin": 1}}
    planned = plan(catalog, members.collected(catalog, facts), gates, {}, {}, batches=by_evidence)
    return Run(catalog, facts, Record({"plan": planned}))


def waits(run, by_evidence):
    """Each turn as its hosts, and the healthy times of its gates after the switch."""
    variables = {**VARIABLES, "rollout_gate_healthy_time": 30, "platform_canary_seconds": 60}
    context = types.SimpleNamespace(run=run, variables={**variables, "platform_canary_requests": 20 * by_evidence})
    found = []
    for turn in [turn for group in turns.forward(run) for turn in group if turn.kind == "member"]:
        asked = [calls.question(HostStep(turn, turn.hosts[0], step), context) for step in turn.steps]
        seconds = [f"{each['min_healthy_time']:g}" for each in asked if "min_healthy_time" in each]
        found.append(f"{''.join(turn.hosts)}:{'+'.join(seconds)}")
    return " ".join(found)


@pytest.mark.parametrize(
    ("kind", "hosts", "by_evidence", "with_own_waits"),
    [
        ("web", "a", "a:30", "a:30"),
        ("web", "ab", "a:0+60 b:0", "a:30+60 b:30"),
        ("web", "abc", "a:0+60 bc:0", "a:30+60 b:30 c:30"),
        ("worker", "abcde", "a:3+60 bcd:3 e:3", "a:30+60 b:30 c:30 d:30 e:30"),
        ("stop_first", "abc", "a:3+60 b:3 c:3", "a:30+60 b:30 c:30"),
        ("singleton", "ab", "a:30 b:30", "a:30 b:30"),
        ("store", "abc", "a:10 b:3 c:3", "a:30 b:30 c:30"),
        ("foreign", "abc", "a:30 b:30 c:30", "a:30 b:30 c:30"),
    ],
)
def test_only_the_first_member_is_watched_for_long(kind, hosts, by_evidence, with_own_waits):
    """An application's gate ends its 30 or 60 s by itself, once it has evidence."""
    assert waits(planned_run(kind, hosts, True), True) == by_evidence
    assert waits(planned_run(kind, hosts, False), False) == with_own_waits


@pytest.mark.parametrize(
    ("kind", "expected"),
    [("web", "a:0 b:0"), ("worker", "a:3 b:3"), ("store", "a:10 b:3"), ("foreign", "a:30 b:30")],
)
def test_the_rollback_of_an_application_waits_only_until_it_is_ready(kind, expected):
    run = planned_run(kind, "ab", True)
    run.record.rollout["back_to"] = "r1"
    assert waits(run, True) == expected


def test_a_restart_with_the_same_release_watches_each_member():
    assert waits(planned_run("store", "abc", True, release="old"), True) == "a:10 b:10 c:10"


def test_the_plan_says_which_members_change_together():
    planned = planned_run("web", "abcde", True).plan
    assert "a: a as canary, then b, c, d, e, up to 3 at a time" in planned["text"]
    assert [row.split()[1] for row in planned["table"][1:6]] == ["1", "2", "2", "2", "3"]
