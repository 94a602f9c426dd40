# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups and rollouts keep out of each other's way: the plays of a rollout as ansible-playbook runs them, with this machine as the backup host."""

from __future__ import annotations

import dataclasses
import fcntl
import json
import os
import re
import time
import typing as t

import pytest
import yaml
from plays import HERE, NOWHERE, REPOSITORY, run_playbook, write_files


@dataclasses.dataclass
class Case:
    """A tier's rollout, by the tasks of a playbook, and how the backup host is then."""

    playbook: str = "roll.yml"
    serial: int | str = 1
    tier: str = "mongodb"
    edition: str = "community"
    age: int = 0  # of the last backups
    running: bool = False  # a backup, all the time
    keeper: dict[str, t.Any] = dataclasses.field(default_factory=dict)


CASES = {
    "one by one": Case(),
    "all at once": Case(serial="100%"),
    "taken back": Case("take_back.yml"),
    "a backup runs": Case(running=True),
    "old backups": Case(age=1000),
    "neo4j enterprise": Case(tier="neo4j", edition="enterprise"),
    "api": Case(tier="api", keeper=NOWHERE),
    "neo4j community": Case(tier="neo4j", keeper=NOWHERE),
    # The last: a backup host that did not answer is not asked again in the same run.
    "lost": Case(keeper=NOWHERE),
}


@dataclasses.dataclass
class Rollout:
    shown: str
    marks: list[str]  # that each member saw in its turn
    left: list[str]  # marks, after it
    waited: float  # seconds, until the first member had its turn


@pytest.fixture(scope="module")
def rollouts(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Rollout]:
    """Each case rolls data2, then data1; all of them in one run."""
    home = tmp_path_factory.mktemp("backups")
    folders = {name: home / name.replace(" ", "_") for name in CASES}
    plays, locks = [], []
    for name, case in CASES.items():
        sets = folders[name] / "sets"
        sets.mkdir(parents=True)
        for tier in ("mongodb", "neo4j"):  # what the last backups have written
            (sets / f"{tier}.json").touch()
            os.utime(sets / f"{tier}.json", (time.time() - case.age,) * 2)
        if case.running:
            locks.append((sets / "mongodb.lock").open("w"))
            fcntl.flock(locks[-1], fcntl.LOCK_EX)
        keeper = {"ansible.builtin.set_fact": {"backup_directory": str(folders[name]), **case.keeper}}
        begin = {"ansible.builtin.raw": f"touch {folders[name]}/began", "delegate_to": "data1"}
        plays.append({"name": f"Prepare {name}", "hosts": "keeper", "gather_facts": False, "tasks": [begin, keeper]})
        text = (REPOSITORY / "playbooks/internal" / case.playbook).read_text(encoding="utf-8")
        (play,) = (play for play in yaml.safe_load(text) if "member.yml" in json.dumps(play))
        for task in play["tasks"]:
            if task.get("ansible.builtin.include_role", {}).get("tasks_from") == "member.yml":
                del task["ansible.builtin.include_role"], task["vars" if "vars" in task else "name"]
                task["ansible.builtin.raw"] = f"echo $(date +%s.%N) $(cd {sets}; ls *.rollout) >> {folders[name]}/seen"
        variables = {"tier": case.tier, "rollout_stopped": [], "rollout_stays": "", "neo4j_edition": case.edition}
        plays.append({**play, "name": name, "hosts": "data2,data1", "serial": case.serial, "vars": variables})
        look = {"ansible.builtin.raw": f"ls {sets} > {folders[name]}/left"}
        plays.append({"name": f"After {name}", "hosts": "data1", "gather_facts": False, "tasks": [look]})
    started = {"neo4j_release": {"state": "new", "current": "", "proven": []}}
    groups = {"mongodb": {"hosts": {"data1": {}, "data2": {}}}, "neo4j": {"hosts": {"data1": started}}, "backup": {"hosts": {"keeper": {}}}}
    write_files(home, {"hosts.json": {"all": {"vars": HERE, "children": groups}}, "play.json": plays})
    code, shown = run_playbook(home, home / "play.json", "-e", "__rollout_backup_patience=1")
    assert code == 0, shown
    for lock in locks:
        lock.close()

    parts = re.split(r"^PLAY (?:\[(.*?)\]|RECAP) \**\n", shown, flags=re.MULTILINE)
    found = {}
    for name, folder in folders.items():
        seen = [line.split() for line in (folder / "seen").read_text(encoding="utf-8").splitlines()]
        found[name] = Rollout(
            # A play has a heading for each of its batches.
            shown="".join(text for title, text in zip(parts[1::2], parts[2::2], strict=True) if title == name),
            marks=[" ".join(words[1:]) for words in seen],
            left=[line for line in (folder / "left").read_text(encoding="utf-8").split() if line.endswith(".rollout")],
            waited=float(seen[0][0]) - (folder / "began").stat().st_mtime,
        )
    return found


@pytest.mark.parametrize("case", ["one by one", "all at once", "taken back"])
def test_backups_wait_from_the_first_member_to_the_last(rollouts: dict[str, Rollout], case: str) -> None:
    assert (rollouts[case].marks, rollouts[case].left) == (["mongodb.rollout"] * 2, [])
    assert "still runs" not in rollouts[case].shown


def test_a_rollout_waits_for_a_backup_but_not_for_ever(rollouts: dict[str, Rollout]) -> None:
    assert "A backup of mongodb still runs." in rollouts["a backup runs"].shown
    assert rollouts["a backup runs"].marks == ["mongodb.rollout"] * 2 and rollouts["a backup runs"].waited > 1


def test_a_tier_without_a_backup_for_long_gets_one(rollouts: dict[str, Rollout]) -> None:
    assert rollouts["old backups"].marks == [""] * 2


def test_a_backup_host_that_is_lost_is_asked_once_and_stops_nothing(rollouts: dict[str, Rollout]) -> None:
    assert len(rollouts["lost"].marks) == 2
    assert rollouts["lost"].shown.count("UNREACHABLE") == 1


@pytest.mark.parametrize("case", ["api", "neo4j community"])
def test_tiers_without_backups_ask_nobody(rollouts: dict[str, Rollout], case: str) -> None:
    assert len(rollouts[case].marks) == 2
    assert "UNREACHABLE" not in rollouts[case].shown


def test_backups_of_neo4j_enterprise_wait_too(rollouts: dict[str, Rollout]) -> None:
    assert rollouts["neo4j enterprise"].marks == ["neo4j.rollout"] * 2


def test_a_new_member_of_neo4j_is_settled_before_another_one_goes(rollouts: dict[str, Rollout]) -> None:
    """It has no password here. What comes of that is for the gate to say."""
    shown = rollouts["neo4j community"].shown
    assert shown.count("data1: not settled yet.") == 1
    assert shown.index("data1: not settled yet.") < shown.index("ansible.builtin.raw")
    assert "Settle users" not in rollouts["neo4j enterprise"].shown + rollouts["one by one"].shown
