# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a step asks of a gate, and what the steps of an application call."""

from __future__ import annotations

import dataclasses
import subprocess

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import calls
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Step

ENTRY = {"name": "web", "hosts": ["a"], "ports": [80], "backend": {"name": "web"}, "update": {"slots": {"a": 1, "b": 2}}}
WEB = calls.Application(ENTRY, "a", "192.0.2.1", {}, ["e1", "e2"], "a", 30, False)
VARIABLES = {
    "platform_root": "/srv",
    "platform_canary_seconds": 60,
    "platform_canary_patience": 300,
    "platform_canary_requests": 100,
    "rollout_policy": "strict",
    "rollout_forced_because": "",
    "rollout_accept_outages": ["web"],
    "rollout_gate_interval": 2,
    "rollout_gate_deadline": 200,
    "rollout_gate_healthy_time": 30,
    "rollout_switched": {"slot": "b", "begun": 17},
}


@pytest.mark.parametrize(
    ("keys", "members", "expected"),
    [
        ({"phase": "preflight", "version": "8"}, 1, {"required": False, "expect_version": "8", "hard_deadline": 60}),
        ({"phase": "before"}, 1, {"policy": "forced", "target": "a"}),
        ({"phase": "before"}, 2, {"policy": "strict"}),
        ({"phase": "after", "step": "gate after", "since": "switch"}, 1, {"not_before": 17, "min_healthy_time": 30}),
        ({"phase": "after", "step": "gate after", "reloads": True}, 1, {"not_before": None, "min_healthy_time": 0}),
        ({"phase": "after", "step": "canary"}, 2, {"min_healthy_time": 60, "healthy_deadline": 300}),
        ({"phase": "final", "once": True}, 1, {"successes": 1, "target": None}),
    ],
)
def test_the_question_of_a_step(keys, members, expected):
    asked = calls.question(Step("hook", "web", **keys), "a", members, VARIABLES)
    assert {name: asked.get(name) for name in expected} == expected


@pytest.mark.parametrize(
    ("keys", "old_slot", "servers", "instead"),
    [
        ({"hook": "drain"}, "a", ["web/a-a"], ["web/a-b"]),
        ({"hook": "drain"}, "", ["web/a-a", "web/a-b"], []),
        ({"hook": "undrain"}, "a", ["web/a-a", "web/a-b"], None),
        ({"hook": "undrain", "old_only": True}, "a", ["web/a-a"], None),
    ],
)
def test_each_edge_drains_and_undrains_the_slots(keys, old_slot, servers, instead):
    made = calls.application(Step("call", "web", **keys), dataclasses.replace(WEB, old_slot=old_slot), VARIABLES)
    found = [(call.host, call.arguments["servers"], call.arguments.get("instead")) for call in made]
    assert found == [(edge, servers, instead) for edge in ("e1", "e2")]


def test_a_member_without_routes_drains_its_own_proxy():
    app = dataclasses.replace(WEB, edges=[], old_slot="b", drains_itself=True)
    (call,) = calls.application(Step("call", "web", hook="drain"), app, VARIABLES)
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
    made = calls.application(Step("call", "web", hook="undrain"), dataclasses.replace(WEB, edges=[], drains_itself=True), VARIABLES)
    shown = [subprocess.run(["sh", "-c", f"{docker}\n{call.command}"], capture_output=True, text=True, check=True).stderr for call in made]
    assert shown == ["", "web-b-proxy-1 undo\n"]


def test_a_canary_beside_the_old_release_is_drained_only_after_a_failure():
    step = Step("call", "web", step="canary", hook="local_canary", phase="after")
    gate, *drains = calls.application(step, WEB, VARIABLES)
    assert [gate.arguments[name] for name in ("beside_seconds", "min_healthy_time", "healthy_deadline")] == [60, 30, 200]
    assert [(call.after_failure, call.arguments["servers"]) for call in drains] == [(True, ["web/a-b"])] * 2
