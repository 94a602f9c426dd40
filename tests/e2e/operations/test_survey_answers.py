# SPDX-License-Identifier: GPL-3.0-or-later
"""The job templates that need the example on nine hosts, with their answers as AWX writes them."""

import pytest
from awx_jobs import survey_arguments

from harness import load, stores, support

pytestmark = pytest.mark.long


def launch(template, **answers):
    return support.succeed(f"survey-{template}", *survey_arguments(template, **answers), playbook=f"playbooks/{template}.yml")


@pytest.mark.parametrize("answers", [{}, {"run_tables": '["weather"]', "run_timeout": 200}])
def test_the_pipeline_runs(answers):
    assert " succeeded." in launch("run_pipeline", **answers).text


@pytest.mark.parametrize("from_dump", [False, True])
def test_a_graph_is_rebuilt(from_dump):
    member, other = support.group("neo4j")[:2]
    answers = {"neo4j_rebuild_from": other, "neo4j_rebuild_outage": "true"} if from_dump else {}
    assert member in launch("neo4j_rebuild", neo4j_rebuild_member=member, **answers).changed()


def test_the_api_serves_after_the_contract_phase():
    stores.back_up()
    launch("restore_drill")
    launch("contract", contract_confirm=support.hostvars(stores.keeper())["platform_name"])
    assert load.ask(load.token(), "GET", "/api/v1/tables")[0] == 200
