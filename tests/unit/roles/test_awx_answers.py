# SPDX-License-Identifier: GPL-3.0-or-later
"""What playbooks make of extra variables in the form that AWX writes."""

from __future__ import annotations

import re

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from awx_answers import filled, required
from awx_jobs import SURVEYS, accepts, answered, unsafe
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import playbook_options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.extra_variables import nodes_of, normalize
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import read_yaml

PLAYBOOKS = REPOSITORY / "playbooks"
AMBIGUOUS = ("1.10", "18", "007", "no", "true", "null", "~", "14:30", "2026-12-17", "2026-12-17T14:30:00Z", "{{ 6 }}")


def received(text):
    variables = DataLoader().load(text)
    normalize(variables, nodes_of([text], None))
    return variables


def refused(variables):
    return playbook_options.refused({**variables, "groups": {"all": ["node1"]}}, ["web"], [])


@pytest.mark.parametrize("answers", [required, filled])
@pytest.mark.parametrize("template", SURVEYS)
def test_a_playbook_accepts_the_answers_of_its_survey(template, answers):
    given = answered(template, answers(template))
    variables = received(unsafe({**given, "awx_job_id": "7"}))
    assert refused(variables) == []
    for name, answer in given.items():
        assert variables.get(name, "") == {"true": True, "false": False}.get(answer, answer), name


def test_every_text_answer_stays_text():
    names = {each["variable"] for questions in SURVEYS.values() for each in questions if each["type"] == "text"}
    for text in AMBIGUOUS:
        # run_tables is a list.
        given = dict.fromkeys(names - {"run_tables"}, text)
        assert received(unsafe(given)) == given


def test_a_required_question_has_no_default_and_takes_no_blank():
    for questions in SURVEYS.values():
        assert [each for each in questions if each["required"] and (each["default"] or accepts(each, ""))] == []


@pytest.mark.parametrize(
    ("text", "meant"),
    [
        ('{"gate_expect_version": 1.10, "stop_confirm": 2026}', {"gate_expect_version": "1.10", "stop_confirm": "2026"}),
        ("{restore_to: 2026-12-17T14:30:00Z, tier: no}", {"restore_to": "2026-12-17T14:30:00Z", "tier": "no"}),
        ("{restore_to: , db_import_service: null, other: null}", {"db_import_service": "", "other": None}),
        ("{maintenance_hosts: [a], gate_wait: no}", {"maintenance_hosts": ["a"], "gate_wait": False}),
        ("{init_collection_version: 1.10, init_port: 80}", {"init_collection_version": "1.10", "init_port": 80}),
        (unsafe({"own": {"tags": ["1.10", ""], "count": "3"}}), {"own": {"tags": ["1.10", ""], "count": 3}}),
    ],
)
def test_extra_variables_get_the_types_that_were_meant(text, meant):
    assert received(text) == meant


def test_a_number_never_loses_a_digit_silently():
    assert normalize({"tag": 1.1, "share": 0.5}, nodes_of(["{tag: 1.10, share: 0.5}"], None)) == ["tag"]
    with pytest.raises(AnsibleError, match="gate_expect_version is the number 1.1; it has to be text in quotes"):
        normalize({"gate_expect_version": 1.1}, {})


def test_a_blank_is_no_reason_for_forcing():
    (problem,) = refused({"rollout_policy": "forced", "rollout_forced_because": None, "platform_restart": None})
    assert "rollout_forced_because is empty" in problem


def test_every_playbook_begins_by_normalizing_all_its_options():
    assert {each["variable"] for questions in SURVEYS.values() for each in questions} <= playbook_options.ALL
    # The role awx refuses what is not text, and the lab is not for operators.
    for path in set(PLAYBOOKS.glob("*.yml")) - {PLAYBOOKS / "awx.yml", PLAYBOOKS / "lab.yml"}:
        assert set(re.findall(r"(?m)^# - `(\w+)`", path.read_text())) <= playbook_options.ALL, path
        first = path
        while "import_playbook" in (play := read_yaml(str(first))[0]):
            first = first.parent / play["import_playbook"]
        assert play["hosts"].startswith("{{ lookup('novacorrente.platform._hosts'"), path


def test_an_empty_tier_from_a_shell_is_refused():
    assert refused(received('{"tier": ""}')) == ["tier is empty; it has to be one of web."]
