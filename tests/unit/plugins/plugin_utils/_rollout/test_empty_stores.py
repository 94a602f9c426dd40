# SPDX-License-Identifier: GPL-3.0-or-later
"""A store with backups does not start empty unasked."""

import json

import histories
import pytest
from histories import Step

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.answers import ProgramAnswer
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.empty_stores import evidence_of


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
    found = evidence_of("redis", ProgramAnswer(values))
    assert said in found and bool(found) == bool(said)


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


def test_the_advised_option_starts_without_the_data(world):
    (problem,) = world.attempt(Step("deploy"), "deploy").run.problems()
    names = problem.partition("--leave-data ")[2].partition("`")[0]
    # The operator gives them up, so the simulation must not miss them.
    world.backups.is_lost = False
    assert "web" in names.split(",") and world.attempt(Step("deploy"), "deploy", leave_data=names).succeeded
