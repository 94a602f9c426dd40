# SPDX-License-Identifier: GPL-3.0-or-later
"""How a rollback ends if the next deployment would change the application again."""

from unittest import mock

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._host.deployments import Deployments
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import holder
from corrente import installation
from corrente.commands import rollback
from corrente.errors import Failure

OURS = (
    "release 1 -> 2; compose.yml: app.entrypoint without /.platform/launch.sh with /.platform/boot.sh, and 2 more; "
    "config/boot.sh: new; config/proxy/proxy.cfg: 2 lines"
)


def ending(tmp_path, monkeypatch, why, is_older, unwritten=()):
    """The exit status. The history is written as the lock hosts write it."""
    who = {**holder.described(1, {}), "run": "first", "since": 1}
    if is_older:
        del who["version"]
    Deployments(str(tmp_path)).add(who, {"outcome": "deployed"})
    kept = [{"set": "second", "current": False}, {"set": "first", "current": True}]
    history = {"runs": Deployments(str(tmp_path)).history(), "members": {"web": kept}}
    plan = {"changes": 1, "text": why, "tiers": {"web": {"members": {"a": {"why": why}}}}}
    monkeypatch.setattr(rollback.releases, "ask_hosts", lambda _project: ([history], []))
    monkeypatch.setattr(rollback, "plan_of", lambda *_given: plan)
    children = mock.Mock(**{"project.command": lambda words: f"`corrente {words}`"})
    children.inventory.view.return_value.presets = {}
    try:
        rollback.check_inventory(children, "web", {"web": list(unwritten)})
    except Failure as failure:
        return failure.status
    return 0


def test_the_files_of_an_earlier_version_are_no_difference_of_the_inventory(tmp_path, monkeypatch, capsys):
    assert ending(tmp_path, monkeypatch, OURS, is_older=True) == 0
    said = capsys.readouterr().out
    assert "Another version of the platform" in said and "Undo" not in said and "describes what" not in said


@pytest.mark.parametrize(
    ("why", "is_older", "unwritten"),
    [
        (OURS, False, []),
        (OURS, True, [("env", "TOKEN")]),
        (f"{OURS}; secrets/shared/env/KEY: changed", True, []),
        (f"{OURS}; secrets/mounted/shop.conf: changed", True, []),
        (f"{OURS}; image app 1 -> 2", True, []),
    ],
)
def test_what_the_inventory_has_changed_still_has_to_be_undone(tmp_path, monkeypatch, why, is_older, unwritten):
    assert ending(tmp_path, monkeypatch, why, is_older, unwritten) == 3


def test_the_history_has_the_version_that_the_command_shows():
    assert holder.described(1, {})["version"] == installation.version() != ""
