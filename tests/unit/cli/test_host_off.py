# SPDX-License-Identifier: GPL-3.0-or-later
"""The daily verbs while one host is off, or after its return."""

from __future__ import annotations

import pathlib
import typing as t
from unittest import mock

import pytest
from click.testing import CliRunner

from ansible_collections.novacorrente.platform.plugins.plugin_utils._health import verdict
from corrente import remote
from corrente.commands import pages, releases
from corrente.layout import Host
from corrente.remote import VIEW, Remote, Unreachable


@pytest.mark.parametrize(
    ("locks", "running"),
    [
        ({"a": "new", "b": "new", "c": "new"}, ["new"]),
        ({"a": "old", "b": "new", "c": "new"}, ["new"]),
        ({"a": "old", "b": "", "c": ""}, []),
        ({"b": "new", "c": "new"}, ["new"]),
        ({"b": "new", "c": ""}, ["new"]),
    ],
)
def test_a_stale_lock_on_one_host_is_no_rollout(locks: dict[str, str], running: list[str]) -> None:
    known = {host: {"holder": {"run": run} if run else None} for host, run in locks.items()}
    assert [each["run"] for each in verdict.holders_of(known, ["a", "b", "c"])] == running


def test_histories_with_gaps_are_merged_by_run() -> None:
    first, second = ({"run": f"r{n}", "time": n, "outcome": "deployed", "tiers": {"shop": []}} for n in (1, 2))
    returned = [{"run": "r1", "time": 1, "outcome": "interrupted"}]
    answers = [{"runs": runs, "members": {}} for runs in (returned, [first], [second], returned)]
    rows = releases.rows_of(answers, ["shop"])
    assert [(row.release, row.outcome) for row in rows] == [("r2", "deployed"), ("r1", "deployed")]


def test_a_command_runs_on_a_member_that_answers_and_is_not_behind(
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    answers = [Unreachable("SSH cannot reach a"), {"behind": True}, {"image": "shop:2"}]
    monkeypatch.setattr(Remote, "ask", mock.Mock(side_effect=answers))
    chosen, _release = remote.current_release(mock.Mock(), [Host(name, [], "") for name in "abc"], "shop")
    said = capsys.readouterr().err
    assert chosen.host.name == "c" and "cannot reach a" in said and "shop on b waits for a deployment" in said


def through(script: str, folder: pathlib.Path) -> Remote:
    """A host whose ssh is this script."""
    program = folder / "ssh"
    program.write_text(f"#!/bin/sh\n{script}\n")
    program.chmod(0o755)
    return Remote(mock.Mock(root=folder), Host("a", [str(program)], ""))


def test_a_slow_answer_is_awaited_and_a_dead_connection_is_not(
    tmp_path: pathlib.Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(remote, "SLOW_SECONDS", 0.1)
    slow = through('case "$*" in *sudo*) printf [1; sleep 0.5; echo ,2] ;; esac', tmp_path)
    assert slow.ask(VIEW, "former") == [1, 2]
    monkeypatch.setattr(remote, "CHECK_SECONDS", 0.5)
    with pytest.raises(Unreachable, match=r"cannot reach a: no answer within 0\.5 s"):
        through('[ "$1" = -O ] || exec sleep 60', tmp_path).ask(VIEW, "former")


@pytest.mark.parametrize("program", [VIEW, remote.RUN])
def test_a_command_that_hangs_is_not_blamed_on_ssh(tmp_path, monkeypatch, program) -> None:
    monkeypatch.setattr(remote, "SLOW_SECONDS", 0.1)
    monkeypatch.setattr(remote, "TIMEOUT", 0.2)
    with pytest.raises(Unreachable, match="SSH reaches a, but the command there has not ended"):
        through('case "$*" in *sudo*) exec sleep 60 ;; esac', tmp_path).ask(program, "recovery_points")


def test_a_page_is_opened_on_the_second_monitoring_host(monkeypatch: pytest.MonkeyPatch) -> None:
    def show(_inventory: t.Any, place: pages.Place, *_more: t.Any) -> bool:
        return place.host == "ops2"

    inventory = mock.Mock(groups={"prometheus": ["ops1", "ops2", "ops3"]}, value=lambda *_name, **_where: 9096)
    monkeypatch.setattr(pages, "Inventory", lambda *_project, **_more: inventory)
    monkeypatch.setattr(pages, "show", show)
    monkeypatch.setattr("corrente.project.chosen", mock.Mock())
    said = CliRunner().invoke(pages.open_command, []).output
    assert "no tunnel to ops1" in said and "The tunnel to ops2 has ended" in said
