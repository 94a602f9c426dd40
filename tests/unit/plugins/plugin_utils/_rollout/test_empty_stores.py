# SPDX-License-Identifier: GPL-3.0-or-later
"""A store with backups does not start empty unasked."""

import dataclasses
import json

import histories
import history_runs
import pytest
import simulated_playbooks
from histories import Step
from history_backups import STORE

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.answers import ProgramAnswer
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.empty_stores import Missing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state import deployed_stores


def listed(reach, *silent):
    return {"rc": 0, "stdout": json.dumps({"redis": {"reach": reach, "silent": silent}}, indent=1)}


def failed(output):
    return {"rc": 1, "failed": True, "stdout": output, "msg": ""}


ANSWERS = {
    "backups": (listed(["Monday", "Friday"], "NO_REPOSITORY: none"), "it has backups up to Friday."),
    "an empty repository": (listed([], "NO_REPOSITORY: none"), ""),
    "an empty one, and one that is down": (listed([], "UNREACHABLE: down"), "cannot be listed. UNREACHABLE: down"),
    "no repository": (failed("NO_REPOSITORY: No repository has shown a backup of redis."), ""),
    "a store that is new to the backup host": (failed("UNKNOWN: redis: this platform backs up volumes."), ""),
    "a bucket that is down": (failed("UNREACHABLE: No repository has shown one. NO_REPOSITORY: none"), "UNREACHABLE"),
    "no program": (failed("sh: platform-backup: not found"), "cannot be listed. sh: platform-backup: not found"),
}


@pytest.mark.parametrize(("values", "said"), ANSWERS.values(), ids=ANSWERS)
def test_what_the_repositories_tell(values, said):
    found = Missing("redis", ["web"])
    found.hear(ProgramAnswer(values))
    assert said in found.evidence and bool(found.evidence) == bool(said)


@pytest.fixture(name="world", params=["one host", "three hosts"])
def reinstalled_world(request):
    with histories.laboratory() as new_world:
        world = new_world(request.param)
        world.take(Step("write"))
        world.take(Step("loss"))
        yield world


def test_a_deployment_is_refused_and_the_recovery_then_works(world):
    for _again in range(2):
        made = world.attempt(Step("deploy"), "deploy")
        assert not made.succeeded and not any(host.members() for host in world.hosts.values())
        assert "`corrente recover`" in made.run.problems()[0]
    world.take(Step("recovery"))
    assert not world.unfinished and not world.backups.is_lost


def test_the_advised_option_starts_without_the_data_and_keeps_their_backup(world, commands):
    (problem,) = world.attempt(Step("deploy"), "deploy").run.problems()
    names = problem.partition("--leave-data ")[2].partition("`")[0]
    # The operator gives them up, so the simulation must not miss them.
    world.backups.is_lost = False
    assert "web" in names.split(",") and world.attempt(Step("deploy"), "deploy", leave_data=names).succeeded
    marked = {host for host, command in commands if f"mv {STORE}.emptied.new" in command}
    assert marked == set(world.hosts)


@pytest.fixture(name="commands")
def shell_commands(monkeypatch):
    seen, shell = [], history_runs.Attempt.shell

    def noting(attempt, host, command, given):
        seen.append((host.name, command))
        return shell(attempt, host, command, given)

    monkeypatch.setattr(history_runs.Attempt, "shell", noting)
    return seen


@pytest.mark.parametrize("deployed", [[], [STORE]])
def test_without_a_repository_the_project_tells(world, monkeypatch, deployed):
    survey = history_runs.Checkout.survey

    def knowing(checkout):
        return dataclasses.replace(survey(checkout), deployed_stores=deployed)

    monkeypatch.setattr(history_runs.Checkout, "survey", knowing)
    world.was_lost = world.backups.is_lost = False
    made = world.attempt(Step("deploy"), "deploy")
    assert made.succeeded == (not deployed) == any(host.members() for host in world.hosts.values())
    assert all("has deployed it before" in each and "`corrente recover`" in each for each in made.run.problems())


def test_a_copy_of_an_inventory_has_no_list_of_stores(tmp_path):
    deployed_stores.write(str(tmp_path / "prod"), ["redis", "postgresql"])
    assert deployed_stores.read(str(tmp_path / "prod")) == ["postgresql", "redis"]
    assert deployed_stores.read(str((tmp_path / "prod").rename(tmp_path / "staging"))) == []


def test_a_replaced_host_gets_no_empty_volume(monkeypatch):
    monkeypatch.setattr(simulated_playbooks.Stores, "volumes", lambda _self, name: ["web/files"] * (name == "web"))
    with histories.laboratory() as new_world:
        world = new_world("three hosts")
        name = world.placement["web"][-1]
        world.hosts[name].erase()
        (problem,) = world.attempt(Step("deploy"), "deploy").run.problems()
        assert f"-e restore_tier=volumes -e restore_only=web/files/{name}`" in problem
        assert "--leave-data web`" in problem and not world.hosts[name].members()
        assert world.attempt(Step("deploy"), "deploy", leave_data="web").succeeded
