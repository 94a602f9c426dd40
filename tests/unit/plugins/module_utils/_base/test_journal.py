# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The journal, and what undoes that which is open in it."""

from __future__ import annotations

import json
import pathlib
import select
import subprocess
import sys

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import journal as _journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._host import undo as _undo


@pytest.fixture
def journal(tmp_path: pathlib.Path) -> Journal:
    return Journal(str(tmp_path))


def test_half_a_line_costs_no_event_but_its_own(journal: Journal):
    journal.note("first")
    with open(journal.log, "a", encoding="utf-8") as stream:
        stream.write('{"event": "torn')
    journal.note("second")
    assert [event["event"] for event in journal.events()] == ["first", "second"]


def test_a_host_is_changed_by_one_at_a_time(tmp_path: pathlib.Path):
    script = f"""
import sys, time
sys.path[:0] = {sys.path!r}
from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
Journal({str(tmp_path)!r}).claim()
print("claimed", flush=True)
sys.stdin.read()
"""

    def start() -> subprocess.Popen[str]:
        return subprocess.Popen([sys.executable, "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    with start() as first:
        assert first.stdout and first.stdout.readline() == "claimed\n"
        with start() as second:
            assert second.stdout
            assert select.select([second.stdout], [], [], 1)[0] == []
            # However it ends.
            first.kill()
            assert second.stdout.readline() == "claimed\n"
            second.kill()


def test_events_are_read_across_the_change_of_files(journal: Journal, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(_journal, "LARGEST", 100)
    for number in range(3):
        journal.note("step", number=number)
    assert pathlib.Path(journal.log + ".1").exists()
    events = journal.events()
    assert [event["number"] for event in events] == [0, 1, 2]
    assert journal.events(events[-1]["time"] + 1) == []


def test_what_is_open_is_undone_newest_first_and_one_failure_keeps_nothing_else(journal: Journal, monkeypatch: pytest.MonkeyPatch):
    told = []

    def undo(_journal: Journal, inverse: dict[str, str]) -> None:
        if inverse["word"] == "bad":
            raise RuntimeError("no such thing")
        told.append(inverse["word"])

    monkeypatch.setitem(_undo.KINDS, "tell", undo)
    for name in ("one", "two", "bad"):
        journal.begin(name, "tell", "a test", word=name)
    journal.begin("later", "invented", "a test")
    undone, problems = _undo.repair(journal)
    assert told == ["two", "one"]
    assert [record["name"] for record in undone] == ["two", "one"]
    assert "kind 'invented'" in problems[0]
    assert "no such thing" in problems[1]
    assert [record["name"] for record in journal.open()] == ["bad", "later"]


def test_the_first_inverse_is_kept(journal: Journal):
    journal.begin("weight", "tell", "a test", word="5")
    journal.begin("weight", "tell", "a test", word="0")
    assert [record["inverse"] for record in journal.open()] == [{"word": "5"}]


def test_a_container_that_was_to_replace_another_one_is_not_started_beside_it(journal: Journal, monkeypatch: pytest.MonkeyPatch):
    names = {"edge-nginx-1": "exited", "0123456789ab_edge-nginx-1": "created", "edge-haproxy-1": "exited"}
    rows = [json.dumps({"Names": name, "State": state, "Labels": "com.docker.compose.project=edge"}) for name, state in names.items()]
    started: list[str] = []

    def docker(command: str, *words: str, timeout: float) -> str:
        started.extend(words if command == "start" else ())
        return "\n".join(rows)

    monkeypatch.setattr(_undo.docker, "output", docker)
    journal.begin("edge.handover", "containers", "a test", project="edge")
    assert _undo.repair(journal)[1] == []
    assert started == ["edge-nginx-1", "edge-haproxy-1"]
