# SPDX-License-Identifier: GPL-3.0-or-later
"""Others deploy too: a teammate with a clone, a job of AWX, and a step of a GitHub workflow."""

import pathlib
import re

import pytest
from awx_jobs import Awx, Container

from harness import lab_images, pages

pytestmark = pytest.mark.long


def greeting(notes):
    return notes.site.run_in("other", "printenv", "GREETING")[1]


def test_a_stale_clone_rolls_nothing_back(notes):
    notes.machine.succeed("git", "config", "user.name", "Ana")
    bea = notes.clone("Bea")
    notes.edit(lambda apps: apps["other"]["env"].update(GREETING="{{ greeting | default('first') }}"))
    notes.machine.commit(notes.directory)
    notes.corrente("deploy", "other")
    running = notes.containers()
    for words in (["deploy"], ["playbook", "site"]):
        assert "Ana deployed the commit" in bea.refused(*words)
    assert (notes.containers(), notes.releases("other")[0]["person"]) == (running, "Ana")


@pytest.fixture(scope="module")
def awx(notes):
    notes.machine.succeed("sh", "-c", pages.command("docs/awx.md", "secrets_singly=true"))
    notes.machine.commit(notes.directory)
    container = Container(lab_images.execution_environment(), pathlib.Path(notes.variables["ANSIBLE_PRIVATE_KEY_FILE"]))
    return Awx(notes.machine, "prod", notes.machine.password_file, "operator", container)


def launch(awx, template, succeeds=True, **answers):
    code, shown = awx.launch(template, **answers)
    assert (code == 0) == succeeds and not re.search("is undefined|Traceback", shown), shown[-3000:]
    return " ".join(shown.split())


def test_jobs_of_awx_deploy_and_roll_back(notes, awx):
    launch(awx, "rolling_update", tier="other", greeting="1.10")
    assert greeting(notes) == "1.10"
    launch(awx, "rollback", rollback_tier="other")
    assert greeting(notes) == "first"


def test_a_laptop_and_jobs_take_turns_and_an_old_job_has_to_be_told_to_overwrite(notes, awx):
    notes.edit(lambda apps: apps["other"]["env"].update(GREETING="laptop"))
    notes.machine.commit(notes.directory)
    notes.corrente("deploy", "other")
    assert "newer than this job's commit" in launch(awx, "rolling_update", succeeds=False, tier="other")
    assert greeting(notes) == "laptop"
    launch(awx, "rolling_update", tier="other", deploy_overwrite="true")
    assert greeting(notes) == "first"
    awx.sync()
    launch(awx, "rolling_update", tier="other")
    assert greeting(notes) == "laptop"


def test_the_steps_of_the_workflows_deploy_and_roll_back_from_a_fresh_checkout(notes):
    before = greeting(notes)
    notes.edit(lambda apps: apps["other"]["env"].update(GREETING="second"))
    notes.machine.commit(notes.directory)
    runner = notes.clone("Runner")
    job = {
        "CI": "true",
        "SSH_KEY": pathlib.Path(notes.variables["ANSIBLE_PRIVATE_KEY_FILE"]).read_text(),
        "ANSIBLE_PRIVATE_KEY_FILE": "/nowhere",
        "VAULT_PASSWORD": notes.machine.password_file.read_text(),
    }
    runner.project.run("tools/ci", "deploy", "prod", **job)
    assert greeting(notes) == "second"
    runner.project.run("tools/ci", "rollback", "prod", TIER="other", **job)
    assert greeting(notes) == before
