# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine migrates each host once, whatever interrupts it, and leaves a newer format alone."""

import pathlib
import typing as t

import histories
import pytest
from histories import Step, World
from history_runs import Attempt, Fault

from ansible_collections.novacorrente.platform.plugins.module_utils._base import stored_format
from ansible_collections.novacorrente.platform.plugins.module_utils._base.stored_format import FORMAT, UNMARKED
from ansible_collections.novacorrente.platform.plugins.plugin_utils._migration import project

NewWorld = t.Callable[[str], World]
THREE = "three hosts"


@pytest.fixture(scope="module")
def new_world() -> t.Iterator[NewWorld]:
    with histories.laboratory() as made:
        yield made


@pytest.fixture
def calls(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Has the calls that migrate a host, and `checks` each time that the project's checks are due."""
    made, answer = [], Attempt.answer

    def noting(attempt: Attempt, call: t.Any) -> t.Any:
        if call.module == "migration":
            made.append(call.host)
        if call.module == "migrate_project" and project.begins_migration(call.formats.values()):
            made.append("checks")
        return answer(attempt, call)

    monkeypatch.setattr(Attempt, "answer", noting)
    return made


def mark_of(world: World, host: str) -> pathlib.Path:
    return pathlib.Path(world.hosts[host].root, "journal/format.json")


def unmarked(world: World) -> World:
    for host in world.hosts:
        mark_of(world, host).unlink()
    return world


def formats(world: World) -> list[int]:
    return [stored_format.of_host(host.root) for host in world.hosts.values()]


@pytest.mark.parametrize("fault", [None, Fault("kill", "migration", 1, True), Fault("kill", "active", 2, True)])
def test_a_new_platform_only_gets_the_mark(new_world: NewWorld, calls: list[str], fault: Fault | None) -> None:
    world = new_world(THREE + histories.EMPTY)
    world.take(Step("first", fault=fault))
    world.recover()
    world.take(Step("deploy"))
    assert formats(world) == [FORMAT] * 3 and sorted(calls) == ["a", "b", "c"]


@pytest.mark.parametrize("step", ["deploy", "rollback", "restore"])
def test_the_first_run_under_the_lock_migrates(new_world: NewWorld, calls: list[str], step: str) -> None:
    world = unmarked(new_world(THREE))
    calls.clear()
    world.take(Step(step))
    assert formats(world) == [FORMAT] * 3
    world.take(Step("deploy"))
    assert calls[0] == "checks" and sorted(calls[1:]) == ["a", "b", "c"]


@pytest.mark.parametrize("number", range(3))
@pytest.mark.parametrize("after", [False, True])
@pytest.mark.parametrize("kind", ["kill", "lose", "drop", "fail"])
def test_an_interrupted_migration_is_repeated(new_world: NewWorld, kind: str, after: bool, number: int) -> None:
    world = unmarked(new_world(THREE))
    started = dict(world.started)
    made = world.attempt(Step("deploy", fault=Fault(kind, "migration", number, after)), "deploy")
    assert made.has_struck and not made.succeeded
    for name in ("on", "deploy"):
        world.take(Step(name))
    assert formats(world) == [FORMAT] * 3 and world.faults() == [] and world.started == started


def test_a_host_that_was_off_migrates_when_it_returns(new_world: NewWorld, calls: list[str]) -> None:
    world = unmarked(new_world(THREE))
    for step in (Step("off", "a"), Step("release")):
        world.take(step)
    assert formats(world) == [UNMARKED, FORMAT, FORMAT]
    calls.clear()
    for name in ("on", "deploy"):
        world.take(Step(name))
    assert formats(world) == [FORMAT] * 3 and calls == ["a"] and world.faults() == []


def test_the_hosts_of_a_recovery_get_the_mark(new_world: NewWorld) -> None:
    world = unmarked(new_world(THREE))
    for name in ("loss", "recovery"):
        world.take(Step(name))
    assert formats(world) == [FORMAT] * 3 and world.faults() == []


def test_an_unfinished_restore_goes_on_after_the_migration(new_world: NewWorld) -> None:
    world = new_world(THREE)
    world.take(Step("restore", fault=Fault("kill", "novacorrente.tier", 1, True)))
    assert world.faults()
    unmarked(world).recover()
    assert formats(world) == [FORMAT] * 3 and world.faults() == []


def test_a_refusal_ends_the_run_without_a_mark(new_world: NewWorld, monkeypatch: pytest.MonkeyPatch) -> None:
    world, others = unmarked(new_world(THREE)), Attempt.on_controller

    def refusing(attempt: Attempt, name: str, **given: t.Any) -> t.Any:
        return {"failed": True, "msg": "No."} if name == "migrate_project" else others(attempt, name, **given)

    monkeypatch.setattr(Attempt, "on_controller", refusing)
    assert world.attempt(Step("deploy"), "deploy").run.problems() == ["No."]
    assert formats(world) == [UNMARKED] * 3 and not list(pathlib.Path(world.folder).glob("*/journal/lock.json"))
