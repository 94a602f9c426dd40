# SPDX-License-Identifier: GPL-3.0-or-later
"""How a rollback ends if it fails, or if the next deployment would change the application again."""

import contextlib
from unittest import mock

import pytest
from simulated_hosts import World
from simulation import Attempt, catalog_of

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile
from ansible_collections.novacorrente.platform.plugins.module_utils._host.deployments import Deployments
from ansible_collections.novacorrente.platform.plugins.module_utils._release.changes import describe_tree
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import holder
from corrente import installation
from corrente.commands import rollback
from corrente.direct import rollback as direct
from corrente.errors import Failure

COMPOSE = "services:\n  app:\n    image: app:{}\n    entrypoint: {}\n  proxy:\n    image: haproxy:{}\n"
OLD = {"compose.yml": COMPOSE.format(1, "launch.sh", 1)}
OURS = {"compose.yml": COMPOSE.format(1, "boot.sh", 2), "config/boot.sh": "new"}


def ending(tmp_path, monkeypatch, files, is_older, unwritten=(), **planned):
    """The exit status. The history is written as the lock hosts write it."""
    who = {**holder.described(1, {}), "run": "first", "since": 1}
    if is_older:
        del who["version"]
    Deployments(str(tmp_path)).add(who, {"outcome": "deployed"})
    kept = [{"set": "second", "current": False}, {"set": "first", "current": True}]
    history = {"runs": Deployments(str(tmp_path)).history(), "members": {"web": kept}}
    changes = describe_tree(*([TreeFile(path, text.encode()) for path, text in each.items()] for each in (OLD, files)))
    members = dict.fromkeys("abc", {"changes": list(map(vars, changes)), "why": "its files", "state": "changed"})
    plan = {"changes": 1, "tiers": {"web": {"new": [], "roll": ["a", "b", "c"], "members": members, **planned}}}
    monkeypatch.setattr(rollback.releases, "ask_hosts", lambda _project: ([history], []))
    monkeypatch.setattr(rollback, "plan_of", lambda *_given: plan)
    children = mock.Mock(**{"project.command": lambda words: f"`corrente {words}`"})
    children.inventory.view.return_value.presets = {}
    try:
        rollback.check_inventory(children, "web", {"web": list(unwritten)})
    except Failure as failure:
        failure.show()
        return failure.status
    return 0


def test_a_difference_is_named_once_and_is_no_error(tmp_path, monkeypatch, capsys):
    assert ending(tmp_path, monkeypatch, {**OLD, "secrets/shared/env/KEY": "new"}, is_older=False) == 3
    said = capsys.readouterr()
    assert said.out.startswith("web is rolled back.") and said.out.count("KEY") == 1 and not said.err


def test_a_member_that_has_to_catch_up_is_no_difference_of_the_inventory(tmp_path, monkeypatch, capsys):
    assert ending(tmp_path, monkeypatch, OURS, False, roll=["c"], behind=["c"], catches_up=True) == 0
    said = capsys.readouterr().out
    assert "web on c lacks that release, and stays stopped until you run `corrente deploy`." in said
    assert "Undo" not in said


def test_differences_are_undone_before_a_member_catches_up(tmp_path, monkeypatch, capsys):
    assert ending(tmp_path, monkeypatch, OURS, False, behind=["c"], catches_up=False) == 3
    assert "Do that first. web on c lacks that release" in capsys.readouterr().out


def test_the_files_of_an_earlier_version_are_no_difference_of_the_inventory(tmp_path, monkeypatch, capsys):
    assert ending(tmp_path, monkeypatch, OURS, is_older=True) == 0
    said = capsys.readouterr().out
    assert "Another version of the platform" in said and "Undo" not in said and "describes what" not in said


@pytest.mark.parametrize(
    ("files", "is_older", "unwritten"),
    [
        (OURS, False, []),
        (OURS, True, [("env", "TOKEN")]),
        ({**OURS, "secrets/shared/env/KEY": "new"}, True, []),
        ({**OURS, "secrets/mounted/shop.conf": "new"}, True, []),
        ({"compose.yml": COMPOSE.format(2, "boot.sh", 2)}, True, []),
    ],
)
def test_what_the_inventory_has_changed_still_has_to_be_undone(tmp_path, monkeypatch, files, is_older, unwritten):
    assert ending(tmp_path, monkeypatch, files, is_older, unwritten) == 3


@pytest.mark.parametrize("with_data", [False, True])
@pytest.mark.parametrize("after", ["web:1", "web:2", None], ids=["a member is stopped", "refused", "no member answers"])
def test_a_rollback_that_fails_writes_back_what_it_has_brought_back(monkeypatch, with_data, after):
    releases = [{"image": image, "env": {}} if image else Failure("No host answers.") for image in ("web:2", after)]
    choice = {"done": False, "releases": {"web": {}}, "point": {"name": "r2"}}
    written = mock.Mock(return_value=[])
    for name in ("layout_of", "Inventory"):
        monkeypatch.setattr(rollback, name, mock.Mock())
    monkeypatch.setattr(rollback, "release_of", mock.Mock(side_effect=releases))
    monkeypatch.setattr(rollback, "choice_of", lambda *_given: choice)
    monkeypatch.setattr(rollback, "sharing_presets", lambda *_given: [])
    monkeypatch.setattr(rollback, "write_back", written)
    monkeypatch.setattr(rollback.playbooks, "play", mock.Mock(side_effect=Failure("The run has failed.")))
    with pytest.raises(Failure, match="The run has failed"):
        if with_data:
            rollback.with_data(mock.Mock(), "web", "", yes=True)
        else:
            rollback.without_data(mock.Mock(needs_playbook=lambda: "it needs Ansible"), "web", "")
    assert [call.args[1:] for call in written.call_args_list] == [("web", {("image",): "web:1"})] * (after == "web:1")


@pytest.mark.parametrize("is_back", [True, False], ids=["a member lacks it", "it fails"])
def test_the_direct_rollback_returns_its_settings_if_the_record_has_the_release(monkeypatch, is_back):
    world = World(catalog_of("all commands"), [])
    for wanted, off in (("new", ["a"]), ("newer", [])):
        Attempt(world, 0).run(wanted, off)
    world.check_serving = lambda: None
    world.failing_commands.update(() if is_back else ["before_rollback"])
    ended = Attempt(world, 0).run("")
    run = mock.Mock(record=ended.record, is_handed_over=False, **{"site.run": ended})
    monkeypatch.setattr(direct, "DirectRun", lambda *_given: contextlib.nullcontext(run))
    monkeypatch.setattr(direct, "settings_of", lambda *_given: ["before", "after"])
    monkeypatch.setattr(direct.ending, "end", mock.Mock(side_effect=Failure("The run has failed.")))
    children = mock.Mock(**{"inventory.applications.return_value": ["web"]})
    with contextlib.nullcontext() if is_back else pytest.raises(Failure):
        assert direct.roll_back(children, "web", "") == (["before", "after"], direct.ending.end.side_effect)


def test_the_history_has_the_version_that_the_command_shows():
    assert holder.described(1, {})["version"] == installation.version() != ""
