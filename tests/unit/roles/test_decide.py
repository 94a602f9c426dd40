# SPDX-License-Identifier: GPL-3.0-or-later
"""What a rollout asks the clusters before it is planned, as ansible-playbook runs it, with a gate that only says what it was asked."""

from __future__ import annotations

import json
import pathlib
import typing as t

import pytest
import yaml
from ansible.template import trust_as_template
from plays import HERE, REPOSITORY, run_playbook, write_files
from templates import evaluate

GATE = """
from ansible.module_utils.basic import AnsibleModule
names = ("phase", "expect_version", "required", "successes", "healthy_deadline", "progress_deadline", "hard_deadline")
module = AnsibleModule(argument_spec={name: {"type": "str"} for name in names})
module.exit_json(asked=module.params)
"""


@pytest.mark.parametrize(("told", "expected"), [({"version": "8.0.4"}, "8.0.4"), ({}, "")], ids=["known", "unknown"])
def test_the_gate_is_asked_about_the_version_that_was_staged(tmp_path: pathlib.Path, told: dict[str, str], expected: str) -> None:
    text = (REPOSITORY / "playbooks/internal/decide.yml").read_text(encoding="utf-8").replace("novacorrente.platform.{{ tier }}", "tier")
    play = yaml.safe_load(text)[0]
    defaults = {"gate": play["module_defaults"]["group/novacorrente.platform.gates"]}
    play.update(hosts="mongodb", vars_files=[str(REPOSITORY / "playbooks/tiers.yml")], module_defaults=defaults)
    play["tasks"].append({"ansible.builtin.copy": {"content": "{{ mongodb_gate.asked | to_json }}", "dest": str(tmp_path / "asked.json")}})
    variables = {**HERE, "rollout_tiers": ["mongodb"], "mongodb_release": {"state": "changed", **told}}
    files = {
        "library/gate.py": GATE,
        "roles/tier/tasks/gate.yml": [{"gate": {}, "register": "mongodb_gate"}],
        "hosts.json": {"all": {"vars": variables, "children": {"mongodb": {"hosts": {"data1": {}}}}}},
        "play.json": [play],
    }
    write_files(tmp_path, files)
    code, shown = run_playbook(tmp_path, tmp_path / "play.json")
    assert code == 0, shown
    asked = json.loads((tmp_path / "asked.json").read_text(encoding="utf-8"))
    assert (asked["phase"], asked["expect_version"]) == ("preflight", expected)


def test_who_holds_the_virtual_address_is_asked_before_a_reload_too(tmp_path: pathlib.Path) -> None:
    play = yaml.safe_load((REPOSITORY / "playbooks/internal/decide.yml").read_text(encoding="utf-8"))[0]
    play.update(hosts="edge", vars_files=[str(REPOSITORY / "playbooks/tiers.yml")], module_defaults={})
    play["tasks"] = [task for task in play["tasks"] if task.get("register") == "rollout_address"]
    files: dict[str, t.Any] = {"bin/ip": f"#!/bin/sh\necho asked >> {tmp_path}/asked\n", "play.json": [play]}
    asked = []
    for state in ("current", "reload"):
        variables = {**HERE, "rollout_tiers": ["edge"], "platform_vip": "192.0.2.100", "edge_release": {"state": state}}
        write_files(tmp_path, {**files, "hosts.json": {"all": {"vars": variables, "children": {"edge": {"hosts": {"edge1": {}}}}}}})
        code, shown = run_playbook(tmp_path, tmp_path / "play.json")
        assert code == 0, shown
        asked.append((tmp_path / "asked").exists())
    assert asked == [False, True]


@pytest.mark.parametrize(
    ("apart", "outcomes", "stops"),
    [
        (True, {"probe": "unclear"}, True),
        (True, {"mongodb as a whole": "failed"}, True),
        (True, {"edge": "failed", "mongodb": "done"}, False),
        (False, {"edge": "failed"}, True),
    ],
)
def test_a_probe_that_did_not_start_stops_tiers_that_are_rolled_apart_too(apart: bool, outcomes: dict[str, str], stops: bool) -> None:
    play = yaml.safe_load((REPOSITORY / "playbooks/internal/roll.yml").read_text(encoding="utf-8"))[0]
    told = {"groups": {"all": ["data1", "edge1"], "mongodb": ["data1"]}, "rollout_hosts": {"data1": {}, "edge1": {"rollout_outcomes": outcomes}}}
    assert bool(evaluate("mongodb", play["vars"]["rollout_stopped"], rollout_apart=apart, **told)) is stops


@pytest.mark.parametrize(
    ("told", "refused", "begins"),
    [
        ({"rollout_problems": ["exporter on data1: no package"], "rollout_outcomes": {}}, [], True),
        ({"rollout_outcomes": {"api": "unclear"}}, [], False),
        ({}, ["a member is missing"], False),
    ],
    ids=["service", "rehearsal", "plan"],
)
def test_a_rollout_that_goes_on_is_watched(told: dict[str, t.Any], refused: list[str], begins: bool) -> None:
    play = yaml.safe_load((REPOSITORY / "playbooks/internal/decide.yml").read_text(encoding="utf-8"))[-1]
    here = {"groups": {"all": ["data1", "edge1"]}, "hostvars": {"data1": told, "edge1": {}}, "ansible_check_mode": False}
    plan = {"plan": {"refused": refused, "tiers": {"api": {"roll": ["app1"]}}}}
    variables = {name: trust_as_template(text) for name, text in play["vars"].items()}
    assert evaluate("api", "{{ rollout_noticed }}", rollout=plan, **variables, **here) is begins
