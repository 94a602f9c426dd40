# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run says at its end: what is done, what is left, and which command it advises at what cost."""

import histories
import pytest
import simulation
from histories import Step

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.tiers import logins
from corrente import remainder

MISSED = [Step("off", "c"), Step("release", "migrates"), Step("write"), Step("on")]
STOPPED = "web on c is stopped, because its host lacks the release that should run."
LEFT = f"The run has done its work. Left to do: {STOPPED} To fix that, run `corrente deploy`."


def undo(world):
    world.take(Step("data"))
    return world.command(Step("undo"), world.undos[-1].split())


def roll_back(world):
    world.take(Step("release"))
    return world.command(Step("rollback"), ["rollback", "web"])


def restore(world):
    return world.attempt(Step("restore"), "restore", restore_to="2040-01-01T00:00:00+00:00")


@pytest.fixture(name="world")
def world_in_which_a_host_has_missed_a_release():
    with histories.laboratory() as new_world:
        world = new_world("three hosts")
        for step in MISSED:
            world.take(step)
        yield world


@pytest.mark.parametrize("operation", [undo, roll_back, restore])
def test_a_member_that_has_to_catch_up_does_not_fail_a_run_that_has_done_its_work(world, operation):
    made = operation(world)
    assert made.succeeded and made.run.record.findings == [] and made.engine.warnings == [LEFT]
    assert made.run.record.ending["event"] != "failed" and world.advice == [["deploy"]]

    planned = world.command(Step("advice"), ["deploy"]).run.plan
    assert remainder.only_catches_up(planned) and remainder.members_behind({"web": planned}) == ["web on c"]
    assert world.is_whole()


def test_a_newer_inventory_is_more_than_a_catch_up(world):
    world.versions["web"] = "v9"
    planned = world.attempt(Step("deploy"), "deploy").run.plan
    assert not remainder.only_catches_up(planned) and remainder.members_behind({"web": planned}) == ["web on c"]


def test_a_failure_after_the_exchange_says_first_that_the_data_are_back(world, monkeypatch):
    monkeypatch.setattr(histories.Host, "is_healthy", lambda _host, _container: False)
    made = world.attempt(Step("data"), "roll_back_data", "")
    assert not made.succeeded and made.run.record.findings[0].startswith("The data in mongodb are rolled back.")


def test_a_failure_after_the_last_gate_does_not_call_the_release_failed():
    made = simulation.simulate("one host", "new", 0).made
    escrow = [call.module for call in made].index("escrow")
    world = simulation.World(simulation.catalog_of("one host"), [])
    run = simulation.Attempt(world, 0, "fail", escrow).run("new")
    assert not run.succeeded() and run.verdict()["title"] == "All members were updated, with a problem"


WRONG = 'connection to server at "10.0.0.1", port 5432 failed: FATAL:  password authentication failed for user "web"'
OUTPUTS = {
    "psycopg": (["postgresql", "volumes"], f"psycopg.OperationalError: {WRONG}\n(Background on this error)", True),
    "another name": (["postgresql"], 'port 5432 failed: FATAL:  database "wbe" does not exist', True),
    "a missing table": (["postgresql"], 'ERROR:  relation "notes" does not exist', False),
    "pgbouncer": (["postgresql"], "FATAL: SASL authentication failed", True),
    "pymongo": (["mongodb"], "OperationFailure: Authentication failed., {'codeName': 'AuthenticationFailed'}", True),
    "node": (["mongodb"], "MongoServerError: Authentication failed.", True),
    "neo4j": (["neo4j"], "{code: Neo.ClientError.Security.Unauthorized}", True),
    "a statement fails": (["postgresql"], "psycopg.errors.DivisionByZero: division by zero", False),
    "the connection breaks": (["postgresql"], "server closed the connection unexpectedly", False),
    "only one of two databases": (["mongodb", "postgresql"], WRONG, False),
    "the login of a mail server": (["mongodb"], "SMTPAuthenticationError: 535 Authentication failed", False),
    "a later try has got in": (["postgresql"], WRONG + "\nApplying a migration" * 20, False),
    "no database": (["volumes"], WRONG, False),
}


@pytest.mark.parametrize(("stores", "output", "is_refused"), OUTPUTS.values(), ids=OUTPUTS)
def test_a_refused_login_is_told_from_other_failures(stores, output, is_refused):
    assert bool(logins.refused_by_all(stores, output)) == is_refused


class WithDatabase(simulation.Platform):
    def relatives(self):
        return {"sharing": {"web": {"apps": ["web"], "data": {"postgresql": ["web"]}}}}


@pytest.mark.parametrize(
    ("answer", "said", "has_reached"),
    [
        ({"msg": f"before_deploy ended with code 1.\n{WRONG}"}, "could not log in to postgresql", False),
        ({"msg": "before_deploy could not be started.", "started": False}, "could not be started", False),
        ({"msg": "before_deploy ended with code 1.\nNo such column"}, "stops web meanwhile, and sets", True),
    ],
    ids=["a wrong password", "no container", "a statement fails"],
)
def test_a_rollback_with_data_is_advised_only_if_the_migration_has_reached_them(answer, said, has_reached):
    world = simulation.World(simulation.catalog_of("one host"), [])
    world.on_app_command = lambda *_given, **_options: {"failed": True, **answer}
    findings = "\n".join(simulation.Attempt(world, 0, inventory=WithDatabase).run("new").record.findings)
    assert said in findings and ("--with-data" in findings) == ("may have changed" in findings) == has_reached


def plan_of(**staged):
    member = {"state": "changed", "release": "new", "current": "old", "reasons": ["LEVEL a -> b"], **staged}
    catalog = simulation.catalog_of("three hosts")
    return plan.plan({"web": catalog["web"]}, {"web": dict.fromkeys("abc", member)}, {}, {}, {})


def test_a_plan_names_a_change_once_for_all_members():
    planned = plan_of()
    assert planned["text"].count("LEVEL") == "\n".join(planned["table"]).count("LEVEL") == 1
    assert "    a, b, c: LEVEL a -> b" in planned["text"].splitlines() and planned["table"][2].endswith("as on a")


@pytest.mark.parametrize("state", ["changed", "current"])
def test_a_plan_says_that_a_host_has_fewer_processors_than_the_entry_asks_for(state):
    said = "web on a, b, c: cpus is limited to 2, since a container cannot have more processors than its host."
    assert said in plan_of(state=state, capped_cpus=2)["notes"] and said not in plan_of(state=state)["notes"]
