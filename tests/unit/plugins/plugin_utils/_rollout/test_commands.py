# SPDX-License-Identifier: GPL-3.0-or-later
"""When the engine runs each command of an application, and what a failure of it leaves."""

import pytest
import simulation
from simulated_hosts import World

ROLLBACK = ""
SHOWN = ("active", "retired", "reverted", "final")


def attempt(release, failing=(), platform="all commands"):
    """The commands, switches and final gate in their order, whether the run succeeded, and what then runs."""
    world = World(simulation.catalog_of(platform), [])
    world.failing_commands.update(failing)
    made = simulation.Attempt(world, 0)
    run = made.run(release)
    assert world.is_tidy()
    found = []
    for call in made.made:
        detail = call.arguments.get("state") or call.arguments.get("phase")
        if call.module == "app_command":
            assert call.arguments["release"] == (release or "older")
            found.append(call.arguments["key"])
        elif detail in SHOWN and found[-1:] != [detail]:
            found.append(detail)
    return found, run.succeeded(), world.running()


MEMBER = ["active", "smoke_test", "retired"]
DEPLOYED = ["before_deploy", *MEMBER, *MEMBER, "final", "after_deploy"]
CASES = {
    "a release": ("new", [], (DEPLOYED, True, {"new"})),
    "smoke_test fails": ("new", ["smoke_test"], ([*DEPLOYED[:3], "reverted"], False, {"old"})),
    "after_deploy fails": ("new", ["after_deploy"], (DEPLOYED, False, {"new"})),
    "a rollback": (ROLLBACK, [], (["before_rollback", *["active", "retired"] * 2, "final"], True, {"older"})),
    "before_rollback fails": (ROLLBACK, ["before_rollback"], (["before_rollback"], False, {"old"})),
}


@pytest.mark.parametrize(("release", "failing", "expected"), CASES.values(), ids=CASES)
def test_the_order_and_the_outcome(release, failing, expected):
    assert attempt(release, failing) == expected


@pytest.mark.parametrize("release", ["new", ROLLBACK])
def test_an_application_without_them_runs_none(release):
    assert not set(attempt(release, platform="one host")[0]) & set(simulation.COMMANDS)


def test_the_next_run_repeats_an_after_deploy_that_failed():
    world = World(simulation.catalog_of("all commands"), [])
    world.failing_commands.add("after_deploy")
    assert not simulation.Attempt(world, 0).run("new").succeeded()
    world.failing_commands.clear()
    again = simulation.Attempt(world, 1)
    assert again.run("new").succeeded()
    assert [call.arguments["key"] for call in again.made if call.module == "app_command"] == ["after_deploy"]
