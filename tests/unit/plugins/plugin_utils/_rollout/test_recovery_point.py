# SPDX-License-Identifier: GPL-3.0-or-later
"""When a rollout waits for its recovery point, stops without one, or goes on."""

import json

import pytest
import simulation
from simulated_hosts import Member

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import updating
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run import aftermath

MADE = {"stdout": json.dumps({"name": "run-0003", "data": {"volumes": ["web/files"]}, "problems": []})}
FULL = {"stdout": json.dumps({"data": {}, "problems": ["volumes: FULL: No room."]})}
NO_BACKUPS = {"stdout": json.dumps({"data": {}, "problems": []})}
WORKING = {"stdout": json.dumps({"working": "15 s so far. volumes: copying its data"})}
NO_PROGRAM = {"failed": True, "msg": "sh: 1: platform-backup: not found"}


class Attempt(simulation.Attempt):
    def check_migration(self, call, answer):
        """The tests say when a migration may go without a point."""


def deploy(answers, platform="one host", sharing=None, **variables):
    """Returns the world, the run, its requests for a point, and the lines that it has said."""
    requests, said = [], []

    class Inventory(simulation.Platform):
        def __init__(self, *given):
            super().__init__(*given)
            self.variables.update(variables)

        def flag(self, name, default=False):
            return variables.get(name, default)

        def relatives(self):
            return super().relatives() if sharing is None else {"sharing": sharing}

    def answer(call):
        if "platform-backup point" in call.command:
            requests.append(json.loads(call.command.partition("=")[2].rstrip("'")))
            return answers[len(requests) - 1]
        if call.module == "say":
            said.extend(call.arguments["lines"])
            return {}
        return real(call)

    world = simulation.World(simulation.catalog_of(platform), ["web"] if platform == "stop first" else [])
    real, world.answer = world.answer, answer
    return world, Attempt(world, 0, inventory=Inventory).run("new"), requests, said


@pytest.mark.parametrize("platform", ["one host", "three hosts", "a backfill", "stop first", "two applications"])
def test_a_failed_point_stops_the_release_with_its_cause(platform):
    world, run, (request,), _said = deploy([FULL], platform)
    assert "new" not in world.migrated and world.running() == {"old"} and world.is_tidy() and request["required"]
    assert "FULL: No room." in run.problems()[0].splitlines()[0] and "--with-data" not in "".join(run.problems())
    assert "`corrente deploy --skip-recovery-point`" in run.problems()[0]
    assert not updating.has_failed(run) and aftermath.has_left_nothing(run)


def test_a_slow_point_is_waited_for_with_progress():
    world, run, requests, said = deploy([WORKING, {"failed": True, "lost": True}, WORKING, MADE])
    assert run.succeeded() and "new" in world.migrated and requests == requests[:1] * 4
    assert said == ["web: making the recovery point, 15 s so far. volumes: copying its data"] * 2


def test_the_flag_goes_on_without_a_point_and_waits_only_briefly():
    world, run, (request,), _said = deploy([FULL], recovery_point_skip=True)
    assert run.succeeded() and "new" in world.migrated and run.notes()[0].startswith("Warning: web has no recovery")
    assert (request["required"], request["seconds"]) == (False, 30)


@pytest.mark.parametrize(
    ("answers", "given"),
    [([], {"sharing": {}}), ([], {"groups": {}}), ([NO_BACKUPS], {})],
    ids=["no stored data", "no group backup", "data without backups"],
)
def test_data_that_are_not_meant_to_have_a_point_meet_no_refusal(answers, given):
    assert deploy(answers, **given)[1].succeeded()


@pytest.mark.parametrize(
    ("answer", "variables", "keeps_image", "goes_on"),
    [
        (FULL, {}, True, False),
        (FULL, {"__keeps_code": True}, True, True),
        (FULL, {"__keeps_code": True}, False, False),
        (NO_PROGRAM, {}, True, True),
        (NO_PROGRAM, {}, False, False),
    ],
    ids=["another command", "a rotation", "a rotation with new code", "an upgrade", "an upgrade with new code"],
)
def test_only_upkeep_of_the_same_code_goes_on_unasked(monkeypatch, answer, variables, keeps_image, goes_on):
    if keeps_image:
        monkeypatch.setattr(Member, "image_of", staticmethod(lambda release: f"{release}.example/web@sha256:1"))
    assert deploy([answer], **variables)[1].succeeded() == goes_on
