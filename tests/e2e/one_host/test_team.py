# SPDX-License-Identifier: GPL-3.0-or-later
"""Others deploy too: a teammate with a clone, and a step of a GitHub workflow."""

import pathlib

import pytest

pytestmark = pytest.mark.long


def deployed_by(notes):
    return notes.site.run_in("other", "printenv", "DEPLOYED_BY")[1]


def test_a_stale_clone_rolls_nothing_back(notes):
    notes.machine.succeed("git", "config", "user.name", "Ana")
    # The shared deployment has added its images to the lock file.
    notes.machine.commit(notes.directory)
    bea = notes.clone("Bea")
    notes.edit(lambda apps: apps["other"]["env"].update(DEPLOYED_BY="first"))
    notes.machine.commit(notes.directory)
    notes.corrente("deploy", "other")
    running = notes.containers()
    for words in (["deploy"], ["playbook", "site"]):
        assert "Ana deployed the commit" in bea.refused(*words)
    assert (notes.containers(), notes.releases("other")[0]["person"]) == (running, "Ana")


def test_the_steps_of_the_workflows_deploy_and_roll_back_from_a_fresh_checkout(notes):
    before = deployed_by(notes)
    notes.edit(lambda apps: apps["other"]["env"].update(DEPLOYED_BY="second"))
    notes.machine.commit(notes.directory)
    runner = notes.clone("Runner")
    job = {
        "CI": "true",
        "SSH_KEY": pathlib.Path(notes.variables["ANSIBLE_PRIVATE_KEY_FILE"]).read_text(),
        "ANSIBLE_PRIVATE_KEY_FILE": "/nowhere",
        "VAULT_PASSWORD": notes.machine.password_file.read_text(),
    }
    runner.project.run("tools/ci", "deploy", "prod", **job)
    assert deployed_by(notes) == "second"
    runner.project.run("tools/ci", "rollback", "prod", TIER="other", **job)
    assert deployed_by(notes) == before
    # A later deployment would be refused for the release that was rolled back.
    notes.edit(lambda apps: apps["other"]["env"].update(DEPLOYED_BY=before))
    notes.machine.commit(notes.directory)
