# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore and a rollback with data keep their promises, whichever call goes wrong."""

import copy

import pytest
from simulated_hosts import Broken
from simulated_restore import HALF, LIVE, RESTORED, Attempt, World, entry_of, with_every_fault

from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.options import Options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.desired import operations
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.desired.reconciler import Reconciler
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.engine import Engine
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import with_data
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.data_rollback import DataRollback
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.data_work import DataWork
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.restore import Restore

ONE_STORE, TWO_STORES = {"tier": "mongodb"}, {"tier": "mongodb,redis"}
RUNS = {"two stores": ("restore", TWO_STORES), "rollback": ("roll_back", {}), "one store": ("restore", ONE_STORE)}
RUNS["application"] = ("restore", {"app": "web"})
TROUBLES = ("", "damaged", "no room", "breaks")


@pytest.mark.parametrize(("trouble", "off"), [*((trouble, "") for trouble in TROUBLES), ("", "b"), ("breaks", "b")])
@pytest.mark.parametrize("run", ["two stores", "rollback", "application"])
def test_a_fault_at_every_call(run, trouble, off):
    """The random histories have the restore of one store."""
    assert with_every_fault(*RUNS[run], trouble, off) >= 24


@pytest.mark.parametrize("run", RUNS)
@pytest.mark.parametrize(("trouble", "has_stopped"), [("damaged", False), ("no room", True)])
def test_the_applications_serve_if_their_data_are_unchanged(run, trouble, has_stopped):
    world = World(trouble)
    assert not Attempt(world, *RUNS[run]).run.succeeded()
    assert (world.serves(), world.has_stopped, world.lock, world.graph) == (True, has_stopped, "", LIVE)


@pytest.mark.parametrize("run", RUNS)
def test_a_member_that_cannot_be_stopped_keeps_the_data_as_they_are(run):
    calls = Attempt(World(), *RUNS[run]).calls
    at = next(number for number, call in enumerate(calls) if "docker stop" in call.command)
    world = World()
    assert "could not be stopped: It has failed" in Attempt(world, *RUNS[run], "fail", at).run.problems()[0]
    assert world.serves() and set(world.data.values()) == {LIVE}
    assert "platform-backup cancel" in [call.command for call in Attempt(World(), *RUNS[run], "fail", at).calls]


@pytest.mark.parametrize("run", RUNS)
@pytest.mark.parametrize(("lock_hosts", "data"), [("a", LIVE), ("abd", RESTORED)])
def test_a_silent_host_keeps_the_data_as_they_are_unless_its_healer_can_stop_its_members(run, lock_hosts, data):
    calls, world = Attempt(World(), *RUNS[run]).calls, World()
    at = next(number for number, call in enumerate(calls) if call.host == "b" and call.arguments.get("closes"))
    world.lock_hosts = list(lock_hosts)
    problems = " ".join(Attempt(world, *RUNS[run], "hang", at).run.problems())
    assert world.data["mongodb"] == data, problems
    assert ("on b could not be stopped" in problems) == (data == LIVE)


def test_only_the_users_of_a_half_replaced_store_stay_held():
    world = World("breaks")
    Attempt(world, "restore", TWO_STORES)
    assert world.data == {"mongodb": RESTORED, "redis": HALF}
    assert (world.held, set(world.followed)) == ({"chat"}, {"web", "job"})


@pytest.mark.parametrize("run", RUNS)
def test_a_second_failure_does_not_start_what_the_first_has_left_held(run):
    world = World("breaks")
    Attempt(world, *RUNS[run])
    world.trouble = "no room"
    Attempt(world, *RUNS[run])
    assert HALF in world.data.values() and world.held


@pytest.mark.parametrize("run", RUNS)
def test_the_restored_data_are_backed_up_once_the_site_is_open(run):
    world = World()
    calls = Attempt(world, *RUNS[run]).calls
    at = next(number for number, call in enumerate(calls) if "after-restore" in call.command)
    assert set(world.backed_up.values()) == {RESTORED}
    world = World()
    Attempt(world, *RUNS[run], "kill", at)
    assert world.serves()


def test_the_restore_of_an_application_holds_those_that_share_its_data():
    world = World()
    made = Attempt(world, *RUNS["application"])
    assert set(world.followed) == {"neo4j", "after_restore", "web", "job"} and world.data["redis"] == LIVE
    assert "This returns the data of web, job to 1970-01-01T00:00:01Z" in str([call.arguments for call in made.calls])


def test_the_graph_is_rebuilt_before_the_applications_start():
    world = World()
    Attempt(world, "restore", ONE_STORE)
    assert world.followed == ["neo4j", "after_restore", "web", "web", "job"]


def test_a_rollback_with_data_does_not_check_the_newer_data():
    world = World()
    assert Attempt(world, *RUNS["rollback"]).run.succeeded() and "before_rollback" not in world.followed


@pytest.mark.parametrize("run", RUNS)
def test_the_site_opens_although_a_member_has_not_started(run):
    calls, world = Attempt(World(), *RUNS[run]).calls, World()
    at = next(number for number, call in enumerate(calls) if call.arguments.get("state") == "active")
    made = Attempt(world, *RUNS[run], "fail", at)
    assert not made.run.succeeded() and made.run.record.advice == [["deploy"]] and not world.held


@pytest.mark.parametrize("run", RUNS)
def test_a_host_that_was_off_when_the_record_was_made_is_fenced(run):
    world = World(off="b")
    world.desired.apps["web"] = entry_of(["a"])
    assert Attempt(world, *RUNS[run]).run.succeeded() and world.is_fenced("web", "b")


def test_an_earlier_backup_program_stops_nothing_and_the_way_on_is_printed():
    world = World("old")
    (problem,) = Attempt(world, "restore", ONE_STORE).run.problems()
    assert "backup_host.yml" in problem and "restore_check=false" in problem and world.serves()


@pytest.mark.parametrize(("option", "last_word"), [("online", "--into-place"), ("recovers", "--recovery")])
def test_an_online_restore_and_a_recovery_hold_nothing(option, last_word):
    world = World()
    # Their applications are the caller's concern.
    world.missed = {"a", "b"}
    made = Attempt(world, "restore", {**ONE_STORE, option: True})
    (command,) = [call.command for call in made.calls if call.given]
    assert made.run.succeeded() and command.endswith(last_word) and not world.has_stopped
    assert world.followed[0] == "neo4j" and ("web" in world.followed) == (option == "online")


@pytest.mark.parametrize("run", RUNS)
def test_check_mode_changes_nothing(run):
    world = World(off="b")
    made = Attempt(world, *RUNS[run], in_check_mode=True)
    assert made.run.succeeded() == (run != "rollback")
    assert world.serves() and not world.has_stopped
    assert world.desired == World().desired and set(world.data.values()) == {LIVE}


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({"restore_to": "newest", "restore_only": None, "restore_accept_damage": ""}, ""),
        ({"restore_to": "2026-12-17T14:30:00Z", "restore_only": "a.b"}, "--to 2026-12-17T14:30:00Z --only a.b"),
        ({"restore_accept_damage": "true", "restore_safety_copy": "false"}, "--accept-damage --no-safety-copy"),
    ],
)
def test_the_arguments_of_the_backup_program(given, expected):
    assert Options.read(given.get).arguments == expected.split()


def returning(value):
    def generator(*_arguments, **_options):
        yield from ()
        return value

    return generator


def closing_at_once(engine, _outlived):
    yield from engine.unlock()


def ignoring_failures(stop):
    return lambda work, name, failed: stop(work, name, dict(failed))


def forgetting(choose):
    return lambda *given: choose(*given[:-1], "")


def without_epoch(_desired, operation):
    operation.phase = operations.REPLACING


DELIBERATE_FAULTS = {
    "no check": ("two stores", Restore, "check", returning(""), "before the check had passed"),
    "nothing stays held": ("two stores", operations, "keep_holding", lambda _draft, own, _names: copy.copy(own), "not whole"),
    "an unreadable record counts as empty": ("two stores", Restore, "read_record", returning({}), "not whole"),
    "the lock is always released": ("two stores", Engine, "check_and_unlock", closing_at_once, "lock is free"),
    "a failed stop is ignored": ("two stores", DataWork, "stop", ignoring_failures(DataWork.stop), "not whole"),
    "no fence": ("two stores", operations, "fence", without_epoch, "when that returns"),
    "the hold never ends": ("two stores", Reconciler, "open_site", returning(None), "repeated run has failed"),
    "a rollback is not checked": ("rollback", DataRollback, "was_held", True, "before the check had passed"),
    "no images": ("rollback", DataRollback, "pull_images", returning(None), "lacks the image"),
    "a rollback releases the lock": ("rollback", Engine, "check_and_unlock", closing_at_once, "lock is free"),
    "an earlier hold is overlooked": ("rollback", with_data, "choose", forgetting(with_data.choose), "repeated run"),
}


@pytest.mark.parametrize("fault", DELIBERATE_FAULTS)
def test_it_finds_a_fault_in_the_flows(monkeypatch, fault):
    run, owner, name, faulty, broken = DELIBERATE_FAULTS[fault]
    monkeypatch.setattr(owner, name, faulty)
    with pytest.raises(Broken, match=broken):
        for trouble in ("breaks", ""):
            with_every_fault(*RUNS[run], trouble, off="b")


@pytest.mark.parametrize("run", RUNS)
def test_the_site_opens_before_the_jobs_start(run):
    calls, world = Attempt(World(), *RUNS[run]).calls, World()
    at = [(call.arguments.get("state"), call.arguments.get("tier")) for call in calls].index(("active", "job"))
    Attempt(world, *RUNS[run], "kill", at)
    assert world.held == {"job"} and {("web", "a"), ("web", "b")} <= world.running
