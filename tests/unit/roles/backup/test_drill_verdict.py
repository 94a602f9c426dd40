# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether an application's problem fails a drill, and what the report says."""

import contextlib
import dataclasses
import types
from unittest import mock

import pytest
from backup_program import NOW, settings_in
from plays import write_files

from ansible_collections.novacorrente.platform.programs.backup import report
from ansible_collections.novacorrente.platform.programs.backup_base.settings import Failure
from ansible_collections.novacorrente.platform.programs.copies import drill, drill_recipes, recipe

BROKEN = {"problem": "", "answers": {"/": {"status": 500, "seconds": 0, "problem": "status 500"}}}
CRASHED = {"problem": "ended with status 1\nits output", "answers": {}}
SECRET = {"files": {"secrets/shared/env/KEY": "@@copy:secret.KEY@@"}}
FAILS, UNCHECKED, WORKS = "does not work on the restored data", "was not checked", "answers on the restored data"


@pytest.fixture
def release(monkeypatch):
    """The application's container in a copy. Its stores are not started."""
    container = mock.Mock(**{"listens.return_value": False, "run.return_value": "", "recipe.requests": []})
    monkeypatch.setattr(drill, "Release", lambda *_arguments: container)
    monkeypatch.setattr(drill.place, "made", lambda *_arguments: contextlib.nullcontext(mock.Mock(seed="seed")))
    monkeypatch.setattr(drill, "stores", mock.Mock(backups_of=lambda *_arguments: ["postgresql"]))
    monkeypatch.setattr(drill, "gateway", mock.Mock())
    return container


def drilled(tmp_path, monkeypatch, checked, required=False, since=0, **fields):
    """Returns whether the drill fails, and its sentence. ``since`` is the time of the running release."""
    given = {**dict.fromkeys((field.name for field in dataclasses.fields(recipe.Recipe)), ()), "app": "shop"}
    given.update(kind="web", health="", files={"PASSWORD": "@@copy:password@@"})
    given.update(service={"image": "shop", "environment": {}, "command": []})
    settings = settings_in(tmp_path, tiers={"volumes": {"members": {"shop": "shop"}}})
    drill_recipes.remember(settings, {"shop": {"recipe": {**given, **fields}, "required": required}})
    running = None if since is None else recipe.Running("shop", [], "", {}, [], since)
    monkeypatch.setattr(recipe, "running_release", lambda *_arguments: running)
    monkeypatch.setattr(drill, "check", lambda _release: checked)
    found = drill.start_applications(settings, {"postgresql": types.SimpleNamespace(report={"moment": NOW})})["shop"]
    return found["fails"], report.about("shop", found)


@pytest.mark.parametrize(
    ("checked", "more", "fails", "said"),
    [
        ({"problem": "", "answers": {}}, SECRET, False, WORKS),
        (BROKEN, {}, True, f"{FAILS}: GET /: status 500"),
        (BROKEN, SECRET, True, FAILS),
        (CRASHED, {}, True, f"{FAILS}: ended with status 1"),
        (CRASHED, SECRET, False, f"{UNCHECKED}, because its copy did not start, and may need a secret"),
        (CRASHED, {**SECRET, "required": True}, True, UNCHECKED),
        (BROKEN, {"notes": ["The copy has no search."]}, False, f"{UNCHECKED}, because its copy lacks a service"),
        (BROKEN, {"since": None}, False, f"{UNCHECKED}, because it does not run in production"),
    ],
)
def test_an_application_on_the_restored_data(tmp_path, monkeypatch, release, checked, more, fails, said):
    found, sentence = drilled(tmp_path, monkeypatch, checked, **more)
    assert (found, said in sentence, "its output" in sentence) == (fails, True, False), sentence


def test_one_that_listens_and_is_never_healthy_fails(tmp_path, monkeypatch, release):
    release.listens.return_value = True
    assert drilled(tmp_path, monkeypatch, {"problem": "was not healthy", "answers": {}}, **SECRET)[0]


@pytest.mark.parametrize(("earlier", "fails"), [("", True), ("ended with status 1", False)])
def test_a_copy_that_has_worked_before_has_no_excuse(tmp_path, monkeypatch, release, earlier, fails):
    write_files(tmp_path, {"reports/1.json": {"applications": {"shop": {"problem": earlier}}}})
    assert drilled(tmp_path, monkeypatch, CRASHED, **SECRET)[0] == fails


def test_a_copy_that_cannot_be_set_up_is_not_checked(tmp_path, monkeypatch, release):
    drill.stores.provide.side_effect = Failure("NO_MEMORY", "It needs more.")
    said = "shop was not checked, because its copy could not be started: NO_MEMORY: It needs more"
    assert drilled(tmp_path, monkeypatch, BROKEN) == (False, said)


@pytest.mark.parametrize(("since", "migrations"), [(NOW - 60, 0), (NOW + 60, 1)])
def test_a_backup_from_before_the_release_is_migrated_first(tmp_path, monkeypatch, release, since, migrations):
    drilled(tmp_path, monkeypatch, BROKEN, since=since, before_deploy=["migrate"])
    assert release.run.call_count == migrations


def test_a_page_that_works_only_in_production_fails_the_drill(tmp_path, monkeypatch, release):
    monkeypatch.setattr(drill.drill_pages, "problem_of", lambda *_arguments: "GET /: status 404")
    found = drilled(tmp_path, monkeypatch, {"problem": "", "answers": {}}, **SECRET)
    assert found == (True, f"shop {FAILS}: GET /: status 404")
