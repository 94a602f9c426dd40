# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups and rollouts keep out of each other's way: the step that holds them, with this machine as the backup host."""

from __future__ import annotations

import dataclasses
import fcntl
import os
import re
import time
import typing as t

import pytest
from plays import HERE, NOWHERE, run_playbook, write_files


@dataclasses.dataclass
class Case:
    """How the backup host is during a rollout."""

    age: int = 0  # of the last backups
    running: bool = False  # a backup, all the time
    keeper: dict[str, t.Any] = dataclasses.field(default_factory=dict)


CASES = {
    "idle": Case(),
    "a backup runs": Case(running=True),
    "old backups": Case(age=1000),
    # The last: a backup host that did not answer is not asked again in the same run.
    "lost": Case(keeper=NOWHERE),
}


@dataclasses.dataclass
class Rollout:
    shown: str
    marks: list[str]  # that a member saw in its turn
    left: list[str]  # marks, after it
    waited: float  # seconds, until the first member had its turn


@pytest.fixture(scope="module")
def rollouts(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Rollout]:
    """Each case holds the backups and resumes them; all of them in one run."""
    home = tmp_path_factory.mktemp("backups")
    folders = {name: home / name.replace(" ", "_") for name in CASES}
    plays, locks = [], []
    for name, case in CASES.items():
        sets = folders[name] / "sets"
        sets.mkdir(parents=True)
        # What the last backup has written.
        (sets / "mongodb.json").touch()
        os.utime(sets / "mongodb.json", (time.time() - case.age,) * 2)
        if case.running:
            locks.append((sets / "mongodb.lock").open("w"))
            fcntl.flock(locks[-1], fcntl.LOCK_EX)
        keeper = {"ansible.builtin.set_fact": {"backup_directory": str(folders[name]), **case.keeper}}
        begin = {"ansible.builtin.raw": f"touch {folders[name]}/began", "delegate_to": "data1"}
        plays.append({"name": f"Prepare {name}", "hosts": "keeper", "gather_facts": False, "tasks": [begin, keeper]})
        role = {"ansible.builtin.include_role": {"name": "novacorrente.platform.rollout", "tasks_from": "call.yml"}}
        hold, resume = (
            {**role, "vars": {"rollout_do": {"do": "Backups", "title": "backups", "tier": "", "state": state, "of": ["mongodb"]}}}
            for state in ("held", "resumed")
        )
        turn = {"ansible.builtin.raw": f"echo $(date +%s.%N) $(cd {sets}; ls *.rollout) >> {folders[name]}/seen"}
        look = {"ansible.builtin.raw": f"ls {sets} > {folders[name]}/left"}
        plays.append({"name": name, "hosts": "data1", "gather_facts": False, "tasks": [hold, turn, resume, look]})
    groups = {"mongodb": {"hosts": {"data1": {}}}, "backup": {"hosts": {"keeper": {}}}}
    write_files(home, {"hosts.json": {"all": {"vars": HERE, "children": groups}}, "play.json": plays})
    code, shown = run_playbook(home, home / "play.json", "-e", "__rollout_backup_seconds=1")
    assert code == 0, shown
    for lock in locks:
        lock.close()

    parts = re.split(r"^PLAY (?:\[(.*?)\]|RECAP) \**\n", shown, flags=re.MULTILINE)
    found = {}
    for name, folder in folders.items():
        seen = [line.split() for line in (folder / "seen").read_text(encoding="utf-8").splitlines()]
        found[name] = Rollout(
            shown="".join(text for title, text in zip(parts[1::2], parts[2::2], strict=True) if title == name),
            marks=[" ".join(words[1:]) for words in seen],
            left=[line for line in (folder / "left").read_text(encoding="utf-8").split() if line.endswith(".rollout")],
            waited=float(seen[0][0]) - (folder / "began").stat().st_mtime,
        )
    return found


def test_backups_wait_until_they_are_resumed(rollouts: dict[str, Rollout]) -> None:
    assert (rollouts["idle"].marks, rollouts["idle"].left) == (["mongodb.rollout"], [])
    assert "still runs" not in rollouts["idle"].shown


def test_a_rollout_waits_for_a_backup_but_not_for_ever(rollouts: dict[str, Rollout]) -> None:
    assert "A backup of mongodb still runs." in rollouts["a backup runs"].shown
    assert rollouts["a backup runs"].marks == ["mongodb.rollout"] and rollouts["a backup runs"].waited > 1


def test_a_tier_without_a_backup_for_long_gets_one(rollouts: dict[str, Rollout]) -> None:
    assert rollouts["old backups"].marks == [""]


def test_a_backup_host_that_is_lost_is_asked_once_and_stops_nothing(rollouts: dict[str, Rollout]) -> None:
    assert len(rollouts["lost"].marks) == 1
    assert rollouts["lost"].shown.count("keeper cannot be reached") == 1
